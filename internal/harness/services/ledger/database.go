package ledger

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/rsm"
)

// database is a minimal database in one file on a simulated disk, so every disk
// fault hits it. It appends transactions without a sync. Opening it keeps those
// before the first one that a crash has lost or that is corrupt.
type database struct {
	dir  disk.Folder
	file disk.File
	size int64
	sum  uint32 // of the file
	content
}

// content is what a database has committed.
type content struct {
	// state is the application's snapshot, "" at first, or halfRestored.
	state   string
	records map[uint32]string
}

const (
	databaseFile = "database"
	halfRestored = "half restored"
)

func databaseDir(group int) string { return fmt.Sprint("database-", group+1) }

// readDatabase returns the content of a database.
func readDatabase(dir disk.Folder) (c content, err error) {
	c.records = map[uint32]string{}
	file, err := dir.Open(databaseFile)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	} else if err != nil {
		return c, err
	}
	defer func() { _ = file.Close() }() // it was only read
	size, err := file.Size()
	if err != nil {
		return c, err
	}
	all, err := io.ReadAll(io.NewSectionReader(file, 0, size))
	for r, sum := wire.NewReader(all), uint32(0); r.More(); {
		transaction := r.String("a transaction")
		sum = crc32.Update(sum, crc32.IEEETable, []byte(transaction))
		if r.Uvarint("its checksum") != uint64(sum) || r.Failed() || transaction == "" {
			break
		}
		t := wire.OfString(transaction)
		for c.state = t.String("the state"); t.More(); {
			key := uint32(t.Uvarint("a key"))
			c.records[key] = t.String("a value")
		}
	}
	return c, err
}

// deleteDatabase deletes the database of a node that is down, if it has one.
func deleteDatabase(parent disk.Folder, group int) error {
	dir, err := parent.Sub(databaseDir(group))
	if err != nil {
		return err
	}
	if err := dir.Remove(databaseFile); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return dir.Sync()
}

// openDatabase copies the content into a new file, because the old one may show
// data that a failed sync has dropped.
func openDatabase(parent disk.Folder, group int) (*database, error) {
	dir, err := parent.Sub(databaseDir(group))
	if err != nil {
		return nil, err
	}
	d := &database{dir: dir}
	if d.content, err = readDatabase(dir); err != nil {
		return nil, err
	}
	if err := dir.Remove("new"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if d.file, err = dir.Create("new"); err != nil {
		return nil, err
	}
	if err = d.commit(d.state, d.all()); err == nil {
		err = d.file.Sync()
	}
	if err == nil {
		err = dir.Rename("new", databaseFile)
	}
	if err == nil {
		err = dir.Sync()
	}
	return d, err
}

func (c content) all() (records []rsm.Record) {
	for _, key := range slices.Sorted(maps.Keys(c.records)) {
		records = append(records, rsm.Record{Key: key, Value: c.records[key]})
	}
	return records
}

func (d *database) commit(state string, records []rsm.Record) error {
	t := wire.AppendString(nil, state)
	for _, r := range records {
		t = wire.AppendString(wire.AppendUint(t, r.Key), r.Value)
	}
	sum := crc32.Update(d.sum, crc32.IEEETable, t)
	b := wire.AppendUint(wire.AppendString(nil, string(t)), sum)
	if _, err := d.file.WriteAt(b, d.size); err != nil {
		return err
	}
	d.size, d.sum, d.state = d.size+int64(len(b)), sum, state
	for _, r := range records {
		d.records[r.Key] = r.Value
	}
	return nil
}

// head returns the beginning of the state, which must be complete.
func (c content) head() (h header) {
	_ = binary.Read(bytes.NewReader([]byte(c.state)), binary.BigEndian, &h) // the initial state has none
	return h
}

package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// headerSize covers the body's length (8 bytes) and its checksum (4 bytes).
const headerSize = 12

// fsync is replaced by the tests that simulate power failures.
var fsync = (*os.File).Sync

// logFile is the only file of a node: a header, and then a body whose fields are
// the node's identity, the newest snapshot, and the core's records.
//
// The header covers new records only after they are synced. So bytes behind the
// body are a torn write that nobody relies on, and any fault in the body is
// corruption. The price of that certainty is a second sync for each write.
type logFile struct {
	path, identity string
	file           *os.File
	size           int64  // of the body
	checksum       uint32 // of the body
	// storage is the sum of all records.
	storage machine.Durable
	// snapshots has the bytes of snapshots, by handle. One becomes durable
	// together with the record that names it.
	snapshots map[uint64][]byte
}

// createLog creates the file of a new node.
func createLog(path, identity string) error {
	if _, err := os.Stat(path); err == nil {
		return fmt.Errorf("%s already exists: start the node without -init", path)
	}
	l := &logFile{path: path, identity: identity}
	if err := l.replace(nil, nil); err != nil {
		return err
	}
	return l.file.Close()
}

// openLog adds the file's records to storage, which must be empty.
func openLog(path, identity string, storage machine.Durable, codec machine.Codec) (*logFile, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w: use -init for a new node, and replace a node that has lost its file", err)
	}
	l := &logFile{path: path, storage: storage}
	if err := l.load(content, codec); err != nil {
		return nil, fmt.Errorf("%s is corrupt: %w: replace this node by one with a new ID", path, err)
	}
	if l.identity != identity {
		return nil, fmt.Errorf("%s belongs to %s, not to %s: check -id and -founders", path, l.identity, identity)
	}
	return l, l.reopen()
}

func (l *logFile) load(content []byte, codec machine.Codec) error {
	if len(content) < headerSize {
		return errors.New("no header")
	}
	size := binary.BigEndian.Uint64(content)
	body := content[headerSize:]
	if size > uint64(len(body)) {
		return errors.New("the body is truncated")
	}
	body = body[:size] // the next write overwrites a torn tail
	l.size, l.checksum = int64(size), crc32.ChecksumIEEE(body)
	if l.checksum != binary.BigEndian.Uint32(content[8:]) {
		return errors.New("wrong checksum")
	}
	fields, ok := splitFields(body)
	if !ok || len(fields) < 2 {
		return errors.New("unrecognized format")
	}
	l.identity = fields[0]
	snapshot := []byte(fields[1])
	l.snapshots = map[uint64][]byte{handleOf(snapshot): snapshot}
	for _, field := range fields[2:] {
		record, err := codec.DecodeRecord([]byte(field))
		if err != nil {
			return err
		}
		if err := l.storage.Add(record); err != nil {
			return err
		}
	}
	return nil
}

// write returns when the records are durable.
func (l *logFile) write(records []machine.Record) error {
	for _, record := range records {
		if err := l.storage.Add(record); err != nil {
			return err
		}
	}
	if !slices.ContainsFunc(records, isCompaction) {
		return l.extend(appendRecords(nil, records))
	}
	var snapshot []byte
	if storage, ok := l.storage.(*raft.Storage); ok {
		snapshot = l.snapshots[storage.Snapshot().Handle]
	}
	return l.replace(snapshot, l.storage.(machine.Summarized).Records())
}

// isCompaction reports whether a record takes or installs a snapshot.
func isCompaction(record machine.Record) bool {
	_, is := record.(machine.Compaction)
	return is
}

// extend adds data to the body.
func (l *logFile) extend(data []byte) error {
	if _, err := l.file.WriteAt(data, headerSize+l.size); err != nil {
		return err
	}
	if err := fsync(l.file); err != nil {
		return err
	}
	l.size += int64(len(data))
	l.checksum = crc32.Update(l.checksum, crc32.IEEETable, data)
	header := binary.BigEndian.AppendUint64(nil, uint64(l.size))
	header = binary.BigEndian.AppendUint32(header, l.checksum)
	if _, err := l.file.WriteAt(header, 0); err != nil {
		return err
	}
	return fsync(l.file)
}

// replace writes a new file and renames it, so that a crash leaves either the
// old file or the whole new one.
func (l *logFile) replace(snapshot []byte, records []machine.Record) error {
	if l.file != nil {
		if err := l.file.Close(); err != nil {
			return err
		}
	}
	temporary, err := os.OpenFile(l.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	l.file, l.size, l.checksum = temporary, 0, 0
	body := appendFields(nil, l.identity, string(snapshot))
	err = l.extend(appendRecords(body, records))
	if err := errors.Join(err, temporary.Close()); err != nil {
		return err
	}
	if err := os.Rename(temporary.Name(), l.path); err != nil {
		return err
	}
	return l.reopen()
}

// reopen opens the file, and syncs it and its directory. A start needs that too:
// a killed process may have left a write or a rename in the page cache.
func (l *logFile) reopen() error {
	f, err := os.OpenFile(l.path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	l.file = f
	dir, err := os.Open(filepath.Dir(l.path))
	if err != nil {
		return err
	}
	return errors.Join(fsync(f), fsync(dir), dir.Close())
}

func appendRecords(b []byte, records []machine.Record) []byte {
	for _, record := range records {
		b = appendFields(b, string(record.AppendTo(nil)))
	}
	return b
}

// appendFields appends each field after its length, which takes 4 bytes.
func appendFields(b []byte, fields ...string) []byte {
	for _, field := range fields {
		b = binary.BigEndian.AppendUint32(b, uint32(len(field)))
		b = append(b, field...)
	}
	return b
}

// splitFields is the inverse of appendFields.
func splitFields(b []byte) (fields []string, ok bool) {
	for len(b) >= 4 {
		size := binary.BigEndian.Uint32(b)
		b = b[4:]
		if uint64(size) > uint64(len(b)) {
			return nil, false
		}
		fields = append(fields, string(b[:size]))
		b = b[size:]
	}
	return fields, len(b) == 0
}

package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/machine"
)

// fsync is replaced by the tests that simulate power failures.
var fsync = (*os.File).Sync

// stateFile is the only file of a node. Each write replaces it whole. That is
// slow, but no write is ever torn, so a wrong checksum always means corruption.
type stateFile struct {
	path, identity string
	storage        machine.Durable // the sum of all records
	// snapshot has the bytes of the core's newest snapshot. They become durable
	// together with the record that names them.
	snapshot string
}

// fileContent is stored as JSON, after its checksum.
type fileContent struct {
	Identity string
	Snapshot []byte
	Records  [][]byte
}

// load adds the file's records to the storage, which must be empty.
func (f *stateFile) load(codec machine.Codec) error {
	data, err := os.ReadFile(f.path)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%w: use -init for a new node, and replace a node that has lost its file", err)
	} else if err != nil {
		return err // a file that cannot be read may be intact
	}
	checksum, body, _ := bytes.Cut(data, []byte("\n"))
	var content fileContent
	if string(checksum) != fmt.Sprintf("%x", sha256.Sum256(body)) || json.Unmarshal(body, &content) != nil {
		return fmt.Errorf("%s is corrupt: replace this node by one with a new ID", f.path)
	}
	if content.Identity != f.identity {
		return fmt.Errorf("%s belongs to %s, not to %s: check the flags", f.path, content.Identity, f.identity)
	}
	f.snapshot = string(content.Snapshot)
	var records []machine.Record
	for _, encoded := range content.Records {
		record, err := codec.DecodeRecord(encoded)
		if err != nil {
			return err
		}
		records = append(records, record)
	}
	// Write again, because a killed process may not have synced its last rename.
	return f.write(records)
}

// write returns when the records are durable. A crash leaves either the old
// file or the whole new one.
func (f *stateFile) write(records []machine.Record) error {
	for _, record := range records {
		if err := f.storage.Add(record); err != nil {
			return err
		}
	}
	content := fileContent{Identity: f.identity, Snapshot: []byte(f.snapshot)}
	for _, record := range f.storage.(machine.Summarized).Records() {
		content.Records = append(content.Records, record.AppendTo(nil))
	}
	body, _ := json.Marshal(content) // strings and bytes cannot fail

	temporary, err := os.OpenFile(f.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(temporary, "%x\n%s", sha256.Sum256(body), body)
	if err := errors.Join(err, fsync(temporary), temporary.Close()); err != nil {
		return err
	}
	if err := os.Rename(temporary.Name(), f.path); err != nil {
		return err
	}
	// A rename is durable only after a sync of the directory.
	dir, err := os.Open(filepath.Dir(f.path))
	if err != nil {
		return err
	}
	return errors.Join(fsync(dir), dir.Close())
}

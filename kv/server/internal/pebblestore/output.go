package pebblestore

import (
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/tenet-go/tenet/internal/shortage"
)

// isOutput reports whether flushes and compactions write files of this kind.
func isOutput(name string) bool { return isBlob(name) || strings.HasSuffix(name, ".sst") }

// output is a file that a flush or compaction writes. It frees its space at its
// first error, after which Pebble never uses the file. Pebble itself does not
// remove such a blob file, nor close a file that it cannot sync, so its retries
// would use up the space that an operator frees.
type output struct {
	vfs.File
	name string
	db   *DB
	// size counts the written bytes, and reserved those that have disk space.
	size, reserved int64
	// err is the first error. The file is then closed and removed.
	err error
}

func newOutput(db *DB, name string, file vfs.File) (vfs.File, error) {
	o := &output{File: file, name: name, db: db}
	if err := o.do(o.reserveTail); err != nil {
		return nil, err
	}
	return o, nil
}

const (
	// tailSize is the size of Pebble's file buffer. Only its last write is shorter.
	tailSize = 4 << 10
	// reserveStep saves system calls.
	reserveStep = 64 << 10
)

// reserveTail allocates the space for the last write of a blob file in advance.
// Pebble 2.1.7 retries after any earlier error, but panics if that write fails.
func (o *output) reserveTail() error {
	if !isBlob(o.name) || o.size+tailSize <= o.reserved {
		return nil
	}
	o.reserved = o.size + reserveStep
	if err := o.File.Preallocate(o.size, reserveStep); shortage.OfSpace(err) {
		return err
	}
	return nil // not every file system can preallocate
}

// do runs an operation on the file, unless an earlier one has failed.
func (o *output) do(operation func() error) error {
	if o.err != nil {
		return o.err
	}
	if o.err = operation(); o.err != nil {
		_ = o.File.Close() // its contents no longer matter
		o.remove()
	}
	return o.err
}

func (o *output) remove() {
	_ = o.db.options.FS.Remove(o.name) // otherwise the next Open removes it
}

func (o *output) Write(b []byte) (n int, err error) {
	err = o.do(func() error {
		n, err = o.File.Write(b)
		return err
	})
	o.size += int64(n)
	if err == nil && n >= tailSize {
		err = o.do(o.reserveTail)
	}
	return n, err
}

func (o *output) SyncTo(length int64) (full bool, err error) {
	err = o.do(func() error {
		full, err = o.File.SyncTo(length)
		return err
	})
	return full, err
}

func (o *output) Sync() error     { return o.sync(o.File.Sync) }
func (o *output) SyncData() error { return o.sync(o.File.SyncData) }

func (o *output) sync(operation func() error) error {
	return o.do(func() error {
		err := operation()
		if err != nil && isBlob(o.name) { // Pebble may panic now, without naming the cause
			o.db.options.Logger.Error("the store cannot sync a blob file", "file", o.name, "error", err)
		}
		return err
	})
}

func (o *output) Close() error {
	if o.err != nil {
		return o.err
	}
	if o.err = o.File.Close(); o.err != nil {
		o.remove()
	}
	return o.err
}

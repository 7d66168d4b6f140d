package pebblestore

import (
	"errors"
	"io"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/tenet-go/tenet/internal/shortage"
)

// Pebble ends the process if it cannot write its manifest or a marker, and does not open
// unless it can write its options. Those files are small, so the DB keeps a reserve for
// them. If that is not enough, their writes wait. A sync is never repeated.

// spares are empty files with preallocated space, each for the next file with its prefix.
// They are renamed and not removed, because whatever fills the disk would take freed space.
var spares = []struct{ name, prefix string }{
	{"RESERVE-MANIFEST", "MANIFEST-"},
	{"RESERVE-OPTIONS", "temporary."},
}

// isMetadata reports whether a file is one without which Pebble cannot continue.
func isMetadata(base string) bool {
	for _, prefix := range []string{"MANIFEST-", "marker.", "temporary."} {
		if strings.HasPrefix(base, prefix) {
			return true
		}
	}
	return false
}

// isSpare reports whether a spare can be used. After a power loss, a file that has been
// used can have its old name again.
func (db *DB) isSpare(path string) bool {
	info, err := db.options.FS.Stat(path)
	return err == nil && info.Size() == 0
}

// keepReserve creates the spares that are missing.
func (db *DB) keepReserve() error {
	fs := db.options.FS
	for _, spare := range spares {
		path := fs.PathJoin(db.options.Dir, spare.name)
		if db.options.Reserve == 0 || db.isSpare(path) {
			continue
		}
		file, err := fs.Create(path, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		err = file.Preallocate(0, db.options.Reserve)
		_ = file.Close() // it is empty

		// Other errors mean that the file system cannot preallocate.
		if shortage.OfSpace(err) {
			return errors.Join(err, fs.Remove(path))
		}
	}
	return nil
}

// createFromSpare creates a file, in the space of its spare if there is one.
func (db *DB) createFromSpare(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	fs := db.options.FS
	for _, spare := range spares {
		path := fs.PathJoin(db.options.Dir, spare.name)
		if strings.HasPrefix(fs.PathBase(name), spare.prefix) && db.isSpare(path) {
			return fs.ReuseForWrite(path, name, category)
		}
	}
	return fs.Create(name, category)
}

// Lock makes Open fail early if the disk has no room for metadata. Later, Open could only
// wait, and the server has no port yet that would report it.
func (fs retryingFS) Lock(name string) (io.Closer, error) {
	lock, err := fs.FS.Lock(name)
	if err != nil {
		return nil, err
	}
	if err := fs.db.keepReserve(); shortage.OfSpace(err) {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// outlast repeats an operation on metadata for as long as it fails with a shortage.
func (db *DB) outlast(operation func() error) error {
	err := operation()
	if !shortage.Is(err) {
		return err
	}
	db.metadataWaits.Add(1)
	defer db.metadataWaits.Add(-1)
	key := new(byte)
	defer db.setBlocked(key, nil)
	for ; ; err = operation() {
		switch {
		case !shortage.Is(err):
			return err
		case db.isClosing():
			// That ends the calls of the DB. This one must go on, or Pebble would panic.
			db.ok(err)
		}
		db.noteRetry(err)
		db.setBlocked(key, err)
		time.Sleep(retryPause)
	}
}

// metrics returns Pebble's metrics, or nil while metadata waits for space. Pebble's own
// call would wait too, and with it a command that holds the lock of the reads.
func (db *DB) metrics() *pebble.Metrics {
	var result chan *pebble.Metrics
	for {
		changed := db.backlog.nextChange()
		if db.metadataWaits.Load() > 0 {
			return nil
		}
		if result == nil {
			result = make(chan *pebble.Metrics, 1)
			db.measuring.Go(func() { result <- db.pebble.Metrics() })
		}
		select {
		case m := <-result:
			return m
		case <-changed:
		}
	}
}

// createMetadata creates a file whose writes wait for space.
func (db *DB) createMetadata(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	var file vfs.File
	err := db.outlast(func() (err error) {
		file, err = db.createFromSpare(name, category)
		return err
	})
	if err != nil {
		return nil, err
	}
	return metadataFile{file, db}, nil
}

// metadataFile is a file whose writes wait for space.
type metadataFile struct {
	vfs.File
	db *DB
}

func (f metadataFile) Write(b []byte) (written int, err error) {
	err = f.db.outlast(func() error {
		// A vfs.File may modify the bytes that it gets, and they may be needed again.
		n, err := f.File.Write(append([]byte(nil), b[written:]...))
		written += n
		return err
	})
	return written, err
}

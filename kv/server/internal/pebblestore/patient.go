package pebblestore

import (
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/tenet-go/tenet/internal/shortage"
)

// Pebble ends the process if it cannot write its manifest or a marker, and does not open
// unless it can write its options. Those files are small, so the DB keeps a reserve for
// them. If that is not enough, their writes wait. A sync is never repeated.

// isMetadata reports whether a file is one without which Pebble cannot continue.
func isMetadata(base string) bool {
	for _, prefix := range []string{"MANIFEST-", markerPrefix, "temporary."} {
		if strings.HasPrefix(base, prefix) {
			return true
		}
	}
	return false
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

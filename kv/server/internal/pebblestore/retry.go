package pebblestore

import (
	"cmp"
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// retryPause is the time between two attempts.
	retryPause = 100 * time.Millisecond
	// retryTimeout is how long errors may block reads or writes. The DB then fails,
	// so that clients and the leadership move to other members.
	retryTimeout = time.Minute
	// retryGap is the time without errors that ends a series of them.
	retryGap = 10 * time.Second
)

// retries tracks the errors of flushes and compactions, which Pebble retries.
type retries struct {
	mu sync.Mutex
	// first and last are the times of the latest series of errors, and err is the
	// last error.
	first, last time.Time
	err         error
	// flushFailed is when the first flush failed since one succeeded, or zero.
	flushFailed time.Time
	// nextRewrite is the earliest time for the rewrite of a blob file.
	nextRewrite time.Time
}

func (db *DB) listener() *pebble.EventListener {
	return &pebble.EventListener{
		BackgroundError:    db.backgroundError,
		BlobFileRewriteEnd: db.blobRewritten,
		CompactionEnd:      func(pebble.CompactionInfo) { db.backlog.notify() },
		DataCorruption:     func(info pebble.DataCorruptionInfo) { db.ok(info.Details) },
		FlushEnd:           db.flushEnded,
	}
}

// emptyFlush is the text of the unexported error with which Pebble reports a
// successful flush that had no output.
const emptyFlush = "pebble: empty table"

func (db *DB) flushEnded(info pebble.FlushInfo) {
	db.backlog.notify()
	r := &db.retries
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case info.Err == nil, info.Err.Error() == emptyFlush:
		r.flushFailed = time.Time{}
	case r.flushFailed.IsZero():
		r.flushFailed = time.Now()
	}
}

func (db *DB) backgroundError(err error) {
	r := &db.retries
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.last) > retryGap {
		r.first = time.Now()
		db.options.Logger.Warn("a flush or compaction of the store failed, and will be retried", "dir", db.options.Dir, "error", err)
	}
	r.last = time.Now()
	r.err = err

	// Failed compactions alone block nothing, however long they have failed.
	blocked := cmp.Or(r.flushFailed, db.backlog.stalledSince())
	switch {
	case pebble.IsCorruptionError(err):
		db.ok(err)
	case blocked.IsZero():
	case db.isClosing():
		db.ok(err)
	case min(time.Since(blocked), time.Since(r.first)) > retryTimeout:
		db.ok(fmt.Errorf("writes have failed for %v: %w", retryTimeout, err))
	}
}

// Problem returns the error of the flushes or compactions that are being retried,
// or nil.
func (db *DB) Problem() error {
	r := &db.retries
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err == nil || r.flushFailed.IsZero() && time.Since(r.last) > retryGap {
		return nil
	}
	return fmt.Errorf("the store cannot write to the disk of %s: %w", db.options.Dir, r.err)
}

// backOff pauses after an error. Pebble itself retries at once.
func (r *retries) backOff() {
	r.mu.Lock()
	pause := time.Until(r.last.Add(retryPause))
	r.mu.Unlock()
	time.Sleep(pause)
}

func (db *DB) isClosing() bool {
	select {
	case <-db.closing:
		return true
	default:
		return false
	}
}

// retryingFS paces Pebble's retries. It also waits for a free file descriptor,
// because Pebble retries neither a read nor the creation of a manifest.
type retryingFS struct {
	vfs.FS
	db *DB
}

func (fs retryingFS) Unwrap() vfs.FS { return fs.FS }

func (fs retryingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	fs.db.retries.backOff()
	file, err := fs.retry(func() (vfs.File, error) { return fs.FS.Create(name, category) })
	if err != nil || !isOutput(name) {
		return file, err
	}
	return newOutput(fs.db, name, file)
}

func (fs retryingFS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	return fs.retry(func() (vfs.File, error) { return fs.FS.Open(name, options...) })
}

func (fs retryingFS) retry(open func() (vfs.File, error)) (vfs.File, error) {
	for waited := time.Duration(0); ; waited += retryPause {
		file, err := open()
		switch {
		case !errors.Is(err, syscall.EMFILE) && !errors.Is(err, syscall.ENFILE):
			return file, err
		case waited >= retryTimeout || fs.db.isClosing():
			fs.db.ok(err)
			return nil, err
		case waited == 0:
			fs.db.options.Logger.Warn("the store is waiting for a file descriptor: raise the limit on open files", "error", err)
		}
		time.Sleep(retryPause)
	}
}

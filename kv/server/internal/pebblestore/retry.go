package pebblestore

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/tenet-go/tenet/internal/shortage"
)

const (
	// retryPause is the time between two attempts.
	retryPause = 100 * time.Millisecond
	// retryTimeout is how long errors may block reads or writes. The DB then fails,
	// so that clients and the leadership move to other members. A shortage has no limit.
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
		CompactionEnd:      db.compactionEnded,
		DataCorruption:     func(info pebble.DataCorruptionInfo) { db.ok(info.Details) },
		FlushEnd:           db.flushEnded,
	}
}

// emptyFlush is the text of the unexported error with which Pebble reports a
// successful flush that had no output.
const emptyFlush = "pebble: empty table"

func (db *DB) compactionEnded(info pebble.CompactionInfo) {
	switch {
	case !shortage.Is(info.Err):
		db.setBlocked(compactions, nil)
	case !db.backlog.stalledSince().IsZero() && db.shortage(0) == nil:
		// Failed compactions block nothing until a write waits for them.
		db.setBlocked(compactions, info.Err)
	}
}

func (db *DB) flushEnded(info pebble.FlushInfo) {
	if shortage.Is(info.Err) {
		db.setBlocked(flushes, info.Err)
	} else {
		db.setBlocked(flushes, nil)
	}
	if info.Err == nil && db.opened.Load() {
		_ = db.keepReserve() // the next flush tries again
	}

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

// noteRetry records an error that will be retried, and logs the first of a series.
func (db *DB) noteRetry(err error) {
	r := &db.retries
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.last) > retryGap {
		r.first = time.Now()
		db.options.Logger.Warn(db.describe(err).Error())
	}
	r.last = time.Now()
	r.err = err
}

func (db *DB) backgroundError(err error) {
	db.noteRetry(err)
	r := &db.retries
	r.mu.Lock()
	defer r.mu.Unlock()

	// Failed compactions alone block nothing, however long they have failed.
	blocked := cmp.Or(r.flushFailed, db.backlog.stalledSince())
	switch {
	case pebble.IsCorruptionError(err):
		db.ok(err)
	case blocked.IsZero() && db.Paused() == nil:
	case db.isClosing():
		db.ok(err)
	case shortage.Is(err):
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
	return db.describe(r.err)
}

// describe returns the problem for an error that is being retried.
func (db *DB) describe(err error) error {
	dir := db.options.Dir
	switch {
	case !shortage.Is(err):
		return fmt.Errorf("the store cannot write to the disk of %s: %w", dir, err)
	case !db.opened.Load():
		return fmt.Errorf("the store cannot write to the disk of %s: %w; its start waits until you %s", dir, err, shortage.Remedy(err))
	case db.shortage(refuseAfter) == nil:
		return fmt.Errorf("the store cannot write to the disk of %s: %w; it may soon refuse writes: %s", dir, err, shortage.Remedy(err))
	}
	return fmt.Errorf("the store cannot write to the disk of %s: %w; it accepts no new writes until you %s", dir, err, shortage.Remedy(err))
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
// because Pebble does not retry a read.
type retryingFS struct {
	vfs.FS
	db *DB
}

func (fs retryingFS) Unwrap() vfs.FS { return fs.FS }

func (fs retryingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if isMetadata(fs.PathBase(name)) {
		return fs.db.createMetadata(name, category)
	}
	// Each Open creates a write-ahead log, although that is disabled. A full disk may refuse the file.
	if strings.HasSuffix(name, ".log") {
		return vfs.NewMem().Create("unused", category)
	}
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
	file, err := open()
	if !shortage.OfDescriptors(err) {
		return file, err
	}
	db, key := fs.db, new(byte)
	defer db.setBlocked(key, nil)
	for waited := time.Duration(0); shortage.OfDescriptors(err); waited += retryPause {
		// Nothing could report or end a wait of Open.
		if db.isClosing() || !db.opened.Load() && waited >= retryTimeout {
			db.ok(err)
			return nil, err
		}
		db.noteRetry(err)
		db.setBlocked(key, err)
		time.Sleep(retryPause)
		file, err = open()
	}
	return file, err
}

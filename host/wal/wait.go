package wal

import (
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/shortage"
)

// A log that has nothing left waits, as it would for a stalled disk. It repeats only steps
// that no sync has covered: a failed sync may have dropped data, and ends the log.

// awaitSegment returns the next segment. It waits for as long as a shortage lasts.
func (l *Log) awaitSegment() (*segment, error) {
	defer l.waiting.Store(nil)
	for {
		next, err := l.pool.take()
		// The sync of the directory can fail for lack of space too.
		if !shortage.Is(err) || l.pool.isBroken() {
			return next, err
		}
		pause := minRetryPause
		if lack := l.pool.lack.Load(); lack != nil {
			pause = lack.pause
		}
		if !l.await(err, pause) {
			return nil, err
		}
	}
}

// await reports a shortage that blocks the log's goroutine, and waits before the next
// attempt. It returns false if there must be none, because the log is closed. Close ends
// the wait, so that one last attempt follows it.
func (l *Log) await(cause error, pause time.Duration) (retry bool) {
	l.waiting.Store(&cause)
	l.review()

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.err != nil {
		return false
	}
	due := false
	timer := l.rt.AfterFunc(pause, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		due = true
		l.signal()
	})
	defer timer.Stop()
	for !due && !l.closed && l.err == nil {
		l.sleep()
	}
	return true
}

// patientFile is the file of the current segment. Its writes wait for space, which they
// need if a large frame extends the file, or if the file system copies on write. Only the
// log's goroutine writes and syncs it.
type patientFile struct {
	disk.File
	log *Log
	// unsynced are the writes since the last sync. Their buffers must not change until
	// the next one.
	unsynced []write
}

type write struct {
	bytes  []byte
	offset int64
}

// bePatient makes the writes to s wait for space.
func (l *Log) bePatient(s *segment) {
	s.whole = &patientFile{File: s.whole, log: l}
	s.file = shifted{s.whole, s.guard}
}

func (f *patientFile) WriteAt(b []byte, offset int64) (int, error) {
	f.unsynced = append(f.unsynced, write{b, offset})
	n, err := f.File.WriteAt(b, offset)
	if !shortage.OfSpace(err) {
		return n, err
	}
	defer f.log.waiting.Store(nil)
	for shortage.OfSpace(err) && f.log.await(err, minRetryPause) {
		err = f.repeat()
	}
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// repeat makes all unsynced writes again, and not only the last. On a network file system,
// a write can return the error of an earlier one, and the next sync then succeeds.
func (f *patientFile) repeat() error {
	for _, w := range f.unsynced {
		if _, err := f.File.WriteAt(w.bytes, w.offset); err != nil {
			return err
		}
	}
	return nil
}

func (f *patientFile) Sync() error {
	clear(f.unsynced)
	f.unsynced = f.unsynced[:0]
	return f.File.Sync()
}

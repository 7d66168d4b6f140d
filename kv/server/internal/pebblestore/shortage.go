package pebblestore

import (
	"fmt"
	"sync"
	"sync/atomic"
)

// During a shortage of disk space or file descriptors, Pebble keeps the writes in
// its write buffers. The DB never fails for that, and limits them in three steps.
// Each is a number of write buffers, counted from the beginning of the shortage.
const (
	// refuseAfter is when Full asks the node to accept no more commands. So a brief
	// shortage refuses nothing.
	refuseAfter = 1
	// pauseAfter is when AwaitSpace holds back the commands that are in the log
	// already, or that a quorum of other members commits.
	pauseAfter = 3
	// blockAfter is when a write itself waits. Only a snapshot or a huge command gets
	// that far. It may hold locks, so that reads wait too.
	blockAfter = 4
)

// work is a kind of background work that a shortage can block.
type work string

const (
	flushes     work = "flushes"
	compactions work = "compactions"
)

// shortages tracks the work that is blocked by a shortage.
type shortages struct {
	// cause is one of the errors in blocked, or nil.
	cause atomic.Pointer[error]
	// written counts the bytes that Pebble has received since cause was nil.
	written atomic.Int64

	mu sync.Mutex
	// blocked has a work as its key, or the pointer that identifies a waiting call.
	blocked map[any]error
}

// setBlocked records why some work is blocked, or that it no longer is if err is nil.
func (db *DB) setBlocked(key any, err error) {
	s := &db.shortages
	s.mu.Lock()
	defer s.mu.Unlock()
	defer db.backlog.notify()
	if err == nil {
		delete(s.blocked, key)
	} else {
		s.blocked[key] = err
	}
	for _, cause := range s.blocked { // any of them will do
		s.cause.Store(&cause)
		return
	}
	s.cause.Store(nil)
	s.written.Store(0)
}

// shortage returns the cause of a shortage during which Pebble has received at least
// this many write buffers, or nil.
func (db *DB) shortage(buffers int64) error {
	cause := db.shortages.cause.Load()
	if cause == nil || db.shortages.written.Load() < buffers*db.options.MemTable {
		return nil
	}
	return *cause
}

// Full returns the shortage for which the DB should get no new commands, or nil.
// It takes no lock.
func (db *DB) Full() error {
	if cause := db.shortage(refuseAfter); cause != nil {
		return fmt.Errorf("the store cannot write: %w", cause)
	}
	return nil
}

// Paused returns the shortage for which AwaitSpace blocks, or nil.
func (db *DB) Paused() error { return db.shortage(pauseAfter) }

// AwaitSpace blocks while a shortage leaves no room for another command, unless the DB
// fails. Call it before each command, without a lock that reads need.
func (db *DB) AwaitSpace() {
	for db.Paused() != nil && db.Err() == nil {
		changed := db.backlog.nextChange()
		if db.Paused() == nil { // the change came before the channel
			return
		}
		select {
		case <-changed:
		case <-db.failed:
		}
	}
}

// StopWaiting prepares for Close. From then on, a shortage that blocks a write fails the
// DB, so that no call waits for space. It may run concurrently with anything.
func (db *DB) StopWaiting() { db.stopWaiting.Do(func() { close(db.closing) }) }

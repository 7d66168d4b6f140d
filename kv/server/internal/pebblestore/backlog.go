package pebblestore

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// Writes must wait while flushes or compactions are behind. Only a successful one
// ends Pebble's own write stall, so a DB that failed in it could never be closed.
// The DB therefore disables that stall, and waits here.

const (
	// Writes wait at this many write buffers, or sublevels of level 0.
	maxMemTables, maxSublevels = 4, 100
	// neverStall is a threshold for Pebble's write stall that is never reached.
	neverStall = 1 << 20
	// checksPerMemTable is how often the backlog is measured, which takes Pebble's
	// lock, while one write buffer fills.
	checksPerMemTable = 4
	// entryOverhead is about what a write buffer needs beyond a key and its value.
	entryOverhead = 64
)

// backlog is the state of the writes that wait for flushes and compactions.
type backlog struct {
	// unchecked counts the bytes since the backlog was last found to be short.
	unchecked atomic.Int64

	mu sync.Mutex
	// changed, unless it is nil, is closed when a flush, a compaction or a
	// shortage ends.
	changed chan struct{}
	// stalled is when writes began to wait, or zero.
	stalled time.Time
}

// awaitRoom waits until Pebble has room for a batch, or the DB has failed.
func (db *DB) awaitRoom(batch *pebble.Batch) {
	b := &db.backlog
	size := int64(batch.Len()) + entryOverhead*int64(batch.Count())
	if db.shortage(0) != nil {
		db.shortages.written.Add(size)
	}
	if b.unchecked.Add(size) < db.options.MemTable/checksPerMemTable {
		return
	}
	for db.Err() == nil {
		// The channel comes first, so that no change after the measurement is missed.
		changed := b.nextChange()
		if !db.isBehind() {
			b.resume()
			return
		}
		b.stall()
		select {
		case <-changed:
		case <-db.failed:
		}
	}
}

func (db *DB) isBehind() bool {
	// A shortage has its own limit, so that reads can continue.
	if db.shortage(0) != nil {
		return db.shortage(blockAfter) != nil
	}
	m := db.metrics()
	if m == nil {
		return false // a shortage has just begun
	}
	return int64(m.MemTable.Size) >= maxMemTables*db.options.MemTable || m.Levels[0].Sublevels >= maxSublevels
}

func (b *backlog) nextChange() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.changed == nil {
		b.changed = make(chan struct{})
	}
	return b.changed
}

// notify wakes the writes that wait.
func (b *backlog) notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.changed != nil {
		close(b.changed)
		b.changed = nil
	}
}

func (b *backlog) stall() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.stalled.IsZero() {
		b.stalled = time.Now()
	}
}

func (b *backlog) resume() {
	b.unchecked.Store(0)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.stalled = time.Time{}
}

func (b *backlog) stalledSince() time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.stalled
}

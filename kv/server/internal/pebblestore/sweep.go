package pebblestore

import (
	"bytes"
	"context"
	"sync"
	"time"
)

// sweeper removes what the committed compaction has freed. It goes through the
// changes in order, and needs no state on disk, because it removes them too.
type sweeper struct {
	mu sync.Mutex
	// next is the Pebble key at which the sweep up to target continues.
	next   []byte
	target committed
}

// committed is what Commit has last written.
type committed struct {
	generation
	compacted uint64
}

// sweepBatch is the number of changes that are swept at once.
const sweepBatch = 256

// sweepInBackground sweeps after each Commit that moves the compaction.
func (db *DB) sweepInBackground() {
	for {
		began, wake := time.Now(), db.wake
		var pause <-chan time.Time
		if db.sweep() {
			wake, pause = nil, time.After(time.Since(began)/2) // leave time for commands
		}
		select {
		case <-wake:
		case <-pause:
		case <-db.closing:
			return
		}
	}
}

// sweep sweeps one batch, and reports whether there may be more.
func (db *DB) sweep() (more bool) {
	w := &db.sweeper
	w.mu.Lock()
	defer w.mu.Unlock()
	target := *db.committed.Load()
	t := tables{target.generation, db, db.pebble}
	if target.generation != w.target.generation {
		w.next = t.key(tableChanges)
	} else if again := t.key(tableChanges, w.target.compacted); target != w.target && bytes.Compare(again, w.next) < 0 {
		w.next = again // the changes of the compacted revision itself were kept
	}
	w.target = target

	batch := db.pebble.NewBatch()
	defer func() { _ = batch.Close() }() // it only frees memory
	e := t.entries(w.next, t.key(tableChanges, target.compacted+1))
	defer e.Close()
	var deletions []change
	n := 0
	for ; n < sweepBatch && e.next(); n++ {
		c := e.change()
		w.next = append(bytes.Clone(e.it.Key()), 0)
		if c.previous.mod != 0 {
			db.ok(batch.Delete(t.older(c.key, c.previous.mod), nil))
		}
		if c.previous.value != 0 {
			db.ok(batch.DeleteSized(t.key(tableValues, c.previous.value), uint32(c.previous.size), nil))
		}
		if c.mod < target.compacted {
			db.ok(batch.Delete(e.it.Key(), nil))
			if c.version.version == 0 {
				deletions = append(deletions, c)
			}
		}
	}
	if len(deletions) > 0 {
		db.writing.Lock() // a key must not be put between the check and its removal
		defer db.writing.Unlock()
	}
	for _, c := range deletions {
		if key := t.newest(c.key); t.version(key).mod == c.mod {
			db.ok(batch.Delete(key, nil))
		}
	}
	db.apply(batch)
	return n == sweepBatch
}

// Defragment removes what compactions have freed, and rewrites Pebble's files
// without it. It blocks neither reads nor writes.
func (db *DB) Defragment(ctx context.Context) error {
	for ctx.Err() == nil && db.sweep() {
	}
	if err := db.Sync(); err != nil {
		return err
	}
	return db.pebble.Compact(ctx, []byte{0}, []byte{0xff}, true)
}

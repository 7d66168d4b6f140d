package pebblestore

import (
	"bytes"
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// sweeper removes what the committed compaction has freed. It goes through the
// changes in order, and needs no state on disk, because it removes them too.
type sweeper struct {
	mu sync.Mutex
	// next is the Pebble key at which the sweep up to target continues.
	next   []byte
	target horizon
	// removed counts the changes that it has removed.
	removed uint64
}

// horizon is the oldest data that a store can read.
type horizon struct {
	generation
	compacted uint64
}

// pins counts the frozen views by their horizon.
type pins struct {
	mu    sync.Mutex
	count map[horizon]int
}

// pin changes the number of views that keep the sweeper from passing h.
func (db *DB) pin(h horizon, delta int) {
	db.pins.mu.Lock()
	defer db.pins.mu.Unlock()
	if db.pins.count[h] += delta; db.pins.count[h] > 0 {
		return
	}
	if delete(db.pins.count, h); h != *db.committed.Load() {
		db.wakeSweeper()
	}
}

// sweepable returns the oldest horizon of the last Commit and the frozen views.
func (db *DB) sweepable() horizon {
	db.pins.mu.Lock()
	defer db.pins.mu.Unlock()
	oldest := *db.committed.Load()
	for h := range db.pins.count {
		if h.generation < oldest.generation || h.generation == oldest.generation && h.compacted < oldest.compacted {
			oldest = h
		}
	}
	return oldest
}

func (db *DB) wakeSweeper() {
	select {
	case db.wake <- struct{}{}:
	default:
	}
}

// drop removes the generations in [from, to).
func (db *DB) drop(from, to generation) {
	e := (&tables{0, db}).entries(from.key(0), to.key(0))
	defer e.Close()
	if e.next() {
		db.ok(db.pebble.DeleteRange(from.key(0), to.key(0), pebble.NoSync))
	}
}

const (
	// sweepBatch is the number of changes that are swept at once.
	sweepBatch = 256
	// The sweeper pauses pauseFactor times as long as a batch took, up to maxPause.
	pauseFactor, maxPause = 30, 250 * time.Millisecond
	// bytesPerChange is how many written bytes count as one more change in pace.
	bytesPerChange = 1 << 10
	// maxHurry is how many pauses a burst of writes can cancel in advance.
	maxHurry = 16
	// rangeInterval is the number of swept changes between two range tombstones.
	// Those are rare, because each one in a write buffer slows down reads.
	rangeInterval = 4096
)

// sweepInBackground sweeps after each Commit that moves the compaction. It takes
// a small share of the time, or what it needs to keep up with the writes.
func (db *DB) sweepInBackground() {
	for {
		began, wake := time.Now(), db.wake
		var pause <-chan time.Time
		if db.shortage(0) != nil {
			// Its deletions would fill the write buffers, and free nothing without a flush.
			wake, pause = nil, time.After(maxPause)
		} else if db.sweep() {
			wake, pause = db.hurry, time.After(min(pauseFactor*time.Since(began), maxPause))
		}
		select {
		case <-wake:
		case <-pause:
		case <-db.closing:
			return
		}
	}
}

// pace counts a change, and cancels one of the sweeper's pauses for each batch.
func (s *store) pace(size uint64) {
	for s.unpaced += 1 + size/bytesPerChange; s.unpaced >= sweepBatch; s.unpaced -= sweepBatch {
		select {
		case s.db.hurry <- struct{}{}:
		default:
		}
	}
}

// sweep sweeps one batch, and reports whether there may be more.
func (db *DB) sweep() (more bool) {
	w := &db.sweeper
	w.mu.Lock()
	defer w.mu.Unlock()
	target := db.sweepable()
	if target != w.target {
		db.flush() // the Commit must reach Pebble before the removals
	}
	t := tables{target.generation, db}
	if target.generation != w.target.generation {
		db.drop(1, target.generation)
		w.next = t.key(tableChanges)
	} else if again := t.key(tableChanges, w.target.compacted); target != w.target && bytes.Compare(again, w.next) < 0 {
		w.next = again // the changes of the compacted revision itself were kept
	}
	w.target = target

	batch := db.pebble.NewBatch()
	defer func() { _ = batch.Close() }() // it only frees memory
	e := t.entries(bytes.Clone(w.next), t.key(tableChanges, target.compacted+1))
	defer e.Close()
	var deletions []change
	n, swept := 0, target
	for ; n < sweepBatch && e.next(); n++ {
		c := e.change()
		w.next, swept.compacted = append(append(w.next[:0], e.it.Key()...), 0), c.mod
		if c.previous.mod != 0 {
			db.ok(batch.Delete(t.older(c.key, c.previous.mod), nil))
		}
		if c.previous.value != 0 {
			db.ok(batch.DeleteSized(t.key(tableValues, c.previous.value), uint32(c.previous.size), nil))
		}
		if c.mod < target.compacted {
			db.ok(batch.Delete(e.it.Key(), nil))
			w.removed++
			if w.removed%rangeInterval == 0 {
				// All of this range is deleted already. But point tombstones can wait
				// in an upper level for many hours, while the files below them pile up.
				// A range tombstone lets Pebble drop those files at once.
				db.ok(batch.DeleteRange(t.key(tableChanges), e.it.Key(), nil))
			}
			if c.version.version == 0 {
				deletions = append(deletions, c)
			}
		}
	}
	db.apply(batch)
	db.sweepKeys(target.generation, deletions)
	if n < sweepBatch {
		swept = target
	}
	db.swept.Store(&swept)
	return n == sweepBatch
}

// sweepKeys removes the keys that have not been put since their deletions.
func (db *DB) sweepKeys(g generation, deletions []change) {
	if s := db.current.Load(); s.generation == g {
		for _, c := range deletions {
			db.write(func(b *buffer) {
				if s.entry(c.key).newest.mod == c.mod {
					b.delete(s.newest(c.key))
				}
			})
		}
	}
}

// Sweep removes what the committed compactions have freed, without pauses, except
// what frozen views still need.
func (db *DB) Sweep(ctx context.Context) error {
	for ctx.Err() == nil && db.sweep() {
	}
	return cmp.Or(db.Err(), ctx.Err())
}

// Defragment removes what compactions have freed, and rewrites Pebble's files
// without it. It blocks neither reads nor writes.
func (db *DB) Defragment(ctx context.Context) error {
	db.defragmenting.Add(1)
	defer db.defragmenting.Add(-1)
	if err := db.Sweep(ctx); err != nil {
		return err
	}
	if err := db.Sync(); err != nil {
		return err
	}
	return db.pebble.Compact(ctx, []byte{0}, []byte{0xff}, true)
}

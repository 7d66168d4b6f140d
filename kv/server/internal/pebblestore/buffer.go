package pebblestore

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/tenet-go/tenet/internal/kvindex"
)

// buffer collects writes for one batch. Pebble inserts sorted keys much faster, and
// of many writes to one key, such as the counters, it gets only the last. The
// delay costs no durability, which only [DB.Sync] provides.
type buffer struct {
	// tables has the writes to each table, many of which are sorted already.
	tables [tableValues - tableAttached + 1][]write
	data   []byte
	size   int
}

// write has its key in data[start:split]. Its value is data[split:end] and shared.
type write struct {
	start, split, end int
	shared            string
	deletes           bool
}

func (b *buffer) set(key, value []byte)          { b.add(key, value, write{}) }
func (b *buffer) share(key []byte, value string) { b.add(key, nil, write{shared: value}) }
func (b *buffer) delete(key []byte)              { b.add(key, nil, write{deletes: true}) }

func (b *buffer) add(key, value []byte, w write) {
	kvindex.Spend(1)
	w.start, w.split = len(b.data), len(b.data)+len(key)
	b.data = append(append(b.data, key...), value...)
	w.end = len(b.data)
	b.size += w.end - w.start + len(w.shared)
	table := &b.tables[key[prefixLength-1]-tableAttached]
	*table = append(*table, w)
}

func (b *buffer) key(w write) []byte { return b.data[w.start:w.split] }

// drain moves the writes to a batch.
func (b *buffer) drain(batch *pebble.Batch) (err error) {
	for table, writes := range b.tables {
		slices.SortFunc(writes, func(v, w write) int { return cmp.Or(bytes.Compare(b.key(v), b.key(w)), v.start-w.start) })
		for i, w := range writes {
			switch key := b.key(w); {
			case err != nil, i+1 < len(writes) && bytes.Equal(key, b.key(writes[i+1])):
			case w.deletes:
				err = batch.Delete(key, nil)
			default:
				op := batch.SetDeferred(len(key), w.end-w.split+len(w.shared))
				copy(op.Key, key)
				copy(op.Value[copy(op.Value, b.data[w.split:w.end]):], w.shared)
				err = op.Finish()
			}
		}
		clear(writes)
		b.tables[table] = writes[:0]
	}
	if b.data, b.size = b.data[:0], 0; cap(b.data) > maxKept {
		*b = buffer{}
	}
	return err
}

// maxKept is the size of the largest buffer that is reused.
const maxKept = 1 << 20

// write calls f to add writes to the buffer. They reach Pebble atomically, and not
// before earlier ones.
func (db *DB) write(f func(*buffer)) {
	db.writing.Lock()
	defer db.writing.Unlock()
	if f(&db.buffer); int64(db.buffer.size) > db.options.MemTable/64 {
		db.flushLocked()
	}
}

// flush makes all earlier writes visible in Pebble.
func (db *DB) flush() {
	db.writing.Lock()
	defer db.writing.Unlock()
	db.flushLocked()
}

func (db *DB) flushLocked() {
	if db.buffer.size > 0 {
		db.ok(db.buffer.drain(db.batch))
		db.apply(db.batch)
	}
}

// apply writes and resets a batch.
func (db *DB) apply(batch *pebble.Batch) {
	db.awaitRoom(batch)
	if db.Err() == nil {
		db.ok(db.pebble.Apply(batch, pebble.NoSync))
	}
	batch.Reset()
}

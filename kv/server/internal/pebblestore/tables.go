package pebblestore

import (
	"errors"
	"iter"

	"github.com/cockroachdb/pebble/v2"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/wire"
)

// tables reads one generation. It reports errors to the DB, and reads nothing
// once the DB has failed.
type tables struct {
	generation
	db *DB
}

// get passes the value of a Pebble key to f, and reports whether it exists.
func (t *tables) get(key []byte, f func([]byte)) bool {
	if t.db.Err() != nil {
		return false
	}
	kvindex.Spend(1)
	value, closer, err := t.db.pebble.Get(key)
	if err == nil {
		f(value)
		err = closer.Close()
	} else if errors.Is(err, pebble.ErrNotFound) {
		return false
	}
	return t.db.ok(err)
}

// entries is a Pebble iterator, or nil after a failure.
type entries struct {
	db      *DB
	it      *pebble.Iterator
	started bool
}

// entries iterates over the Pebble keys in [lower, upper).
func (t *tables) entries(lower, upper []byte) entries {
	e := entries{db: t.db}
	if t.db.Err() == nil && string(lower) < string(upper) {
		var err error
		e.it, err = t.db.pebble.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
		t.db.ok(err)
	}
	return e
}

func (e *entries) next() bool { return e.step((*pebble.Iterator).First, (*pebble.Iterator).Next) }
func (e *entries) prev() bool { return e.step((*pebble.Iterator).Last, (*pebble.Iterator).Prev) }

// seek moves to the first Pebble key that is not less than key.
func (e *entries) seek(key []byte) bool {
	seek := func(it *pebble.Iterator) bool { return it.SeekGE(key) }
	return e.step(seek, seek)
}

// restart reuses an open iterator for other bounds.
func (e *entries) restart(lower, upper []byte) {
	e.it.SetBounds(lower, upper)
	e.started = false
}

func (e *entries) step(first, next func(*pebble.Iterator) bool) bool {
	if e.it == nil || e.db.Err() != nil {
		return false
	}
	if !e.started {
		e.started, next = true, first
	}
	if next(e.it) {
		return true
	}
	e.db.ok(e.it.Error())
	return false
}

// key returns the key within the table.
func (e *entries) key() []byte { return e.it.Key()[prefixLength:] }

func (e *entries) value() []byte {
	value, err := e.it.ValueAndErr()
	e.db.ok(err)
	return value
}

func (e *entries) change() change {
	r := wire.NewReader(e.value())
	c := readChange(r)
	e.db.ok(r.End())
	return c
}

func (e *entries) Close() {
	if e.it != nil {
		kvindex.Spend(1 + e.it.Stats().InternalStats.PointCount)
		e.db.ok(e.it.Close())
		e.it = nil
	}
}

func (t *tables) decode(b []byte) version {
	r := wire.NewReader(b)
	v := readVersion(r)
	t.db.ok(r.End())
	return v
}

// version returns the version under a Pebble key, or zero.
func (t *tables) version(key []byte) (v version) {
	t.get(key, func(b []byte) { v = t.decode(b) })
	return v
}

// table yields the entries of a table.
func (t *tables) table(table byte) iter.Seq[*entries] {
	return func(yield func(*entries) bool) {
		e := t.entries(t.key(table), t.key(table+1))
		defer e.Close()
		for e.next() && yield(&e) {
		}
	}
}

package pebblestore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"sort"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
)

// tables reads one generation. It reports errors to the DB, and reads nothing
// once the DB has failed.
type tables struct {
	generation
	db   *DB
	from pebble.Reader
}

// get passes the value of a Pebble key to f, and reports whether it exists.
func (t *tables) get(key []byte, f func([]byte)) bool {
	if t.db.Err() != nil {
		return false
	}
	value, closer, err := t.from.Get(key)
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
		e.it, err = t.from.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
		t.db.ok(err)
	}
	return e
}

func (e *entries) next() bool { return e.step((*pebble.Iterator).First, (*pebble.Iterator).Next) }
func (e *entries) prev() bool { return e.step((*pebble.Iterator).Last, (*pebble.Iterator).Prev) }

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

// Close implements kv.Cursor.
func (e *entries) Close() {
	if e.it != nil {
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

// at returns the last version of a key up to revision, given its newest one.
func (t *tables) at(key string, newest version, revision uint64) version {
	if newest.mod <= revision {
		return newest
	}
	e := t.entries(t.older(key, 0), t.older(key, revision+1))
	defer e.Close()
	if !e.prev() {
		return version{}
	}
	return t.decode(e.value())
}

// pair returns nil for the zero version.
func (t *tables) pair(key string, v version, withValue bool) *kv.Pair {
	if v.mod == 0 {
		return nil
	}
	p := v.pair(key)
	if withValue && v.value != 0 && !t.get(t.key(tableValues, v.value), func(b []byte) { p.Value = string(b) }) {
		t.db.ok(fmt.Errorf("the value of key %.100q at revision %d is missing", key, v.mod))
	}
	return p
}

func (t *tables) keys(span kv.Span) entries {
	if span.End == kv.Last {
		return t.entries(t.newest(span.Key), t.key(tableNewest+1))
	}
	return t.entries(t.newest(span.Key), t.newest(span.End))
}

func (t *tables) changes(from uint64) entries {
	return t.entries(t.key(tableChanges, from), t.key(tableChanges+1))
}

// Find implements kv.Storage.
func (s *store) Find(key string, revision uint64, values bool) *kv.Pair {
	if !s.frozen {
		if hot, is := s.recent.live[key]; is && hot.mod <= revision {
			return hot.whole
		}
	}
	s.Seal()
	return s.pair(key, s.at(key, s.version(s.newest(key)), revision), values)
}

// Scan implements kv.Storage.
func (s *store) Scan(span kv.Span, revision uint64, values bool) kv.Cursor {
	s.Seal()
	return &keyCursor{s.keys(span), s, revision, values}
}

type keyCursor struct {
	entries
	s        *store
	revision uint64
	values   bool
}

func (c *keyCursor) Next() *kv.Pair {
	for c.next() {
		key, newest := string(c.key()), c.s.decode(c.value())
		if p := c.s.pair(key, c.s.at(key, newest, c.revision), c.values); p != nil {
			return p
		}
	}
	return nil
}

// Changes implements kv.Storage.
func (s *store) Changes(from uint64, values kv.Span) kv.Cursor {
	if r := &s.recent; from >= r.from {
		return &recentCursor{r.changes[sort.Search(len(r.changes), func(i int) bool { return r.changes[i].ModRevision >= from }):]}
	}
	s.Seal()
	return &changeCursor{s.changes(from), s, values}
}

type changeCursor struct {
	entries
	s      *store
	values kv.Span
}

func (c *changeCursor) Next() *kv.Pair {
	if !c.next() {
		return nil
	}
	one := c.change()
	return c.s.pair(one.key, one.version, c.values.Contains(one.key))
}

// recent holds the latest changes in memory, for the watchers that keep up and
// for the keys that are written often.
type recent struct {
	// changes is complete from revision from on. It only grows at its end or is
	// replaced, so frozen copies can share it.
	changes []*kv.Pair
	from    uint64
	size    int
	// live has the changes that are the newest version of an existing key. Frozen
	// copies must not use it.
	live map[string]hotKey
}

type hotKey struct {
	version
	whole *kv.Pair
}

// add appends a change. Beyond limit bytes, it keeps what fits into half as many.
func (r *recent) add(p *kv.Pair, v version, limit int) {
	size := func(p *kv.Pair) int { return len(p.Key) + len(p.Value) + 256 }
	if delete(r.live, p.Key); p.Version != 0 {
		r.live[p.Key] = hotKey{v, p}
	}
	r.changes = append(r.changes, p)
	if r.size += size(p); r.size <= limit {
		return
	}
	for ; r.size > limit/2; r.changes = r.changes[1:] {
		old := r.changes[0]
		if r.size, r.from = r.size-size(old), old.ModRevision+1; r.live[old.Key].whole == old {
			delete(r.live, old.Key)
		}
	}
	r.changes = append([]*kv.Pair(nil), r.changes...)
}

type recentCursor struct{ left []*kv.Pair }

func (c *recentCursor) Next() (p *kv.Pair) {
	if len(c.left) > 0 {
		p, c.left = c.left[0], c.left[1:]
	}
	return p
}

func (*recentCursor) Close() {}

// LeaseKeys implements kv.Storage.
func (s *store) LeaseKeys(lease uint64) iter.Seq[string] {
	return func(yield func(string) bool) {
		s.Seal()
		e := s.entries(s.attached(lease, ""), s.attached(lease+1, ""))
		defer e.Close()
		for e.next() && yield(string(e.key()[8:])) {
		}
	}
}

// Count implements kv.Storage. A paginated list counts the rest of its range for
// every page. All but the first count are derived from the page before.
func (s *store) Count(span kv.Span, revision uint64) uint64 {
	s.Seal()
	if revision > s.head.Revision && !s.frozen { // a command may be running
		return s.count(span, revision)
	}
	c := counted{span, min(revision, s.head.Revision), 0}
	at, before := s.counts.before(c)
	switch {
	case at < 0:
		c.count = s.count(span, c.revision)
	case before.Key == span.Key:
		return before.count
	default:
		c.count = before.count - s.count(kv.Span{Key: before.Key, End: span.Key}, c.revision)
	}
	s.counts.add(at, c)
	return c.count
}

func (t *tables) count(span kv.Span, revision uint64) (count uint64) {
	e := t.keys(span)
	defer e.Close()
	for e.next() {
		b := e.value()
		mod, n := binary.Uvarint(b)
		exists := n > 0 && n < len(b) && b[n] != 0
		if n <= 0 || mod > revision {
			exists = t.at(string(e.key()), t.decode(b), revision).version != 0
		}
		if exists {
			count++
		}
	}
	return count
}

// counted is the number of keys in a span at a revision, which never changes.
type counted struct {
	kv.Span
	revision, count uint64
}

// counts remembers the latest counts.
type counts struct {
	mu   sync.Mutex
	all  [64]counted
	next int
}

// before finds the count of the shortest span that extends c's to the left. at is
// -1 if there is none.
func (cs *counts) before(c counted) (at int, best counted) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	at = -1
	for i, b := range cs.all {
		// The key "\x00" would stand for kv.Last as the end of the difference.
		if b.End == c.End && b.revision == c.revision && b.Contains(c.Key) && b.Key >= best.Key && (c.Key != kv.Last || b.Key == c.Key) {
			at, best = i, b
		}
	}
	return at, best
}

// add stores c at an index, or in place of the oldest count if that is -1.
func (cs *counts) add(at int, c counted) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if at < 0 {
		at, cs.next = cs.next, (cs.next+1)%len(cs.all)
	}
	cs.all[at] = c
}

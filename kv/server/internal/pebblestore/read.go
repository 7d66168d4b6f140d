package pebblestore

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/packed"
)

// flushThrough makes the versions up to a sequence number visible in Pebble.
func (s *store) flushThrough(sequence uint64) {
	if sequence > s.flushed.Load() {
		s.db.flush()
		s.flushed.Store(s.totals.sequence)
	}
}

// reader reads what the index lacks: older versions, large values, and omitted small
// ones. It looks up only Pebble keys that exist, so it never has to skip obsolete
// entries. Its lookups share iterators.
type reader struct {
	s                        *store
	versions, values, newest entries
	// usedNewest means that it has read from tableNewest before.
	usedNewest bool
	// lastValue is the key of the value that it has last read from Pebble, and
	// visible the sequence number up to which values sees them.
	lastValue, visible uint64
	// valueKey is the prefix of tableValues, with room for a key.
	valueKey []byte
}

// Close implements kv.Cursor.
func (r *reader) Close() {
	r.versions.Close()
	r.values.Close()
	r.newest.Close()
}

// older positions r.versions on the older versions of a key in [from, to).
func (r *reader) older(key string, from, to uint64) *entries {
	r.s.flushThrough(r.s.totals.sequence)
	if lower, upper := r.s.older(key, from), r.s.older(key, to); r.versions.it == nil {
		r.versions = r.s.entries(lower, upper)
	} else {
		r.versions.restart(lower, upper)
	}
	return &r.versions
}

// at returns the last version of a key up to revision, or zero.
func (r *reader) at(e entry, revision uint64) version {
	switch {
	case e.newest.mod <= revision:
		return e.newest
	case e.first <= revision && r.older(e.key, 0, revision+1).prev():
		return r.s.decode(r.versions.value())
	}
	return version{}
}

// pair returns nil for the zero version.
func (r *reader) pair(key string, v version, withValue bool) *kv.Pair {
	if v.mod == 0 {
		return nil
	}
	p := v.pair(key)
	switch {
	case withValue && v.omitted:
		p.Value = r.omittedValue(key, &v)
	case withValue && v.value != 0:
		r.fill(&p, v.value)
	}
	return &p
}

// omittedValue returns the inline value of a version that the index has without it.
func (r *reader) omittedValue(key string, v *version) string {
	if recent := r.s.recent.find(v.sequence); recent != nil {
		return recent.Value
	}
	r.s.flushThrough(v.sequence)
	stored := r.storedNewest(key)
	if stored.mod != v.mod {
		// The key has changed since this view was frozen. The batch of that change has
		// moved the version.
		stored = r.s.version(r.s.older(key, v.mod))
	}
	if stored.mod != v.mod {
		r.missing(key, v.mod)
	}
	return stored.inline
}

// storedNewest returns the version of a key in tableNewest, or zero.
func (r *reader) storedNewest(key string) version {
	s := r.s
	if !r.usedNewest { // an iterator does not pay for one value
		r.usedNewest = true
		return s.version(s.newest(key))
	}
	if r.newest.it == nil {
		// An iterator does not see what is flushed later.
		s.flushThrough(s.totals.sequence)
		r.newest = s.entries(s.key(tableNewest), s.key(tableNewest+1))
	}
	// A step to the next key would visit all obsolete entries in between.
	if !r.newest.seek(s.newest(key)) || string(r.newest.key()) != key {
		return version{}
	}
	return s.decode(r.newest.value())
}

func (r *reader) missing(key string, revision uint64) {
	r.s.db.ok(fmt.Errorf("the value of key %.100q at revision %d is missing", key, revision))
}

// fill gives p the value with a sequence number.
func (r *reader) fill(p *kv.Pair, sequence uint64) {
	if recent := r.s.recent.find(sequence); recent != nil {
		p.Value = recent.Value
	} else if value, found := r.value(sequence); found {
		p.Value = value
	} else {
		r.missing(p.Key, p.ModRevision)
	}
}

func (r *reader) value(sequence uint64) (value string, found bool) {
	if r.valueKey == nil {
		r.valueKey = r.s.key(tableValues)
	}
	s, key, last := r.s, binary.BigEndian.AppendUint64(r.valueKey, sequence), r.lastValue
	r.lastValue = sequence
	switch {
	case last == 0: // an iterator does not pay for one value
		s.flushThrough(sequence)
		found = s.get(key, func(b []byte) { value = string(b) })
		return value, found
	case r.values.it == nil || sequence > r.visible:
		s.flushThrough(sequence)
		r.values.Close()
		r.visible = s.flushed.Load()
		r.values = s.entries(s.key(tableValues), s.key(tableValues+1))
		found = r.values.seek(key)
	case sequence == last+1:
		found = r.values.next()
	default:
		found = r.values.seek(key)
	}
	if !found || !bytes.Equal(r.values.it.Key(), key) {
		return "", false
	}
	return string(r.values.value()), true
}

// Find implements kv.Storage.
func (s *store) Find(key string, revision uint64, values bool) *kv.Pair {
	r, e := reader{s: s}, s.entry(key)
	defer r.Close()
	return r.pair(key, r.at(e, revision), values)
}

// count returns how many keys of a span exist at revision.
func (s *store) count(span kv.Span, revision uint64) uint64 {
	r := reader{s: s}
	defer r.Close()
	return s.index.Count(kvindex.Span(span.Key, span.End), revision, func(p packed.Entry) bool {
		e := unpack(p)
		return e.created <= revision || r.at(e, revision).version != 0
	})
}

// ChangedKeys yields the keys of a span that have changed in revision from or later.
func (s *store) ChangedKeys(span kv.Span, from uint64) iter.Seq[string] {
	changed := func(sum kvindex.Summary) bool { return sum.Last >= from }
	return func(yield func(string) bool) {
		for e := range s.index.All(kvindex.Span(span.Key, span.End), changed) {
			if !yield(e.Key) {
				return
			}
		}
	}
}

// NextChange returns the revision of a key's first change in revision from or
// later, or 0.
func (s *store) NextChange(key string, from uint64) uint64 {
	r, e := reader{s: s}, s.entry(key)
	defer r.Close()
	switch {
	case e.newest.mod < from:
		return 0
	case e.first >= from:
		return e.first
	case r.older(key, from, e.newest.mod).next():
		return s.decode(r.versions.value()).mod
	}
	return e.newest.mod
}

// changes iterates over the changes of revision from and later.
func (s *store) changes(from uint64) entries {
	s.flushThrough(s.totals.sequence)
	if s.frozen {
		return s.entries(s.key(tableChanges, from), s.key(tableChanges, s.head.Revision+1))
	}
	return s.entries(s.key(tableChanges, from), s.key(tableChanges+1))
}

// Changes implements kv.Storage.
func (s *store) Changes(from uint64, values kv.Span) kv.Cursor {
	if from >= s.recent.from {
		return s.recent.since(from)
	}
	return &changeCursor{reader{s: s}, s.changes(from), values}
}

type changeCursor struct {
	reader
	changes    entries
	withValues kv.Span
}

func (c *changeCursor) Next() *kv.Pair {
	if !c.changes.next() {
		return nil
	}
	one := c.changes.change()
	return c.pair(one.key, one.version, c.withValues.Contains(one.key))
}

func (c *changeCursor) Close() {
	c.changes.Close()
	c.reader.Close()
}

// Position returns the last sequence number before a revision.
func (s *store) Position(revision uint64) uint64 { return s.before(revision).sequence }

// KeyAt returns the key of the change that follows a sequence number.
func (s *store) KeyAt(revision, position uint64) (key string) {
	if p := s.recent.find(position + 1); p != nil {
		return p.Key
	}
	s.flushThrough(position + 1)
	s.get(s.key(tableChanges, revision, position+1), func(b []byte) { key = readChange(wire.NewReader(b)).key })
	return key
}

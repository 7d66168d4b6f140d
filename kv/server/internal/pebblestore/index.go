package pebblestore

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/server/internal/packed"
)

// entry is a key in the index, which mirrors tableNewest.
type entry struct {
	key    string
	newest version
	// No version is older than first. The key existed from revision created until
	// that of the newest version.
	first, created uint64
}

// unknown is entry.created for a deletion that was loaded from disk.
const unknown = math.MaxUint64

// newEntry returns the entry of a key that has no older version.
func newEntry(key string, v version) entry {
	e := entry{key: key, newest: v, first: v.mod, created: v.create}
	if v.version == 0 {
		e.created = unknown
	}
	return e
}

// pack returns an entry as the index stores it.
func (e *entry) pack() packed.Entry {
	v := &e.newest
	b := make([]byte, 0, 2*maxInline)
	// The key is often as old as its version, which makes this difference short. For
	// unknown it wraps around, and back again in unpack.
	b = wire.AppendUints(b, v.version, v.mod-e.created, v.lease, v.size, v.value)
	b = wire.AppendBool(b, v.omitted)
	if v.omitted {
		b = wire.AppendUint(b, v.sequence)
	} else {
		b = wire.AppendString(b, v.inline)
	}
	return packed.Entry{Key: e.key, First: e.first, Last: v.mod, Deleted: v.version == 0, Data: string(b)}
}

func unpack(p packed.Entry) entry {
	r := wire.OfString(p.Data)
	e := entry{key: p.Key, first: p.First}
	v := &e.newest
	v.mod = p.Last
	v.version = r.Uvarint("version")
	e.created = v.mod - r.Uvarint("age")
	if !p.Deleted {
		v.create = e.created
	}
	v.lease = r.Uvarint("lease")
	v.size = r.Uvarint("size")
	v.value = r.Uvarint("value")
	v.omitted = r.Bool("omitted")
	if v.omitted {
		v.sequence = r.Uvarint("sequence")
	} else {
		v.inline = r.String("value")
	}
	return e
}

// entry returns an entry without a version for an unknown key.
func (s *store) entry(key string) entry {
	p, found := s.index.Get(key)
	if !found {
		return entry{key: key}
	}
	return unpack(p)
}

func (s *store) setEntry(e *entry) { s.index.Set(e.pack()) }

// admit returns a version as the index is to hold it: with its inline value if
// Options.IndexValues has room for that, and otherwise without. sequence is the
// version's sequence number, or 0 if the version was read from Pebble.
func (s *store) admit(v version, sequence uint64) version {
	if s.valueBytes+len(v.inline) <= s.db.options.IndexValues {
		s.valueBytes += len(v.inline)
		return v
	}
	v.inline = ""
	v.omitted = true
	v.sequence = sequence
	return v
}

// loadIndex builds the indexes, in a time that follows the number of keys.
func (s *store) loadIndex() {
	// These scans read each block once. They would fill the cache with blocks that no
	// request has asked for.
	release := s.db.cache.Reserve(int(s.db.options.Cache))
	defer release()
	s.index.Load(s.storedEntries)
	s.loadAttached()
	s.loadFirstRevisions()
}

// storedEntries yields an entry for each key of tableNewest.
func (s *store) storedEntries(yield func(packed.Entry) bool) {
	for stored := range s.table(tableNewest) {
		r := wire.InPlace(stored.value()) // pack copies the value before the iterator moves
		v := readVersion(r)
		s.db.ok(r.End())
		e := newEntry(string(stored.key()), s.admit(v, 0))
		if !yield(e.pack()) {
			return
		}
	}
}

func (s *store) loadAttached() {
	for e := range s.table(tableAttached) {
		if len(e.key()) < 8 {
			s.db.ok(errors.New("the key of a lease is malformed"))
			return
		}
		s.Attached.Attach(binary.BigEndian.Uint64(e.key()), string(e.key()[8:]))
	}
}

// loadFirstRevisions sets entry.first for the keys that have older versions.
func (s *store) loadFirstRevisions() {
	older := s.entries(s.key(tableOlder), s.key(tableOlder+1))
	defer older.Close()
	for more := older.next(); more; {
		r := wire.NewReader(older.key())
		key := r.String("key")
		if e := s.entry(key); e.newest.mod != 0 {
			e.first = s.decode(older.value()).mod
			s.setEntry(&e)
		}
		more = !r.Failed() && older.seek(s.older(key, math.MaxUint64))
	}
}

// pruneBatch is how many entries a command prunes, beyond one for each change.
const pruneBatch = 1

// prune removes up to limit deleted keys from the index that have been swept.
func (s *store) prune(limit int) {
	swept := s.db.swept.Load()
	for ; limit > 0 && swept.generation == s.generation; limit-- {
		due := s.index.Cursor(kvindex.Everything, kvindex.DueBefore(swept.compacted))
		p, found := due.Next()
		if !found {
			return
		}
		s.db.write(func(b *buffer) {
			s.index.Delete(p.Key)
			if unpack(p).created == unknown { // a crash may have interrupted its sweep
				b.delete(s.newest(p.Key))
			}
		})
	}
}

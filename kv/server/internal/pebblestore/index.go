package pebblestore

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/wire"
)

// entry is a key in the index, which mirrors tableNewest.
type entry struct {
	// record is the key, followed by its newest version.
	record    string
	keyLength uint32
	deleted   bool
	// mod is the revision of the newest version, and no version is older than
	// first. The key existed from revision created until mod.
	mod, first, created uint64
}

// unknown is entry.created for a deletion that was loaded from disk.
const unknown = math.MaxUint64

// newEntry returns the entry of a key that has no older version.
func newEntry(key string, v *version, encoded []byte) entry {
	e := entry{key + string(encoded), uint32(len(key)), v.version == 0, v.mod, v.mod, v.create}
	if e.deleted {
		e.created = unknown
	}
	return e
}

func (e entry) key() string     { return e.record[:e.keyLength] }
func (e entry) encoded() string { return e.record[e.keyLength:] }

// newest returns zero for the zero entry.
func (e entry) newest() version {
	if e.mod == 0 {
		return version{}
	}
	return readVersion(wire.OfString(e.encoded()))
}

// Key and Summary implement kvindex.Item.
func (e entry) Key() kvindex.Key { return kvindex.Key{Text: e.key()} }

func (e entry) Summary() kvindex.Summary {
	if e.deleted {
		return kvindex.Summary{First: e.first, Last: e.mod, Due: e.mod}
	}
	return kvindex.Summary{Live: 1, First: e.first, Last: e.mod, Due: kvindex.Never}
}

// entry returns zero for an unknown key.
func (s *store) entry(key string) entry {
	e, _ := s.index.Get(kvindex.Key{Text: key})
	return e
}

// loadIndex builds the indexes, in a time that follows the number of keys.
func (s *store) loadIndex() {
	for e := range s.table(tableNewest) {
		v := s.decode(e.value())
		s.index.Set(newEntry(string(e.key()), &v, e.value()))
	}
	for e := range s.table(tableAttached) {
		if len(e.key()) < 8 {
			s.db.ok(errors.New("the key of a lease is malformed"))
			return
		}
		s.Attached.Attach(binary.BigEndian.Uint64(e.key()), string(e.key()[8:]))
	}
	older := s.entries(s.key(tableOlder), s.key(tableOlder+1))
	defer older.Close()
	for more := older.next(); more; {
		r := wire.NewReader(older.key())
		key := r.String("key")
		if e := s.entry(key); e.mod != 0 {
			e.first = s.decode(older.value()).mod
			s.index.Set(e)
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
		e, found := s.index.First(kvindex.Everything, kvindex.DueBefore(swept.compacted))
		if !found {
			return
		}
		s.db.write(func(b *buffer) {
			if s.index.Delete(e.Key()); e.created == unknown { // a crash may have interrupted its sweep
				b.delete(s.newest(e.key()))
			}
		})
	}
}

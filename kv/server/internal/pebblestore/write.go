package pebblestore

import (
	"bytes"
	"sort"

	"github.com/cockroachdb/pebble/v2"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
)

// store is the kv.Storage of one generation.
type store struct {
	tables
	// head and usage are as of the last Save.
	head   kvsnapshot.Header
	usage  kv.Limits
	totals totals
	recent recent
	counts *counts
	// frozen means that tables reads a Pebble snapshot.
	frozen bool

	// batch has the writes since the last Seal, and leases the leases that have
	// changed since the last Commit.
	batch  *pebble.Batch
	leases map[uint64]kvsnapshot.Lease
	// edited is the version that Edit has returned.
	edited version
	// edits counts the calls of Edit since the last Seal. After manyEdits, they
	// share an iterator, which is faster for the ascending keys of a large delete.
	edits  int
	shared entries
	buffer []byte
}

// maxBatch is the size at which writes go to Pebble before the revision ends.
const maxBatch = 1 << 20

const manyEdits = 4

func (db *DB) newStore(g generation) *store {
	return &store{tables: tables{g, db, db.pebble}, recent: recent{live: map[string]hotKey{}}, counts: &counts{}, batch: db.pebble.NewBatch(), leases: map[uint64]kvsnapshot.Lease{}}
}

// Err implements kv.Storage.
func (s *store) Err() error { return s.db.Err() }

func (s *store) set(key, value []byte) { s.db.ok(s.batch.Set(key, value, nil)) }
func (s *store) delete(key []byte)     { s.db.ok(s.batch.Delete(key, nil)) }

// Seal implements kv.Storage. It makes the writes visible to reads.
func (s *store) Seal() {
	if s.edits > 0 {
		s.edits = 0
		s.shared.Close()
	}
	if !s.frozen && !s.batch.Empty() {
		s.db.writing.Lock()
		defer s.db.writing.Unlock()
		s.db.apply(s.batch)
	}
}

// spill bounds the batch. It is called between changes, so that Open finds each
// one whole.
func (s *store) spill() {
	if s.batch.Len() > maxBatch {
		s.Seal()
	}
}

// Edit implements kv.Storage.
func (s *store) Edit(key string, values bool) *kv.Pair {
	if hot, is := s.recent.live[key]; is {
		s.edited = hot.version
		return hot.whole
	}
	if s.edits++; s.edits == manyEdits {
		s.shared = s.keys(kv.Span{End: kv.Last})
	}
	switch at, it := s.newest(key), s.shared.it; {
	case it == nil:
		s.edited = s.version(at)
	case it.SeekGE(at) && bytes.Equal(it.Key(), at):
		s.edited = s.decode(s.shared.value())
	default:
		s.edited = version{}
		s.db.ok(it.Error())
	}
	return s.pair(key, s.edited, values)
}

// AddBase implements kv.Storage.
func (s *store) AddBase(p *kv.Pair, size uint64) { s.put(p, size) }

// put makes p the newest version of its key.
func (s *store) put(p *kv.Pair, size uint64) version {
	s.spill()
	s.totals.sequence++
	v := version{mod: p.ModRevision, version: p.Version, create: p.CreateRevision, lease: p.Lease, size: size}
	if len(p.Value) <= maxInline {
		v.inline = p.Value
	} else {
		v.value = s.totals.sequence
		key := s.key(tableValues, v.value)
		op := s.batch.SetDeferred(len(key), len(p.Value))
		copy(op.Key, key)
		copy(op.Value, p.Value)
		s.db.ok(op.Finish())
	}
	s.buffer = v.append(s.buffer[:0])
	s.set(s.newest(p.Key), s.buffer)
	return v
}

// Add implements kv.Storage.
func (s *store) Add(p *kv.Pair, size uint64) {
	c := change{before: s.totals, key: p.Key, previous: s.edited}
	c.version = s.put(p, size)
	s.buffer = c.append(s.buffer[:0])
	s.set(s.key(tableChanges, c.mod, s.totals.sequence), s.buffer)
	if c.previous.mod != 0 {
		s.buffer = c.previous.append(s.buffer[:0])
		s.set(s.older(p.Key, c.previous.mod), s.buffer)
	}
	s.totals.changed += size
	if c.previous.version != 0 {
		s.totals.replaced += c.previous.size
	}
	if p.Version == 0 {
		s.totals.deleted += size
	}
	s.recent.add(p, c.version, s.db.options.Recent)
}

// before returns the totals of the changes before a revision.
func (s *store) before(revision uint64) totals {
	s.Seal()
	e := s.changes(revision)
	defer e.Close()
	if !e.next() {
		return s.totals
	}
	return e.change().before
}

// Middle implements kv.Storage.
func (s *store) Middle(compacted uint64) uint64 {
	s.Seal()
	e := s.changes(compacted)
	defer e.Close()
	if !e.next() {
		return 0
	}
	first := e.change()
	n := s.totals.sequence - first.before.sequence
	// The revisions are consecutive, so there are at most n.
	return first.mod + uint64(sort.Search(int(n), func(i int) bool {
		return s.before(first.mod+uint64(i)+1).sequence-first.before.sequence > n/2
	}))
}

// Compact implements kv.Storage. A put is freed once the compaction reaches the
// change that replaced it, and a deletion once the compaction has passed it.
func (s *store) Compact(from, to uint64) kv.Limits {
	old, now := s.before(from), s.before(to)
	replaced := s.before(to+1).replaced - s.before(from+1).replaced
	return kv.Limits{Total: replaced + now.deleted - old.deleted, History: now.changed - old.changed}
}

// Attach implements kv.Storage.
func (s *store) Attach(lease uint64, key string) {
	s.set(s.attached(lease, key), nil)
	s.spill()
}

// Detach implements kv.Storage.
func (s *store) Detach(lease uint64, key string) { s.delete(s.attached(lease, key)) }

// SetLease implements kv.Storage.
func (s *store) SetLease(l kvsnapshot.Lease) { s.leases[l.ID] = l }

// Save implements kv.Storage.
func (s *store) Save(head kvsnapshot.Header, usage kv.Limits) {
	s.Seal()
	s.head, s.usage = head, usage
}

// commit adds the counters and the changed leases to a batch.
func (s *store) commit(batch *pebble.Batch) {
	if s.head.Tick != 0 {
		b := s.totals.append(wire.AppendUints(nil, s.usage.Total, s.usage.History))
		s.db.ok(batch.Set(s.key(tableCounters), wire.AppendString(b, string(s.head.Append(nil))), nil))
	}
	for id, l := range s.leases {
		if l.TTL == 0 {
			s.db.ok(batch.Delete(s.key(tableLeases, id), nil))
		} else {
			s.db.ok(batch.Set(s.key(tableLeases, id), l.Append(nil), nil))
		}
	}
	if len(s.leases) > 0 {
		s.leases = map[uint64]kvsnapshot.Lease{}
	}
}

// recover reads the counters, and undoes the changes that were not committed,
// latest first.
func (s *store) recover() {
	s.get(s.key(tableCounters), func(b []byte) {
		r := wire.NewReader(b)
		s.usage, s.totals = kv.Limits{Total: r.Uvarint("size"), History: r.Uvarint("history")}, readTotals(r)
		var err error
		s.head, err = kvsnapshot.DecodeHeader([]byte(r.String("header")))
		s.db.ok(r.End())
		s.db.ok(err)
	})
	s.recent.from = s.head.Revision + 1
	e := s.changes(s.head.Revision + 1)
	defer e.Close()
	for e.prev() {
		c := e.change()
		s.delete(e.it.Key())
		s.delete(s.key(tableValues, c.value))
		s.Detach(c.lease, c.key)
		s.delete(s.newest(c.key))
		older := s.older(c.key, c.previous.mod)
		if v := s.version(older); v.mod != 0 {
			s.delete(older)
			s.set(s.newest(c.key), v.append(nil))
			if v.lease != 0 {
				s.Attach(v.lease, c.key)
			}
		}
		s.spill()
	}
	s.Seal()
}

// Load implements kv.Storage.
func (s *store) Load() (head kvsnapshot.Header, usage kv.Limits, leases []kvsnapshot.Lease) {
	e := s.entries(s.key(tableLeases), s.key(tableLeases+1))
	defer e.Close()
	for e.next() {
		l, err := kvsnapshot.DecodeLease(e.value())
		s.db.ok(err)
		leases = append(leases, l)
	}
	return s.head, s.usage, leases
}

// Freeze implements kv.Storage.
func (s *store) Freeze() kv.Storage {
	frozen := &store{tables: tables{s.generation, s.db, nil}, head: s.head, recent: s.recent, counts: s.counts, frozen: true}
	if s.Err() == nil {
		frozen.from = s.db.pebble.NewSnapshot()
	}
	return frozen
}

// Release implements kv.Storage.
func (s *store) Release() {
	if s.from != nil {
		s.db.ok(s.from.Close())
		s.from = nil
	}
}

// Blank implements kv.Storage.
func (s *store) Blank() kv.Storage { return s.db.newStore(generation(s.db.last.Add(1))) }

// Install implements kv.Storage.
func (s *store) Install() { s.db.current.Store(s) }

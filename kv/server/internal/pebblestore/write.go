package pebblestore

import (
	"sort"
	"strings"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/packed"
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
	// index changes only within DB.write, where the sweeper may read it.
	index packed.Index
	// valueBytes is the total size of the inline values in the index.
	valueBytes int
	kvindex.Attached
	// flushed is a sequence number up to which Pebble has the versions.
	flushed *atomic.Uint64
	// frozen means that the store is a view that has not been released.
	frozen bool

	// leases has the leases that have changed since the last Commit.
	leases map[uint64]kvsnapshot.Lease
	// edited is what Edit has found, with its inline value even if that is omitted.
	edited entry
	// added counts the changes since Save.
	added   int
	scratch []byte
	// unpaced is what pace has counted toward the next batch.
	unpaced uint64
}

func (db *DB) newStore(g generation) *store {
	return &store{tables: tables{g, db}, counts: &counts{}, flushed: new(atomic.Uint64), leases: map[uint64]kvsnapshot.Lease{}}
}

// Err implements kv.Storage.
func (s *store) Err() error { return s.db.Err() }

// Seal implements kv.Storage.
func (*store) Seal() {}

// Edit implements kv.Storage.
func (s *store) Edit(key string, values bool) *kv.Pair {
	r := reader{s: s}
	defer r.Close()
	// The next version takes its key from the result, and must not pin the command.
	s.edited = s.entry(strings.Clone(key))
	v := s.edited.newest
	if v.omitted {
		v.inline = r.omittedValue(key, &v)
		v.omitted = false
		s.edited.newest.inline = v.inline
	}
	return r.pair(s.edited.key, v, values)
}

// AddBase implements kv.Storage.
func (s *store) AddBase(p *kv.Pair, size uint64) {
	s.db.write(func(b *buffer) { s.put(b, entry{}, p, size) })
}

// put makes p the newest version of its key.
func (s *store) put(b *buffer, before entry, p *kv.Pair, size uint64) version {
	s.totals.sequence++
	v := version{mod: p.ModRevision, version: p.Version, create: p.CreateRevision, lease: p.Lease, size: size}
	if len(p.Value) <= maxInline {
		v.inline = p.Value
	} else {
		v.value = s.totals.sequence
		b.share(s.key(tableValues, v.value), p.Value)
	}
	s.scratch = v.append(s.scratch[:0])
	b.set(s.newest(p.Key), s.scratch)
	if !before.newest.omitted {
		s.valueBytes -= len(before.newest.inline)
	}
	e := newEntry(p.Key, s.admit(v, s.totals.sequence))
	if before.newest.mod != 0 {
		s.scratch = before.newest.append(s.scratch[:0])
		b.set(s.older(p.Key, before.newest.mod), s.scratch)
		e.first = before.first
		if v.version == 0 {
			e.created = before.created
		}
	}
	s.setEntry(&e)
	return v
}

// Add implements kv.Storage.
func (s *store) Add(p *kv.Pair, size uint64) {
	c := change{before: s.totals, key: p.Key, previous: s.edited.newest}
	s.db.write(func(b *buffer) {
		c.version = s.put(b, s.edited, p, size)
		s.scratch = c.append(s.scratch[:0])
		b.set(s.key(tableChanges, c.mod, s.totals.sequence), s.scratch)
	})
	s.added++
	s.pace(size)
	s.totals.changed += size
	if c.previous.version != 0 {
		s.totals.replaced += c.previous.size
	}
	if p.Version == 0 {
		s.totals.deleted += size
	}
	s.recent.add(p, s.totals.sequence, s.db.options.Recent)
}

// before returns the totals of the changes before a revision.
func (s *store) before(revision uint64) totals {
	e := s.changes(revision)
	defer e.Close()
	if !e.next() {
		return s.totals
	}
	return e.change().before
}

// Middle implements kv.Storage.
func (s *store) Middle(compacted uint64) uint64 {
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

// Garbage returns the total size of the deletions and the replaced puts.
func (s *store) Garbage(compacted uint64) uint64 {
	return s.totals.replaced - s.before(compacted+1).replaced + s.totals.deleted - s.before(compacted).deleted
}

// Attach implements kv.Storage.
func (s *store) Attach(lease uint64, key string) {
	s.Attached.Attach(lease, strings.Clone(key)) // or it would pin its command
	s.db.write(func(b *buffer) { b.set(s.attached(lease, key), nil) })
}

// Detach implements kv.Storage.
func (s *store) Detach(lease uint64, key string) {
	s.Attached.Detach(lease, key)
	s.db.write(func(b *buffer) { b.delete(s.attached(lease, key)) })
}

// SetLease implements kv.Storage.
func (s *store) SetLease(l kvsnapshot.Lease) { s.leases[l.ID] = l }

// Save implements kv.Storage.
func (s *store) Save(head kvsnapshot.Header, usage kv.Limits) {
	s.prune(pruneBatch + s.added)
	s.head, s.usage, s.added = head, usage, 0
}

// commit writes the counters and the changed leases.
func (s *store) commit(b *buffer) {
	if s.head.Tick != 0 {
		s.scratch = s.totals.append(wire.AppendUints(s.scratch[:0], s.usage.Total, s.usage.History))
		s.scratch = wire.AppendString(s.scratch, string(s.head.Append(make([]byte, 0, 64))))
		b.set(s.key(tableCounters), s.scratch)
	}
	for id, l := range s.leases {
		if l.TTL == 0 {
			b.delete(s.key(tableLeases, id))
		} else {
			b.set(s.key(tableLeases, id), l.Append(s.scratch[:0]))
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
		s.db.write(func(b *buffer) {
			b.delete(e.it.Key())
			s.undo(b, e.change())
		})
	}
	s.db.flush()
}

func (s *store) undo(b *buffer, c change) {
	b.delete(s.key(tableValues, c.value))
	b.delete(s.attached(c.lease, c.key))
	b.delete(s.newest(c.key))
	older := s.older(c.key, c.previous.mod)
	if v := s.version(older); v.mod != 0 {
		b.delete(older)
		b.set(s.newest(c.key), v.append(nil))
		if v.lease != 0 {
			b.set(s.attached(v.lease, c.key), nil)
		}
	}
}

// Load implements kv.Storage.
func (s *store) Load() (head kvsnapshot.Header, usage kv.Limits, leases []kvsnapshot.Lease) {
	for e := range s.table(tableLeases) {
		l, err := kvsnapshot.DecodeLease(e.value())
		s.db.ok(err)
		leases = append(leases, l)
	}
	return s.head, s.usage, leases
}

// Freeze implements kv.Storage.
func (s *store) Freeze() kv.Storage {
	s.db.pin(s.horizon(), 1)
	return &store{
		tables: s.tables, head: s.head, totals: s.totals, recent: s.recent, counts: s.counts,
		index: s.index.Freeze(), Attached: s.Attached.Freeze(), flushed: s.flushed, frozen: true,
	}
}

// Release implements kv.Storage.
func (s *store) Release() {
	if s.frozen {
		s.frozen = false
		s.db.pin(s.horizon(), -1)
	}
}

func (s *store) horizon() horizon { return horizon{s.generation, s.head.Compacted} }

// Blank implements kv.Storage.
func (s *store) Blank() kv.Storage { return s.db.newStore(generation(s.db.last.Add(1))) }

// Install implements kv.Storage.
func (s *store) Install() { s.db.current.Store(s) }

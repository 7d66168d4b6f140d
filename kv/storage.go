package kv

import (
	"iter"
	"math"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
)

// Storage holds the data of a [State], which alone defines the semantics. This
// package implements it in memory, and kv/server on disk. Other modules cannot
// implement it, and its methods may change.
//
// A version is a put or a deletion of a key. The versions since the compaction
// are also listed in revision order, as changes. A method with a values
// parameter may leave Pair.Value empty if it is false. Pairs are immutable.
//
// Only Err, Find, Scan, Count, Changes, LeaseKeys and Freeze may run concurrently.
type Storage interface {
	// Err returns the first failure. After a failure, the other methods return
	// arbitrary results, which State discards.
	Err() error

	// Find returns the last version of key up to revision, or nil. A deletion
	// that has been compacted may or may not be returned. revision is not less
	// than that of the compaction, here and in Scan and Count.
	Find(key string, revision uint64, values bool) *Pair
	// Scan returns what Find returns for each key of a span that has an End, in
	// key order. The caller may add a version to the key at the cursor.
	Scan(span Span, revision uint64, values bool) Cursor
	// Count returns how many keys of a span that has an End exist at revision.
	Count(span Span, revision uint64) uint64
	// Changes returns the changes of revision from and later. The values of keys
	// outside the span may be omitted.
	Changes(from uint64, values Span) Cursor
	// LeaseKeys returns the sorted keys of a lease. The caller may detach them.
	LeaseKeys(lease uint64) iter.Seq[string]

	// Edit returns the last version of key, or nil. The next call is Add.
	Edit(key string, values bool) *Pair
	// Add appends a change to the key of Edit. size is what it counts for.
	Add(p *Pair, size uint64)
	// Seal ends a revision. Between two calls, a key changes at most once.
	Seal()
	// Middle returns the revision of the change at index n/2 of the n changes
	// since the compaction, or 0 if there is none.
	Middle(compacted uint64) uint64
	// Compact moves the compaction forward. It returns the total size of the
	// versions that are no longer needed, and of the changes before revision to.
	Compact(from, to uint64) Limits

	// Attach and Detach add a key to a lease and remove it.
	Attach(lease uint64, key string)
	Detach(lease uint64, key string)
	// SetLease stores a lease, or removes it if its TTL is 0.
	SetLease(kvsnapshot.Lease)
	// Save seals the revision and stores the counters, after each command.
	Save(head kvsnapshot.Header, usage Limits)
	// Load returns the stored counters and leases. head is zero if there are none.
	Load() (head kvsnapshot.Header, usage Limits, leases []kvsnapshot.Lease)

	// Freeze returns a read-only copy, which stays valid until its Release.
	Freeze() Storage
	Release()
	// Blank returns an empty storage for a restore. AddBase adds the versions
	// from before the compaction to it, and Install makes it replace the original.
	Blank() Storage
	AddBase(p *Pair, size uint64)
	Install()
}

// indexed has the reads of a [Storage] whose cost does not grow with the history.
// Only the storage of an older kv/server lacks them, which sets no [Rules].
type indexed interface {
	// Live is Scan, but may omit deletions. The caller needs at most limit pairs,
	// unless that is 0.
	Live(span Span, revision, limit uint64, values bool) Cursor
	// ChangedKeys yields the keys of a span that have changed in revision from or
	// later. NextChange returns the first such revision for a key, or 0.
	ChangedKeys(span Span, from uint64) iter.Seq[string]
	NextChange(key string, from uint64) uint64
	// Position returns the number of changes before a revision, plus an offset that
	// only Compact changes. KeyAt returns the key of a revision's change.
	Position(revision uint64) uint64
	KeyAt(revision, position uint64) string
	// Garbage returns the total size of the deletions and the replaced puts.
	Garbage(compacted uint64) uint64
}

// Cursor iterates over the pairs of a [Storage].
type Cursor interface {
	// Next returns the next pair, or nil at the end.
	Next() *Pair
	Close()
}

// latest is the revision at which a read sees every version.
const latest = math.MaxUint64

// OpenState returns the state that storage holds. It is for kv/server; others
// use [NewState].
func OpenState(storage Storage) (*State, error) {
	s := newState(storage, DefaultLimits)
	head, usage, leases := storage.Load()
	if head.Tick != 0 {
		s.setHeader(head)
		s.size, s.recent = usage.Total, usage.History
	}
	for _, l := range leases {
		s.leases.Set(leaseOf(l))
	}
	return s, storage.Err()
}

// Err returns the failure of the state's [Storage], if any. From then on, every
// response has the outcome Malformed, and the replica must stop. A state in
// memory never fails.
func (s *State) Err() error { return s.storage.Err() }

// checked returns a unless the storage has failed.
func (s *State) checked(a Answer) Answer {
	if s.Err() != nil {
		return Answer{}
	}
	return a
}

func (s *State) header() kvsnapshot.Header {
	return kvsnapshot.Header{Tick: s.tick, Revision: s.revision, Compacted: s.compacted, Total: s.limits.Total, History: s.limits.History, Origin: s.origin}
}

func (s *State) setHeader(h kvsnapshot.Header) {
	s.tick, s.revision, s.before, s.compacted = h.Tick, h.Revision, h.Revision, h.Compacted
	s.limits, s.origin = Limits{h.Total, h.History}, h.Origin
}

func (s *State) save() { s.storage.Save(s.header(), Limits{s.size, s.recent}) }

// find returns the pair of key at revision, or nil. Below the compaction it sees
// only the versions that the compaction has kept, however lazily the storage
// removes the others.
func (s *State) find(key string, revision uint64, values bool) *Pair {
	if p := s.storage.Find(key, max(revision, s.compacted), values); p != nil && p.Version != 0 && p.ModRevision <= revision {
		return p
	}
	return nil
}

// pairs yields what find returns for the keys of a span, in key order.
func (s *State) pairs(span Span, revision uint64, values bool) iter.Seq[*Pair] {
	return func(yield func(*Pair) bool) { s.scan(span, revision, 0, values, yield) }
}

// pairsOf is pairs for what an operation returns. The caller enforces its limit.
func (s *State) pairsOf(o *Op) iter.Seq[*Pair] {
	return func(yield func(*Pair) bool) { s.scan(o.Span, o.at(), o.Limit, o.Without == WithoutNothing, yield) }
}

func (s *State) scan(span Span, revision, limit uint64, values bool, yield func(*Pair) bool) {
	if span.End == "" {
		if p := s.find(span.Key, revision, values); p != nil {
			yield(p)
		}
		return
	}
	var c Cursor
	if x, is := s.storage.(indexed); is {
		c = x.Live(span, max(revision, s.compacted), limit, values)
	} else {
		c = s.storage.Scan(span, max(revision, s.compacted), values)
	}
	defer c.Close()
	for p := c.Next(); p != nil; p = c.Next() {
		if p.Version != 0 && p.ModRevision <= revision && !yield(p) {
			return
		}
	}
}

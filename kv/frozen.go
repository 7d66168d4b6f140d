package kv

import "iter"

// Frozen is a read-only view of a [State] at one moment. It is safe
// for concurrent use, and neither blocks the State nor changes with it, not even
// by a compaction. Use it for long reads.
type Frozen struct{ state State }

// Freeze returns a view of the current state, in constant time. It may run
// concurrently with reads. The caller must close the view.
func (s *State) Freeze() *Frozen {
	return &Frozen{State{
		tick: s.tick, revision: s.revision, compacted: s.compacted, origin: s.origin,
		limits: s.limits, rules: s.rules, size: s.size, recent: s.recent, versions: s.versions,
		storage: s.storage.Freeze(), leases: s.leases.Freeze(),
	}}
}

// Close releases the view, which must not be used afterwards.
func (f *Frozen) Close() { f.state.storage.Release() }

// Revision returns the latest revision of the view.
func (f *Frozen) Revision() uint64 { return f.state.revision }

// Get is [State.Get]. With WithoutPairs it only counts, in constant memory.
func (f *Frozen) Get(o Op) Answer { return f.state.Get(o) }

// Look is [State.Look].
func (f *Frozen) Look(t *Txn) Answer { return f.state.Look(t) }

// Changes is [State.Changes].
func (f *Frozen) Changes(c Changes) Answer { return f.state.Changes(c) }

// Read calls read with the view as a State, for the methods that Frozen lacks.
// read must neither modify nor retain it.
func (f *Frozen) Read(read func(*State)) { read(&f.state) }

// Pairs is [State.Pairs].
func (f *Frozen) Pairs(o Op) iter.Seq2[Pair, error] { return f.state.Pairs(o) }

// Pairs yields the pairs that Get(o) returns, one at a time. If the revision
// cannot be read or the storage fails, the last element is an error.
func (s *State) Pairs(o Op) iter.Seq2[Pair, error] {
	return func(yield func(Pair, error) bool) {
		err := s.head(&o).Err()
		if err == nil && o.Without != WithoutPairs {
			n := uint64(0)
			for found := range s.pairsOf(&o) {
				p := *found
				if o.Without != WithoutNothing {
					p.Value = ""
				}
				if s.Err() != nil {
					break
				}
				if !yield(p, nil) {
					return
				}
				if n++; n == o.Limit {
					break
				}
			}
		}
		if err == nil {
			err = s.Err()
		}
		if err != nil {
			yield(Pair{}, err)
		}
	}
}

package kv

import "slices"

// This file has what a store needs that joins several states by transactions, as
// package kv/shard does.

// Compacted returns the revision of the last compaction, or 0.
func (s *State) Compacted() uint64 { return s.compacted }

// ChangedSince reports whether a later revision may have changed a key of the
// span. It is exact unless a compaction has passed the revision: then deletions
// are forgotten, and only a single key that is there can be found unchanged.
func (s *State) ChangedSince(span Span, revision uint64) bool {
	if revision >= s.revision {
		return false
	}
	found := false
	for h := range s.index.within(span) {
		if h.newest.ModRevision > revision {
			return true
		}
		found = true
	}
	return revision < s.compacted && (span.End != "" || !found)
}

// Visible reads a span as it would be without the revisions for which visible
// returns false. The revisions up to the compaction must be visible.
func (s *State) Visible(span Span, visible func(revision uint64) bool) []Pair {
	var pairs []Pair
	for h := range s.index.within(span) {
		p := h.newest
		for i := len(h.older); p != nil && !visible(p.ModRevision); i-- {
			if p = nil; i > 0 {
				p = h.older[i-1]
			}
		}
		if p != nil && p.Version != 0 {
			pairs = append(pairs, *p)
		}
	}
	return pairs
}

// MakeRoom forgets old changes until Limits.Total has room for the puts among the
// operations, and reports whether it has.
func (s *State) MakeRoom(ops []Op) bool {
	room := uint64(0)
	for i := range ops {
		if o := &ops[i]; o.Kind == KindPut {
			room += pairOverhead + uint64(len(o.Key)+len(o.Value))
		}
	}
	return room == 0 || s.makeRoom(room)
}

// Holds reports whether a condition holds, given the pairs of its span.
func (c *Condition) Holds(pairs []Pair) bool {
	if len(pairs) == 0 {
		return c.Target != Value && c.holds(&Pair{})
	}
	return !slices.ContainsFunc(pairs, func(p Pair) bool { return !c.holds(&p) })
}

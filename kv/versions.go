package kv

import "slices"

// This file supports transactions across several states, for package kv/shard.

// Compacted returns the revision of the last compaction, or 0.
func (s *State) Compacted() uint64 { return s.compacted }

// ChangedSince reports whether a key of the span may have changed after
// revision. The result is exact unless revision has been compacted. Compaction
// discards deletions, so for a compacted revision ChangedSince can return false
// only if the span is a single key that exists.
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

// Visible reads a span, ignoring the revisions for which visible returns false.
// visible must return true for all revisions up to the last compaction.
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

// MakeRoom compacts old history until the puts in ops fit within Limits.Total,
// and reports whether they fit.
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

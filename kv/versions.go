package kv

import (
	"iter"
	"math"
	"slices"
)

// This file supports transactions across several states, for package kv/shard.

// Compacted returns the revision of the last compaction, or 0.
func (s *State) Compacted() uint64 { return s.compacted }

// Transact is Apply for Command{Do: t}, without encoding the command. If
// [Command.Check] rejects it, the outcome is Malformed. Transact neither modifies
// nor retains t.
func (s *State) Transact(t *Txn) Answer {
	s.before, s.touched = s.revision, s.touched[:0]
	if t.check() != nil {
		return s.checked(s.answer(Malformed))
	}
	own := &s.txn
	own.If, own.Then, own.Else = append(own.If[:0], t.If...), append(own.Then[:0], t.Then...), append(own.Else[:0], t.Else...)
	a, _ := DecodeAnswer(s.finish(s.transact("", math.MaxInt))) // it decodes what Apply returns
	return a
}

// ChangedSince reports whether a key of the span may have changed after
// revision. The result is exact unless revision has been compacted. Compaction
// discards deletions, so for a compacted revision ChangedSince can return false
// only if the span is a single key that exists.
func (s *State) ChangedSince(span Span, revision uint64) bool {
	if revision >= s.revision {
		return false
	}
	if span.End == "" {
		p := s.lastVersion(span.Key)
		if p == nil {
			return revision < s.compacted
		}
		return p.ModRevision > revision
	}
	for p := range s.newest(span, false) {
		if p.ModRevision > revision {
			return true
		}
	}
	return revision < s.compacted
}

// lastVersion returns the last version of a key, or nil if there is none or it is
// a deletion that has been compacted.
func (s *State) lastVersion(key string) *Pair {
	p := s.storage.Find(key, latest, false)
	if p != nil && p.Version == 0 && p.ModRevision < s.compacted {
		return nil
	}
	return p
}

// newest yields the last version of each key of a span, including the deletions
// that have not been compacted.
func (s *State) newest(span Span, values bool) iter.Seq[*Pair] {
	if span.End == "" && span.Key != "" {
		span.End = span.Key + "\x00"
	}
	return func(yield func(*Pair) bool) {
		c := s.storage.Scan(span, latest, values)
		defer c.Close()
		for p := c.Next(); p != nil; p = c.Next() {
			if (p.Version != 0 || p.ModRevision >= s.compacted) && !yield(p) {
				return
			}
		}
	}
}

// Visible reads a span, ignoring the revisions for which visible returns false.
// visible must return true for all revisions up to the last compaction.
func (s *State) Visible(span Span, visible func(revision uint64) bool) []Pair {
	return slices.Collect(s.visible(span, visible))
}

// Visible yields the pairs that [State.Visible] returns, one at a time.
func (f *Frozen) Visible(span Span, visible func(revision uint64) bool) iter.Seq[Pair] {
	return f.state.visible(span, visible)
}

func (s *State) visible(span Span, visible func(revision uint64) bool) iter.Seq[Pair] {
	return func(yield func(Pair) bool) {
		for p := range s.newest(span, true) {
			for p != nil && !visible(p.ModRevision) {
				if p.ModRevision <= s.compacted {
					p = nil
				} else {
					p = s.storage.Find(p.Key, p.ModRevision-1, true)
				}
			}
			if p != nil && p.Version != 0 && !yield(*p) {
				return
			}
		}
	}
}

// MakeRoom compacts old history until the puts in ops fit within Limits.Total,
// and reports whether they fit.
func (s *State) MakeRoom(ops []Op) bool {
	room := uint64(0)
	for i := range ops {
		if o := &ops[i]; o.Kind == KindPut {
			room += s.roomFor(o)
		}
	}
	defer s.save()
	return room == 0 || s.makeRoom(room)
}

// Holds reports whether a condition holds, given the pairs of its span.
func (c *Condition) Holds(pairs []Pair) bool {
	if len(pairs) == 0 {
		return c.Target != Value && c.holds(&Pair{})
	}
	return !slices.ContainsFunc(pairs, func(p Pair) bool { return !c.holds(&p) })
}

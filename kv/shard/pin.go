package shard

import (
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// Pinned is a shard's part of the snapshot before an era. Unlike with [Recall],
// later compactions and handoffs do not affect it. It is safe for concurrent use.
type Pinned struct {
	// Limits are the shard's.
	Limits kv.Limits
	keys   *kv.Frozen
	stamps stamps
	era    uint64
}

// CanPin returns the outcome of a [Recall] of all keys, except that a frozen or
// retired shard still has its part. Even a stale replica may execute it.
func (s *State) CanPin(era uint64) Outcome {
	switch {
	case s.place == nil || s.phase == Filling || s.era < era:
		return Blocked
	case s.phase == Dropped || s.stamps.of(s.keys.Compacted()).peak >= era:
		return Stale
	case slices.ContainsFunc(s.branches, func(b *Branch) bool { return b.Era < era }):
		return Blocked
	}
	return Done
}

// Pin returns nil unless CanPin returns Done. It does not copy the keys. Like
// Apply, it must not run concurrently with other methods.
func (s *State) Pin(era uint64) *Pinned {
	if s.CanPin(era) != Done {
		return nil
	}
	return &Pinned{s.keys.Limits(), s.keys.Freeze(), slices.Clone(s.stamps), era}
}

// Page returns the first pairs of a span, until they have size bytes.
func (p *Pinned) Page(span kv.Span, size uint64) (pairs []kv.Pair) {
	used := uint64(0)
	for pair := range p.keys.Visible(span, func(revision uint64) bool { return p.stamps.of(revision).era < p.era }) {
		if used >= size {
			break
		}
		pairs, used = append(pairs, pair), used+pair.Size()
	}
	return pairs
}

package kv

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/private"
)

// This file copies a state that keeps changing, for package kv/shard.

// Diff is for Tenet's own shards. It yields the pairs of a range that differ from an
// earlier view of the same state, in key order. A deleted pair has only its Key. A
// nil view is empty. Diff needs no history, so compactions between the views do not
// affect it.
func (f *Frozen) Diff(_ private.Key, earlier *Frozen, span Span) iter.Seq[Pair] {
	if earlier == nil {
		earlier = NewState().Freeze()
	}
	return func(yield func(Pair) bool) {
		before, after := earlier.state.storage.Scan(span, latest, false), f.state.storage.Scan(span, latest, true)
		defer before.Close()
		defer after.Close()
		for old, p, more := nextLive(before), nextLive(after), true; more && (old != nil || p != nil); {
			switch {
			case p == nil || old != nil && old.Key < p.Key:
				more, old = yield(Pair{Key: old.Key}), nextLive(before)
			case old == nil || p.Key < old.Key:
				more, p = yield(*p), nextLive(after)
			default:
				more = old.ModRevision == p.ModRevision || yield(*p)
				skipShared(before, after)
				old, p = nextLive(before), nextLive(after)
			}
		}
	}
}

// nextLive returns the next pair that is not a deletion, or nil.
func nextLive(c Cursor) *Pair {
	for {
		if p := c.Next(); p == nil || p.Version != 0 {
			return p
		}
	}
}

// skipShared moves two cursors past a leaf of the index that their views share.
func skipShared(a, b Cursor) {
	x, _ := a.(*keyCursor)
	y, _ := b.(*keyCursor)
	if x != nil && y != nil {
		x.keys.SkipShared(&y.keys)
	}
}

// placeholderUser owns the leases that Sync knows only from their pairs.
const placeholderUser = "\x00placeholder"

// Sync is for Tenet's own shards. It is like [State.Load] for the output of
// [Frozen.Diff] at a revision. It replaces and deletes pairs, which may arrive before
// their leases. A lease keeps its remaining time, or the longest if it arrives more
// than once. The state must be in memory. Call [State.EndSync] before its first write.
func (s *State) Sync(_ private.Key, revision uint64, leases []LeaseState, pairs []Pair) bool {
	badLease := func(l LeaseState) bool { return !l.valid() || l.Left > l.TTL }
	badPair := func(p Pair) bool {
		deleted := p.Key != "" && p == Pair{Key: p.Key}
		return !deleted && !p.valid() || p.ModRevision > revision || p.Lease > MaxLease
	}
	if revision >= MaxLease || slices.ContainsFunc(leases, badLease) || slices.ContainsFunc(pairs, badPair) {
		return false
	}
	s.syncLeases(leases)
	for _, p := range pairs {
		if p.Lease != 0 && !s.hasLease(p.Lease) {
			s.addLease(lease{id: p.Lease, ttl: 1, renewed: s.tick, user: placeholderUser})
		}
		p.Key, p.Value = strings.Clone(p.Key), strings.Clone(p.Value) // or they would pin the whole command
		before := s.storage.Edit(p.Key, false)
		s.add(&p)
		s.attach(before, &p)
	}
	s.origin, s.revision = cmp.Or(s.origin, loadOrigin), max(s.revision, revision+1)
	s.before = s.revision
	s.compact(s.revision)
	s.save()
	return true
}

func (s *State) syncLeases(leases []LeaseState) {
	tick := s.tick
	for _, l := range leases {
		tick = max(tick, l.TTL-l.Left+1) // no renewal is before tick 1
	}
	s.skipTo(tick)
	for _, l := range leases {
		synced := lease{id: l.Lease, ttl: l.TTL, renewed: tick - (l.TTL - l.Left), user: strings.Clone(l.User)}
		if old, found := s.lease(l.Lease); !found {
			s.addLease(synced)
		} else if old.user == placeholderUser || old.state(tick).Left < l.Left {
			s.size -= old.size()
			s.addLease(synced)
		}
	}
}

// skipTo advances the tick without taking time from any lease.
func (s *State) skipTo(tick uint64) {
	if tick == s.tick {
		return
	}
	for l := range s.allLeases() {
		l.renewed += tick - s.tick
		s.setLease(l)
	}
	s.tick = tick
}

// EndSync is for Tenet's own shards. It removes the leases that pairs have named but
// that never arrived: they ended during the copy. It also begins a tick. The current
// one began before the leases arrived, so its end would shorten them.
func (s *State) EndSync(private.Key) {
	for _, l := range slices.Collect(s.allLeases()) {
		if l.user == placeholderUser {
			s.revoke(l.id)
		}
	}
	s.skipTo(s.tick + 1)
	s.save()
}

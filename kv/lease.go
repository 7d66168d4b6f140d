package kv

import (
	"iter"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/kvsnapshot"
)

// lease is a lease that has not ended.
type lease struct {
	id, ttl uint64
	renewed uint64 // the tick
	user    string
}

func leaseOf(l kvsnapshot.Lease) lease { return lease{l.ID, l.TTL, l.Renewed, l.User} }

func (l lease) record() kvsnapshot.Lease {
	return kvsnapshot.Lease{ID: l.id, TTL: l.ttl, Renewed: l.renewed, User: l.user}
}

// leaseOverhead is what a lease is counted for, in bytes.
const leaseOverhead = 256

func (l lease) size() uint64 { return leaseOverhead + uint64(len(l.user)) }

// LeaseState describes a lease.
type LeaseState struct {
	Lease uint64
	// TTL is the granted time to live and Left is the remaining time, both in
	// ticks.
	TTL, Left uint64
	// User is the Command.User to whom the lease was granted.
	User string
}

func (l lease) state(tick uint64) LeaseState {
	return LeaseState{l.id, l.ttl, l.renewed + l.ttl - tick, l.user}
}

// lastTick returns the tick at whose end a lease expires. The tick in which it was
// renewed does not count: it may have ended right after.
func (l lease) lastTick() uint64 { return l.renewed + l.ttl }

// Key and Summary implement kvindex.Item.
func (l lease) Key() kvindex.Key         { return kvindex.Key{Lease: l.id} }
func (l lease) Summary() kvindex.Summary { return kvindex.Summary{Due: l.lastTick()} }

func (s *State) lease(id uint64) (lease, bool) { return s.leases.Get(kvindex.Key{Lease: id}) }

func (s *State) hasLease(id uint64) bool {
	_, found := s.lease(id)
	return found
}

func (s *State) allLeases() iter.Seq[lease] { return s.leases.All(kvindex.Everything, kvindex.Any) }

// foreign reports whether there is such a lease, and the user may not use it.
func (s *State) foreign(id uint64, user string) bool {
	if user == "" {
		return false
	}
	l, found := s.lease(id)
	return found && l.user != user
}

// Lease returns the state of a lease and reports whether it exists.
func (s *State) Lease(id uint64) (LeaseState, bool) {
	if l, found := s.lease(id); found {
		return l.state(s.tick), true
	}
	return LeaseState{}, false
}

// Leases returns all leases, sorted by ID.
func (s *State) Leases() []LeaseState {
	all := make([]LeaseState, 0, s.leases.Len())
	for l := range s.allLeases() {
		all = append(all, l.state(s.tick))
	}
	return all
}

// LeaseKeys returns the sorted keys attached to a lease, or nil if the lease
// does not exist.
func (s *State) LeaseKeys(id uint64) []string {
	return slices.Collect(s.storage.LeaseKeys(id))
}

// AttachedKeys yields what [State.LeaseKeys] returns, one key at a time.
func (s *State) AttachedKeys(id uint64) iter.Seq[string] { return s.storage.LeaseKeys(id) }

// expiryBatch is the number of leases and keys after which a command stops
// revoking expired leases, under Rules.PacedExpiry.
const expiryBatch = 1000

// pass ends the tick if seen is the current one. It first revokes the leases that
// expire with it, by ID.
func (s *State) pass(seen uint64) {
	if seen != s.tick {
		return
	}
	for removed := 0; !s.rules.PacedExpiry || removed < expiryBatch; {
		l, found := s.dueLease()
		if !found {
			s.tick++
			return
		}
		removed += 1 + s.removeLease(l)
	}
}

// dueLease returns the first lease that expires with the current tick.
func (s *State) dueLease() (lease, bool) {
	return s.leases.First(kvindex.Everything, kvindex.DueBefore(s.tick+1))
}

func (s *State) grant(g Grant, user string) Outcome {
	l := lease{id: g.Lease, ttl: g.TTL, renewed: s.tick, user: strings.Clone(user)}
	switch {
	case s.hasLease(g.Lease):
		return LeaseExists
	case !s.makeRoom(s.counted(l.size(), 0, 1)):
		return Full
	}
	s.addLease(l)
	return Done
}

func (s *State) addLease(l lease) {
	s.size += l.size()
	s.setLease(l)
}

func (s *State) setLease(l lease) {
	s.leases.Set(l)
	s.storage.SetLease(l.record())
}

func (s *State) renew(id uint64) Outcome {
	l, found := s.lease(id)
	if !found {
		return NoLease
	}
	if l.renewed != s.tick {
		l.renewed = s.tick
		s.setLease(l)
	}
	return Done
}

// Postpone gives a lease that is in its last tick one more, for package
// kv/shard. It has no effect on other leases.
func (s *State) Postpone(id uint64) {
	if l, found := s.lease(id); found && l.lastTick() == s.tick {
		l.renewed++
		s.setLease(l)
	}
}

func (s *State) revoke(id uint64) Outcome {
	l, found := s.lease(id)
	if !found {
		return NoLease
	}
	s.removeLease(l)
	return Done
}

// removeLease ends a lease and deletes its keys, in one revision.
func (s *State) removeLease(l lease) (keys int) {
	next := s.revision + 1
	for key := range s.storage.LeaseKeys(l.id) {
		s.revision = next
		s.delete(key)
		keys++
	}
	s.storage.Seal()
	s.storage.SetLease(kvsnapshot.Lease{ID: l.id})
	s.size -= l.size()
	s.leases.Delete(l.Key())
	return keys
}

// attach moves a key from the lease of the pair before, which may be nil, to that
// of the pair after it.
func (s *State) attach(before, after *Pair) {
	if before != nil && before.Lease != 0 && before.Lease != after.Lease {
		s.storage.Detach(before.Lease, before.Key)
	}
	if after.Lease != 0 && (before == nil || before.Lease != after.Lease) {
		s.storage.Attach(after.Lease, after.Key)
	}
}

// Time returns the current tick and the number of leases.
func (s *State) Time() (tick uint64, leases int) { return s.tick, s.leases.Len() }

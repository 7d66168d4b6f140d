package kv

import (
	"cmp"
	"iter"
	"slices"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
)

// lease is a lease that has not ended.
type lease struct {
	id, ttl uint64
	renewed uint64 // the tick
	user    string
}

func leaseOf(l kvsnapshot.Lease) *lease { return &lease{l.ID, l.TTL, l.Renewed, l.User} }

func (l *lease) record() kvsnapshot.Lease {
	return kvsnapshot.Lease{ID: l.id, TTL: l.ttl, Renewed: l.renewed, User: l.user}
}

// leaseOverhead is what a lease is counted for, in bytes.
const leaseOverhead = 256

func (l *lease) size() uint64 { return leaseOverhead + uint64(len(l.user)) }

// LeaseState describes a lease.
type LeaseState struct {
	Lease uint64
	// TTL is the granted time to live and Left is the remaining time, both in
	// ticks.
	TTL, Left uint64
	// User is the Command.User to whom the lease was granted.
	User string
}

func (l *lease) state(tick uint64) LeaseState {
	return LeaseState{l.id, l.ttl, l.renewed + l.ttl - tick, l.user}
}

// over reports whether a lease has expired. The tick in which it was renewed does
// not count: it may have ended right after.
func (l *lease) over(tick uint64) bool { return tick-l.renewed > l.ttl }

func (s *State) findLease(id uint64) (at int, found bool) {
	return slices.BinarySearchFunc(s.leases, id, func(l *lease, id uint64) int { return cmp.Compare(l.id, id) })
}

// lease returns a lease, or nil.
func (s *State) lease(id uint64) *lease {
	if at, found := s.findLease(id); found {
		return s.leases[at]
	}
	return nil
}

// foreign reports whether there is such a lease, and the user may not use it.
func (s *State) foreign(id uint64, user string) bool {
	l := s.lease(id)
	return l != nil && user != "" && l.user != user
}

// Lease returns the state of a lease and reports whether it exists.
func (s *State) Lease(id uint64) (LeaseState, bool) {
	if l := s.lease(id); l != nil {
		return l.state(s.tick), true
	}
	return LeaseState{}, false
}

// Leases returns all leases, sorted by ID.
func (s *State) Leases() []LeaseState {
	all := make([]LeaseState, len(s.leases))
	for i, l := range s.leases {
		all[i] = l.state(s.tick)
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

// pass advances to the next tick if seen is the current one, and revokes the
// leases that have then expired.
func (s *State) pass(seen uint64) {
	if seen != s.tick {
		return
	}
	s.tick++
	for i := 0; i < len(s.leases); {
		if l := s.leases[i]; l.over(s.tick) {
			s.revoke(l.id)
		} else {
			i++
		}
	}
}

func (s *State) grant(g Grant, user string) Outcome {
	l := &lease{id: g.Lease, ttl: g.TTL, renewed: s.tick, user: user}
	at, found := s.findLease(g.Lease)
	switch {
	case found:
		return LeaseExists
	case !s.makeRoom(l.size()):
		return Full
	}
	s.addLease(at, l)
	return Done
}

func (s *State) addLease(at int, l *lease) {
	s.size += l.size()
	s.leases = slices.Insert(s.leases, at, l)
	s.storage.SetLease(l.record())
}

func (s *State) renew(id uint64) Outcome {
	l := s.lease(id)
	if l == nil {
		return NoLease
	}
	l.renewed = s.tick
	s.storage.SetLease(l.record())
	return Done
}

// Postpone gives a lease that is in its last tick one more, for package
// kv/shard. It has no effect on other leases.
func (s *State) Postpone(id uint64) {
	if l := s.lease(id); l != nil && l.over(s.tick+1) {
		l.renewed++
		s.storage.SetLease(l.record())
	}
}

// revoke ends a lease and deletes its keys, in one revision.
func (s *State) revoke(id uint64) Outcome {
	at, found := s.findLease(id)
	if !found {
		return NoLease
	}
	next := s.revision + 1
	for key := range s.storage.LeaseKeys(id) {
		s.revision = next
		s.delete(key)
	}
	s.storage.Seal()
	s.storage.SetLease(kvsnapshot.Lease{ID: id})
	s.size -= s.leases[at].size()
	s.leases = slices.Delete(s.leases, at, at+1)
	return Done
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
func (s *State) Time() (tick uint64, leases int) { return s.tick, len(s.leases) }

package shard

import "github.com/tenet-go/tenet/kv"

// Tick ends the tick Seen, like kv.Command.Seen, and expires the leases that are
// then over. A lease with a locked key lasts another tick.
//
// Each shard has its own copy of a lease. The expiry or revocation of a copy is
// a transaction of that shard alone, which deletes its keys.
type Tick struct{ Seen uint64 }

// expiry is the transaction under which postponed leases claim their keys, so
// that a stream of readers cannot keep the keys locked. It is the oldest.
var expiry ID

// Ticking returns the shard's tick, and whether it needs a [Tick].
func (s *State) Ticking() (tick uint64, needed bool) {
	tick, leases := s.keys.Time()
	return tick, leases > 0 && s.serves()
}

func (s *State) tick(c Tick) Outcome {
	if !s.serves() {
		return Moved
	}
	if now, _ := s.keys.Time(); c.Seen != now {
		return Done
	}
	s.release(expiry)
	if len(s.branches) > 0 {
		for _, l := range s.keys.Leases() {
			if l.Left > 0 {
				continue
			}
			if f := s.leased(l.Lease); s.locked(f) != nil {
				s.keys.Postpone(l.Lease)
				s.claim(Claim{expiry, f})
			}
		}
	}
	s.execute(kv.Command{Seen: c.Seen, Do: kv.Pass{}}, s.era)
	return Done
}

// leased returns the footprint of the end of a lease.
func (s *State) leased(id uint64) Footprint {
	var keys []kv.Span
	for key := range s.keys.AttachedKeys(id) {
		keys = append(keys, kv.Span{Key: key})
	}
	return Footprint{Writes: SpansOf(keys...)}
}

// lease executes a kv.Grant, kv.Renew or kv.Revoke. Granting a lease that exists
// renews it.
func (s *State) lease(action kv.Action) Answer {
	if !s.serves() {
		return Answer{Outcome: Moved}
	}
	switch a := action.(type) {
	case kv.Grant:
		if _, exists := s.keys.Lease(a.Lease); exists {
			action = kv.Renew{Lease: a.Lease}
		}
	case kv.Revoke:
		if len(s.branches) > 0 && s.locked(s.leased(a.Lease)) != nil {
			return Answer{Outcome: Blocked}
		}
	}
	return Answer{Outcome: Done, Keys: s.change(action, s.era)}
}

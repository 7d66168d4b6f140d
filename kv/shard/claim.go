package shard

import "slices"

// Claimed is a transaction's claim in a shard: the keys that it intends to read
// and write. Younger transactions wait for the claim. Older ones commit anyway,
// which fails (wounds) the attempt that read those keys (Rosenkrantz, Stearns
// and Lewis, 1978). The claim remains for the next attempt.
//
// Claims affect only priority. Dropping one never violates serializability.
type Claimed struct {
	ID ID
	Footprint
	// Renewals counts the Renew commands.
	Renewals uint64
}

// Claims returns the claims, the oldest first.
func (s *State) Claims() []Claimed { return slices.Clone(s.claims) }

func (s *State) findClaim(id ID) (at int, found bool) {
	return slices.BinarySearchFunc(s.claims, id, func(c Claimed, id ID) int { return c.ID.Compare(id) })
}

func (s *State) claim(c Claim) Outcome {
	if outcome := s.holds(c.Footprint); outcome != Done {
		return outcome
	}
	at, found := s.findClaim(c.ID)
	if !found {
		s.claims = slices.Insert(s.claims, at, Claimed{ID: c.ID})
	}
	s.claims[at].Footprint = s.claims[at].union(c.Footprint)
	outcome, _ := s.wait(c.ID)
	return outcome
}

func (s *State) renew(id ID) {
	if at, found := s.findClaim(id); found {
		s.claims[at].Renewals++
	}
}

func (s *State) release(id ID) {
	if at, found := s.findClaim(id); found {
		s.claims = slices.Delete(s.claims, at, at+1)
	}
}

func (s *State) wait(id ID) (Outcome, ID) {
	if at, found := s.findClaim(id); found {
		return s.yields(id, s.claims[at].Footprint)
	}
	return Done, ID{}
}

// yields returns Blocked and a transaction for which this one must wait, or Done.
// Nobody waits in a circle: a branch waits only for its decision, and a claim only
// for branches and older claims.
func (s *State) yields(id ID, f Footprint) (Outcome, ID) {
	older, _ := s.findClaim(id)
	for i := older - 1; i >= 0; i-- {
		if s.claims[i].conflicts(f) {
			return Blocked, s.claims[i].ID
		}
	}
	if b := s.locked(f); b != nil {
		return Blocked, b.Part.ID
	}
	return Done, ID{}
}

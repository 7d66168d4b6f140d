package shard

import (
	"math"
	"slices"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/twopc"
)

// Branch is a prepared part of a transaction that awaits the decision of its
// home shard. It holds read locks on the keys that it read and write locks on
// those that it writes.
type Branch struct {
	Txn  twopc.Txn
	Part Part
	// Era is the era in which it was prepared.
	Era   uint64
	locks Footprint
}

// Branches returns the branches, sorted by transaction.
func (s *State) Branches() (all []Branch) {
	for _, b := range s.branches {
		all = append(all, *b)
	}
	return all
}

func (s *State) findBranch(t twopc.Txn) (at int, found bool) {
	return slices.BinarySearchFunc(s.branches, t, func(b *Branch, t twopc.Txn) int { return b.Txn.Compare(t) })
}

// locked returns a branch that conflicts with a footprint, or nil.
func (s *State) locked(f Footprint) *Branch {
	if !s.locks.mayConflict(f) {
		return nil
	}
	for _, b := range s.branches {
		if b.locks.conflicts(f) {
			return b
		}
	}
	return nil
}

// canPrepare reports whether a command is well formed for this shard.
func (s *State) canPrepare(c *Prepare) bool {
	return s.isPeer(OfNode(c.Txn.Coordinator)) && c.Txn.Epoch < maxCounter && plain(&c.Part.Txn) &&
		s.participant.State(c.Txn) == twopc.BranchAbsent
}

func (s *State) prepare(c Prepare) Outcome {
	if !s.canPrepare(&c) {
		return Malformed
	}
	if s.phase == Draining {
		return Moved
	}
	b := Branch{Txn: c.Txn, Part: c.Part, Era: s.era, locks: c.Part.footprint()}
	if outcome := s.admit(&b.Part, b.locks); outcome != Done {
		return outcome
	}
	if !s.makeRoom(&b.Part) {
		return Full
	}
	s.enlist(b)
	return Done
}

func (s *State) makeRoom(p *Part) bool {
	room := s.keys.MakeRoom(p.Txn.Then)
	s.stamps.trim(s.keys.Compacted())
	return room
}

// enlist lets the participant open a branch and vote yes. The vote travels as the
// answer to Prepare.
func (s *State) enlist(b Branch) {
	at, _ := s.findBranch(b.Txn)
	s.branches = slices.Insert(s.branches, at, &b)
	s.locks.count(b.locks, 1)
	s.submit(s.participant, twopc.Enlist{Txn: b.Txn})
	s.tell(s.participant, b.Txn.Coordinator, twopc.Prepare{Txn: b.Txn})
}

// decide gives the participant a decision, and does what it says.
func (s *State) decide(d twopc.Decision, era uint64) {
	out := s.tell(s.participant, d.Txn.Coordinator, d)
	s.sends = s.appendSends(s.sends, out)
	if len(out.Applies) > 0 { // the branch ends
		at, _ := s.findBranch(d.Txn)
		if _, commits := out.Applies[0].Command.(twopc.CommitBranch); commits {
			s.write(&s.branches[at].Part, era)
		}
		s.locks.count(s.branches[at].locks, -1)
		s.branches = slices.Delete(s.branches, at, at+1)
		s.submit(s.participant, twopc.Forget{Txn: d.Txn})
	}
	s.drain()
}

// write applies a part of a transaction that committed in an era. It must not
// fail, so it may exceed the memory limit; there was room when the part was
// admitted.
func (s *State) write(p *Part, era uint64) {
	s.era = max(s.era, era)
	s.release(p.ID)
	if s.transact(&p.Txn, era).Outcome == kv.Full {
		limits := s.keys.Limits()
		s.change(kv.Resize{Limits: kv.Limits{Total: math.MaxUint64, History: limits.History}}, era)
		s.transact(&p.Txn, era)
		s.change(kv.Resize{Limits: limits}, era)
	}
}

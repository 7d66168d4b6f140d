package shard

import (
	"slices"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Decided is a transaction that has committed at its home but that some shards
// have not yet acknowledged.
type Decided struct {
	Txn twopc.Txn
	Era uint64
	// Shards lists those shards, in order.
	Shards []int
}

// Epoch returns the epoch of the shard's coordinator, or 0 if the shard is not
// opened. Only transactions that were prepared under this epoch can commit.
func (s *State) Epoch() uint64 {
	if s.place == nil {
		return 0
	}
	return s.coordinator.Epoch()
}

// Decisions returns the commits that the coordinator still tracks, in order.
func (s *State) Decisions() (all []Decided) {
	if s.place == nil {
		return nil
	}
	for _, t := range s.coordinator.Transactions() {
		d := Decided{Txn: t.Txn, Era: s.eras[t.Txn]}
		for _, id := range t.Yes.Without(t.Acked...) {
			d.Shards = append(d.Shards, OfNode(id))
		}
		all = append(all, d)
	}
	return all
}

// commit commits a transaction of this shard alone, or decides one whose home it
// is. The home has no branch: it is asked last, and needs no locks for a decision
// that it makes in the same step.
func (s *State) commit(c Commit) Answer {
	outcome := s.admit(&c.Part, c.Part.footprint())
	if len(c.Votes) == 0 {
		if outcome != Done {
			return Answer{Outcome: outcome}
		}
		s.release(c.Part.ID)
		return Answer{Outcome: Done, Keys: s.transact(&c.Part.Txn, s.era)}
	}
	t := twopc.Txn{Coordinator: s.coordinator.ID(), Epoch: c.Epoch, Number: c.Part.ID.Number}
	strange := slices.ContainsFunc(c.Votes, func(v Vote) bool { return !s.isPeer(v.Shard) })
	if strange || !plain(&c.Part.Txn) || s.coordinator.Phase(t) != twopc.Absent {
		return Answer{Outcome: Malformed}
	}
	if outcome == Done && !s.makeRoom(&c.Part) {
		outcome = Full
	}
	if outcome == Done && !s.count(t, c.Votes) {
		outcome = Aborted
	}
	if outcome == Done {
		s.eras[t] = max(s.era, c.Era)
		s.write(&c.Part, s.eras[t])
	}
	// Each branch gets the response that it would get to an inquiry. The epoch
	// can stay after an abort, since no other Commit of this attempt is in
	// flight.
	for _, v := range c.Votes {
		if v.Yes {
			s.receive(v.Shard, twopc.Inquiry{Txn: t})
		}
	}
	return Answer{Outcome: outcome}
}

// count gives the coordinator a transaction and its votes, and reports whether it
// has committed.
func (s *State) count(t twopc.Txn, votes []Vote) bool {
	if s.listener != nil {
		s.listener.Note(tap.Adopting{})
	}
	if s.out.Reset(); !s.coordinator.Adopt(t, &s.out) {
		return false
	}
	asked := make(twopc.NodeSet, len(votes))
	for i, v := range votes {
		asked[i] = participant(v.Shard)
	}
	s.submit(s.coordinator, twopc.Commit{Txn: t, Participants: asked})
	for i, v := range votes {
		vote := twopc.Vote{Txn: t, Choice: twopc.No}
		if v.Yes {
			vote.Choice = twopc.Yes
		}
		s.tell(s.coordinator, asked[i], vote)
	}
	return s.coordinator.Phase(t) == twopc.Decided
}

// inquire responds to a shard that is in doubt. If the transaction has not
// committed, its Commit may still be in flight, so inquire ends its epoch. That
// aborts every transaction prepared under the epoch and needs no
// per-transaction state.
func (s *State) inquire(from int, m twopc.Inquiry) {
	if s.coordinator.Phase(m.Txn) == twopc.Absent && m.Txn.Epoch >= s.Epoch() {
		s.recoverCoordinator(m.Txn.Epoch+1, s.Decisions())
	}
	s.receive(from, m)
}

// acknowledge notes that a shard has committed its branch.
func (s *State) acknowledge(from int, m twopc.Ack) {
	s.receive(from, m)
	if s.coordinator.Phase(m.Txn) == twopc.Absent {
		delete(s.eras, m.Txn)
	}
}

// receive gives the coordinator a message of a shard's participant.
func (s *State) receive(from int, m machine.Message) {
	s.sends = s.appendSends(s.sends, s.tell(s.coordinator, participant(from), m))
}

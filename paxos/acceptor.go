package paxos

import (
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Acceptor is the machine that votes. Make it with Protocol.Recover.
//
// Its state is what its storage holds when all records in flight are durable. So
// a promise that is sent tells of all votes before it, and what is told of the
// state waits for the last record.
type Acceptor struct {
	id       machine.NodeID
	protocol *Protocol // never changes
	state    AcceptorStorage
	journal  machine.Journal
}

// Step gives the acceptor an input.
func (a *Acceptor) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Receive:
		a.receive(in.From, in.Message, out)
	case machine.Request:
		if op, ok := in.Op.(Join); ok && a.Check(op) == nil {
			a.join(in.ID, op, out)
		}
	case machine.Fire:
		if in.Timer == (InquiryTimer{}) {
			a.inquire(out)
		}
	case machine.Persisted:
		a.persistAcceptor(in.Seq, out)
	}
}

func (a *Acceptor) receive(from machine.NodeID, m machine.Message, out *machine.Output) {
	switch m := m.(type) {
	case Prepare:
		if a.state.standing == Informed {
			a.repeatDecision(from, out)
		} else if m.Ballot.Round <= MaxRound {
			a.phase1b(from, m, out)
		}
	case Accept:
		if a.state.standing == Informed {
			a.repeatDecision(from, out)
		} else if m.Ballot.Round <= MaxRound {
			a.phase2b(from, m, out)
		}
	case Decision:
		a.adoptDecision(m, out)
	}
}

// phase1b promises to take part in no ballot below the one that is prepared, and
// tells its last vote (PMS section 2.2, phase 1b; action Phase1b in
// spec/paxos/Synod.tla).
func (a *Acceptor) phase1b(from machine.NodeID, m Prepare, out *machine.Output) {
	if a.state.standing != Voting || m.Ballot.Compare(a.state.promised) <= 0 {
		a.reject(from, m.Ballot, ActionPhase1b, out)
		return
	}
	out.Action = ActionPhase1b
	seq := a.write(PromiseRecord(m), out)
	out.Send(from, Promise{m.Ballot, a.state.vote}, seq)
}

// phase2b votes, unless the acceptor has promised to take part only in higher
// ballots (PMS section 2.2, phase 2b; action Phase2b in spec/paxos/Synod.tla).
func (a *Acceptor) phase2b(from machine.NodeID, m Accept, out *machine.Output) {
	if a.state.standing != Voting || m.Ballot.Compare(a.state.promised) < 0 || m.Ballot == a.state.vote.Ballot {
		a.reject(from, m.Ballot, ActionPhase2b, out)
		return
	}
	out.Action = ActionPhase2b
	seq := a.write(VoteRecord{Vote(m)}, out)
	out.Send(from, Accepted{m.Ballot}, seq)
}

// reject tells a proposer that a higher ballot was promised, and its round. That
// promise need not be durable: a round that is too high does no harm.
func (a *Acceptor) reject(from machine.NodeID, b Ballot, action machine.Action, out *machine.Output) {
	if a.state.standing == Voting && b.Compare(a.state.promised) < 0 {
		out.Action = action
		out.Send(from, Reject{b, a.state.promised.Round}, 0)
	}
}

// write makes the host write r, and returns the number that effects need to wait
// for it.
func (a *Acceptor) write(r machine.Record, out *machine.Output) machine.Seq {
	if err := a.state.Add(r); err != nil {
		panic(err) // the handlers write only what can follow
	}
	seq := a.journal.Next()
	out.Persist(seq, r)
	return seq
}

// persistAcceptor notes that the oldest record in flight is durable (action
// PersistAcceptor in spec/paxos/Synod.tla). The host then sends what has waited for
// it.
func (a *Acceptor) persistAcceptor(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersistAcceptor
	a.journal.Acknowledge(seq)
}

// ID returns the acceptor's node.
func (a *Acceptor) ID() machine.NodeID { return a.id }

// State returns the state of the acceptor: what its storage holds when all records
// in flight are durable.
func (a *Acceptor) State() AcceptorStorage { return a.state }

// Clone returns an acceptor with the same state.
func (a *Acceptor) Clone() machine.Machine {
	clone := *a
	return &clone
}

// AppendTo appends the canonical encoding of the state to b.
func (a *Acceptor) AppendTo(b []byte) []byte {
	return a.journal.AppendTo(a.state.AppendTo(wire.AppendUint(b, uint64(a.id))))
}

package paxos

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// Proposer is the machine that serves clients: a proposer and a learner. Make it
// with Protocol.Recover.
type Proposer struct {
	id       machine.NodeID
	protocol *Protocol // never changes

	phase Phase
	round uint64 // the last one that this proposer has used
	heard uint64 // the highest round that was named in a Reject in this phase, 0 if there was none

	failed uint64 // how many ballots have failed since a client has asked

	own      string              // what the first client has proposed
	requests []machine.RequestID // they wait for the decision, in order
	vote     Vote                // while preparing the highest one promised with, then what is proposed or chosen
	answers  quorum.Set          // the acceptors that have answered in this phase

	journal machine.Journal
}

// Phase is what a proposer is doing.
type Phase uint8

// The phases.
const (
	// Idle means that no client has asked, or that the proposer has crashed since.
	Idle Phase = iota
	// Preparing means that the proposer collects promises.
	Preparing
	// Accepting means that the proposer collects votes.
	Accepting
	// Decided means that the proposer knows the chosen value.
	Decided
)

var phases = [...]string{"idle", "preparing", "accepting", "decided"}

func (p Phase) String() string { return phases[p] }

// Step gives the proposer an input.
func (p *Proposer) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		if op, ok := in.Op.(Propose); ok {
			p.propose(in.ID, op, out)
		}
	case machine.Receive:
		p.receive(in.From, in.Message, out)
	case machine.Fire:
		if t, ok := in.Timer.(RetryTimer); ok && t.Round == p.round && p.active() {
			p.phase1a(out)
		}
	case machine.Persisted:
		p.persistProposer(in.Seq, out)
	}
}

func (p *Proposer) receive(from machine.NodeID, m machine.Message, out *machine.Output) {
	switch m := m.(type) {
	case Promise:
		p.phase2a(from, m, out)
	case Accepted:
		p.learn(from, m, out)
	case Reject:
		p.handleReject(m, out)
	case Decision:
		p.handleDecision(m, out)
	case Inquiry:
		p.handleInquiry(from, out)
	}
}

// propose takes the request of a client (action Propose in spec/paxos/Synod.tla).
// If the decision is known, the client is told at once. Otherwise the proposer
// begins a ballot, unless it has one already.
func (p *Proposer) propose(id machine.RequestID, op Propose, out *machine.Output) {
	out.Action = ActionPropose
	if p.phase == Decided {
		out.Reply(id, Chosen{p.vote.Value}, 0)
		return
	}
	at, _ := slices.BinarySearch(p.requests, id)
	p.requests = slices.Insert(p.requests, at, id)
	if p.phase == Idle {
		p.own = op.Value
		p.begin(out)
	}
}

// phase1a begins another ballot, because the last one has taken too long (PMS
// section 2.2, phase 1a; action Phase1a in spec/paxos/Synod.tla).
func (p *Proposer) phase1a(out *machine.Output) {
	out.Action = ActionPhase1a
	p.failed++
	p.begin(out)
}

// begin begins a ballot that is higher than all of this proposer. The round is
// durable before anybody hears of it: otherwise a proposer that has crashed might
// use it for another value (PMS section 2.5).
func (p *Proposer) begin(out *machine.Output) {
	p.phase, p.round, p.heard = Preparing, p.NextRound(), 0
	p.vote, p.answers = Vote{}, 0
	seq := p.journal.Next()
	out.Persist(seq, RoundRecord{p.round})
	for _, a := range p.protocol.acceptors.Members() {
		out.Send(a, Prepare{p.Ballot()}, seq)
	}
}

// phase2a counts a promise. When a quorum has promised, the proposer asks to
// accept the value of the highest vote, or its own if there is none (PMS section
// 2.2, phase 2a; action Phase2a in spec/paxos/Synod.tla).
func (p *Proposer) phase2a(from machine.NodeID, m Promise, out *machine.Output) {
	if m.Ballot != p.Ballot() || p.phase != Preparing || !p.counts(from) {
		return
	}
	out.Action = ActionPhase2a
	if m.Vote.Ballot.Compare(p.vote.Ballot) > 0 {
		p.vote = m.Vote
	}
	if !p.protocol.acceptors.Phase1(p.answers) {
		return
	}
	value := p.vote.Value
	if p.vote.Ballot == (Ballot{}) {
		value = p.own
	}
	p.phase, p.vote, p.answers = Accepting, Vote{p.Ballot(), value}, 0
	p.hear(0, out)
	for _, a := range p.protocol.acceptors.Members() {
		out.Send(a, Accept{p.Ballot(), value}, 0)
	}
}

// counts adds an acceptor to those that have answered in this phase. It reports
// whether that makes a difference: an acceptor counts once, and others do not.
func (p *Proposer) counts(from machine.NodeID) bool {
	before := p.answers
	p.answers = p.protocol.acceptors.Add(p.answers, from)
	return p.answers != before
}

// handleReject notes that another proposer has a higher ballot (PMS section 2.5;
// action HandleReject in spec/paxos/Synod.tla). The ballot goes on, because other
// acceptors may be enough. The next one waits for a short timer, so that proposers
// do not chase each other.
func (p *Proposer) handleReject(m Reject, out *machine.Output) {
	if m.Ballot != p.Ballot() || !p.active() || m.Round <= p.heard || m.Round > MaxRound {
		return
	}
	out.Action = ActionHandleReject
	p.hear(m.Round, out)
}

// hear notes which round was named in a Reject, 0 if a phase begins, and sets the
// timer anew.
func (p *Proposer) hear(round uint64, out *machine.Output) {
	if (round == 0) != (p.heard == 0) {
		out.StopTimer(p.timer())
	}
	p.heard = round
	out.SetTimer(p.timer())
}

// timer returns the timer that is pending while a ballot is under way.
func (p *Proposer) timer() RetryTimer { return RetryTimer{p.round, p.failed, p.heard > 0} }

// persistProposer notes that the round is durable, so that the ballot begins
// (action PersistProposer in spec/paxos/Synod.tla).
func (p *Proposer) persistProposer(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersistProposer
	p.journal.Acknowledge(seq)
	if p.active() {
		out.SetTimer(p.timer())
	}
}

// active reports whether the proposer has a ballot under way.
func (p *Proposer) active() bool { return p.phase == Preparing || p.phase == Accepting }

// ID returns the proposer's node.
func (p *Proposer) ID() machine.NodeID { return p.id }

// Phase returns what the proposer is doing.
func (p *Proposer) Phase() Phase { return p.phase }

// Ballot returns the last ballot of this proposer. Its round is 0 if there was
// none.
func (p *Proposer) Ballot() Ballot { return Ballot{p.round, p.id} }

// Heard returns the highest round that was named in a Reject in this phase, 0 if
// there was none.
func (p *Proposer) Heard() uint64 { return p.heard }

// Failed returns how many ballots have failed since a client has asked, 0 if none is
// under way.
func (p *Proposer) Failed() uint64 { return p.failed }

// NextRound returns the round of the next ballot.
func (p *Proposer) NextRound() uint64 { return max(p.round, p.heard) + 1 }

// Vote returns the highest vote that was promised with while the proposer is
// preparing, and what it proposes while it is accepting. When it has decided, the
// value is the chosen one.
func (p *Proposer) Vote() Vote { return p.vote }

// Own returns what the first client has proposed, "" if the proposer has no ballot
// under way.
func (p *Proposer) Own() string { return p.own }

// Answers returns the acceptors that have answered in this phase.
func (p *Proposer) Answers() []machine.NodeID { return p.protocol.acceptors.Nodes(p.answers) }

// Requests returns the requests that wait for the decision.
func (p *Proposer) Requests() []machine.RequestID { return slices.Clone(p.requests) }

// Clone returns a proposer with the same state.
func (p *Proposer) Clone() machine.Machine {
	clone := *p
	clone.requests = slices.Clone(p.requests)
	return &clone
}

// AppendTo appends the canonical encoding of the state to b.
func (p *Proposer) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(wire.AppendUint(b, uint64(p.id)), byte(p.phase)), p.round)
	b = wire.AppendUintList(wire.AppendString(wire.AppendUint(wire.AppendUint(b, p.heard), p.failed), p.own), p.requests)
	return p.journal.AppendTo(wire.AppendUint(p.vote.AppendTo(b), uint64(p.answers)))
}

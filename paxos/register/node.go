package register

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Node is a machine that votes, and serves clients. Make it with Protocol.Recover.
type Node struct {
	id       machine.NodeID
	protocol *Protocol // never changes

	// The acceptor. Its state is what storage holds when all records in flight are
	// durable.
	acceptor paxos.AcceptorStorage
	flight   []machine.Record // the last one of each batch, oldest first
	journal  machine.Journal
	// These follow from the acceptor's vote: see Nodes and Membership.
	nodes      quorum.System
	membership Membership
	// ended is the last state of a deleted register that storage does not have,
	// or "". See Protocol.Remembering.
	ended string

	// The proposer.
	phase   phase
	ballot  paxos.Ballot // the current one, or the last one
	heard   uint64       // the highest round that was named in a Reject in this phase
	failed  uint64       // how many ballots for this request have failed
	request machine.RequestID
	task    task
	found   paxos.Vote // while preparing the highest vote, then what is proposed
	answers quorum.Set // after the register was deleted: who no longer votes
	next    nextBallot
}

// phase is what the proposer is doing.
type phase uint8

const (
	idle      phase = iota
	preparing       // it collects promises
	holding         // the client computes the next value
	accepting       // it collects votes
	entering        // it waits until a state of a later epoch is durable
)

var phases = [...]string{"idle", "preparing", "holding", "accepting", "entering"}

func (p phase) String() string { return phases[p] }

// task is what a client has asked for.
type task struct {
	kind taskKind
	// Of a write: the ballot in which the client got the value, which names the
	// change; the cells before and after the change; and whether the proposal of
	// the current ballot has the change in it.
	change        paxos.Ballot
	before, after string
	in            bool
	// Of a move: where to.
	to Membership
}

type taskKind uint8

const (
	reading taskKind = iota
	changing
	writing
	deleting
	moving
)

// Step gives the node an input.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		if n.Check(in.Op) == nil {
			n.ask(in.ID, in.Op, out)
		}
	case machine.Receive:
		n.receive(in.From, in.Message, out)
	case machine.Fire:
		if in.Timer == machine.Timer(reminder) {
			n.remind(out)
		} else if n.endsBallot(in.Timer) {
			n.retry(out)
		}
	case machine.Flush:
		n.prepareNext(out)
	case machine.Persisted:
		n.persist(in.Seq, out)
	}
}

func (n *Node) ask(id machine.RequestID, op machine.Op, out *machine.Output) {
	switch op := op.(type) {
	case Read:
		n.read(id, out)
	case Change:
		n.change(id, out)
	case Delete:
		n.delete(id, out)
	case Move:
		n.move(id, op, out)
	case Write:
		n.write(id, op, out)
		return // it has the ballot of its Change
	case paxos.Join:
		n.join(id, op, out)
		return
	}
	n.prepare(out)
}

// join makes a node with empty storage vote (action Join in
// spec/paxos/Register.tla, which has only a Join that is New).
func (n *Node) join(id machine.RequestID, op paxos.Join, out *machine.Output) {
	out.Action = ActionJoin
	n.next = nextBallot{} // its promise goes with the old storage
	out.Reply(id, paxos.Joined{}, n.record(out, paxos.JoinRecord(op)))
}

func (n *Node) receive(from machine.NodeID, m machine.Message, out *machine.Output) {
	if !n.sound(m) {
		return
	}
	switch m := m.(type) {
	case paxos.Prepare:
		if n.current(from, m.Ballot, out) {
			n.promise(from, m, out)
		}
	case paxos.Accept:
		if n.current(from, m.Ballot, out) {
			n.vote(from, m, out)
		} else {
			n.enter(paxos.Vote(m), out)
		}
	case Handover:
		n.enter(m.Vote, out)
	case Referral:
		n.referred(m, out)
	case Behind:
		n.current(from, opening(m.Epoch-1), out)
	case paxos.Promise:
		n.countPromise(from, m, out)
	case paxos.Accepted:
		if m == confirmed {
			n.countConfirmed(from, out)
		} else {
			n.countVote(from, m, out)
		}
	case paxos.Decision:
		if n.acceptor.Standing() == paxos.Voting {
			n.learnDeletion(from, m, out)
		} else {
			n.confirmDeletion(from, m, out)
		}
	case paxos.Reject:
		n.noteRound(m, out)
	}
}

// current reports whether a ballot is one of the epoch in which the node votes. If
// the node knows what has become of the register since, it says so.
func (n *Node) current(from machine.NodeID, b paxos.Ballot, out *machine.Output) bool {
	if !n.repeatDeletion(from, out) && EpochOf(b) < n.Epoch() {
		n.redirect(from, out)
	}
	return n.Keeps() && EpochOf(b) == n.Epoch()
}

// promise answers another proposer (PMS, phase 1b; action Promise in
// spec/paxos/Register.tla).
func (n *Node) promise(from machine.NodeID, m paxos.Prepare, out *machine.Output) {
	if m.Ballot.Compare(n.acceptor.Promised()) <= 0 {
		n.reject(from, m.Ballot, out)
		return
	}
	out.Action = ActionPromise
	vote := n.acceptor.Vote()
	out.Send(from, paxos.Promise{Ballot: m.Ballot, Vote: vote}, n.record(out, paxos.PromiseRecord(m)))
}

// vote answers another proposer (PMS, phase 2b; action Vote in
// spec/paxos/Register.tla).
func (n *Node) vote(from machine.NodeID, m paxos.Accept, out *machine.Output) {
	if m.Ballot.Compare(n.acceptor.Promised()) < 0 || m.Ballot == n.acceptor.Vote().Ballot {
		n.reject(from, m.Ballot, out)
		return
	}
	out.Action = ActionVote
	out.Send(from, paxos.Accepted{Ballot: m.Ballot}, n.record(out, paxos.VoteRecord{Vote: paxos.Vote(m)}))
}

// reject tells a proposer that a higher ballot was promised, and its round (action
// Reject in spec/paxos/Register.tla).
func (n *Node) reject(from machine.NodeID, b paxos.Ballot, out *machine.Output) {
	if promised := n.acceptor.Promised(); b.Compare(promised) < 0 {
		out.Action = ActionReject
		out.Send(from, paxos.Reject{Ballot: b, Round: promised.Round}, 0)
	}
}

// record makes the host write records as one batch, and returns its number, for which
// effects can wait.
func (n *Node) record(out *machine.Output, batch ...machine.Record) machine.Seq {
	before := n.acceptor.Vote()
	for _, r := range batch {
		if err := n.acceptor.Add(r); err != nil {
			panic(err) // the handlers write only what can follow
		}
	}
	if vote := n.acceptor.Vote(); vote.Value != before.Value {
		n.membership = membershipOf(vote.Value)
	}
	if n.Epoch() != EpochOf(before.Ballot) || n.acceptor.Standing() != paxos.Voting {
		n.locate()
	}
	n.flight = append(n.flight, batch[len(batch)-1])
	seq := n.journal.Next()
	out.Persist(seq, batch...)
	return seq
}

// persist notes that the oldest batch in flight is durable (action Persist in
// spec/paxos/Register.tla). If it is of the node's own ballot, the node counts itself.
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.journal.Acknowledge(seq)
	r := n.flight[0]
	n.flight = slices.Delete(n.flight, 0, 1)
	switch r := r.(type) {
	case paxos.PromiseRecord:
		switch {
		case r.Ballot == n.next.ballot:
			n.next.answers = n.nodes.Add(n.next.answers, n.id)
		case n.isIn(preparing, r.Ballot):
			out.SetTimer(n.timer())
			n.count(n.id, out)
		}
	case paxos.VoteRecord:
		if n.isIn(accepting, r.Vote.Ballot) {
			n.count(n.id, out)
		} else if n.isIn(entering, r.Vote.Ballot) {
			n.prepare(out)
		}
	case paxos.DecisionRecord:
		if n.Deleted() { // otherwise the node has forgotten the register since
			n.tell(out)
		}
	}
}

// isIn reports whether the proposer is in a phase of a ballot.
func (n *Node) isIn(p phase, b paxos.Ballot) bool { return n.phase == p && n.ballot == b }

// endsBallot reports whether a timer is that of the ballot for which a client waits.
func (n *Node) endsBallot(timer machine.Timer) bool {
	t, ok := timer.(paxos.RetryTimer)
	return ok && t.Round == n.ballot.Round && n.waits()
}

// waits reports whether a client waits for the node.
func (n *Node) waits() bool { return n.phase != idle && n.phase != holding }

// NextRound returns the round of the ballot in which the node serves its next client, or
// tries again. If it has failed several times, it skips rounds: a node that is served
// without a pause begins one after the other, and would always be ahead.
func (n *Node) NextRound() uint64 {
	if n.next.usable(n) {
		return n.next.ballot.Round
	}
	return max(n.acceptor.Promised().Round, n.heard) + 1 + n.failed/2
}

// Acceptor returns what storage holds when all records in flight are durable.
func (n *Node) Acceptor() paxos.AcceptorStorage { return n.acceptor }

// String describes the state for people.
func (n *Node) String() string {
	if n.phase == idle {
		return fmt.Sprintf("%v; idle", &n.acceptor)
	}
	return fmt.Sprintf("%v; %v %v for request %d, answers of %v", &n.acceptor, n.phase, n.ballot, n.request, n.nodes.Nodes(n.answers))
}

// Clone returns a node with the same state.
func (n *Node) Clone() machine.Machine {
	clone := *n
	clone.flight = slices.Clone(n.flight)
	return &clone
}

// AppendTo appends the canonical encoding of the state to b.
func (n *Node) AppendTo(b []byte) []byte {
	b = n.journal.AppendTo(n.acceptor.AppendTo(append(b, byte(n.id))))
	for _, r := range n.flight {
		b = r.AppendTo(b)
	}
	b = n.ballot.AppendTo(append(b, byte(n.phase)))
	for _, number := range []uint64{n.heard, n.failed, uint64(n.request), uint64(n.answers)} {
		b = wire.AppendUint(b, number)
	}
	b = n.task.change.AppendTo(append(n.found.AppendTo(b), byte(n.task.kind)))
	b = n.task.to.appendTo(wire.AppendString(wire.AppendString(b, n.task.before), n.task.after))
	b = wire.AppendUint(n.next.found.AppendTo(n.next.ballot.AppendTo(b)), uint64(n.next.answers))
	b = wire.AppendString(b, n.ended)
	return wire.AppendBool(b, n.task.in)
}

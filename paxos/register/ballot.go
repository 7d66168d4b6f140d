package register

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// read asks for the value (action Read in spec/paxos/Register.tla).
func (n *Node) read(id machine.RequestID, out *machine.Output) {
	out.Action = ActionRead
	n.request, n.task, n.failed = id, task{kind: reading}, 0
}

// change asks for the value and keeps the ballot (action Change in
// spec/paxos/Register.tla).
func (n *Node) change(id machine.RequestID, out *machine.Output) {
	out.Action = ActionChange
	n.request, n.task, n.failed = id, task{kind: changing}, 0
}

// delete proposes that the register is deleted (action Delete in
// spec/paxos/Register.tla).
func (n *Node) delete(id machine.RequestID, out *machine.Output) {
	out.Action = ActionDelete
	n.request, n.task, n.failed = id, task{kind: deleting}, 0
}

// write proposes what the client has made of the value (action Write in
// spec/paxos/Register.tla).
func (n *Node) write(id machine.RequestID, op Write, out *machine.Output) {
	out.Action = ActionWrite
	before := n.found.Value
	after := mustDecode(before).changed(n.ballot, op.Value).encode()
	n.request, n.task = id, task{kind: writing, change: n.ballot, before: before, after: after}
	n.propose(out)
}

// retry begins another ballot for the same client, because the last one has taken too
// long (action Retry in spec/paxos/Register.tla).
func (n *Node) retry(out *machine.Output) {
	out.Action = ActionRetry
	n.task.in = false
	n.failed++
	n.prepare(out)
}

// prepare begins a ballot, unless the next one was begun already.
//
// The node promises it, too, and asks for no votes before that is durable. So no two
// states are proposed in one ballot, even after a crash: if the ballot is begun again
// then, what others have promised before is still true.
func (n *Node) prepare(out *machine.Output) {
	if n.next.usable(n) {
		n.useNext(out)
		return
	}
	n.phase, n.ballot = preparing, paxos.Ballot{Round: n.NextRound(), Proposer: n.id}
	n.heard, n.answers, n.found, n.next = 0, 0, n.acceptor.Vote(), nextBallot{}
	n.record(out, paxos.PromiseRecord{Ballot: n.ballot})
	n.handOver(out)
	n.broadcast(paxos.Prepare{Ballot: n.ballot}, out)
}

// broadcast sends m to all other nodes at once.
func (n *Node) broadcast(m machine.Message, out *machine.Output) {
	n.sendTo(n.nodes.Members(), m, out)
}

func (n *Node) sendTo(nodes []machine.NodeID, m machine.Message, out *machine.Output) {
	for _, other := range nodes {
		if other != n.id {
			out.Send(other, m, 0)
		}
	}
}

// countPromise notes the promise of another node (action CountPromise in
// spec/paxos/Register.tla).
func (n *Node) countPromise(from machine.NodeID, m paxos.Promise, out *machine.Output) {
	if m.Ballot == n.next.ballot && m.Ballot != (paxos.Ballot{}) {
		n.countNext(from, m, out)
		return
	}
	if m.Ballot != n.ballot || n.phase != preparing || n.nodes.Add(n.answers, from) == n.answers {
		return
	}
	out.Action = ActionCountPromise
	if m.Vote.Ballot.Compare(n.found.Ballot) > 0 {
		n.found = m.Vote
	}
	n.count(from, out)
}

// countVote notes the vote of another node (action CountVote in
// spec/paxos/Register.tla).
func (n *Node) countVote(from machine.NodeID, m paxos.Accepted, out *machine.Output) {
	if m.Ballot != n.ballot || n.phase != accepting || n.nodes.Add(n.answers, from) == n.answers {
		return
	}
	out.Action = ActionCountVote
	n.count(from, out)
}

// noteRound notes that another node has a higher ballot (action NoteRound in
// spec/paxos/Register.tla). The ballot goes on, because other nodes may be enough. The
// next one waits for a short timer, so that nodes do not chase each other.
func (n *Node) noteRound(m paxos.Reject, out *machine.Output) {
	if m.Ballot == n.ballot && n.waits() && m.Round > n.heard {
		out.Action = ActionNoteRound
		n.hear(m.Round, out)
	}
}

// hear notes which round was named in a Reject, 0 if a phase begins, and sets the
// timer anew.
func (n *Node) hear(round uint64, out *machine.Output) {
	if (round == 0) != (n.heard == 0) {
		out.StopTimer(n.timer())
	}
	n.heard = round
	out.SetTimer(n.timer())
}

// timer returns the timer that is pending while the node waits for others.
func (n *Node) timer() paxos.RetryTimer {
	return paxos.RetryTimer{Round: n.ballot.Round, Failed: n.failed, Overtaken: n.heard > 0}
}

// RetryTimer returns the timer that begins the next ballot, if the node waits for
// others. A driver that knows that the ballot's messages are lost may fire it early.
func (n *Node) RetryTimer() paxos.RetryTimer { return n.timer() }

// count adds a node to those that have answered, and goes on if they are enough.
func (n *Node) count(from machine.NodeID, out *machine.Output) {
	n.answers = n.nodes.Add(n.answers, from)
	n.goOn(out)
}

// goOn ends a phase if enough nodes have answered.
func (n *Node) goOn(out *machine.Output) {
	switch {
	case n.phase == preparing && n.nodes.Phase1(n.answers) && n.nodes.Add(n.answers, n.id) == n.answers:
		if n.task.kind == changing && !n.ends(mustDecode(n.found.Value)) {
			n.hold(out)
			return
		}
		n.propose(out)
	case n.phase == accepting && n.nodes.Phase2(n.answers):
		n.finish(out)
	}
}

// hold gives the value to a client that wants to change it.
func (n *Node) hold(out *machine.Output) {
	out.StopTimer(n.timer())
	out.Reply(n.request, Held{n.ballot, mustDecode(n.found.Value).Value}, 0)
	n.phase, n.heard, n.answers, n.request = holding, 0, 0, 0
}

// propose asks for votes for the next state of the register. It is the state that was
// found, unless the client has changed that one.
//
// A write may come here several times, if ballots were overtaken. If the state that
// was found has the change, the change has taken effect. If it is the state from
// before the change, the change can still be made. Otherwise another change came
// first. That is certain only when the ballot ends: until then, a vote of a minority
// may bring the change back.
func (n *Node) propose(out *machine.Output) {
	next := n.found.Value
	switch n.task.kind {
	case writing:
		if next == n.task.before {
			next = n.task.after
		}
		n.task.in = mustDecode(next).has(n.task.change)
	case deleting:
		if c := mustDecode(next); !n.ends(c) {
			next = c.deleted().encode()
		}
	case moving:
		if c := mustDecode(next); !n.ends(c) && n.task.to.Epoch == n.Epoch()+1 {
			c.Membership = n.task.to
			next = c.encode()
		}
	case reading, changing:
	}
	n.phase, n.answers, n.found = accepting, 0, paxos.Vote{Ballot: n.ballot, Value: next}
	n.broadcast(paxos.Accept(n.found), out)
	if n.ballot.Compare(n.acceptor.Promised()) >= 0 {
		n.record(out, paxos.VoteRecord{Vote: n.found})
	}
	n.hear(0, out)
}

// finish answers the client: a quorum has accepted the state. If that is a move, the
// request goes on in the next epoch.
func (n *Node) finish(out *machine.Output) {
	last := n.found.Value
	c := mustDecode(last)
	if c.Epoch > n.Epoch() {
		n.advance(paxos.Vote{Ballot: opening(c.Epoch), Value: last}, out)
		return
	}
	if n.task.kind == moving && !c.Deleted {
		n.sendTo(c.leaving(), n.referral(c), out)
	}
	n.answer(c, out)
	if c.Deleted {
		n.end(last, out)
	}
}

// answer answers the client, and ends its ballot. The state that was found is one that
// a quorum has accepted.
func (n *Node) answer(found Cell, out *machine.Output) {
	var result machine.Result
	switch {
	case n.task.in:
		result = Written{}
	case n.task.kind == writing:
		result = Lost{}
	case found.Deleted:
		result = Deleted{}
	case n.task.kind == moving:
		result = Moved{n.nodes.Encode()}
	default:
		result = Value{found.Value}
	}
	out.Reply(n.request, result, 0)
	out.StopTimer(n.timer())
	n.rest()
}

// rest ends what the node does for its client.
func (n *Node) rest() {
	n.phase, n.ballot, n.heard, n.failed, n.request = idle, paxos.Ballot{}, 0, 0, 0
	n.answers, n.task, n.found = 0, task{}, paxos.Vote{}
}

// mustDecode returns a cell that acceptors have voted for.
func mustDecode(encoded string) Cell {
	c, err := Decode(encoded)
	if err != nil {
		panic(err) // nodes propose only what encode returns
	}
	return c
}

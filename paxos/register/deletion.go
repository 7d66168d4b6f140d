package register

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// A deleted register has a last state, which a quorum has accepted like any other.
// No state follows it, so it is a decision as in the Synod: who learns it stops voting,
// and answers all ballots with it.
//
// It must not be forgotten while a node may still vote, because that node may have an
// older state. So each node tells all others, and forgets when none of them votes any
// more. Nodes with empty storage do not vote either. So what is left of old messages
// finds nobody who believes it.
//
// A node that has not joined yet confirms the deletion, because it does not
// vote. So it must not join afterward: with Protocol.Remembering it keeps the
// last state in memory, and refuses. If it restarts and then joins, the others
// respond to its first ballot from their own memory.
//
// (In the CASPaxos paper, section 3.1, acceptors that have forgotten a register vote in
// its ballots again. So they must know how old each proposer is.)

// Deleted reports whether the node knows that the register is deleted, and has not
// forgotten it yet.
func (n *Node) Deleted() bool { return n.acceptor.Standing() == paxos.Informed }

// Durable reports whether all that the node has written is durable. A node replies
// Deleted before that. If it then crashes, the register stays deleted, but no node
// removes its data until the next request.
func (n *Node) Durable() bool { return n.journal.Outstanding() == 0 }

// Stores reports whether the node stores anything of the register, other than where it
// has moved to.
func (n *Node) Stores() bool {
	left := n.Epoch() > 0 && !n.Keeps()
	return n.acceptor.Standing() != paxos.Silent && !left || n.journal.Outstanding() > 0
}

// lastState returns the last state of a deleted register, from storage or from
// memory, or "" if the node knows none.
func (n *Node) lastState() string {
	if n.Deleted() {
		return n.acceptor.Vote().Value
	}
	return n.ended
}

// remember keeps the last state in memory, for a node that will not store it.
func (n *Node) remember(last string) {
	if n.protocol.remembers {
		n.ended = last
	}
}

// reminder is the timer by which a node tells others again that the register is
// deleted. It is the longest one, because they may be away for days.
var reminder = paxos.RetryTimer{Failed: 6}

// confirmed says that the sender no longer votes. Votes have a ballot.
var confirmed = paxos.Accepted{}

// end makes the node stop voting, because the register has this last state.
// One record does both: a node that had stopped voting without storing the last
// state would never respond, and the others may have no quorum without it.
func (n *Node) end(last string, out *machine.Output) {
	n.next = nextBallot{}
	n.record(out, paxos.DecisionRecord{Value: last})
}

// tell tells all other nodes that the register is deleted. This node no longer votes,
// and that is durable. Those that the last move has left are told too, and not waited
// for: whatever they have, they cannot change the register.
func (n *Node) tell(out *machine.Output) {
	n.sendTo(append(n.nodes.Members(), n.Membership().leaving()...), paxos.Decision{Value: n.acceptor.Vote().Value}, out)
	out.SetTimer(reminder)
	n.confirm(n.id, out)
}

// confirm notes that a node no longer votes. If none does, the register is forgotten.
func (n *Node) confirm(from machine.NodeID, out *machine.Output) {
	n.answers = n.nodes.Add(n.answers, from)
	if n.answers.Len() == len(n.nodes.Members()) {
		n.answers = 0
		n.remember(n.lastState())
		out.StopTimer(reminder)
		n.record(out, paxos.JoinRecord{})
	}
}

// remind tells the others again (action Remind in spec/paxos/Register.tla).
func (n *Node) remind(out *machine.Output) {
	if n.Deleted() {
		out.Action = ActionRemind
		n.tell(out)
	}
}

// learnDeletion ends the register at a node that votes (action LearnDeletion in
// spec/paxos/Register.tla).
func (n *Node) learnDeletion(from machine.NodeID, m paxos.Decision, out *machine.Output) {
	out.Action = ActionLearnDeletion
	c := mustDecode(m.Value)
	if n.waits() {
		n.task.in = n.task.kind == writing && c.has(n.task.change)
		n.answer(c, out)
	}
	n.rest()
	if !n.protocol.nodesIn(c.Epoch, c.Membership).Has(n.id) { // nobody waits for this node
		n.next = nextBallot{}
		n.remember(m.Value)
		n.record(out, paxos.JoinRecord{})
		return
	}
	n.end(m.Value, out)
	// The sender no longer votes. This node counts itself when its record is durable.
	n.answers = n.nodes.Add(n.answers, from)
}

// confirmDeletion says that this node no longer votes, as soon as that is durable
// (action ConfirmDeletion in spec/paxos/Register.tla).
func (n *Node) confirmDeletion(from machine.NodeID, m paxos.Decision, out *machine.Output) {
	if n.journal.Outstanding() > 0 {
		return // it tells all when that is durable
	}
	out.Action = ActionConfirmDeletion
	out.Send(from, confirmed, 0)
	if n.Deleted() {
		n.confirm(from, out)
	} else {
		n.remember(m.Value)
	}
}

// repeatDeletion answers a ballot of a deleted register (action RepeatDeletion in
// spec/paxos/Register.tla). It reports whether the register is deleted.
func (n *Node) repeatDeletion(from machine.NodeID, out *machine.Output) bool {
	last := n.lastState()
	if last == "" {
		return false
	}
	if n.journal.Outstanding() == 0 {
		out.Action = ActionRepeatDeletion
		out.Send(from, paxos.Decision{Value: last}, 0)
	}
	return true
}

// countConfirmed notes that another node no longer votes (action CountConfirmed in
// spec/paxos/Register.tla).
func (n *Node) countConfirmed(from machine.NodeID, out *machine.Output) {
	if n.Deleted() && n.nodes.Add(n.answers, from) != n.answers {
		out.Action = ActionCountConfirmed
		n.confirm(from, out)
	}
}

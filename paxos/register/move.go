package register

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// The life of a register is a series of epochs, each with its own nodes. A move is
// a change like any other, whose state names the next nodes. But as with a
// deletion, no other state follows it in its epoch: who finds it proposes it again.
// So at most one move ends an epoch, it has all changes of that epoch, and a
// proposer with old nodes can change nothing.
//
// That state opens the next epoch. A node takes no part in an epoch before it has
// one of its states on its disk, so every ballot there finds all that was before.
//
// Nobody is in charge of a move, and it has no timer. Each request that meets it
// carries it on.

// move asks for other nodes (action Move in spec/paxos/Register.tla).
func (n *Node) move(id machine.RequestID, op Move, out *machine.Output) {
	out.Action = ActionMove
	n.request, n.task, n.failed = id, task{kind: moving}, 0
	if op.Nodes != "" && (op.From == "" || op.From == n.nodes.Encode()) {
		n.task.to = Membership{Epoch: n.Epoch() + 1, Nodes: op.Nodes, Former: n.nodes.Encode(), Note: op.Note}
	}
}

// ends reports whether no state follows c in the node's epoch.
func (n *Node) ends(c Cell) bool { return c.Deleted || c.Epoch > n.Epoch() }

// nodesOf returns the nodes of the epoch of a vote.
func (n *Node) nodesOf(v paxos.Vote) quorum.System {
	return n.protocol.nodesIn(EpochOf(v.Ballot), membershipOf(v.Value))
}

// enter takes a state of a later epoch from another node (action Enter in
// spec/paxos/Register.tla).
func (n *Node) enter(v paxos.Vote, out *machine.Output) {
	if n.acceptor.Standing() == paxos.Voting && EpochOf(v.Ballot) > n.Epoch() && (n.waits() || n.nodesOf(v).Has(n.id)) {
		out.Action = ActionEnter
		n.advance(v, out)
	}
}

// advance goes on with a state that was proposed in a later epoch. A node of that
// epoch votes for it, and then serves its client there.
//
// Another node passes it on and sends its client away. It stays an acceptor of its
// own epoch, because the next nodes may not have the state yet.
func (n *Node) advance(v paxos.Vote, out *machine.Output) {
	if nodes := n.nodesOf(v); !nodes.Has(n.id) {
		n.sendTo(nodes.Members(), Handover{v}, out)
		n.dismiss(mustDecode(v.Value), out)
		return
	}
	if n.waits() {
		out.StopTimer(n.timer())
		n.phase, n.ballot, n.heard, n.failed = entering, v.Ballot, 0, 0
		n.answers, n.found, n.task.in = 0, paxos.Vote{}, false
	} else {
		n.rest()
	}
	n.next = nextBallot{}
	if seq := n.record(out, paxos.VoteRecord{Vote: v}); !opens(v.Ballot) {
		out.Send(v.Ballot.Proposer, paxos.Accepted{Ballot: v.Ballot}, seq)
	}
}

// dismiss answers the client, if there is one, because c is a state of a later
// epoch without this node. A write that is not in c is in no later state either.
func (n *Node) dismiss(c Cell, out *machine.Output) {
	if n.waits() {
		var result machine.Result = Elsewhere{}
		if n.task.kind == writing && c.has(n.task.change) {
			result = Written{}
		}
		out.Reply(n.request, result, 0)
		out.StopTimer(n.timer())
	}
	n.rest()
	n.next = nextBallot{}
}

// handOver sends the node's state ahead of a ballot, if others may lack one of this
// epoch: in its first ballot, and after one that has failed.
func (n *Node) handOver(out *machine.Output) {
	if v := n.acceptor.Vote(); n.Epoch() > 0 && (opens(v.Ballot) || n.failed > 0) {
		n.broadcast(Handover{v}, out)
	}
}

// redirect answers a node that is in an earlier epoch (action Redirect in
// spec/paxos/Register.tla). A vote after the opening shows that a quorum has
// promised in this epoch, and so has its state.
func (n *Node) redirect(from machine.NodeID, out *machine.Output) {
	out.Action = ActionRedirect
	if v := n.acceptor.Vote(); n.Keeps() && (opens(v.Ballot) || n.nodes.Has(from)) {
		out.Send(from, Handover{v}, 0)
	} else {
		out.Send(from, n.referral(mustDecode(v.Value)), 0)
	}
}

// referral returns the message that names the node's epoch, of which c is a state.
func (n *Node) referral(c Cell) Referral {
	nodes := n.nodes.Encode()
	return Referral{Cell{Changes: c.Changes, Membership: Membership{n.Epoch(), nodes, nodes, c.Note}}.encode()}
}

// referred takes a referral.
func (n *Node) referred(m Referral, out *machine.Output) {
	switch c := mustDecode(m.Cell); {
	case !n.Keeps() || c.Epoch <= n.Epoch():
	case !systemOf(c.Nodes).Has(n.id):
		n.leave(c, out)
	case n.waits():
		n.follow(c, out)
	}
}

// leave gives up the value, which other nodes have (action Leave in
// spec/paxos/Register.tla). The referral takes the place of the node's vote. So the
// node votes in none of the epochs up to there, and a later one may have it again.
func (n *Node) leave(c Cell, out *machine.Output) {
	out.Action = ActionLeave
	n.dismiss(c, out)
	n.record(out, paxos.VoteRecord{Vote: paxos.Vote{Ballot: opening(c.Epoch), Value: c.encode()}})
}

// follow asks the other nodes of a later epoch for its state (action Follow in
// spec/paxos/Register.tla).
func (n *Node) follow(c Cell, out *machine.Output) {
	out.Action = ActionFollow
	n.sendTo(systemOf(c.Nodes).Members(), Behind{c.Epoch}, out)
}

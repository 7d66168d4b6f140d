//go:build proof

package register

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// The client's side of the proof: a node proposes only what its client has asked for,
// and each result is that of a state which the node has reason to report.

// request is a request as the client has made it.
type request struct {
	id    machine.RequestID
	kind  taskKind
	write Write
	// held is the state whose value a write has got.
	held string
	move Move
}

// accepts notes a request that the node has not refused.
func (n *provedNode) accepts(r machine.Request) {
	if _, isJoin := r.Op.(paxos.Join); isJoin {
		if contentOf(n.was.acceptor).standing == paxos.Silent {
			n.offered = Held{} // a node that joins has never promised, and so offered nothing
		}
		return
	}
	// So the ballot that answers a request is proposed after that request.
	proof.Assert("a node serves one request at a time", n.was.phase == idle || n.was.phase == holding)
	asked := request{id: r.ID, kind: reading}
	switch op := r.Op.(type) {
	case Change:
		asked.kind = changing
	case Write:
		proof.Assert("a write belongs to the last Held", n.was.phase == holding && op.Ballot == n.offered.Ballot)
		asked.kind, asked.write, asked.held = writing, op, n.was.found.Value
	case Delete:
		asked.kind = deleting
	case Move:
		asked.kind, asked.move = moving, op
	}
	n.asked = asked
}

// offers notes the value that a step has given to a client who wants to change it.
func (n *provedNode) offers(out *machine.Output) {
	if len(out.Replies) == 0 {
		return
	}
	proof.Assert("a step has one reply", len(out.Replies) == 1)
	if held, ok := out.Replies[0].Result.(Held); ok {
		// A Write names only the ballot, so that must stand for one value.
		proof.Assert("no two clients hold the same ballot", isBelow(n.offered.Ballot, held.Ballot))
		n.offered = held
	}
}

// fitsOffer says that the node will not offer a ballot again.
func (n *provedNode) fitsOffer() {
	m, s, last := n.Machine, n.memory(), n.offered.Ballot
	proof.Assert("the node has promised the ballot that it has offered", s.standing != paxos.Voting || !isBelow(s.promised, last))
	proof.Assert("the ballot that is prepared has not been offered", m.phase != preparing || isBelow(last, m.ballot))
	proof.Assert("the next ballot has not been offered", m.next.ballot == paxos.Ballot{} || isBelow(last, m.next.ballot))
}

// continues reports whether other states may follow a cell in the node's epoch.
func (n *provedNode) continues(encoded string) bool {
	c := cellOf(encoded)
	return !c.deleted && c.Epoch <= n.epoch()
}

// fitsRequest ties the node's task to the request.
func (n *provedNode) fitsRequest() {
	m, asked := n.Machine, n.asked
	t := m.task
	if m.phase == idle {
		return
	}
	if m.phase == holding {
		proof.Assert("the client holds the state that was found",
			n.offered == Held{m.ballot, cellOf(m.found.Value).value} && n.continues(m.found.Value))
		return
	}
	proof.Assert("the node works on its client's request", m.request == asked.id && t.kind == asked.kind && t.kind <= moving)
	if t.kind == writing {
		proof.Assert("a write is made to the state that was held", t.change == asked.write.Ballot && t.before == asked.held && n.continues(t.before))
		n.isWrittenIn(t.after)
	}
	if t.kind == moving && t.to.Epoch > 0 {
		proof.Assert("a move is the one that was asked for",
			t.to.isWellFormed() && t.to.Nodes == asked.move.Nodes && (asked.move.From == "" || asked.move.From == t.to.Former))
		proof.Assert("a move has the note of its request", t.to.Note == asked.move.Note)
		proof.Assert("a move leads from the nodes of its epoch",
			hasSystem(t.to.Epoch-1, t.to.Former) && (t.to.Epoch > 1 || t.to.Former == n.Protocol.first.Encoded()))
	}
	if m.phase != accepting || t.kind != writing {
		proof.Assert("only a proposal for a write can have that write", !t.in)
	} else if t.change == n.witness {
		proof.Assert("the node knows whether its proposal has the write", t.in == hasChange(m.found.Value, n.witness))
	}
	if m.phase == accepting && (t.kind == changing || t.kind == deleting) {
		proof.Assert("a change or a deletion proposes only a last state", !n.continues(m.found.Value))
	}
}

// isWrittenIn says that a state is the result of the client's write.
func (n *provedNode) isWrittenIn(after string) {
	write, before := n.asked.write, n.asked.held
	proof.Assert("a write changes only the value", cellOf(after) == cell{ok: true, value: write.Value, Membership: cellOf(before).Membership})
	switch {
	case n.witness == write.Ballot:
		proof.Assert("a write is among the changes of its state", hasChange(after, n.witness))
	case n.witness.Proposer != write.Ballot.Proposer:
		n.keepsChanges(before, after)
	default:
		proof.Assert("a write adds no other change of its node", !hasChange(after, n.witness) || hasChange(before, n.witness))
	}
}

// derives says that a proposal is the state that was found, or the result of the
// client's request in that state.
func (n *provedNode) derives(found, proposed string) {
	if proposed == found {
		return
	}
	before, after := cellOf(found), cellOf(proposed)
	switch n.asked.kind {
	case writing:
		proof.Assert("a write is proposed only after the state that was held", found == n.asked.held && proposed == n.Machine.task.after)
	case deleting:
		proof.Assert("a deletion keeps the nodes", after.deleted && after.Membership == before.Membership)
		n.keepsChanges(found, proposed)
	default:
		proof.Assert("a read changes nothing, and a move keeps the value",
			n.asked.kind == moving && after.value == before.value && !after.deleted && after.Membership == n.Machine.task.to && after.Epoch > n.epoch())
		n.keepsChanges(found, proposed)
	}
}

func (n *provedNode) keepsChanges(before, after string) {
	proof.Assert("a state keeps the changes of the one before", hasChange(after, n.witness) == hasChange(before, n.witness))
}

// basis is a state from which a node may take a result.
type basis struct {
	source source
	state  string
}

type source int

const (
	nothing    source = iota
	ownBallot         // the last ballot for the request is chosen, and its epoch has not moved
	deletion          // the state is a chosen deletion
	laterEpoch        // the state is of a later epoch, or is its referral
)

// concludes notes what the input of a step has shown.
func (n *provedNode) concludes(in machine.Input) {
	m, was := n.Machine, n.was
	var message machine.Message
	if r, ok := in.(machine.Receive); ok {
		message = r.Message
	}
	_, counts := in.(machine.Persisted)
	epoch := epochOf(contentOf(was.acceptor).vote.Ballot)
	n.basis = basis{}
	switch message := message.(type) {
	case paxos.Accepted:
		counts = true
	case paxos.Decision:
		n.basis = basis{deletion, message.Value}
	case paxos.Accept:
		n.basis = basisOf(epoch, epochOf(message.Ballot), message.Value)
	case Handover:
		n.basis = basisOf(epoch, epochOf(message.Vote.Ballot), message.Vote.Value)
	case Referral:
		n.basis = basisOf(epoch, cellOf(message.Cell).Epoch, message.Cell)
	}
	hasFinished := counts && was.phase == accepting && m.phase != accepting
	if !proof.Split(hasFinished) {
		return
	}
	n.learns(was.found)
	n.basis = basis{ownBallot, was.found.Value}
	if cellOf(was.found.Value).Epoch > epoch {
		n.basis.source = laterEpoch
	}
}

// refers says that a referral has the changes of a state of its epoch, whether a step
// sends it or stores it. A node that is left behind takes the result of its write from
// them.
func (n *provedNode) refers(in machine.Input, out *machine.Output) {
	before, now := contentOf(n.was.acceptor).vote, n.memory().vote
	origin := before
	if n.basis.source == ownBallot {
		origin = n.was.found
	}
	n.refersTo(origin, out)
	if now == before || n.memory().standing != paxos.Voting || isProposed(now) {
		return
	}
	r, _ := in.(machine.Receive)
	m, isReferral := r.Message.(Referral)
	proof.Assert("a node stores only a referral that it has got", isReferral && epochOf(now.Ballot) == cellOf(m.Cell).Epoch)
	n.keepsChanges(m.Cell, now.Value)
}

// refersTo says that the referrals of an output are made from the state of a vote.
func (n *provedNode) refersTo(origin paxos.Vote, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		if m, ok := out.Sends[i].Message.(Referral); ok {
			proof.Assert("a referral is made from a state of its epoch", cellOf(m.Cell).Epoch == epochOf(origin.Ballot))
			n.keepsChanges(origin.Value, m.Cell)
		}
	})
}

// basisOf returns the basis that a state of an epoch is for a node of another.
func basisOf(own, epoch uint64, encoded string) basis {
	if epoch > own {
		return basis{laterEpoch, encoded}
	}
	return basis{}
}

// answers is true of a reply when it leaves, which is right after its step.
func (n *provedNode) answers(r machine.Reply) {
	m, asked, b := n.Machine, n.asked, n.basis
	c := cellOf(b.state)
	isChosen := b.source == ownBallot || b.source == deletion
	writes := asked.kind == writing
	isWitness := n.witness == asked.write.Ballot
	hasWrite := writes && (!isWitness || hasChange(b.state, n.witness))
	lacksWrite := !writes || !isWitness || !hasChange(b.state, n.witness)
	proof.Assert("a reply goes to the client that has asked", r.ID == asked.id && r.After == 0)
	switch result := r.Result.(type) {
	case Held:
		proof.Assert("Held answers a change, and keeps its ballot", asked.kind == changing && m.phase == holding && result == n.offered)
		return
	case Value:
		proof.Assert("a read returns the value that its own ballot has chosen",
			asked.kind == reading && b.source == ownBallot && !c.deleted && result.Value == c.value)
	case Written:
		proof.Assert("Written needs a state that has the write", b.source != nothing && hasWrite)
	case Lost:
		proof.Assert("Lost needs a chosen state without the write", isChosen && writes && lacksWrite)
	case Deleted:
		proof.Assert("Deleted needs a chosen deletion", isChosen && c.deleted && !writes)
	case Moved:
		proof.Assert("Moved names the nodes that have chosen a state",
			asked.kind == moving && b.source == ownBallot && !c.deleted && result.Nodes == n.was.nodes.Encoded())
	case Elsewhere:
		proof.Assert("Elsewhere needs a state of a later epoch without the write", b.source == laterEpoch && lacksWrite)
	}
	proof.Assert("a result ends the request", m.phase == idle)
}

// Package group reports ErrDeleted to its clients, and takes it for the success of a
// deletion. A Kind cannot give it a rule, because a refusal wraps its cause.
//
//proof:around (*Node).Check
func refusesTruly(m *Node, op machine.Op, n *provedNode) {
	refused, ok := m.Check(op).(*refusal) //nolint:errorlint // this very error is meant
	if !ok || isLastState(n.memory().vote.Value) || isLastState(m.ended) {
		return
	}
	if move, isMove := op.(Move); isMove && move.Nodes != "" && !meaning.isSystem(move.Nodes) {
		return // the cause may be any error of quorum.Decode
	}
	is := func(cause error) bool { return proof.SameError(refused.cause, cause) }
	proof.Assert("ErrDeleted needs a chosen deletion", !is(ErrDeleted))
	switch op.(type) {
	case Read, Change, Write, Delete:
		proof.Assert("no other cause wraps ErrDeleted", is(ErrBusy) || is(ErrNotVoting) || is(ErrElsewhere) || is(ErrEnded))
	}
}

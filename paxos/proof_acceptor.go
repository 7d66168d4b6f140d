//go:build proof

package paxos

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// acceptorNode is an acceptor with its disk. The rules' variables promised and
// voted describe the disk.
type acceptorNode struct {
	Acceptor
	disk[AcceptorStorage]
}

func (n *acceptorNode) invariant() {
	proof.Assert("the acceptor is configured", n.protocol != nil && proof.Holds(`$1 \in Acceptors`, n.id))
	fits(n.disk, &n.journal, n.state)
	if d := n.after(n.synced); d.standing == Voting {
		proof.Assert("the disk has the promise", proof.Holds(`promised[$1] = Number($2)`, n.id, d.promised))
		proof.Assert("the vote on the disk was cast", d.vote.Ballot == Ballot{} || hasVoted(n.id, d.vote.Ballot))
		proof.Assert("the disk has the last vote", proof.Holds(`\A b \in voted[$1] : b <= Number($2)`, n.id, d.vote.Ballot))
	}
	issued, _ := n.journal.Counts()
	n.after(n.synced).invariant()
	proof.Each(n.synced, issued, func(seq machine.Seq) {
		n.after(seq + 1).invariant()
		if n.record(seq+1) == (JoinRecord{New: true}) {
			proof.Assert("an acceptor that joins has never promised", n.hasNeverPromised(seq))
		}
	})
}

func (s AcceptorStorage) invariant() {
	proof.Assert("only a voting acceptor has ballots", s.standing == Voting || s.promised == Ballot{})
	proof.Assert("a vote is not above the promise", s.vote.Ballot.Compare(s.promised) <= 0)
	proof.Assert("a vote is for a proposal", s.vote.Ballot == Ballot{} || isProposed(s.vote))
	proof.Assert("an informed acceptor has the chosen value", s.standing != Informed || isChosen(s.vote.Value))
}

// hasNeverPromised reports whether the acceptor has no promise up to a batch.
func (n *acceptorNode) hasNeverPromised(last machine.Seq) bool {
	return proof.Holds(`promised[$1] = 0`, n.id) &&
		proof.Forall(n.synced, last, func(seq machine.Seq) bool { return n.after(seq+1).promised == Ballot{} })
}

// holds says that a message is true by the time that it may leave.
func (n *acceptorNode) holds(rounds disks, s machine.Send) {
	if s.After <= n.synced {
		sent(rounds, n.id, s.Message)
		return
	}
	issued, _ := n.journal.Counts()
	then := n.after(s.After)
	proof.Assert("an acceptor's message waits for a batch in flight", s.After <= issued)
	switch m := s.Message.(type) {
	case Promise:
		proof.Assert("a Promise waits for its record",
			then.standing == Voting && then.promised == m.Ballot && then.vote == m.Vote && m.Vote.Ballot.Compare(m.Ballot) < 0 && isBegun(rounds, m.Ballot))
	case Accepted:
		proof.Assert("an Accepted waits for its record", then.vote.Ballot == m.Ballot && m.Ballot != Ballot{})
	default:
		sent(rounds, n.id, s.Message)
	}
}

func (n *acceptorNode) emits(rounds disks, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) { n.holds(rounds, out.Sends[i]) })
	proof.Each(0, len(out.Replies), func(i int) {
		_, decides := out.Replies[i].Result.(Chosen)
		proof.Assert("an acceptor reports no value to a client", !decides)
	})
}

//proof:loop (*Acceptor).inquire 1
func inquiries(out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages are inquiries", out.Sends[i].Message == Inquiry{} && out.Sends[i].After == 0)
	})
}

// acceptorStarts covers the first start, and any start after the loss of the disk.
//
//proof:theorem
func acceptorStarts(rounds disks, p Protocol, id machine.NodeID, out *machine.Output, at place) *acceptorNode {
	proof.Assume(configured, proof.Holds(`$1 \in Acceptors`, id) &&
		proof.Forall(0, len(p.proposers), func(i int) bool { return p.proposers[i] != id }))
	lists(p.acceptors.Listed(), id)
	return recoverAcceptor(rounds, &p, id, *p.Empty(id).(*AcceptorStorage), out, at)
}

// acceptorRecovers covers a crash, which loses the records in flight and the
// messages that wait for them.
//
//proof:theorem
func acceptorRecovers(rounds disks, n acceptorNode, out *machine.Output, at place) *acceptorNode {
	proof.Given(n.invariant)
	lists(n.protocol.acceptors.Listed(), n.id)
	return recoverAcceptor(rounds, n.protocol, n.id, n.after(n.synced), out, at)
}

func recoverAcceptor(rounds disks, p *Protocol, id machine.NodeID, storage AcceptorStorage, out *machine.Output, at place) *acceptorNode {
	offer(nil, out, &machine.Journal{}, 0)
	n, isUnchanged := &acceptorNode{disk: newDisk(storage)}, p.watch(at)
	n.Acceptor = *p.Recover(id, &storage, out).(*Acceptor)
	proof.Assert("recovery leaves the disk as it is", storage == n.after(0))
	isUnchanged()
	n.note(&machine.Journal{}, &n.journal, out, n.state)
	proof.Assert("the acceptor has its ID and Protocol", n.id == id && n.protocol == p)
	n.invariant()
	n.emits(rounds, out)
	return n
}

// acceptorSteps covers any input. waiting is any message that the host still holds.
//
//proof:theorem
//proof:split (*Acceptor).Step
//proof:split (*Acceptor).receive
func acceptorSteps(rounds disks, n *acceptorNode, waiting machine.Send, in machine.Input, out *machine.Output, at place) {
	proof.Given(func() {
		n.invariant()
		n.holds(rounds, waiting)
	})
	switch in := offer(in, out, &n.journal, n.synced).(type) {
	case machine.Receive:
		proof.Given(func() { sent(rounds, in.From, in.Message) })
	case machine.Request:
		issued, _ := n.journal.Counts()
		proof.Assume("an acceptor that has lost a promise is not asked to `Join` with `New`",
			in.Op != Join{New: true} || n.state.standing != Silent || n.hasNeverPromised(issued))
	}
	before, isUnchanged := n.Acceptor, n.protocol.watch(at)
	n.Step(in, out)
	n.note(&before.journal, &n.journal, out, n.state)
	proof.Assert("the acceptor keeps its ID and Protocol", n.id == before.id && n.protocol == before.protocol)
	isUnchanged()
	n.invariant()
	n.holds(rounds, waiting)
	n.emits(rounds, out)
}

// acceptorSyncs makes the oldest record in flight durable, which is a step of the
// rules.
//
//proof:theorem
func acceptorSyncs(rounds disks, n *acceptorNode, waiting machine.Send) {
	proof.Given(func() {
		n.invariant()
		n.holds(rounds, waiting)
	})
	if issued, _ := n.journal.Counts(); n.synced == issued {
		return
	}
	proof.Use("TypeOK", "VotesAreProposed")
	n.synced++
	switch r := n.record(n.synced).(type) {
	case PromiseRecord:
		proof.Rule(`Phase1b($1, Number($2))`, n.id, r.Ballot)
	case VoteRecord:
		proof.Rule(`Phase2b($1, Number($2), Number($2))`, n.id, r.Vote.Ballot)
	}
	n.invariant()
	n.holds(rounds, waiting)
}

// othersPreserveAcceptor covers the steps of all other nodes. Only acceptorSyncs
// applies a rule for this acceptor.
//
//proof:theorem
func othersPreserveAcceptor(rounds, later disks, n *acceptorNode, waiting machine.Send) {
	proof.Given(func() {
		n.invariant()
		n.holds(rounds, waiting)
		grown(rounds, later)
	})
	if step := proof.AnyStep(); !step.Has("a") || step.Holds(`a # $1`, n.id) {
		step.Take()
	}
	n.invariant()
	n.holds(later, waiting)
}

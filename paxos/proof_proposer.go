//go:build proof

package paxos

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// proposerNode is a proposer, which is also a learner, with its disk. It owns the
// entries of the rules' variable proposed for its ballots.
type proposerNode struct {
	proof.Node[*Protocol, *Proposer, *ProposerStorage]
	future[ProposerStorage]
	was Proposer // before the current step
}

//proof:node
//proof:split (*Proposer).Step
//proof:split (*Proposer).receive
func proposer() proof.Kind[*proposerNode, none] {
	return proof.Kind[*proposerNode, none]{
		Network:       network(),
		New:           constructor(),
		Begins:        (*proposerNode).begins,
		Configured:    (*proposerNode).configured,
		Assumes:       (*proposerNode).assumes,
		Invariant:     (*proposerNode).invariant,
		Epoch:         func(n *proposerNode) uint64 { return n.Storage.round },
		MachineMemory: func(n *proposerNode) { proof.Own(n.Machine.requests) },
		Recovered:     (*proposerNode).recovered,
		BeforeStep:    func(n *proposerNode, _ machine.Input) { n.was = *n.Machine },
		Stepped:       (*proposerNode).stepped,

		MaxRecords: 1,
		Records: proof.Outputs[*proposerNode, none, proof.Write]{
			Ruled: proof.List(RoundRecord{}),
			Rule:  (*proposerNode).writes,
		},
		Messages: proof.Outputs[*proposerNode, none, machine.Send]{
			Ruled: proof.List(Prepare{}, Accept{}, Decision{}),
			Rule:  (*proposerNode).sends,
		},
		Replies: proof.Outputs[*proposerNode, none, machine.Reply]{
			Ruled: proof.List(Chosen{}),
			Rule:  (*proposerNode).answers,
		},
		Errors: proof.Outputs[*proposerNode, none, proof.Refusal]{Harmless: proof.List(proof.PlainError{})},
	}
}

func (n *proposerNode) begins() {
	proof.Assume("the cluster begins with empty storage, and no proposer loses its disk", proof.Holds(`Init`) && n.Epochs(n.ID) == 0)
}

func (n *proposerNode) configured() {
	proof.Assume(configured, lists(n.Protocol.proposers, n.ID))
}

func (n *proposerNode) assumes() {
	proof.Assume("a proposer's round and its count of failed ballots are below 2^63", n.Machine.round < maxCount && n.Machine.failed < maxCount)
}

func (n *proposerNode) invariant(none) {
	p, durable := n.Machine, n.Epochs(n.ID)
	proof.Assert("the proposer has its ID and Protocol",
		p.id == n.ID && p.protocol == n.Protocol && len(p.protocol.acceptors.Listed()) <= quorum.MostMembers)
	n.fits(n.Host, &p.journal, *n.Storage, ProposerStorage{p.round})
	proof.Assert("the round on the disk is known, and not ahead", durable == n.Storage.round && durable <= p.round)
	proof.Each(n.Synced, n.Issued, func(seq machine.Seq) {
		proof.Assert("no round in flight is ahead", n.after(seq+1).round <= p.round)
	})
	proof.Assert("the next round is in range", p.heard <= MaxRound)
	proof.Assert("rounds that are not durable have no proposal",
		proof.Holds(`\A b \in Ballots : Owner(b) = $1 /\ b > Number($2) => proposed[b] = 0`, p.id, Ballot{durable, p.id}))
	p.fitsPhase()
}

func (p *Proposer) current() Ballot { return Ballot{p.round, p.id} }

func (p *Proposer) fitsPhase() {
	switch p.phase {
	case Preparing:
		p.prepares()
	case Accepting:
		proof.Assert("the proposer has its proposal", isProposed(Vote{p.current(), p.vote.Value}))
		p.eachAnswer(func(a machine.NodeID) { proof.Assert("each counted acceptor has voted", hasVoted(a, p.current())) })
	case Decided:
		proof.Assert("the learned value is chosen", isChosen(p.vote.Value))
	case Idle:
	}
}

// prepares is the invariant of a proposer that collects promises.
func (p *Proposer) prepares() {
	proof.Assert("the ballot has no proposal yet", p.round > 0 && proof.Holds(`proposed[Number($1)] = 0`, p.current()))
	p.eachAnswer(func(a machine.NodeID) {
		proof.Assert("each counted acceptor has promised, and has no higher vote",
			proof.Holds(`Reports($1, Number($2), Number($3))`, a, p.current(), p.vote.Ballot))
	})
	if p.vote.Ballot != (Ballot{}) {
		members := p.protocol.acceptors.Listed()
		proof.Assert("the highest vote is for a lower proposal", isBelow(p.vote.Ballot, p.current()) && isProposed(p.vote))
		proof.Assert("a counted acceptor has cast the highest vote",
			proof.Exists(0, len(members), func(i int) bool { return proof.Bit(p.answers, i) && hasVoted(members[i], p.vote.Ballot) }))
	}
}

func (p *Proposer) eachAnswer(claim func(machine.NodeID)) {
	members := p.protocol.acceptors.Listed()
	proof.Each(0, len(members), func(i int) {
		if proof.Bit(p.answers, i) {
			claim(members[i])
		}
	})
}

func (n *proposerNode) writes(w proof.Write, _ none) {
	round := w.Record.(RoundRecord).Round
	proof.Assert("a batch has one record, with a higher round", w.Count == 1 && round > n.after(w.Seq-1).round)
	proof.Assert("each record leads to the next state", round == n.after(w.Seq).round)
}

// sends says that a message is true by the time that it may leave.
func (n *proposerNode) sends(s machine.Send, _ none) {
	if m, ok := s.Message.(Prepare); ok && s.After > n.Synced {
		proof.Assert("a Prepare waits for its round", s.After <= n.Issued && m.Ballot == Ballot{n.after(s.After).round, n.ID})
		return
	}
	isTrue(n.Epochs, n.ID, s.Message)
}

func (n *proposerNode) answers(r machine.Reply, _ none) {
	proof.Assert("a client is told only a chosen value", isChosen(r.Result.(Chosen).Value))
}

//proof:loop (*Proposer).decide 1
func replies(value string, out *machine.Output) {
	proof.Each(0, len(out.Replies), func(i int) {
		proof.Assert("all replies have the learned value", out.Replies[i].Result == Chosen{value})
	})
}

//proof:loop (*Proposer).begin 1
func prepares(p *Proposer, seq machine.Seq, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages prepare the ballot, after its record", out.Sends[i].Message == Prepare{p.current()} && out.Sends[i].After == seq)
	})
}

//proof:loop (*Proposer).phase2a 1
func accepts(p *Proposer, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages have the proposal", out.Sends[i].Message == Accept{p.current(), p.vote.Value})
	})
}

//proof:loop (*Proposer).learn 1
func decisions(p *Proposer, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages have the decision", out.Sends[i].Message == Decision{p.vote.Value})
	})
}

func (n *proposerNode) recovered(out *machine.Output) {
	p := n.Machine
	n.future = newFuture(*n.Storage).note(out, ProposerStorage{p.round})
	proof.Assert("a start counts nothing", p.round == n.Storage.round && p.heard == 0 && p.failed == 0)
}

func (n *proposerNode) stepped(in machine.Input, out *machine.Output) {
	p, before := n.Machine, n.was
	n.future = n.note(out, ProposerStorage{p.round})
	// A jump to the assumed bound would make all later steps vacuous.
	proof.Assert("a step counts up by one at most", p.round <= max(before.round, before.heard)+1 && p.failed <= before.failed+1)
	if proof.Split(before.phase == Preparing && p.phase == Accepting) {
		received := in.(machine.Receive)
		before.hasQuorum(received.From, received.Message.(Promise))
		proof.Rule(`Phase2a(Number($1), $2)`, p.current(), proof.Name(p.vote.Value))
	}
}

// hasQuorum leads the solver to the guard of Phase2a, for a proposer whose quorum
// the promise completes.
func (p *Proposer) hasQuorum(from machine.NodeID, m Promise) {
	answers := p.answers
	if at, found := slices.BinarySearch(p.protocol.acceptors.Listed(), from); found {
		answers |= 1 << at
	}
	promisers, highest := among(p.protocol.acceptors, answers), p.vote.Ballot
	if proof.Split(isBelow(highest, m.Vote.Ballot)) {
		highest = m.Vote.Ballot
	}
	proof.Assert("the quorum has promised, and has no higher vote",
		proof.Holds(`\A a \in $1 : Reports(a, Number($2), Number($3))`, promisers, p.current(), highest))
	if proof.Split(highest != Ballot{}) {
		proof.Assert("a member of the quorum has cast the highest vote", proof.Holds(`\E a \in $1 : Number($2) \in voted[a]`, promisers, highest))
	}
}

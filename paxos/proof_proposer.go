//go:build proof

package paxos

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// proposerNode is a proposer, which is also a learner, with its disk. It owns the
// entries of the rules' variable proposed for its ballots.
type proposerNode struct {
	Proposer
	disk[ProposerStorage]
}

func (n *proposerNode) invariant(rounds disks) {
	proof.Assert("the proposer is configured", n.protocol != nil && len(n.protocol.acceptors.Listed()) <= quorum.MostMembers)
	decisive := n.protocol.acceptors.Rules()
	proof.Each(0, len(decisive), func(i int) { // Go can convert between pointers to their elements
		proof.Assert("the requests share no memory with a rule", proof.Disjoint(n.requests[:cap(n.requests)], decisive.Rows(i)))
	})
	fits(n.disk, &n.journal, ProposerStorage{n.round})
	proof.Assert("the round on the disk is known, and not ahead", rounds(n.id) == n.after(n.synced).round && rounds(n.id) <= n.round)
	issued, _ := n.journal.Counts()
	proof.Each(n.synced, issued, func(seq machine.Seq) {
		proof.Assert("no round in flight is ahead", n.after(seq+1).round <= n.round)
	})
	proof.Assert("the next round is in range", n.heard <= MaxRound)
	proof.Assert("rounds that are not durable have no proposal",
		proof.Holds(`\A b \in Ballots : Owner(b) = $1 /\ b > Number($2) => proposed[b] = 0`, n.id, Ballot{rounds(n.id), n.id}))
	switch n.phase {
	case Preparing:
		n.prepares()
	case Accepting:
		proof.Assert("the proposer has its proposal", isProposed(Vote{n.Ballot(), n.vote.Value}))
		n.eachAnswer(func(a machine.NodeID) { proof.Assert("each counted acceptor has voted", hasVoted(a, n.Ballot())) })
	case Decided:
		proof.Assert("the learned value is chosen", isChosen(n.vote.Value))
	case Idle:
	}
}

// prepares is the invariant of a proposer that collects promises.
func (n *proposerNode) prepares() {
	proof.Assert("the ballot has no proposal yet", n.round > 0 && proof.Holds(`proposed[Number($1)] = 0`, n.Ballot()))
	n.eachAnswer(func(a machine.NodeID) {
		proof.Assert("each counted acceptor has promised, and has no higher vote",
			proof.Holds(`Reports($1, Number($2), Number($3))`, a, n.Ballot(), n.vote.Ballot))
	})
	if n.vote.Ballot != (Ballot{}) {
		members := n.protocol.acceptors.Listed()
		proof.Assert("the highest vote is for a lower proposal", n.vote.Ballot.Compare(n.Ballot()) < 0 && isProposed(n.vote))
		proof.Assert("a counted acceptor has cast the highest vote",
			proof.Exists(0, len(members), func(i int) bool { return proof.Bit(n.answers, i) && hasVoted(members[i], n.vote.Ballot) }))
	}
}

func (n *proposerNode) eachAnswer(claim func(machine.NodeID)) {
	members := n.protocol.acceptors.Listed()
	proof.Each(0, len(members), func(i int) {
		if proof.Bit(n.answers, i) {
			claim(members[i])
		}
	})
}

// holds says that a message is true by the time that it may leave.
func (n *proposerNode) holds(rounds disks, s machine.Send) {
	issued, _ := n.journal.Counts()
	if m, ok := s.Message.(Prepare); ok && s.After > n.synced {
		proof.Assert("a Prepare waits for its round", s.After <= issued && m.Ballot == Ballot{n.after(s.After).round, n.id})
		return
	}
	sent(rounds, n.id, s.Message)
}

func (n *proposerNode) emits(rounds disks, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) { n.holds(rounds, out.Sends[i]) })
	if len(out.Replies) > 0 {
		replies(n.vote.Value, out)
		proof.Assert("a client is told only a chosen value", isChosen(n.vote.Value))
	}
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
		proof.Assert("all messages prepare the ballot, after its record", out.Sends[i].Message == Prepare{p.Ballot()} && out.Sends[i].After == seq)
	})
}

//proof:loop (*Proposer).phase2a 1
func accepts(p *Proposer, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages have the proposal", out.Sends[i].Message == Accept{p.Ballot(), p.vote.Value})
	})
}

//proof:loop (*Proposer).learn 1
func decisions(p *Proposer, out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages have the decision", out.Sends[i].Message == Decision{p.vote.Value})
	})
}

// proposerStarts covers the first start. It has no effects, so a proposer that
// starts late is like one that has been idle.
//
//proof:theorem
func proposerStarts(rounds disks, p Protocol, id machine.NodeID, out *machine.Output, at place) *proposerNode {
	begins(rounds)
	lists(p.proposers, id)
	proof.Assume(configured, len(p.acceptors.Listed()) <= quorum.MostMembers)
	return recoverProposer(rounds, &p, id, *p.Empty(id).(*ProposerStorage), out, at)
}

//proof:theorem
func proposerRecovers(rounds disks, n proposerNode, out *machine.Output, at place) *proposerNode {
	proof.Given(func() { n.invariant(rounds) })
	lists(n.protocol.proposers, n.id)
	return recoverProposer(rounds, n.protocol, n.id, n.after(n.synced), out, at)
}

func recoverProposer(rounds disks, p *Protocol, id machine.NodeID, storage ProposerStorage, out *machine.Output, at place) *proposerNode {
	offer(nil, out, &machine.Journal{}, 0)
	n, isUnchanged := &proposerNode{disk: newDisk(storage)}, p.watch(at)
	n.Proposer = *p.Recover(id, &storage, out).(*Proposer)
	proof.Assert("recovery leaves the disk as it is", storage == n.after(0))
	isUnchanged()
	n.note(&machine.Journal{}, &n.journal, out, ProposerStorage{n.round})
	proof.Assert("the proposer has its ID and Protocol", n.id == id && n.protocol == p)
	n.invariant(rounds)
	n.emits(rounds, out)
	return n
}

// proposerSteps covers any input. waiting is any message that the host still holds.
//
//proof:theorem
//proof:split (*Proposer).Step
//proof:split (*Proposer).receive
func proposerSteps(rounds disks, n *proposerNode, waiting machine.Send, in machine.Input, out *machine.Output, at place) {
	proof.Given(func() {
		n.invariant(rounds)
		n.holds(rounds, waiting)
	})
	proof.Assume("a proposer's round and its count of failed ballots are below 2^63", n.round < maxCount && n.failed < maxCount)
	received, _ := offer(in, out, &n.journal, n.synced).(machine.Receive)
	proof.Given(func() { sent(rounds, received.From, received.Message) })
	before, acceptors, isUnchanged := n.Proposer, n.protocol.acceptors, n.protocol.watch(at)
	_ = acceptors // for the contracts of Phase1 and Phase2
	n.Step(in, out)
	n.note(&before.journal, &n.journal, out, ProposerStorage{n.round})
	proof.Assert("the proposer keeps its ID and Protocol", n.id == before.id && n.protocol == before.protocol)
	isUnchanged()
	if proof.Split(before.phase == Preparing && n.phase == Accepting) {
		before.hasQuorum(received.From, received.Message.(Promise))
		proof.Rule(`Phase2a(Number($1), $2)`, n.Ballot(), proof.Name(n.vote.Value))
	}
	n.invariant(rounds)
	n.holds(rounds, waiting)
	n.emits(rounds, out)
}

// hasQuorum leads the solver to the guard of Phase2a, for a proposer whose quorum
// the promise completes.
func (p *Proposer) hasQuorum(from machine.NodeID, m Promise) {
	promisers, highest := among(p.protocol.acceptors, p.protocol.acceptors.Add(p.answers, from)), p.vote.Ballot
	if proof.Split(m.Vote.Ballot.Compare(highest) > 0) {
		highest = m.Vote.Ballot
	}
	proof.Assert("the quorum has promised, and has no higher vote",
		proof.Holds(`\A a \in $1 : Reports(a, Number($2), Number($3))`, promisers, p.Ballot(), highest))
	if proof.Split(highest != Ballot{}) {
		proof.Assert("a member of the quorum has cast the highest vote", proof.Holds(`\E a \in $1 : Number($2) \in voted[a]`, promisers, highest))
	}
}

// proposerSyncs makes the oldest round in flight durable.
//
//proof:theorem
func proposerSyncs(rounds disks, n *proposerNode, waiting machine.Send) (later disks) {
	proof.Given(func() {
		n.invariant(rounds)
		n.holds(rounds, waiting)
	})
	if issued, _ := n.journal.Counts(); n.synced == issued {
		return rounds
	}
	n.synced++
	later = rounds.With(n.id, n.after(n.synced).round)
	grown(rounds, later)
	n.invariant(later)
	n.holds(later, waiting)
	return later
}

// othersPreserveProposer covers the steps of all other nodes. Only proposerSteps
// proposes in this proposer's ballots.
//
//proof:theorem
func othersPreserveProposer(rounds, later disks, n *proposerNode, waiting machine.Send) {
	proof.Given(func() {
		n.invariant(rounds)
		n.holds(rounds, waiting)
		grown(rounds, later)
	})
	later = later.With(n.id, rounds(n.id)) // only the proposer writes its disk
	if step := proof.AnyStep(); step.Rule != "Phase2a" || step.Holds(`Owner(b) # $1`, n.id) {
		step.Take()
	}
	n.invariant(later)
	n.holds(later, waiting)
}

//go:build proof

package paxos

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// The files proof_*.go prove that acceptors and proposers follow the rules of
// spec/paxos/Paxos.tla, and report only values that the rules call chosen. See
// docs/check/code-proofs.md. This file has what both kinds of node rely on.

var rules = proof.Rules{
	Config: "paxos/Proof.cfg",
	Constants: `
		Values = Nat \ {0}
		Last = 79228162514264337593543950335`, // the number of the highest Ballot
	Definitions: `
		Span == 4294967296
		Number(b) == b.Round * Span + b.Proposer
		Owner(b) == b % Span
		IsChosen(v) == \E b \in Ballots : proposed[b] = v /\ Chosen(b)
		\* Acceptor a has promised b, and has no vote between c and b.
		Reports(a, b, c) == promised[a] >= b /\ \A d \in voted[a] : d < b => d <= c`,
}

// disks has the round on each proposer's disk. The rules do not mention it: they
// only demand that a ballot is not used twice.
type disks = proof.Map[machine.NodeID, uint64]

// sent is what a message says once it has left its sender. Senders prove it,
// receivers assume it, and messagesStayTrue shows that a delay does no harm.
func sent(rounds disks, from machine.NodeID, m machine.Message) {
	switch m := m.(type) {
	case Prepare:
		proof.Assert("the round of a Prepare is durable", isBegun(rounds, m.Ballot))
	case Promise:
		proof.Assert("the round of a Promise is durable", isBegun(rounds, m.Ballot))
		proof.Assert("a Promise is durable and omits no vote",
			proof.Holds(`Reports($1, Number($2), Number($3))`, from, m.Ballot, m.Vote.Ballot))
		proof.Assert("the vote in a Promise was cast",
			m.Vote.Ballot == Ballot{} || m.Vote.Ballot.Compare(m.Ballot) < 0 && hasVoted(from, m.Vote.Ballot) && isProposed(m.Vote))
	case Accept:
		proof.Assert("an Accept has the proposal of its ballot", isProposed(Vote(m)))
	case Accepted:
		proof.Assert("the vote of an Accepted is durable", hasVoted(from, m.Ballot))
	case Decision:
		proof.Assert("the value of a Decision is chosen", isChosen(m.Value))
	}
}

func isBegun(rounds disks, b Ballot) bool { return b.Round <= rounds(b.Proposer) }

func isProposed(v Vote) bool {
	return v.Ballot != Ballot{} && proof.Holds(`proposed[Number($1)] = $2`, v.Ballot, proof.Name(v.Value))
}

func hasVoted(a machine.NodeID, b Ballot) bool {
	return proof.Holds(`Number($2) \in voted[$1]`, a, b)
}

// isChosen reports whether a quorum has voted for the value. By the theorem
// Agreement of the rules, that is true of at most one value.
func isChosen(value string) bool { return proof.Holds(`IsChosen($1)`, proof.Name(value)) }

//proof:theorem
func messagesStayTrue(rounds, later disks, from machine.NodeID, m machine.Message) {
	proof.Given(func() {
		sent(rounds, from, m)
		grown(rounds, later)
	})
	sent(later, from, m)
	proof.AnyStep().Take()
	sent(later, from, m)
}

// grown is what any step does to the proposers' disks.
func grown(before, after disks) {
	proof.Every(func(id machine.NodeID) { proof.Assert("durable rounds only grow", before(id) <= after(id)) })
}

// The quorums of the rules are by definition the sets that the quorum.System
// of the Config accepts. proposerSteps calls it acceptors.

//proof:trusted (quorum.System).Phase1 each set that it accepts intersects each that `Phase2` accepts
func phase1Quorums(s quorum.System, votes quorum.Set, acceptors quorum.System) bool {
	proof.Assert("the quorums are those of the Config", isCopy(s, acceptors))
	ok := s.Phase1(votes)
	proof.Assert("the set is a quorum of phase 1", !ok || proof.Holds(`$1 \in Phase1Quorums`, among(s, votes)))
	return ok
}

//proof:trusted (quorum.System).Phase2 it has no effects, and the sets that it accepts are the quorums of phase 2
func phase2Quorums(s quorum.System, votes quorum.Set, acceptors quorum.System) bool {
	proof.Assert("the quorums are those of the Config", isCopy(s, acceptors))
	ok := s.Phase2(votes)
	proof.Assert("the set is a quorum of phase 2", !ok || proof.Holds(`$1 \in Phase2Quorums`, among(s, votes)))
	return ok
}

// place is an index into each list of a Protocol, and one into the list of a rule.
type place struct{ inList, inRule int }

// watch returns a predicate: the Protocol still has its lists, and they have the
// same elements at a place. The theorems hold for any place, and so for all
// elements. Nodes in one process share their Protocol, so each kind of node
// proves it.
func (p *Protocol) watch(at place) (isUnchanged func()) {
	old := *p
	rule := old.acceptors.Rules().Sample(at.inList, at.inRule)
	acceptor, proposer := at.node(old.acceptors.Listed()), at.node(old.proposers)
	return func() {
		proof.Assert("the Protocol keeps its quorums", isCopy(p.acceptors, old.acceptors))
		proof.Assert("the rules of the quorums stay the same", p.acceptors.Rules().Sample(at.inList, at.inRule) == rule)
		proof.Assert("the acceptors stay the same", at.node(p.acceptors.Listed()) == acceptor)
		proof.Assert("the proposers stay the same", proof.Same(p.proposers, old.proposers) && at.node(p.proposers) == proposer)
	}
}

// node returns the node at the place, or 0.
func (at place) node(list []machine.NodeID) machine.NodeID {
	if 0 <= at.inList && at.inList < len(list) {
		return list[at.inList]
	}
	return 0
}

func isCopy(s, t quorum.System) bool {
	return proof.Same(s.Listed(), t.Listed()) && proof.Same(s.Rules(), t.Rules())
}

// among returns the nodes that the bits of a set stand for.
func among(s quorum.System, votes quorum.Set) func(machine.NodeID) bool {
	members := s.Listed()
	return func(id machine.NodeID) bool {
		return proof.Exists(0, len(members), func(i int) bool { return members[i] == id && proof.Bit(votes, i) })
	}
}

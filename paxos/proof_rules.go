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

// In this proof, the epoch of a proposer is the round on its disk. The rules do not
// mention it: they only demand that a ballot is not used twice.

func network() proof.Network { return proof.Network{Sent: sent, Owner: owner} }

// owner reserves an acceptor's rules for its disk, and a proposal for the proposer
// of its ballot.
func owner(step proof.Step, id machine.NodeID) proof.Owner {
	switch {
	case step.Has("a") && step.Holds(`a = $1`, id):
		return proof.Disk
	case step.Rule == "Phase2a" && step.Holds(`Owner(b) = $1`, id):
		return proof.Memory
	}
	return proof.Anyone
}

func sent(e proof.Envelope) { isTrue(e.Epochs, e.From, e.Message) }

// isTrue is what a message says once it has left its sender.
func isTrue(rounds proof.Epochs, from machine.NodeID, m machine.Message) {
	switch m := m.(type) {
	case Prepare:
		proof.Assert("the round of a Prepare is durable", isBegun(rounds, m.Ballot))
	case Promise:
		proof.Assert("the round of a Promise is durable", isBegun(rounds, m.Ballot))
		proof.Assert("a Promise is durable and omits no vote",
			proof.Holds(`Reports($1, Number($2), Number($3))`, from, m.Ballot, m.Vote.Ballot))
		proof.Assert("the vote in a Promise was cast",
			m.Vote.Ballot == Ballot{} || isBelow(m.Vote.Ballot, m.Ballot) && hasVoted(from, m.Vote.Ballot) && isProposed(m.Vote))
	case Accept:
		proof.Assert("an Accept has the proposal of its ballot", isProposed(Vote(m)))
	case Accepted:
		proof.Assert("the vote of an Accepted is durable", hasVoted(from, m.Ballot))
	case Decision:
		proof.Assert("the value of a Decision is chosen", isChosen(m.Value))
	}
}

func isBelow(a, b Ballot) bool {
	return a.Round < b.Round || a.Round == b.Round && a.Proposer < b.Proposer
}

func isBegun(rounds proof.Epochs, b Ballot) bool { return b.Round <= rounds(b.Proposer) }

func isProposed(v Vote) bool {
	return v.Ballot != Ballot{} && proof.Holds(`proposed[Number($1)] = $2`, v.Ballot, proof.Name(v.Value))
}

func hasVoted(a machine.NodeID, b Ballot) bool {
	return proof.Holds(`Number($2) \in voted[$1]`, a, b)
}

// isChosen reports whether a quorum has voted for the value. By the theorem
// Agreement of the rules, that is true of at most one value.
func isChosen(value string) bool { return proof.Holds(`IsChosen($1)`, proof.Name(value)) }

// The quorums of the rules are by definition the sets that the quorum.System
// of the Config accepts.

//proof:trusted (quorum.System).Phase1 each set that it accepts intersects each that `Phase2` accepts
func phase1Quorums(s quorum.System, votes quorum.Set, n *proposerNode) bool {
	proof.Assert("the quorums are those of the Config", isCopy(s, n.Protocol.acceptors))
	ok := s.Phase1(votes)
	proof.Assert("the set is a quorum of phase 1", !ok || proof.Holds(`$1 \in Phase1Quorums`, among(s, votes)))
	return ok
}

//proof:trusted (quorum.System).Phase2 it has no effects, and the sets that it accepts are the quorums of phase 2
func phase2Quorums(s quorum.System, votes quorum.Set, n *proposerNode) bool {
	proof.Assert("the quorums are those of the Config", isCopy(s, n.Protocol.acceptors))
	ok := s.Phase2(votes)
	proof.Assert("the set is a quorum of phase 2", !ok || proof.Holds(`$1 \in Phase2Quorums`, among(s, votes)))
	return ok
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

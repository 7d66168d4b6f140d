//go:build proof

package register

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// The files proof_*.go prove that a node follows the rules of
// spec/paxos/EpochRules.tla, and that its results rest on states that the rules
// call chosen. See docs/check/code-proofs.md. This file has what the nodes rely on
// from each other.

var rules = proof.Rules{
	Config: "paxos/EpochProof.cfg",
	Constants: `
		Nodes = Nat
		Epochs = Nat
		Ballots = Nat
		States = Nat
		Sets = Nat
		Systems = Nat \ {0, 1}
		Owns = {<<a, b>> \in Nat \X Nat : b > 0 /\ b % Span = a}`,
	Definitions: `
		Span == 4294967296
		Number(b) == b.Round * Span + b.Proposer
		IsChosen(v) == \E <<e, b, u>> \in chosen : u = v
		Counts(s, q, a) == q # 0 /\ <<s, q, a>> \in Members`,
}

func network() proof.Network { return proof.Network{Sent: sent, Owner: owner} }

// owner reserves promises and votes for the node's disk, and a proposal for the
// proposer of its ballot.
func owner(step proof.Step, id machine.NodeID) proof.Owner {
	switch {
	case step.Has("a") && step.Holds(`a = $1`, id):
		return proof.Disk
	case step.Rule == "Propose" && step.Holds(`b % Span = $1`, id):
		return proof.Memory
	}
	return proof.Anyone
}

func sent(e proof.Envelope) {
	hasTrueState(e.Message)
	proof.Assert("a promise or a vote is durable when it leaves", isDurable(e.From, e.Message))
}

// isDurable is what a message says about its sender's disk.
func isDurable(from machine.NodeID, m machine.Message) bool {
	switch m := m.(type) {
	case paxos.Promise:
		return reports(from, m.Ballot, m.Vote.Ballot)
	case paxos.Accepted:
		return hasVoted(from, m.Ballot)
	}
	return true
}

// hasTrueState is what a message says about the state in it.
func hasTrueState(m machine.Message) {
	isTrue := true
	switch m := m.(type) {
	case paxos.Promise:
		isTrue = isProposed(m.Vote) && isBelow(m.Vote.Ballot, m.Ballot)
	case paxos.Accept:
		isTrue = isProposed(paxos.Vote(m))
	case Handover:
		isTrue = isProposed(m.Vote)
	case paxos.Decision:
		isTrue = isLastState(m.Value)
	case Referral:
		c := cellOf(m.Cell)
		isTrue = c.isWellFormed() && hasSystem(c.Epoch, c.Nodes)
	}
	proof.Assert("a message has a proposal, a chosen deletion, or the nodes of an open epoch", isTrue)
}

func isBelow(a, b paxos.Ballot) bool {
	return a.Round < b.Round || a.Round == b.Round && a.Proposer < b.Proposer
}

func higher(a, b paxos.Vote) paxos.Vote {
	if isBelow(a.Ballot, b.Ballot) {
		return b
	}
	return a
}

// inRules returns a ballot as the rules have it: an opening is ballot 0 of its epoch.
func inRules(b paxos.Ballot) paxos.Ballot {
	if isOpening(b) {
		return paxos.Ballot{}
	}
	return b
}

// state returns the number of an encoded cell in the rules.
func state(encoded string) proof.Atom {
	if encoded == "" {
		return 0
	}
	return proof.Name(encoded)
}

// systemName is an encoded quorum.System. Its atoms are not those of cells.
type systemName string

// system returns the number of an encoded quorum.System in the rules. 0 and 1 are
// the sequels Continues and Deleted.
func system(encoded string) proof.Atom { return proof.Name(systemName(encoded)) + 1 }

// sequel says what follows the state of a vote.
func sequel(v paxos.Vote) proof.Atom {
	const continues, deleted = 0, 1
	switch c := cellOf(v.Value); {
	case c.deleted:
		return deleted
	case c.Epoch > epochOf(v.Ballot):
		return system(c.Nodes)
	}
	return continues
}

// systemOfVote returns the nodes of a vote's epoch, if that is not the first.
func systemOfVote(v paxos.Vote) string {
	c := cellOf(v.Value)
	if c.Epoch == epochOf(v.Ballot) {
		return c.Nodes
	}
	return c.Former
}

// hasSystem reports whether an epoch has these nodes. Those of the first epoch are
// in the Protocol, and are not taken from cells.
func hasSystem(epoch uint64, encoded string) bool {
	return epoch == 0 || proof.Holds(`<<$1, $2>> \in systems`, epoch, system(encoded))
}

// namesItsEpoch reports whether the cell of a vote has the nodes of the vote's epoch.
func namesItsEpoch(v paxos.Vote) bool {
	c, epoch := cellOf(v.Value), epochOf(v.Ballot)
	isMove := c.Epoch > epoch && c.Epoch-epoch == 1 && !c.deleted
	return c.isWellFormed() && (c.Epoch == epoch || isMove) && hasSystem(epoch, systemOfVote(v))
}

// isProposed reports whether a vote has the state of its ballot. No vote is one for
// the empty register.
func isProposed(v paxos.Vote) bool {
	if v == (paxos.Vote{}) {
		return true
	}
	return v.Ballot.Round > 0 && namesItsEpoch(v) &&
		proof.Holds(`<<$1, Number($2), $3, $4>> \in proposals`, epochOf(v.Ballot), inRules(v.Ballot), state(v.Value), sequel(v))
}

func isUnused(b paxos.Ballot) bool { return proof.Holds(`Unused($1, Number($2))`, epochOf(b), b) }

// reports says that a node has promised b, and has no vote between highest and b.
func reports(a machine.NodeID, b, highest paxos.Ballot) bool {
	return proof.Holds(`Reports($1, $2, Number($3), Number($4))`, a, epochOf(b), b, inRules(highest))
}

// hasVoted is true of an opening, for which the rules have no votes.
func hasVoted(a machine.NodeID, b paxos.Ballot) bool {
	return isOpening(b) || proof.Holds(`<<$1, $2, Number($3)>> \in voted`, a, epochOf(b), b)
}

// isLastState reports whether a cell is a chosen deletion.
func isLastState(encoded string) bool {
	c := cellOf(encoded)
	return c.isWellFormed() && c.deleted && proof.Holds(`IsChosen($1)`, state(encoded))
}

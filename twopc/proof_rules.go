//go:build proof

package twopc

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// The files proof_*.go prove that participants and coordinators follow the
// rules of spec/twopc/TwoPhaseCommitRules.tla. See docs/check/code-proofs.md.
//
// Invariants are stated for one transaction, which is part of their key. A
// transition needs them for that one, and for the one that it is about.
//
// A message or a reply enters the rules as soon as it may leave its node. The
// rules allow that it is delayed or lost from then on.
//
// Coordinator.Adopt is not covered.

var rules = proof.Rules{
	Config:    "twopc/Proof.cfg",
	Constants: `Tx = Nat \ {0}`,
	Definitions: `
		\* In a set of pairs, t has the state s and no other.
		Only(pairs, t, s) == \A other \in State : <<t, other>> \in pairs <=> other = s
		Lists(nodes, p) == \E i \in DOMAIN nodes : nodes[i] = p
		\* Each participant of t has yet to vote, has only read, or is listed as a yes.
		Covers(t, waiting, yes) == t \in closed /\ \A p \in Participant : Enlisted(p, t) =>
			Lists(waiting, p) \/ <<p, t, "read-only">> \in replies \/ (<<p, t, "yes">> \in replies /\ Lists(yes, p))`,
}

func network() proof.Network { return proof.Network{Sent: sent, Owner: owner} }

// owner reserves a rule for the node that it names, and the beginning of a
// transaction for the coordinator that its ID names.
func owner(step proof.Step, id machine.NodeID) proof.Owner {
	isOwn := step.Has("c") && step.Holds(`c = $1`, id) || step.Has("p") && step.Holds(`p = $1`, id)
	switch step.Rule {
	case "SyncCommit", "SyncEnd", "Sync", "CrashCoordinator", "CrashParticipant":
		if isOwn {
			return proof.Disk
		}
	case "Begin":
		isOwn = isOwn || proof.Some(func(t Txn) bool { return t.Coordinator == id && step.Holds(`t = $1`, proof.Name(t)) })
	}
	if isOwn {
		return proof.Memory
	}
	return proof.Anyone
}

func sent(e proof.Envelope) { isTrue(e.From, e.Message) }

// isTrue is what a message says once it may leave its sender.
func isTrue(from machine.NodeID, m machine.Message) {
	proof.Assert("the rules have the message", isSent(from, m))
}

func isSent(from machine.NodeID, m machine.Message) bool {
	switch m := m.(type) {
	case Prepare:
		return isBegun(m.Txn)
	case Inquiry:
		return isBegun(m.Txn)
	case Vote:
		return m.Choice == No || m.Choice == Yes && hasReplied(from, m.Txn, "yes") || m.Choice == ReadOnly && hasReplied(from, m.Txn, "read-only")
	case Ack:
		return hasReplied(from, m.Txn, "ack")
	case Decision:
		return m.Outcome < OutcomeUnknown && proof.Holds(`<<$1, $2>> \in decisions`, proof.Name(m.Txn), m.Outcome.inRules())
	}
	return m == nil
}

func isBegun(t Txn) bool { return proof.Holds(`<<$1, $2>> \in begun`, t.Coordinator, proof.Name(t)) }

func hasReplied(p machine.NodeID, t Txn, reply string) bool {
	return proof.Holds(`<<$1, $2, $3>> \in replies`, p, proof.Name(t), reply)
}

func (o Outcome) inRules() string {
	if o == Committed {
		return "committed"
	}
	return "aborted"
}

//go:build proof

package raft

// What the nodes rely on from each other.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

func network() proof.Network {
	return proof.Network{Sent: isSent, Decoded: decoded, Owner: owner, Lemmas: logsGrow}
}

func isSent(e proof.Envelope) { sent(e.From, e.To, e.Message) }

// decoded returns a message as it was sent. A Decoder passes two by pointer.
func decoded(m machine.Message) machine.Message {
	switch m := m.(type) {
	case *AppendRequest:
		return *m
	case *AppendResponse:
		return *m
	}
	return m
}

// owner reserves for a node the rules that change its memory or its disk. A round
// may be begun only by the leader of its term.
func owner(step proof.Step, id machine.NodeID) proof.Owner {
	switch step.Rule {
	case "AdvanceTerm", "Campaign", "StepDown", "JointBecomeLeader", "Propose", "Reconfigure", "Accept", "JointCommit",
		"LearnCommit", "InstallSnapshot":
		if step.Holds("n = $1", id) {
			return proof.Memory
		}
	case "SyncTerm", "SyncEntries", "SyncSnapshot", "RequestVotes", "Vote", "Crash":
		if step.Holds("n = $1", id) {
			return proof.Disk
		}
	case "BeginRound":
		if !step.Holds(`\E m \in Node : m # $1 /\ role[m] = "leader" /\ term[m] = t`, id) {
			return proof.Memory
		}
	}
	return proof.Anyone
}

// logsGrow has the lemmas by which a term has one leader, whose log only grows.
func logsGrow(step proof.Step) {
	switch step.Rule {
	case "JointBecomeLeader":
		proof.Use("WinnersAreFirst")
		proof.Assert("the term has no leader", step.Holds(`~HasLeader(term[n])`))
		proof.Use("TypeOK", "LogsAreRooted", "RolesAreElected", "ElectionSafety", "ElectorsVoted")
	case "Propose", "Reconfigure":
		proof.Use("LeaderHasItsLog", "RolesAreElected", "ElectionSafety", "ElectorsVoted")
		proof.Assert("a leader has its log", step.Holds(`leaderLog[term[n]] \subseteq log[n]`))
	case "BeginRound":
		proof.Use("LeaderHasItsLog", "LogsAreRooted", "RolesAreElected", "ElectionSafety", "ElectorsVoted")
	}
}

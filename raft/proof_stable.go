//go:build proof

package raft

// The theorems that steps of the rules, at any node, keep true what one theorem
// proves and a later one is given.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// nodeIsStable leaves out the rules that steps, recovers and syncs apply for the
// node itself. They prove the invariant again.
//
//proof:theorem
func nodeIsStable(n *Node) {
	proof.Given(n.invariant)
	step := anyStep()
	if changesMemory(step, n.id) {
		return
	}
	if step.Rule == "BeginRound" && !step.Holds(`\E m \in Node : m # $1 /\ role[m] = "leader" /\ term[m] = t`, n.id) {
		return
	}
	proof.Use("RolesAreElected", "ElectionSafety", "ElectorsVoted")
	step.Take()
	switch {
	case step.Rule == "RequestVotes" && step.Holds("n = $1", n.id):
		proof.Given(func() { requestsAreCurrent(n.id) }) // see syncs
	case step.Rule == "BeginRound":
		proof.Given(roundsHaveLeaders) // see steps
	}
	proof.Separately(n.invariant)
}

// roundsAreStable leaves out BeginRound, for which steps proves the same.
//
//proof:theorem
func roundsAreStable() {
	proof.Given(roundsHaveLeaders)
	if step := anyStep(); step.Rule != "BeginRound" {
		step.Take()
		roundsHaveLeaders()
	}
}

// diskIsStable leaves out the rules that syncs and releases apply for the node.
//
//proof:theorem
func diskIsStable(id machine.NodeID, s *Storage) {
	proof.Given(func() { s.invariant(id) })
	step := anyStep()
	switch step.Rule {
	case "SyncTerm", "SyncEntries", "SyncSnapshot", "RequestVotes", "Vote":
		if step.Holds("n = $1", id) {
			return
		}
	}
	step.Take()
	s.invariant(id)
}

//proof:theorem
func recordsAreStable(id machine.NodeID, v, next image, r machine.Record) {
	proof.Given(func() { v.leadsTo(id, next, r) })
	step := anyStep()
	if step.Rule == "Crash" && step.Holds("n = $1", id) {
		return
	}
	step.Take()
	v.leadsTo(id, next, r)
}

//proof:theorem
func debtsAreStable(v image, to machine.NodeID, m machine.Message) {
	proof.Given(func() { v.owes(to, m) })
	anyStep().Take()
	v.owes(to, m)
}

//proof:theorem
func messagesAreStable(from, to machine.NodeID, m machine.Message) {
	proof.Given(func() { sent(from, to, m) })
	anyStep().Take()
	sent(from, to, m)
}

// effectsAreStable lets the effects of a step be executed one after the other.
//
//proof:theorem
func effectsAreStable(n *Node, to machine.NodeID, m machine.Message, id machine.RequestID, i Index, isMessage bool) {
	due := func() {
		if isMessage {
			n.maySendNow(to, m)
		} else {
			n.mayAnswer(id, i)
		}
	}
	proof.Given(due)
	switch step := proof.AnyStep(); step.Rule {
	case "Echo", "ConfirmRead", "EndRead", "Apply", "Vote", "Acknowledge":
		step.Take()
		due()
	}
}

// anyStep returns any step, with the lemmas by which a leader's log only grows.
func anyStep() proof.Step {
	step := proof.AnyStep()
	switch step.Rule {
	case "BecomeLeader":
		proof.Use("TypeOK", "WinnersAreFirst", "LogsAreRooted")
	case "AppendEntry":
		proof.Use("LeaderHasItsLog")
		proof.Assert("a leader has its log", step.Holds(`leaderLog[term[n]] \subseteq log[n]`))
	}
	return step
}

func changesMemory(step proof.Step, id machine.NodeID) bool {
	switch step.Rule {
	case "AdvanceTerm", "Campaign", "StepDown", "BecomeLeader", "AppendEntry", "Accept", "Commit", "LearnCommit", "InstallSnapshot", "Crash":
		return step.Holds("n = $1", id)
	}
	return false
}

package twopctest

import (
	"cmp"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
	"github.com/tenet-go/tenet/twopc"
)

// provedRules ties the code to spec/twopc/TwoPhaseCommitRules.tla.
func provedRules() []evidence.Rules {
	return []evidence.Rules{{
		Tie: rules.Tie{Files: spec.Files, Module: "twopc/TwoPhaseCommitRules.tla", Bind: bind},
		Runs: []evidence.Simulation{{
			Flags: []string{"--participants=5", "--clients=24"},
			Runs:  evidence.Amount{Default: 20, Deep: 4_000}, Events: evidence.Amount{Default: 600, Deep: 1_000},
		}, {
			Flags: []string{"--participants=3", "--clients=12", "--impatient"},
			Runs:  evidence.Amount{Default: 12, Deep: 4_000}, Events: evidence.Amount{Default: 400, Deep: 1_000},
		}},
		Outside: []string{"locks and work of applications", "Coordinator.Adopt"},
	}}
}

func bind(s *explore.System) *rules.Binding {
	c := twopcmodel.ConfigOf(s.Ghost.(*twopcmodel.Ghost))
	return &rules.Binding{
		Constants: map[string]string{
			"Coordinator": rules.Value(twopcmodel.CoordinatorIDs(c)).String(),
			"Participant": rules.Value(twopcmodel.ParticipantIDs(c)).String(),
			"Tx":          `Coordinator \X (1..10000) \X (1..10000)`,
		},
		Apply:   applications,
		Project: project,
		// The code may drop outcomes early.
		Views: map[string]string{"outcomes": `outcomes[self] \cap code.outcomes`},
	}
}

var outcomeNames = [...]string{twopc.Aborted: "aborted", twopc.Committed: "committed"}

func txnID(t twopc.Txn) value.Value { return rules.Tuple(t.Coordinator, t.Epoch, t.Number) }

func isCoordinator(n *explore.Node) bool {
	_, is := n.Durable.(*twopc.CoordinatorStorage)
	return is
}

// recordRule has the transaction of a record, its name in the rules, and the
// rules that write it and, at a coordinator, sync it.
type recordRule struct {
	txn               twopc.Txn
	name, write, sync string
}

// recordRules describes records, except for epochs, which the rules lack.
func recordRules(records []machine.Record) (all []recordRule) {
	for _, r := range records {
		switch r := r.(type) {
		case twopc.CommitRecord:
			all = append(all, recordRule{r.Txn, "commit", "WriteCommit", "SyncCommit"})
		case twopc.EndRecord:
			all = append(all, recordRule{r.Txn, "end", "WriteEnd", "SyncEnd"})
		case twopc.PreparedRecord:
			all = append(all, recordRule{r.Txn, "prepared", "Prepare", ""})
		case twopc.CommittedRecord:
			all = append(all, recordRule{r.Txn, "committed", "CommitBranch", ""})
		case twopc.AbortedRecord:
			all = append(all, recordRule{r.Txn, "aborted", "AbortBranch", ""})
		case twopc.ForgottenRecord:
			all = append(all, recordRule{r.Txn, "forgotten", "Forget", ""})
		}
	}
	return all
}

// applications derives the rules of a step from its records and its effects.
func applications(s *explore.Step) (all []rules.Application) {
	n := s.Event.Node
	do := func(rule string, t twopc.Txn, more ...any) {
		all = append(all, rules.Do(rule, append([]any{n, txnID(t)}, more...)...))
	}
	crash, decide, answer := "CrashParticipant", "AnswerPeer", "Apply"
	if isCoordinator(s.Before) {
		crash, decide, answer = "CrashCoordinator", "SendDecision", "AnswerClient"
	}
	for _, r := range recordRules(s.Synced()) {
		if r.sync != "" {
			do(r.sync, r.txn)
		} else {
			do("Sync", r.txn, r.name)
		}
	}
	if s.Event.Kind == explore.Crash {
		return append(all, rules.Do(crash, n))
	}
	switch op := s.Event.Request.Op.(type) {
	case twopc.Enlist:
		do("Enlist", op.Txn, mode(op.ReadOnly))
	case twopc.Commit:
		all = append(all, rules.Do("RequestCommit", txnID(op.Txn)))
	}
	if isCoordinator(s.Before) && s.Before.Up() {
		after := twopcmodel.CoordinatorOf(s.After)
		for _, t := range twopcmodel.CoordinatorOf(s.Before).Transactions() {
			if t.Phase <= twopc.Preparing && after.Phase(t.Txn) == twopc.Absent {
				do("Close", t.Txn, outcomeNames[after.Outcome(t.Txn)])
			}
		}
	}
	for _, r := range recordRules(s.Records) {
		do(r.write, r.txn)
	}
	for _, e := range s.Sends {
		switch m := e.Message.(type) {
		case twopc.Vote:
			if m.Choice == twopc.Yes {
				do("VoteYes", m.Txn)
			} else if m.Choice == twopc.ReadOnly {
				do("VoteReadOnly", m.Txn)
			}
		case twopc.Ack:
			do("Acknowledge", m.Txn)
		case twopc.Decision:
			do(decide, m.Txn, outcomeNames[m.Outcome])
		}
	}
	for _, r := range s.Replies {
		switch r := r.Result.(type) {
		case twopc.Began:
			do("Begin", r.Txn)
		case twopc.Ended:
			if r.Outcome != twopc.OutcomeUnknown {
				do(answer, r.Txn, outcomeNames[r.Outcome])
			}
		}
	}
	for _, a := range s.Applies {
		switch c := a.Command.(type) {
		case twopc.CommitBranch:
			do("Apply", c.Txn, "committed")
		case twopc.AbortBranch:
			do("Apply", c.Txn, "aborted")
		}
	}
	return all
}

func mode(readOnly bool) string {
	if readOnly {
		return "reading"
	}
	return "writing"
}

// project returns the disk, the unsynced records and the memory of a node.
func project(n *explore.Node) rules.Fields {
	var unsynced []value.Value
	for i := range n.Unsynced {
		for _, r := range recordRules(n.Unsynced[i].Records) {
			unsynced = append(unsynced, rules.Tuple(txnID(r.txn), r.name))
		}
	}
	if isCoordinator(n) {
		return projectCoordinator(n, unsynced)
	}
	fields := rules.Fields{"unsynced": unsynced, "stored": branchStates(n.Durable.(*twopc.ParticipantStorage).Branches())}
	if n.Up() {
		fields["branch"] = branchStates(twopcmodel.ParticipantOf(n).Branches())
	}
	return fields
}

func projectCoordinator(n *explore.Node, unsynced []value.Value) rules.Fields {
	var commits, open, outcomes []value.Value
	for _, r := range n.Durable.(*twopc.CoordinatorStorage).Commits() {
		commits = append(commits, txnID(r.Txn))
	}
	if n.Up() {
		c := twopcmodel.CoordinatorOf(n)
		for _, t := range c.Transactions() {
			if t.Phase <= twopc.Preparing {
				open = append(open, txnID(t.Txn))
			}
		}
		for t := (twopc.Txn{Coordinator: n.ID, Epoch: c.Epoch(), Number: 1}); t.Number < c.Next(); t.Number++ {
			if o := c.Outcome(t); o != twopc.OutcomeUnknown {
				outcomes = append(outcomes, rules.Tuple(txnID(t), outcomeNames[o]))
			}
		}
	}
	return rules.Fields{"pending": unsynced, "commits": commits, "open": open, "outcomes": outcomes}
}

// branchStates returns <<t, state>> for each branch. The rules tell a state
// whose record is in flight from a durable one only by the disk.
func branchStates(branches []twopc.Branch) (all []value.Value) {
	for _, b := range branches {
		name := map[twopc.BranchState]string{twopc.BranchEnlisted: mode(b.ReadOnly), twopc.BranchPreparing: "prepared", twopc.BranchCommitting: "committed"}[b.State]
		all = append(all, rules.Tuple(txnID(b.Txn), cmp.Or(name, b.State.String())))
	}
	return all
}

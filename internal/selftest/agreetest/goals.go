package agreetest

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/rsm"
)

// goals counts how often each reachability goal was reached, in all logs.
type goals map[string]int

// The goals of every machine.
const (
	executed  = "a command is executed"
	cached    = "a retry gets the stored result"
	crowded   = "a command exceeds Limits.Outstanding"
	freed     = "a retry comes after its acknowledgment"
	expired   = "a command names an expired session"
	idle      = "a session exceeds Limits.Idle"
	evicted   = "a registration exceeds Limits.Sessions"
	reclaimed = "the leader reclaims results"

	sharedBatch  = "a batch executes several commands"
	retryInBatch = "a batch has a command and its retry"
	installed    = "a peer's snapshot replaces an older state"
	resumed      = "a restart resumes from stored state"
	replayed     = "a restart applies entries again"
	writtenLate  = "a snapshot is written after further entries"
)

// The goals of a machine with large results.
const (
	largeInBatch  = "a batch executes a command after a large result"
	largeRestored = "a restore or restart keeps a large result"
)

func goalsOf[A rsm.StateMachine](m Machine[A]) []string {
	all := []string{
		executed, cached, crowded, freed, expired, idle, evicted, reclaimed,
		sharedBatch, retryInBatch, installed, resumed, replayed, writtenLate,
	}
	if m.Large != nil {
		all = append(all, largeInBatch, largeRestored)
	}
	return append(all, slices.Sorted(maps.Keys(m.Goals))...)
}

func (g goals) countIf(isReached bool, goal string) {
	if isReached {
		g[goal]++
	}
}

// isExecution reports whether the application has got the command of an entry.
func isExecution(o rsm.Outcome) bool {
	// A RequireVersion is Applied too, but has no session.
	return o.Kind == rsm.Applied && !o.Cached && o.Session != 0
}

func (g goals) countOutcome(o rsm.Outcome) {
	g.countIf(isExecution(o), executed)
	g.countIf(o.Cached, cached)
	g.countIf(o.Kind == rsm.Crowded, crowded)
	g.countIf(o.Kind == rsm.Freed, freed)
	g.countIf(o.Kind == rsm.Expired, expired)
}

func (g goals) countBatch(batch []rsm.Logged) {
	var executions []rsm.Outcome
	hasLarge := false
	for _, e := range batch {
		o := e.Outcome
		if o.Cached {
			o.Cached = false
			g.countIf(slices.Contains(executions, o), retryInBatch)
		} else if isExecution(o) {
			g.countIf(hasLarge, largeInBatch)
			hasLarge = hasLarge || len(o.Result) > LargeResult
			executions = append(executions, o)
		}
	}
	g.countIf(len(executions) > 1, sharedBatch)
}

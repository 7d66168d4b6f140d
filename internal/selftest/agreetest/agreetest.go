// Package agreetest checks that the replicas of a state machine agree, for
// Tenet's own tests. Every state machine that Tenet ships runs [Check], which a
// test in internal/selftest/architecture enforces.
//
// Two replicas get one random log through [rsm.Replica]. The plain replica
// applies one entry at a time, and never restores anything. The other one
// applies batches, takes snapshots, installs those of a peer, and restarts.
// Every outcome must be the same at both. So must the state, after each restore
// or restart, and at the end of the log.
//
// A log has up to 120 entries, under session limits that it reaches. Besides the
// machine's commands, it has retries, registrations, and the host's own entries.
package agreetest

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/rsm"
)

// LargeResult is the size in bytes that a large result exceeds.
const LargeResult = 1 << 20

// Machine describes a state machine and its commands.
type Machine[A rsm.StateMachine] struct {
	// New returns the application in its initial state. It may draw a
	// configuration on which replicas need not agree, such as the storage.
	New func(t *rapid.T) A
	// Reopen closes an [rsm.Persistent] application, and opens its database
	// again. It may lose the commits since the last Sync. Other applications
	// do not need it.
	Reopen func(t *rapid.T, app A) A

	// Command draws a command for the current state, which it must not change.
	Command func(t *rapid.T, app A) string
	// Large is like Command, for a command that has a large result or prepares
	// one. It is nil if all results are small.
	Large func(t *rapid.T, app A) string

	// View describes the state without using Snapshot. Two snapshots are equal
	// even if both lack a field, so without a View, only a later result can show
	// that loss.
	View func(app A) string

	// Goals are asked after each executed command. Each must be reached in some
	// log, or the test fails.
	Goals map[string]func(app A, result string) bool
}

// Check runs the property. With -v, it prints how often each goal was reached.
func Check[A rsm.StateMachine](t *testing.T, m Machine[A]) {
	t.Helper()
	reached := goals{}
	rapid.Check(t, func(t *rapid.T) {
		log := drawLog(t, m, reached)
		states := runVaried(t, m, log, reached)
		runPlain(t, m, log, states)
	})
	for _, goal := range goalsOf(m) {
		t.Logf("%6d  %s", reached[goal], goal)
		assert.Positive(t, reached[goal], "no log has reached the goal %q", goal)
	}
}

// runPlain applies the log entry by entry, and compares the states that the other
// replica had at some indexes.
func runPlain[A rsm.StateMachine](t *rapid.T, m Machine[A], log *log, states map[uint64][]state) {
	plain := start(t, m, m.New(t), log.limits, false)
	for index := range log.last() + 1 {
		if index > 0 {
			plain.follow(log, index)
		}
		if len(states[index]) == 0 {
			continue
		}
		want := plain.state()
		for _, got := range states[index] {
			requireEqual(t, want, got, "the state at index %d", index)
		}
	}
}

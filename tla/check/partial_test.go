package check_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
)

// retrying is an infinite model: a client sends again and again, while a clock
// runs. A message can be lost once the clock has reached LossFrom.
func retrying(t *testing.T, lossFrom int, fairness, config string) model {
	return load(t, moduleFiles(fmt.Sprintf(`EXTENDS Naturals
VARIABLES state, clock
vars == <<state, clock>>
LossFrom == %d
Send == state = "idle" /\ state' = "sent" /\ UNCHANGED clock
Lose == state = "sent" /\ clock >= LossFrom /\ state' = "idle" /\ UNCHANGED clock
Deliver == state = "sent" /\ state' = "done" /\ UNCHANGED clock
Tick == clock' = clock + 1 /\ UNCHANGED state
Spec == state = "idle" /\ clock = 0 /\ [][Send \/ Lose \/ Deliver \/ Tick]_vars /\ %s
Delivered == <>(state = "done")
Young == clock < 2000
Waiting == state # "done"
Hidden == <<state, IF state = "done" THEN clock ELSE 0>>`, lossFrom, fairness), "SPECIFICATION Spec PROPERTY Delivered "+config))
}

const (
	weakDelivery   = `WF_vars(Send) /\ WF_vars(Deliver)`
	strongDelivery = `WF_vars(Send) /\ SF_vars(Deliver)`
)

func TestViolationInAnInfiniteModel(t *testing.T) {
	for name, m := range map[string]model{
		"a loop":      retrying(t, 0, weakDelivery, ""),
		"a late loop": retrying(t, 400, weakDelivery, ""),
		"stuttering":  retrying(t, 0, "TRUE", ""),
	} {
		want, err := m.check(check.Options{Workers: 1}, 0)
		require.NoError(t, err, name)
		require.Equal(t, check.TemporalViolated, want.Verdict, name)
		require.False(t, want.Complete, name)
		require.Empty(t, want.Limit, name)
		m.requireSteps(t, want.Trace)
		m.requireViolation(t, want)

		got, err := m.check(check.Options{Workers: 3, Memory: 1}, 0)
		require.NoError(t, err, name)
		requireSame(t, m, want, got, false, name)
		require.Equal(t, want.Stats, got.Stats, "%s: the search ends after the same level", name)
	}
}

// None of these models has a fair loop that violates the property. The steps that
// leave the partial graph would give one if they were taken for loops, or if their
// actions were taken for disabled.
func TestUnexpandedStatesGiveNoCounterexample(t *testing.T) {
	for name, m := range map[string]model{
		"strong fairness":           retrying(t, 0, strongDelivery, ""),
		"no loss":                   retrying(t, 1<<30, weakDelivery, ""),
		"a fair clock":              retrying(t, 0, "WF_vars(Tick)", ""),
		"delivery beyond the bound": retrying(t, 0, strongDelivery, "CONSTRAINT Waiting"),
	} {
		for _, o := range []check.Options{{MaxStates: 1}, {MaxStates: 2}, {MaxStates: 4}, {MaxStates: 7}, {MaxDepth: 2}, {MaxDepth: 5}, {MaxStates: 5000}} {
			r, err := m.check(o, 0)
			require.NoError(t, err, name)
			require.Equal(t, check.Undecided, r.Verdict, "%s: %+v", name, o)
			require.Empty(t, r.Warnings, name)
		}
	}
}

// The view merges the steps of the clock into a loop, which is not known to be a
// behavior.
func TestLoopOfViewsDoesNotEndTheSearch(t *testing.T) {
	r, err := retrying(t, 0, "WF_vars(Tick)", "VIEW Hidden").check(check.Options{MaxStates: 5000}, 0)
	require.NoError(t, err)
	require.Equal(t, check.Undecided, r.Verdict, "no whole state repeats")
}

func TestLivenessIsCheckedWhenTheSearchEndsEarly(t *testing.T) {
	m := retrying(t, 0, weakDelivery, "")
	for _, c := range []struct {
		o           check.Options
		interruptAt int64
		limit       string
	}{
		{check.Options{MaxStates: 20}, 0, "20"},
		{check.Options{MaxDepth: 4}, 0, "depth 4"},
		{check.Options{}, 20, "interrupted"},
		{check.Options{Checkpoints: check.Checkpoints{Dir: t.TempDir()}}, 20, "interrupted"},
	} {
		c.o.LivenessAtEnd = true
		r, err := m.check(c.o, c.interruptAt)
		require.NoError(t, err)
		require.Equal(t, check.TemporalViolated, r.Verdict, c.limit)
		require.Contains(t, r.Limit, c.limit)
		m.requireViolation(t, r)
	}
}

func TestMaxDurationLeavesACheckpoint(t *testing.T) {
	dir := t.TempDir()
	r, err := retrying(t, 0, strongDelivery, "").check(check.Options{MaxDuration: 50 * time.Millisecond, Checkpoints: check.Checkpoints{Dir: dir}}, 0)
	require.NoError(t, err)
	require.Equal(t, check.Undecided, r.Verdict)
	require.Contains(t, r.Limit, "the time limit of 50ms was reached")
	require.Equal(t, r.Stats.Distinct > 0, r.Checkpoint == dir)
}

func TestLivenessAtEndFindsViolationsOfSafetyFirst(t *testing.T) {
	m := retrying(t, 0, weakDelivery, "INVARIANT Young")
	for atEnd, want := range map[bool]check.Verdict{false: check.TemporalViolated, true: check.InvariantViolated} {
		r, err := m.check(check.Options{LivenessAtEnd: atEnd}, 0)
		require.NoError(t, err)
		require.Equal(t, want, r.Verdict)
	}
}

func TestResumedSearchChecksTheSamePartialGraphs(t *testing.T) {
	m := retrying(t, 400, weakDelivery, "")
	want, err := m.check(check.Options{Workers: 1}, 0)
	require.NoError(t, err)
	got, interrupts := resume(t, m, func() check.Options { return check.Options{Workers: 1} }, func() int64 { return want.Stats.Distinct / 3 })
	require.GreaterOrEqual(t, interrupts, 2)
	requireSame(t, m, want, got, true, "")
}

func TestUnfinishedSearchReportsAnAtomThatFails(t *testing.T) {
	r, err := retrying(t, 0, `WF_vars(1 \div (3 - clock) = 0 /\ Tick)`, "").check(check.Options{MaxStates: 50}, 0)
	require.NoError(t, err)
	require.Equal(t, check.Undecided, r.Verdict)
	require.Len(t, r.Warnings, 1)
	require.Contains(t, r.Warnings[0], "Liveness cannot be checked: M.tla:10:")
}

func TestInterruptedAtomDoesNotHideAViolation(t *testing.T) {
	const slow = `clock = 5 /\ (\A a, b, c, d \in 1..1000 : a + b + c + d > clock - 5) = TRUE /\ Tick`
	m := retrying(t, 0, weakDelivery+` /\ WF_vars(`+slow+`)`, "")
	r, err := m.check(check.Options{Workers: 1, MaxDuration: 500 * time.Millisecond}, 0)
	require.NoError(t, err)
	require.Empty(t, r.Warnings)
	if r.Stats.Depth > 3 { // a slow machine may not reach the loop in time
		require.Equal(t, check.TemporalViolated, r.Verdict)
	}
}

package check_test

import (
	"context"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

// An evaluation that would never end stops when its context ends.
func TestLongEvaluationsAreInterrupted(t *testing.T) {
	files := fstest.MapFS{"M.cfg": {Data: []byte("INIT Init NEXT Next")}, "M.tla": {Data: []byte(`---- MODULE M ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = IF \A a, b, c, d \in 1..1000 : a + b + c + d < 5000 THEN 1 ELSE 0
====`)}}
	model, err := tla.Load(files, "M.cfg")
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	result, err := model.Check(ctx, check.Options{})
	require.NoError(t, err)
	require.Equal(t, check.Undecided, result.Verdict)
	require.Contains(t, result.Limit, "interrupted")
	again, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	walked, err := model.Simulate(again, check.SimulateOptions{Traces: 1, Depth: 5})
	require.NoError(t, err)
	require.Contains(t, walked.Limit, "interrupted")
}

// Each of these loops would take hours, and has no inner loop or call that could
// notice the time limit for it.
func TestOneLongLoopIsInterrupted(t *testing.T) {
	for name, condition := range map[string]string{
		"interval":      `\A i \in 1..(2^50) : i > x`,
		"subsets":       `\A s \in SUBSET (1..50) : s # {x}`,
		"functions":     `\A f \in [1..20 -> 1..5] : f[1] > x`,
		"tuples":        `\A <<a, b>> \in (1..(2^19)) \X (1..(2^19)) : a + b > x`,
		"choose":        `x < CHOOSE i \in 1..(2^50) : i > x + 2^49`,
		"fold":          `FoldSet(LAMBDA i, count : count + 1, x, 1..(2^50)) > 0`,
		"product":       `ProductSet(x..(2^50)) = 0`,
		"filter":        `\E i \in {j \in 1..(2^50) : j < x} : TRUE`,
		"comprehension": `{(i + x) % 2 : i \in 1..(2^50)} # {}`,
	} {
		t.Run(name, func(t *testing.T) {
			body := "EXTENDS Naturals, FiniteSetsExt\nVARIABLE x\nInit == x = 0\nNext == x' = x /\\ " + condition
			m := load(t, moduleFiles(body, "INIT Init NEXT Next"))

			result, err := m.check(check.Options{MaxDuration: 20 * time.Millisecond}, 0)

			require.NoError(t, err)
			require.Equal(t, check.Undecided, result.Verdict)
			require.Contains(t, result.Limit, "time limit")
		})
	}
}

func TestAnInterruptedPostconditionDecidesNothing(t *testing.T) {
	const body = `EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
Next == x' = x + 1
Quit == TLCSet("exit", x = 2)
Endless == \A i \in 1..(2^50) : i > TLCGet("distinct") - 100`
	m := load(t, moduleFiles(body, "INIT Init NEXT Next INVARIANT Quit POSTCONDITION Endless"))

	result, err := m.check(check.Options{MaxDuration: 50 * time.Millisecond}, 0)

	require.NoError(t, err)
	require.Equal(t, check.Undecided, result.Verdict)
	require.Contains(t, result.Limit, "interrupted")
}

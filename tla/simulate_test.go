package tla_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

func simulate(t *testing.T, files fstest.MapFS, o check.SimulateOptions) (*check.Result, string) {
	t.Helper()
	m, err := tla.Load(files, "M.cfg", tla.WithTemporal(), tla.WithoutSymmetry())
	require.NoError(t, err)
	r, err := m.Simulate(t.Context(), o)
	require.NoError(t, err)
	var report strings.Builder
	require.NoError(t, check.Report(&report, r))
	return r, report.String()
}

func TestSimulationChecksLiveness(t *testing.T) {
	const (
		counter = `VARIABLE x Spec == x = 0 /\ [][x' = x + 1]_x /\ WF_x(x' = x + 1) `
		live    = "SPECIFICATION Spec PROPERTY P "
	)
	for name, c := range map[string]struct {
		files fstest.MapFS
		want  check.Verdict
		says  string
	}{
		"a loop":                         {flipper(weak, `<>(x = 2)`, ""), check.TemporalViolated, "x = 1\n\nBack to state 1: <Flip "},
		"stuttering":                     {flipper("TRUE", `<>(x = 1)`, ""), check.TemporalViolated, "State 2: Stuttering"},
		"a symmetry":                     {flipper(weak, `<>(x = 2)`, "SYMMETRY Swaps CONSTANTS a = a b = b"), check.TemporalViolated, "Back to state"},
		"an invariant comes first":       {flipper(weak, `<>(x = 3)`, "INVARIANT Small"), check.InvariantViolated, "Small is violated"},
		"an atom that fails":             {flipper(weak, `<>(x = "a")`, ""), check.SpecFailed, "Evaluating P line 12"},
		"the end of a walk is not fair":  {inline(counter+`P == <>(x = 1000)`, live), check.Undecided, "no walk contained a fair behavior"},
		"a loop of views is no behavior": {inline(counter+`P == <>(x = 1000) V == x % 2`, live+"VIEW V"), check.Undecided, "no walk contained"},
		"a constraint disables nothing":  {inline(counter+`P == <>(x = 9) C == x < 3`, live+"CONSTRAINT C CHECK_DEADLOCK FALSE"), check.Undecided, "no walk contained"},
	} {
		for _, generate := range []bool{false, true} {
			r, report := simulate(t, c.files, check.SimulateOptions{Traces: 20, Generate: generate})
			require.Equal(t, c.want, r.Verdict, "%s\n%s", name, report)
			require.Contains(t, report, c.says, name)
		}
	}
	r, _ := simulate(t, flipper(strong, `<>(x = 2)`, ""), check.SimulateOptions{Traces: 20})
	require.Equal(t, check.OK, r.Verdict, "a walk that ends in 2 is fair")
}

func TestWalksDoNotPassLivenessThatTheyCannotDecide(t *testing.T) {
	for _, c := range []struct{ next, fair, reason string }{
		{`x' = IF x = 2 THEN 0 ELSE RandomElement({x, 2})`, "Next", "draws random values"},
		{`TLCGet("level") < 500 /\ x' = (x + 1) % 3`, "Next", `TLCGet("level")`},
		{`TLCGet(1) = 0 /\ x' = (x + 1) % 3`, "Next", "TLCGet(1)"},
		{`x' = (x + 1) % 3`, "x' > x", "gives x' no value"},
	} {
		body := fmt.Sprintf(`VARIABLE x Next == %s Spec == x = 0 /\ [][Next]_x /\ WF_x(%s) P == []<>(x = 2)`, c.next, c.fair)
		if strings.Contains(c.next, "TLCGet(1)") {
			body += " ASSUME TLCSet(1, 0)"
		}
		r, report := simulate(t, inline(body, "SPECIFICATION Spec PROPERTY P"), check.SimulateOptions{Traces: 20})
		require.Equal(t, check.Undecided, r.Verdict, report)
		require.Equal(t, int64(20), r.Simulation.Traces)
		require.Len(t, r.Unchecked, 1)
		require.Contains(t, r.Unchecked[0], "on some or all walks")
		require.Contains(t, r.Unchecked[0], c.reason)
	}
}

func TestWalksDoNotDependOnWorkers(t *testing.T) {
	files := inline(`VARIABLE x
Next == x # 77 /\ (x' \in 0..500 \/ \E n \in {1, 2} : x' = x + n)
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
P == [](x = 77 => <>(x = 0))`, "SPECIFICATION Spec PROPERTY P CHECK_DEADLOCK FALSE")
	for _, generate := range []bool{false, true} {
		o := check.SimulateOptions{Traces: 10_000, Depth: 5, Generate: generate, Workers: 1}
		want, _ := simulate(t, files, o)
		require.Equal(t, check.TemporalViolated, want.Verdict)
		require.Greater(t, want.Simulation.Traces, int64(1))
		o.Workers = 3
		r, _ := simulate(t, files, o)
		require.Equal(t, fmt.Sprint(want.Trace), fmt.Sprint(r.Trace))
	}
}

func TestGenerateBuildsOneSuccessor(t *testing.T) {
	for _, next := range []string{
		`x' \in 1..4000000000000`,
		`x' \subseteq 1..100`,
		`\E f \in [1..30 -> 1..30], n \in 1..1000000000 : x' = <<f, n>>`,
	} {
		files := inline(`VARIABLE x ASSUME TLCGet("config").mode = "generate" Init == x = 0 Next == `+next, "INIT Init NEXT Next")
		r, report := simulate(t, files, check.SimulateOptions{Traces: 2, Depth: 11, Generate: true})
		require.Equal(t, check.OK, r.Verdict, report)
		require.Equal(t, int64(1+2*10), r.Stats.Generated, next)
	}
}

func TestGenerateReachesEachSuccessor(t *testing.T) {
	for _, next := range []string{
		`x' = 1 \/ x' = 7 \/ x' = 2`,
		`x' \in 4..9`,
		`x' \in {1, 7, 8, 9}`,
		`\E a \in 0..3, b \in {1, 2, 4} : x' = a + b`,
		`\E s \in SUBSET (1..30) : x' = Cardinality(s \cap (1..8))`,
		`Pick(8)`,
	} {
		files := inline(`VARIABLE x RECURSIVE Pick(_) Pick(n) == x' = n \/ (n > 0 /\ Pick(n - 1))
Init == x = 0 Inv == x # 7 Next == `+next, "INIT Init NEXT Next INVARIANT Inv")
		r, report := simulate(t, files, check.SimulateOptions{Traces: 10, Generate: true})
		require.Equal(t, check.InvariantViolated, r.Verdict, "%s\n%s", next, report)
	}
}

// Only one of 360 choices is allowed, and 360 shares a divisor with most strides.
func TestGenerateReportsOnlyRealDeadlocks(t *testing.T) {
	files := inline(`VARIABLE x Init == x = 0 Next == x < 150 /\ x' \in 1..360 Up == x' = x + 1`, "INIT Init NEXT Next ACTION_CONSTRAINT Up")
	r, _ := simulate(t, files, check.SimulateOptions{Traces: 1, Depth: check.AnyDepth, Generate: true})
	require.Equal(t, check.Deadlock, r.Verdict)
	require.Len(t, r.Trace, 151)
}

func TestSimulationHasItsOwnMode(t *testing.T) {
	files := inline(`VARIABLE x ASSUME TLCGet("config").mode = "simulate" Init == x = 0 Next == x' = x`, "INIT Init NEXT Next")
	r, _ := simulate(t, files, check.SimulateOptions{Traces: 1})
	require.Equal(t, check.OK, r.Verdict)
}

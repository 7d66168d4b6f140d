package tla_test

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/tlc"
)

var temporalByTLC = flag.Bool("temporal.tlc", false, "let TLC confirm the verdicts of TestTemporalProperties")

// flipper flips x between 0 and 1. From 1 it can leave to 2, for good.
func flipper(fairness, property, config string) fstest.MapFS {
	return fstest.MapFS{
		"M.cfg": {Data: []byte("SPECIFICATION Spec PROPERTY P CHECK_DEADLOCK FALSE " + config)},
		"M.tla": {Data: []byte(`---- MODULE M ----
EXTENDS Integers, TLC
VARIABLE x
a == 0
b == 1
Swaps == Permutations({a, b})
Flip == x < 2 /\ x' = 1 - x
Leave == x = 1 /\ x' = 2
Small == x < 2
Often(A) == []<><<A>>_x
Spec == x = 0 /\ [][Flip \/ Leave]_x /\ ` + fairness + "\nP == " + property + "\n====")},
	}
}

const (
	weak   = `WF_x(Flip) /\ WF_x(Leave)`
	strong = `WF_x(Flip) /\ SF_x(Leave)`
)

func checkTemporal(t *testing.T, files fstest.MapFS) (*check.Result, string) {
	m, err := tla.Load(files, "M.cfg", tla.WithTemporal())
	require.NoError(t, err)
	return checkModel(t, m)
}

func TestTemporalProperties(t *testing.T) {
	for _, c := range []struct {
		fairness, property string
		holds              bool
	}{
		{"TRUE", `<>(x = 1)`, false},
		{weak, `<>(x = 1)`, true},
		{weak, `<>(x = 2)`, false},
		{strong, `<>[](x = 2)`, true},
		{`WF_x(Flip) /\ <>[](x # 0)`, `<>(x = 2)`, true},
		{weak, `[]<>(x = 1)`, false},
		{weak, `x = 0 ~> x = 1`, true},
		{weak, `x = 1 ~> x = 0`, false},
		{weak, `[](x = 2 => [](x = 2))`, true},
		{weak, `~<>(x = 2)`, false},
		{weak, `\E n \in 1..2 : []<>(x = n)`, true},
		{weak, `\A n \in 1..2 : <>(x = n)`, false},
		{weak, `[]<><<Flip>>_x \/ <>(x = 2)`, true},
		{weak, `[]<><<Flip>>_x`, false},
		{weak, `IF x = 0 THEN <>(x = 1) ELSE <>(x = 3)`, true},
		{`WF_x(Flip)`, `WF_x(Leave)`, true},
		{weak, `SF_x(Leave)`, false},
		{weak, `SF_x(Leave) => <>[][FALSE]_x`, true},
	} {
		files := flipper(c.fairness, c.property, "")
		r, report := checkTemporal(t, files)
		require.Equal(t, map[bool]check.Verdict{true: check.OK, false: check.TemporalViolated}[c.holds], r.Verdict, "%v\n%s", c, report)
		// The graph is so small that the walks contain each of its loops.
		walked, report := simulate(t, files, check.SimulateOptions{Traces: 20})
		require.Equal(t, r.Verdict, walked.Verdict, "%v\n%s", c, report)
		if *temporalByTLC {
			checker, err := tlc.Find(t.Context())
			require.NoError(t, err)
			folder := t.TempDir()
			require.NoError(t, os.CopyFS(folder, files))
			second, err := checker.Check(t.Context(), tlc.Model{Module: filepath.Join(folder, "M.tla")}, tlc.Options{Brief: true})
			require.NoError(t, err, c)
			require.Equal(t, c.holds, second.Violation == nil, c)
		}
	}
}

func TestTemporalReports(t *testing.T) {
	for _, c := range []struct{ fairness, property, config, says string }{
		{"TRUE", `<>(x = 1)`, "", "x = 0\n\nState 2: Stuttering\n"},
		{weak, `<>(x = 2)`, "", "x = 1\n\nBack to state 1: <Flip line 7, col 9 to line 7, col 27 of module M>\n"},
		{weak, `<>(x = 2) <=> <>[](x > 0)`, "", "No error has been found"},
		{weak, `<>(x = 2) <=> <>(x > 0)`, "", "Error: Temporal property P was violated.\nError: Temporal properties were violated.\n\n" +
			"Error: The following behavior constitutes a counter-example:\n\nState 1: <Initial predicate>\n"},
		{weak, `Often(Flip) \/ <>(x = 2)`, "", "No error has been found"}, // TLC refuses this form
		{weak, `<>(x = "a")`, "", "Evaluating P line 12"},
		{`WF_x(x' > x)`, `<>(x = 1)`, "", "whether the action of a WF or SF is enabled: it gives x' no value"},
		{strong, `<>(x = 3)`, "CONSTRAINT Small", "Not checked: the temporal properties: no behavior is fair"},
		{weak, `[]<>(x = 0)`, "CONSTRAINT Small", "stay within the constraints"},
		{weak, `<>(x = 1)`, "INVARIANT Small", "Invariant Small is violated"},
	} {
		_, report := checkTemporal(t, flipper(c.fairness, c.property, c.config))
		require.Contains(t, report, c.says, c)
	}
}

func TestTemporalFormsThatAreRefused(t *testing.T) {
	for property, config := range map[string]string{`<>Small`: "SYMMETRY Swaps CONSTANTS a = a b = b", `\EE y : <>(x = y)`: "", `\A n \in 0..x : <>(x = n)`: "", `[]Small -+-> <>Small`: ""} {
		_, err := tla.Load(flipper(weak, property, config), "M.cfg", tla.WithTemporal())
		var refused *tla.LoadError
		require.ErrorAs(t, err, &refused, property)
		require.Equal(t, tla.Support, refused.Part, property)
	}
}

func TestRecursiveTemporalOperators(t *testing.T) {
	const definitions = `
RECURSIVE Visits(_), Some(_), Then(_, _), Each(_), Fair(_), Endless(_)
Visits(k) == IF k = 0 THEN <>(x = 0) ELSE <>(x = k) /\ Visits(k - 1)
Some(k) == CASE k = 0 -> FALSE [] OTHER -> <>[](x = k) \/ Some(k - 1)
Then(k, last) == IF k > last THEN TRUE ELSE <>(x = k /\ Then(k + 1, last))
Each(S) == IF S = {} THEN TRUE ELSE LET k == CHOOSE n \in S : TRUE IN (x = k ~> x = 2) /\ Each(S \ {k})
Fair(k) == IF k = 0 THEN TRUE ELSE SF_x(x < 2 /\ x' = k /\ (Flip \/ Leave)) /\ Fair(k - 1)
Endless(k) == IF x = k THEN TRUE ELSE <>Endless(k + 1)
Local(n) == LET RECURSIVE V(_)
                V(k) == IF k < 0 THEN TRUE ELSE <>(x = k) /\ V(k - 1)
            IN V(n)
`
	files := func(fairness, property string) fstest.MapFS {
		all := flipper(fairness, property, "")
		all["M.tla"].Data = bytes.Replace(all["M.tla"].Data, []byte("\nSpec =="), []byte(definitions+"Spec =="), 1)
		return all
	}
	for _, c := range []struct {
		fairness, property string
		want               check.Verdict
	}{
		{strong, "Visits(2)", check.OK},
		{strong, "Visits(3)", check.TemporalViolated},
		{weak, "Visits(2)", check.TemporalViolated},
		{strong, "Some(2)", check.OK},
		{strong, "Some(1)", check.TemporalViolated},
		{strong, "Then(0, 2)", check.OK},
		{weak, "Then(0, 2)", check.TemporalViolated},
		{strong, "Each({0, 1})", check.OK},
		{weak, "Each({0, 1})", check.TemporalViolated},
		{strong, "Local(2)", check.OK},
		{strong, "Local(3)", check.TemporalViolated},
		{"WF_x(Flip) /\\ Fair(2)", "<>(x = 2)", check.OK},
		{"WF_x(Flip) /\\ Fair(1)", "<>(x = 2)", check.TemporalViolated},
	} {
		r, report := checkTemporal(t, files(c.fairness, c.property))
		require.Equal(t, c.want, r.Verdict, "%v\n%s", c, report)
	}
	_, err := tla.Load(files(weak, "Endless(0)"), "M.cfg", tla.WithTemporal())
	require.ErrorContains(t, err, "Endless defines a temporal formula, and has not ended after 1000 calls")
}

func TestTemporalFairnessOfInstances(t *testing.T) {
	for _, with := range []string{"a <- y, b <- x", "a <- 0, b <- x", "a <- x, b <- x"} {
		files := fstest.MapFS{
			"M.cfg": {Data: []byte("SPECIFICATION Spec PROPERTY P")},
			"A.tla": {Data: []byte("---- MODULE A ----\nVARIABLES a, b\nF == WF_a(a' = 1 /\\ b' = b)\n====")},
			"M.tla": {Data: []byte("---- MODULE M ----\nVARIABLES x, y\nI == INSTANCE A WITH " + with +
				"\nP == I!F\nSpec == x = 0 /\\ y = 0 /\\ [][UNCHANGED <<x, y>>]_x\n====")},
		}
		r, _ := checkTemporal(t, files)
		require.Equal(t, check.TemporalViolated, r.Verdict, with)
	}
}

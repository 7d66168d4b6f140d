package smt_test

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// counter returns a model in which x stays 0.
func counter(t *testing.T, text, inv, config string) *tla.Model {
	return load(t, "---- MODULE M ----\nEXTENDS Integers, FiniteSets\nCONSTANTS S, N, Q\nVARIABLE x\n"+text+
		"\nInv == x \\in {0} /\\ "+inv+"\nInit == x = 0\nNext == UNCHANGED x\n====",
		"INIT Init NEXT Next INVARIANT Inv CONSTANTS S = {a} N = 2 Q = {{a}} "+config)
}

// TestNothingIsAssumedInSilence has invariants that are false for some constants.
func TestNothingIsAssumedInSilence(t *testing.T) {
	for _, c := range []struct{ text, inv, config, assumed string }{
		{inv: `N \in Int`, assumed: `N \in Nat`},
		{inv: `IsFiniteSet(S)`, assumed: `IsFiniteSet(S)`},
		{text: `ASSUME IsFiniteSet(Q)`, inv: `\A q \in Q : Cardinality(q) >= 0`, assumed: `IsFiniteSet(UNION Q)`},
		{text: "A == TRUE\nB == N >= 0", inv: `A`, config: "A <- B", assumed: `N \in Nat`},
	} {
		r, err := smt.Prove(t.Context(), counter(t, c.text, c.inv, c.config), smt.Options{NoTest: true})
		require.NoError(t, err, c.inv)
		require.True(t, r.Proved, c.inv)
		require.Equal(t, []string{c.assumed}, r.Assumed, c.inv)
	}
}

// TestTrueInvariantsDoNotFail has witnesses that lie far from all literals, and
// a number that overflows.
func TestTrueInvariantsDoNotFail(t *testing.T) {
	for _, inv := range []string{
		`\E k \in 0..100 : k \div 2 = 35`,
		`(N = 20 => \E k \in Nat : k = N + 20)`,
		`1000000000 * 1000000000 * 1000000000 > 0`,
		`\E T \in SUBSET (1..5) : \E k \in T : k > 1 /\ k < 5`,
	} {
		r, err := smt.Prove(t.Context(), counter(t, "", inv, ""), smt.Options{NoTest: true})
		require.NoError(t, err, inv)
		require.Zero(t, r.Count(smt.Failed), inv)
	}
}

// TestReplacementsInOtherModules has models that make x start at 1.
func TestReplacementsInOtherModules(t *testing.T) {
	const inner = "---- MODULE Inner ----\nCONSTANT C\nLimit == 0\nGet == IF C = 2 THEN 0 ELSE Limit\n===="
	for _, c := range []struct{ text, init, config string }{
		{"CONSTANT C\nI == INSTANCE Inner\nLimit == 1", `I!Get`, "Limit <- [Inner]Limit"},
		// One means the root module's C, also where the instance uses it.
		{"EXTENDS Inner\nASSUME C = 1\nI == INSTANCE Inner WITH C <- 0\nOne == C", `I!Get`, "Limit <- One"},
	} {
		m, err := tla.Load(fstest.MapFS{
			"Inner.tla": {Data: []byte(inner)},
			"M.tla":     {Data: []byte("---- MODULE M ----\n" + c.text + "\nVARIABLE x\nInv == x \\in {0}\nInit == x = " + c.init + "\nNext == x' = x\n====")},
			"M.cfg":     {Data: []byte("INIT Init NEXT Next INVARIANT Inv CONSTANTS C = 1 " + c.config)},
		}, "M.cfg")
		require.NoError(t, err)
		found, err := m.Check(t.Context(), check.Options{})
		require.NoError(t, err)
		require.Equal(t, check.InvariantViolated, found.Verdict, c.config)
		r, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true})
		require.NoError(t, err)
		require.False(t, r.Inductive, c.config)
	}
}

// TestCanceledPush has a solver that reaches its time limit in a push, after which
// its answers mean nothing.
func TestCanceledPush(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the solver is a shell script: run the test on Unix")
	}
	path := filepath.Join(t.TempDir(), "z3")
	script := "#!/bin/sh\ncat >/dev/null\necho '(error \"line 2 column 7: push canceled\")'\necho unsat\necho unsat\necho unsat\n"
	require.NoError(t, os.WriteFile(path, []byte(script), 0o700))
	s, err := smt.NewSolver(path)
	require.NoError(t, err)
	r, err := smt.Prove(t.Context(), counter(t, "", `x = N`, ""), smt.Options{Solver: s, NoTest: true})
	require.NoError(t, err)
	require.Equal(t, 1, r.Count(smt.Failed))
}

// TestScriptsAreWellFormed has false invariants that a solver must refute, and
// not reject with an error.
func TestScriptsAreWellFormed(t *testing.T) {
	eachSolver(t, func(t *testing.T, s *smt.Solver) {
		for _, text := range []string{
			"Inv == FALSE Init == TRUE Next == TRUE",
			`VARIABLE x goal == x \in {0} Inv == goal Init == x = 0 Next == x' = 1`,
			`VARIABLE x a \prec b == a = b Inv == x \in {0, 1} /\ x \prec 0 Init == x = 0 Next == x' = 1`,
		} {
			m := load(t, "---- MODULE M ----\n"+text+"\n====", "INIT Init NEXT Next INVARIANT Inv")
			r, err := smt.Prove(t.Context(), m, smt.Options{Solver: s, NoTest: true})
			require.NoError(t, err, text)
			require.Equal(t, 1, r.Count(smt.Failed), text)
		}
	})
}

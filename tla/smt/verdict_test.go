//go:build extended

package smt_test

import (
	"context"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

func loadFile(t *testing.T, config, module string) *tla.Model {
	t.Helper()
	m, err := tla.Load(os.DirFS("testdata"), config+".cfg", tla.WithModule(module+".tla"))
	require.NoError(t, err)
	return m
}

// TestFaultsAtOtherSizes has specifications whose own model passes the test on
// reachable states. The model checker fails on another one.
func TestFaultsAtOtherSizes(t *testing.T) {
	for _, c := range []struct{ name, failing, obligation string }{
		{"Overflow", "OverflowFails", "Stored is defined at used[i]"},
		{"LostWrite", "LostWriteFails", "Visit preserves NoneLost"},
		{"Case", "CaseFails", `Next is defined at CASE try = 0 -> "short" [] try = 1 -> "long"`},
		{"Unchanged", "UnchangedFails", "Join assigns open"},
		{"NoBallot", "NoBallotFails", "the ASSUMEs can all be true"},
		{"Pair", "PairFails", "Read gives copy a value of its type"},
		{"Everyone", "EveryoneFails", "Next preserves Alone"},
		{"Switch", "Switch", "Next preserves Within, with the model's Limited"},
	} {
		t.Run(c.name, func(t *testing.T) {
			found, err := loadFile(t, c.failing, c.name).Check(t.Context(), check.Options{Workers: 1})
			require.NoError(t, err)
			require.NotEqual(t, check.OK, found.Verdict)
			eachSolver(t, func(t *testing.T, s *smt.Solver) {
				r, err := smt.Prove(t.Context(), loadFile(t, c.name, c.name), smt.Options{Solver: s, NoTest: true})
				require.NoError(t, err)
				require.Equal(t, []string{"failed: " + c.obligation}, failed(r))
				require.False(t, r.Inductive)
			})
		})
	}
}

func TestOrdinarySpecifications(t *testing.T) {
	for _, name := range []string{"InitTheorem", "GuardedNext", "Finite", "Roles", "Majority", "Log", "Gap", "GuardedChoose", "Highest"} {
		t.Run(name, func(t *testing.T) {
			eachSolver(t, func(t *testing.T, s *smt.Solver) {
				r, err := smt.Prove(t.Context(), loadFile(t, name, name), smt.Options{Solver: s, NoTest: true})
				require.NoError(t, err)
				require.Empty(t, failed(r))
				require.True(t, r.Proved)
				require.Empty(t, r.NotProved)
				require.Empty(t, r.Assumed)
			})
		})
	}
}

func TestAssignmentForEachElement(t *testing.T) {
	for guard, want := range map[string][]string{"S # {}": nil, "TRUE": {"failed: Next assigns x"}} {
		m := load(t, `---- MODULE M ----
CONSTANT S
VARIABLE x
TypeOK == x \in BOOLEAN
Init == x = FALSE
Next == `+guard+` /\ \A n \in S : x' = TRUE
====`, "INIT Init NEXT Next CONSTANT S = {a} INVARIANT TypeOK")
		r, err := smt.Prove(t.Context(), m, smt.Options{})
		require.NoError(t, err)
		require.Equal(t, want, failed(r), guard)
	}
}

func TestArithmeticRestsOnTheSolver(t *testing.T) {
	eachSolver(t, func(t *testing.T, s *smt.Solver) {
		o := smt.Options{Solver: s, Only: "Next preserves Conserved"}
		if s == nil {
			o.Timeout = 200 * time.Millisecond
		}
		r, err := smt.Prove(t.Context(), loadFile(t, "Sum", "Sum"), o)
		require.NoError(t, err)
		x := r.Obligations[0]
		if s == nil {
			require.Equal(t, smt.Undecided, x.Status, "a limit of the prover is no counterexample")
			require.NotEmpty(t, x.Reason)
			return
		}
		require.Equal(t, smt.Proved, x.Status)
		require.True(t, x.Arithmetic)
	})
}

func TestWhatIsNotProvedIsNamed(t *testing.T) {
	for _, c := range []struct {
		old, new string
		want     []string
	}{
		{"====", "THEOREM Spec => []OneLeader\nTHEOREM Init => OneVote\n====", nil},
		{"====", "THEOREM TypeOK => leaders = {}\n====", []string{"THEOREM TypeOK => leaders = {} (M.tla:23)"}},
		{"====", "THEOREM Spec => [](leaders = {})\n====", []string{"THEOREM Spec => [](leaders = {}) (M.tla:23)"}},
		{"====", "THEOREM There == OneVote => Elected\nTHEOREM Back == Elected => OneVote\n====", []string{"THEOREM Back (M.tla:24)"}},
		{"====", "THEOREM A == OneVote => Elected\nTHEOREM B == OneLeader => Elected\n====", []string{"THEOREM B (M.tla:24)"}},
		{"====", "Never == FALSE\nTHEOREM Vacuous == Never => Elected\n====", []string{"THEOREM Vacuous (M.tla:24)"}},
		{`[][leaders \subseteq leaders']_vars`, "<>(leaders # {})", []string{"the temporal property Grows (M.tla:22)"}},
	} {
		r, err := smt.Prove(t.Context(), edited(t, c.old, c.new), smt.Options{NoTest: true, Only: "Init implies OneVote", SkipTheorems: true})
		require.NoError(t, err)
		require.Equal(t, c.want, r.LeftOut, c.new)
		require.Empty(t, r.NotProved, c.new)
	}
}

func TestWhatIsAssumedIsNamed(t *testing.T) {
	m := load(t, `---- MODULE M ----
EXTENDS Naturals, FiniteSets
CONSTANTS Node, Nil, Last
VARIABLES owner, seen, count
TypeOK == owner \in Node \cup {Nil} /\ seen \subseteq Node /\ count \in 0..Last
Init == owner = Nil /\ seen = {} /\ count = 0
Next == \E n \in Node : Cardinality(seen) < 2 /\ owner' = n /\ seen' = seen \cup {n} /\ count' = Last
Owned == owner = Nil <=> seen = {}
====`, "INIT Init NEXT Next CONSTANTS Node = {a, b} Nil = Nil Last = 1 INVARIANTS TypeOK Owned")
	r, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true})
	require.NoError(t, err)
	require.Empty(t, failed(r))
	require.ElementsMatch(t, []string{"IsFiniteSet(Node)", `Last \in Nat`, `Nil \notin Node`}, r.Assumed)
}

func TestSolverConfirmsCertificates(t *testing.T) {
	r, err := smt.Prove(t.Context(), edited(t), smt.Options{NoTest: true})
	require.NoError(t, err)
	stored, err := smt.ParseCertificates(r.Certificates())
	require.NoError(t, err)
	eachSolver(t, func(t *testing.T, s *smt.Solver) {
		r, err := smt.Prove(t.Context(), edited(t), smt.Options{Solver: s, Certificates: stored, NoTest: true})
		require.NoError(t, err)
		require.True(t, r.Proved)
		for _, o := range r.Obligations {
			require.Equal(t, s != nil && o.Status == smt.Proved, o.Confirmed, o.Name)
			require.Equal(t, s == nil && o.Status == smt.Proved, slices.Contains(r.Certified(), o.Name), o.Name)
		}
	})
}

func TestResultsSurviveAnInterrupt(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var reported []string
	r, err := smt.Prove(ctx, edited(t), smt.Options{NoTest: true, Workers: 1, Decided: func(o smt.Obligation) {
		if o.Status != smt.Proved {
			return
		}
		if reported = append(reported, o.Name); len(reported) == 3 {
			cancel()
		}
	}})
	require.ErrorIs(t, err, context.Canceled)
	require.False(t, r.Inductive)
	require.Positive(t, r.Count(smt.Undecided))
	require.Zero(t, r.Count(smt.Failed))
	for _, o := range r.Obligations {
		require.Equal(t, slices.Contains(reported, o.Name), o.Status == smt.Proved, o.Name)
	}
}

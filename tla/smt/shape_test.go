//go:build extended

package smt_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/smt"
)

// TestIllDefinedAlternatives has expressions that are defined for only some kinds of
// a variable's values.
func TestIllDefinedAlternatives(t *testing.T) {
	const types = `x \in [count : Nat] \cup [from : S] \cup {None} /\ y \in Nat \cup {None}`
	for next, obligation := range map[string]string{
		`y' = y + 1 /\ UNCHANGED x`:                                   "Next is defined at y + 1",
		`x # None /\ y' = x.count /\ UNCHANGED x`:                     "Next is defined at x.count",
		`x' = [x EXCEPT !.count = 0] /\ UNCHANGED y`:                  "Next is defined at [x EXCEPT !.count = 0]",
		`(\A m \in {x} : m.count > 0) /\ UNCHANGED <<x, y>>`:          "Next is defined at m.count",
		`(\E k \in {y, 1} : k > 0) /\ UNCHANGED <<x, y>>`:             "Next is defined at k > 0",
		`[k \in Nat |-> TRUE][y] = TRUE /\ UNCHANGED <<x, y>>`:        `Next is defined at [k \in Nat |-> TRUE][y]`,
		`y # None /\ y' = y + 1 /\ x' = [count |-> y']`:               "",
		`x \in [count : Nat] /\ y' = x.count /\ UNCHANGED x`:          "",
		`(\A k \in {y, 1} : k # None => k > 0) /\ UNCHANGED <<x, y>>`: "",
	} {
		m := pairOfVariables{inv: types, init: `x = None /\ y = None`, next: next}.model(t, "")
		r, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true})
		require.NoError(t, err, next)
		if obligation == "" {
			require.Empty(t, failed(r), next)
		} else {
			require.Contains(t, failed(r), "failed: "+obligation, next)
		}
	}
}

// TestUndecidedConditionNamesItsProblem forgets UNCHANGED in a specification for which
// no obligation can fail, since its messages carry sequences.
func TestUndecidedConditionNamesItsProblem(t *testing.T) {
	s := pairOfVariables{inv: `x \subseteq [log : Seq(S)] /\ y \in {0}`, init: `x = {} /\ y = 0`, next: `x' = x`}
	r, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{NoTest: true, Only: "Next assigns y"})
	require.NoError(t, err)
	require.Equal(t, smt.Undecided, r.Obligations[0].Status)
	require.Contains(t, r.Obligations[0].Reason, "Next may leave the variable y without a value")
}

// TestOnlyModelValuesStandBesideNumbers has constants that may equal a number, or
// that the model checker cannot compare with one.
func TestOnlyModelValuesStandBesideNumbers(t *testing.T) {
	for _, c := range []struct{ text, typeOfY, constants string }{
		{"", "{None}", `None = "none"`},
		{`ASSUME None \notin S`, "{None}", "None = 0"},
		{"", `{None, "none"}`, "None = None"},
	} {
		s := pairOfVariables{text: c.text, inv: `x \in Nat \cup {None} /\ y \in ` + c.typeOfY, init: `x = 0 /\ y = None`, next: `UNCHANGED <<x, y>>`}
		_, err := smt.Prove(t.Context(), s.model(t, "S = {a} K = {} "+c.constants), smt.Options{NoTest: true})
		require.ErrorContains(t, err, "model value", c)
	}
}

func TestFurtherShapesAreProved(t *testing.T) {
	for name, c := range map[string]struct {
		pairOfVariables
		assumed []string
	}{
		"a sequence that is known to be a pair": {pairOfVariables: pairOfVariables{
			inv:  `x \in Nat \X Nat /\ y \in [S -> Seq(Nat)] /\ \A n \in S : Len(y[n]) = 2`,
			init: `x = <<0, 0>> /\ y = [n \in S |-> <<1, 1>>]`,
			next: `x' \in {y[n] : n \in S} /\ UNCHANGED y`,
		}},
		"the same sequence for each element": {pairOfVariables: pairOfVariables{
			inv:  `x \in Seq({0}) /\ y \in {0}`,
			init: `x = <<>> /\ y = 0`,
			next: `K # {} /\ UNCHANGED y /\ \A k \in K : x' = SubSeq(<<0, k>>, 1, 1)`,
		}},
		"a message that must exist": {pairOfVariables: pairOfVariables{
			inv:  `x \subseteq [log : Seq(S)] /\ y \in Seq(S) /\ \E m \in x : m.log = y`,
			init: `x = {[log |-> <<>>]} /\ y = <<>>`,
			next: `\E n \in S : Len(y) < 2 /\ y' = Append(y, n) /\ x' = x \cup {[log |-> y']}`,
		}},
		"a message with a set of records": {pairOfVariables: pairOfVariables{
			inv:  `x \subseteq [votes : SUBSET [by : S]] /\ y \subseteq [by : S] /\ \A m \in x : m.votes \subseteq y`,
			init: `x = {} /\ y = {}`,
			next: `\E n \in S : y' = y \cup {[by |-> n]} /\ x' = x \cup {[votes |-> y]}`,
		}},
		"messages whose types are model values": {pairOfVariables: pairOfVariables{
			text: `ASSUME None \notin S`,
			inv:  `x \subseteq [type : {None}, count : K] \cup [type : S] /\ y \in K \cup {0}`,
			init: `x = [type : {None}, count : K] \cup [type : S] /\ y = 0`,
			next: `\E m \in x : m.type = None /\ y' = m.count /\ UNCHANGED x`,
		}},
		"a value outside the numbers": {
			pairOfVariables{
				text: `ASSUME None \notin Nat`,
				inv:  `x \in [S -> K \cup {None}] /\ y \in Nat /\ \A n \in S : x[n] # None => x[n] <= y`,
				init: `x = [n \in S |-> None] /\ y = 0`,
				next: `\E n \in S, k \in K : k >= y /\ y' = k /\ x' = [x EXCEPT ![n] = k]`,
			},
			[]string{"None is a model value"},
		},
		"a history without a type": {
			pairOfVariables{
				inv:  `x \in {0, 1}`,
				init: `x = 0 /\ y = <<>>`,
				next: `Len(y) < 2 /\ x' \in {0, 1} /\ y' = Append(y, x)`,
			},
			[]string{"Len(y) < 2 at M.tla:9:9 is well-defined", "Append(y, x) at M.tla:9:45 is well-defined"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := smt.Prove(t.Context(), c.model(t, ""), smt.Options{})
			require.NoError(t, err)
			require.Empty(t, failed(r))
			require.True(t, r.Proved)
			require.Equal(t, c.assumed, r.Assumed)
		})
	}
}

// TestAssignmentThatIsTheSameForEachElement keeps the script, and so the certificates,
// of an \A whose instances cannot disagree.
func TestAssignmentThatIsTheSameForEachElement(t *testing.T) {
	s := pairOfVariables{
		inv:  `x \in Seq({0}) /\ y \in {0}`,
		init: `x = <<0>> /\ y = 0`,
		next: `K # {} /\ UNCHANGED y /\ \A k \in K : k >= 0 /\ x' = x`,
	}
	r, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{Only: "Next preserves Inv!1"})
	require.NoError(t, err)
	require.Empty(t, failed(r))
	require.Contains(t, r.Obligations[0].Script, "(= ($x.next ?x.1) ($x ?x.1))")
}

// TestInvariantThatDependsOnRecursion has true invariants, which must not fail.
func TestInvariantThatDependsOnRecursion(t *testing.T) {
	s := pairOfVariables{
		text: "RECURSIVE Zero(_)\nZero(n) == IF n = 0 THEN 0 ELSE Zero(n - 1)",
		inv:  `x \in {0} /\ y \in {0}`,
		init: `x = 0 /\ y = 0`,
		next: `x' = Zero(2) /\ UNCHANGED y`,
	}
	_, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{})
	require.ErrorContains(t, err, "Zero has no translation: it is recursive; the invariants depend on it through x")

	s.next = `x' = (IF Zero(2) = 0 THEN 0 ELSE 1) /\ UNCHANGED y`
	r, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{Only: "Next preserves Inv!1"})
	require.NoError(t, err)
	require.Equal(t, smt.Undecided, r.Obligations[0].Status)
	require.Equal(t, "it is false without Zero, for which there is no translation", r.Obligations[0].Reason)
}

func TestCommonIdioms(t *testing.T) {
	for name, assumed := range map[string][]string{
		"Mailboxes": nil,
		"Seats":     nil,
		"Slot":      {"Empty is a model value"},
		"Shipments": nil,
		"Greatest":  {"Most(seen') at Greatest.tla:11:59 is well-defined"},
		"Announce":  nil,
	} {
		t.Run(name, func(t *testing.T) {
			eachSolver(t, func(t *testing.T, s *smt.Solver) {
				r, err := smt.Prove(t.Context(), loadFile(t, name, name), smt.Options{Solver: s})
				require.NoError(t, err)
				require.Empty(t, failed(r))
				require.True(t, r.Proved)
				require.Equal(t, assumed, r.Assumed)
				require.Positive(t, r.Compared)
				require.Empty(t, r.NotCompared)
			})
		})
	}
}

func TestFormulasBeyondTheModelChecker(t *testing.T) {
	const unbounded = `\A k \in Nat : k >= x`
	s := pairOfVariables{inv: `x \in {0} /\ y \in Nat /\ ` + unbounded, init: `x = 0 /\ y = 0`, next: `UNCHANGED <<x, y>>`}
	r, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{})
	require.NoError(t, err)
	require.True(t, r.Proved)
	require.NotNil(t, r.Test)
	require.Len(t, r.NotTested, 1)
	require.Contains(t, r.NotTested[0], "Inv (M.tla:7:")

	s = pairOfVariables{inv: `x \in {0} /\ y \in Nat`, init: `x = 0 /\ y \in Nat`, next: `UNCHANGED <<x, y>>`}
	r, err = smt.Prove(t.Context(), s.model(t, ""), smt.Options{})
	require.NoError(t, err)
	require.True(t, r.Proved)
	require.Nil(t, r.Test)
	require.NotEmpty(t, r.NotCompared)

	// An error in the specification still ends the run.
	s = pairOfVariables{inv: `x \in {0} /\ y \in Nat /\ 1 \div x = 1`, init: `x = 0 /\ y = 0`, next: `UNCHANGED <<x, y>>`}
	r, err = smt.Prove(t.Context(), s.model(t, ""), smt.Options{})
	require.NoError(t, err)
	require.Error(t, r.Test.Err)
	require.Empty(t, r.Obligations)
}

func TestFalseAssumptionsAboutAllNumbers(t *testing.T) {
	for assumption, isFalse := range map[string]bool{
		`\A a, b \in Nat : ~(a < b) <=> a <= b`:                  true,
		`\A a, b \in Nat : a * b >= a`:                           true,
		`K # {} /\ \A k \in K, a, b \in Nat : a = b \/ k < 0`:    true,
		`\A a, b \in Nat : \E c \in Nat : c < a \/ a = b`:        true,
		`\A a, b \in Nat : ~(a < b) <=> b <= a`:                  false,
		`\A a \in Nat : a * 1000000000 * 1000000000 * 1000 >= 0`: false,
	} {
		s := pairOfVariables{text: "ASSUME " + assumption, inv: `x \in {0} /\ y \in {0}`, init: `x = 0 /\ y = 0`, next: `UNCHANGED <<x, y>>`}
		r, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{Timeout: 5 * time.Second})
		require.NoError(t, err, assumption)
		if isFalse {
			require.Equal(t, []string{"failed: the ASSUMEs can all be true"}, failed(r), assumption)
		} else {
			require.True(t, r.Proved, assumption)
		}
	}
}

// TestCounterOfASet has invariants about cardinalities, true ones and false ones.
func TestCounterOfASet(t *testing.T) {
	sample.Deep(t)
	solver, err := smt.NewSolver("z3")
	if err != nil {
		t.Skip(err)
	}
	const (
		text  = "ASSUME None \\in Nat\nN == None\nUp == {p \\in 1..N : x[p]}"
		types = `x \in [1..N -> BOOLEAN] /\ y \in Nat /\ y = Cardinality(Up) /\ `
		enter = `\E p \in 1..N : x' = [x EXCEPT ![p] = TRUE] /\ y' = y + 1 /\ `
	)
	for _, c := range []struct {
		guard, claim string
		proved       bool
	}{
		{`~x[p]`, `(y = N => \A p \in 1..N : x[p])`, true},
		{`~x[p]`, `y + Cardinality((1..N) \ Up) = N`, true},
		{`TRUE`, `TRUE`, false},
		{`~x[p]`, `(y < N \/ N = 0)`, false},
	} {
		s := pairOfVariables{text: text, inv: types + c.claim, init: `x = [p \in 1..N |-> FALSE] /\ y = 0`, next: enter + c.guard}
		timeout := time.Minute
		if !c.proved {
			timeout = 300 * time.Millisecond
		}
		r, err := smt.Prove(t.Context(), s.model(t, "S = {} K = {} None = 2"), smt.Options{Solver: solver, NoTest: true, Timeout: timeout})
		require.NoError(t, err)
		require.Equal(t, c.proved, r.Proved, "%v: %v", c, failed(r))
	}
}

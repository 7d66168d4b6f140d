package tla_test

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/trace"
)

// TestVerdicts checks small models on which a checker is easily wrong.
func TestVerdicts(t *testing.T) {
	for _, c := range []struct {
		name     string
		verdict  check.Verdict
		distinct int64 // of a model that holds
		says     string
	}{
		{"InfiniteInState", check.SpecFailed, 0, `variable free: cannot compute a fingerprint of the set {x \in Nat : ...}`},
		{"FiniteFilter", check.SpecFailed, 0, "FiniteFilter.tla:3:9: cannot decide how many elements"},
		{"SetAmongSets", check.SpecFailed, 0, "cannot be decided"},
		{"EnabledShared", check.InvariantViolated, 0, "Stuck"},
		{"NextLevel", check.InvariantViolated, 0, "n = 2"},
		{"NoError", check.AssumptionFalse, 0, "is false"},
		{"PostHides", check.TemporalViolated, 0, "Arrives"},
		{"LimitIsNoViolation", check.SpecFailed, 0, `TLCGet("spec")`},
		{"Table", check.OK, 0, ""},
		{"SixAlike", check.OK, 7, ""},
		{"FairRefinement", check.OK, 6, ""},
		{"FairRefinementLazy", check.TemporalViolated, 0, "Stuttering"},
		{"EnabledMapped", check.OK, 1, ""},
		{"LiveView", check.OK, 2, "A view hides violations"},
		{"SwitchedOff", check.OK, 2, ""},
		{"Wrapped", check.OK, 4, ""},
		{"Sampled", check.OK, 5, ""},
		{"ViewAndSymmetry", check.OK, 10, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, err := tla.Load(os.DirFS("testdata/verdicts"), c.name+".cfg", tla.WithModule(strings.TrimSuffix(c.name, "Lazy")), tla.WithTemporal())
			require.NoError(t, err)
			r, report := checkModel(t, m)
			require.Equal(t, c.verdict, r.Verdict, report)
			require.Contains(t, report, c.says)
			if c.verdict == check.OK {
				require.Equal(t, c.distinct, r.Stats.Distinct)
			}
		})
	}
}

// TestPostconditionsHaveNoState checks that reading the state is an error.
func TestPostconditionsHaveNoState(t *testing.T) {
	for _, post := range []string{`x = <<0>>`, `\A i \in {1} : x[i] = 0`, `ENABLED Next`, `UNCHANGED x`} {
		m, err := tla.Load(inline("VARIABLE x\nInit == x = <<0>>\nNext == UNCHANGED x\nPost == "+post, "INIT Init NEXT Next POSTCONDITION Post"), "M.cfg")
		require.NoError(t, err)
		r, report := checkModel(t, m)
		require.Equal(t, check.SpecFailed, r.Verdict, report)
		require.Regexp(t, "without a state|x' is needed", report)
	}
}

func checkModel(t *testing.T, m *tla.Model) (*check.Result, string) {
	r, err := m.Check(t.Context(), check.Options{})
	require.NoError(t, err)
	var report strings.Builder
	require.NoError(t, check.Report(&report, r))
	return r, report.String()
}

// inline returns a model with the module M, which may instantiate Inner.
func inline(body, config string) fstest.MapFS {
	return fstest.MapFS{
		"M.cfg": {Data: []byte(config)},
		"M.tla": {Data: []byte("---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC, TLCExt, Randomization\n" + body + "\n====")},
		"Inner.tla": {Data: []byte(`---- MODULE Inner ----
EXTENDS Integers
VARIABLES a, b
Move == a' = a + 1 /\ UNCHANGED b
Can(A) == ENABLED A
CanMove == Can(Move)
RECURSIVE Moves(_)
Moves(n) == IF n = 0 THEN Move ELSE Moves(n - 1)
CanMoves == ENABLED Moves(2)
Twice == Move \cdot Move
====`)},
		"Middle.tla": {Data: []byte(`---- MODULE Middle ----
VARIABLE m
I == INSTANCE Inner WITH a <- m, b <- m
CanSet == I!Can(m' = 7)
CanMove == ENABLED I!Move
====`)},
	}
}

// TestAssumptions checks that an assumption is true, false, or beyond the
// engine, and that the last is never reported as one of the others.
func TestAssumptions(t *testing.T) {
	const definitions = `Few == {n \in Nat : n < 3}
None == {n \in Nat : FALSE}
NoneOfMany == {f \in [1..20 -> 1..20] : FALSE}
RECURSIVE Deep(_), Row(_)
Deep(n) == Deep(n + 1)
Row(i) == IF i = 0 THEN [j \in 0..3 |-> 1] ELSE LET k == i - 1 IN [j \in 0..3 |-> IF j = 0 THEN 1 ELSE Row(k)[j] + Row(i)[j - 1]]
Cube[i \in 0..2] == [j \in 0..2 |-> [k \in 0..2 |-> IF k = 0 THEN i + j ELSE Cube[i][j][k - 1] + 1]]
At(f, i) == f[i]
Passed[i \in 0..5] == IF i = 0 THEN 0 ELSE At(Passed, i - 1) + 2
ASSUME `
	for verdict, assumptions := range map[check.Verdict][]string{
		check.OK: {
			`Row(3)[3] = 20 /\ Row(1) = [j \in 0..3 |-> j + 1]`, `Cube[2][1][2] = 5`, `Passed[5] = 10`,
			`~IsFiniteSet(Nat \ {0}) /\ ~IsFiniteSet(Few \cup Nat) /\ IsFiniteSet(NoneOfMany)`,
			`2 \in UNION {Few, None, Nat \ {2}} /\ <<1, 2>> \in UNION {[1..n -> Few] : n \in 1..3}`,
			`Nat \in {Int, Nat} /\ Cardinality({[a : Nat], [b : Nat], [a : Int], [a : Nat]}) = 3`,
			`TLCFP([1..2 -> Nat]) = TLCFP(Nat \X Nat) /\ TLCFP([{"a"} -> Nat]) = TLCFP([a : Nat])`,
			`LET S == [a : SUBSET (1..70), b : (1..99) \X [1..30 -> BOOLEAN]] R == RandomSubset(9, S) IN Cardinality(R) = 9 /\ R \subseteq S`,
			`RandomElement([1..40 -> 1..9]) \in [1..40 -> 1..9]`, `TLCGetOrDefault(7, TRUE)`,
		},
		check.AssumptionFalse: {`Cube[1][2][0] = 4`, `Assert(FALSE, "no")`},
		check.SpecFailed: {
			`1 \div 0 = 1`, `Cardinality(Nat) = 0`, `TLCGet(7)`, `Cube[1][3][0] = 4`,
			`<<1>> \notin [a : Nat]`, `[a |-> 1] # <<1, 2>>`, `DOMAIN "ab" = 1..2`, `Len([n \in Few \ {0} |-> n]) = 2`,
			`IsFiniteSet(Nat \ Nat)`, `IsFiniteSet([Nat -> {1}])`, `IsFiniteSet(Seq(None))`, `Cardinality(Few) = 3`,
			`NoneOfMany = {}`, `{} \in {NoneOfMany}`, `None = {} \X {}`, `[None -> {}] = {<<>>}`, `<<>> \in [None -> Nat]`,
			`[{1} -> None] = [{2} -> None]`, `(1..2^31) \cup (2..2^31) = 1..2^31`, `Nat \X Nat \in {[1..2 -> Nat]}`,
			`ToString(Few) # ToString(None)`, `ToString([n \in Nat |-> 0]) # ToString([n \in Nat |-> 1])`,
			`\A n \in Nat : n >= 0`, `\E n : n = 1`, `2^64 > 0`, `Deep(0)`, `Cardinality(SUBSET (1..99)) > 0`,
			`TLCGetOrDefault("revision", TRUE)`, `TLCGet("stats").behavior = 1`,
			`AssertError("another message", Head(<<>>))`, `AssertError("overflow when computing 2 ^ 64", 2^64)`,
		},
	} {
		for _, a := range assumptions {
			m, err := tla.Load(inline(definitions+a, ""), "M.cfg")
			require.NoError(t, err, a)
			r, report := checkModel(t, m)
			assert.Equal(t, verdict, r.Verdict, "%s\n%s", a, report)
		}
	}
}

func TestModelsAroundTheVerdicts(t *testing.T) {
	const (
		counter = "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x' = 1 - x /\\ y' = y\nI == INSTANCE Inner WITH a <- x, b <- x\n"
		plain   = "INIT Init NEXT Next CHECK_DEADLOCK FALSE "
		live    = "SPECIFICATION Spec PROPERTY P CHECK_DEADLOCK FALSE "
	)
	for _, c := range []struct {
		name, body, config string
		verdict            check.Verdict
		says               string
	}{
		{"ENABLED inside and outside an instance", `P == I!CanMove /\ I!CanMoves /\ ~ENABLED I!Move /\ ~ENABLED I!Moves(2) /\ ~I!Can(I!Move)`,
			plain + "INVARIANT P", check.OK, ""},
		{"ENABLED of an argument", `P == I!Can(x' = 5 /\ y' = x' + 1)`, plain + "INVARIANT P", check.OK, ""},
		{"ENABLED in nested instances", "J == INSTANCE Middle WITH m <- x + y\n" + `P == J!I!CanMove /\ J!CanSet /\ ~J!CanMove`,
			plain + "INVARIANT P", check.OK, ""},
		{"a recursion that ENABLED calls from outside",
			`P == [][LET d == x' + 0 RECURSIVE R(_) R(n) == IF n = 0 THEN d ELSE R(n - 1) IN R(1) = x' /\ ENABLED (x' = 7 /\ R(1) = 7)]_x`,
			plain + "PROPERTY P", check.OK, ""},
		{"primed ENABLED", `P == [][(ENABLED (x = 1 /\ Next))' <=> x = 0]_x`, plain + "PROPERTY P", check.OK, ""},
		{"composition under a mapping", `N == I!Twice /\ y' = y`, plain + "CONSTANT Next <- N", check.SpecFailed, `\cdot`},
		{"an error in a mapping", "J == INSTANCE Inner WITH a <- x \\div 0, b <- y\nP == J!CanMove", plain + "INVARIANT P", check.SpecFailed, "M.tla:7:"},
		{"a view has the level of its state", `V == <<x, TLCGet("level")>> N == TLCGet("level") < 3 /\ UNCHANGED <<x, y>>`,
			plain + "CONSTANT Next <- N VIEW V", check.OK, "3 distinct states"},
		{"a replacement with parameters uses the original", `F(n) == n + 1 G(n) == 2 * F(n) P == F(x) = 2 * x + 2`,
			plain + "CONSTANT F <- G INVARIANT P", check.OK, ""},
		{"fairness that is switched off", `Fair == WF_x(Next) Spec == Init /\ [][Next]_x /\ Fair P == <>(x = 1)`,
			live + "CONSTANT Fair = TRUE", check.TemporalViolated, ""},
		{"a postcondition after liveness that holds", `Spec == Init /\ [][Next]_x /\ WF_x(Next) P == <>(x = 1) Q == FALSE`,
			live + "POSTCONDITION Q", check.PostconditionFalse, ""},
		{"a step that only the hidden variable shows", `N == x' = x /\ y' = y + 1 Spec == Init /\ [][N]_y /\ WF_y(N) P == <>(x = 1) V == x`,
			live + "VIEW V", check.SpecFailed, "State 2: <N"},
		{"a loop of views that ends late", `N == x' = y \div 2000 /\ y' = y + 1 Spec == Init /\ [][N]_y /\ WF_y(N) P == <>(x = 1) V == x`,
			live + "VIEW V", check.SpecFailed, "not proved"},
		{"a violation after a loop of views", `N == x' = x /\ y' = y + 1 Spec == Init /\ [][N]_y P == <>[][FALSE]_y Q == <>(x = 1) V == x`,
			live + "PROPERTY Q VIEW V", check.TemporalViolated, "property Q was violated"},
		{"a loop of views that is a loop of states", `N == x' = x /\ y' = (y + 1) % 3 Spec == Init /\ [][N]_y /\ WF_y(N) P == <>(x = 1) V == x`,
			live + "VIEW V", check.TemporalViolated, "Back to state 1"},
		{"a loop of views that is no behavior", `N == y' = y + 1 /\ x' = y \div 5 Spec == Init /\ [][N]_y /\ WF_y(N) P == <>(x = 1) V == x`,
			live + "VIEW V", check.SpecFailed, "cannot be replayed"},
	} {
		m, err := tla.Load(inline(counter+c.body, c.config), "M.cfg", tla.WithTemporal())
		require.NoError(t, err, c.name)
		r, report := checkModel(t, m)
		assert.Equal(t, c.verdict, r.Verdict, "%s\n%s", c.name, report)
		assert.Contains(t, report, c.says, c.name)
	}
}

func TestCycleOfReplacementsIsNamed(t *testing.T) {
	_, err := tla.Load(inline("F == 1 H == F G == H ASSUME F = 1", "CONSTANT F <- G"), "M.cfg")
	require.ErrorContains(t, err, "the replacement F <- G leads back")
}

func TestLimitDoesNotRejectATrace(t *testing.T) {
	m, err := tla.Load(inline(`VARIABLE x Init == x = 0 Next == x' = 1 /\ \E n \in Nat : n = x'`, "INIT Init NEXT Next"), "M.cfg")
	require.NoError(t, err)
	_, err = trace.Check(t.Context(), m.Program, strings.NewReader(`{"state": {"x": 0}}`+"\n"+`{"state": {"x": 1}}`), trace.Options{})
	require.ErrorContains(t, err, "the infinite set Nat")
}

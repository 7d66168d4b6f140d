//go:build extended

package smt_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// withRecursion is a specification that may use N, the recursive operator Rec, and a
// set Live whose type has more strings than the set.
type withRecursion struct{ variables, types, init, next, inv string }

func (s withRecursion) model(t *testing.T, n string) *tla.Model {
	return load(t, `---- MODULE M ----
EXTENDS Integers, Sequences, TLC
CONSTANT N
ASSUME N \in Nat
VARIABLES `+s.variables+`
RECURSIVE Rec(_)
Rec(n) == IF n <= 0 THEN 0 ELSE 1 + Rec(n - 1)
Live == {"a", "b", "c", "d"} \ {"c", "d"}
Not(p) == ~p
TypeOK == `+s.types+`
Init == `+s.init+`
Next == `+s.next+`
Inv == `+s.inv+`
====`, "INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANTS TypeOK Inv CONSTANT N = "+n)
}

// requireNoLostStep takes a specification whose invariant is false for N = 3. The
// prover gets N = 1, and no test that could find the violation.
func (s withRecursion) requireNoLostStep(t *testing.T) {
	violating := s.model(t, "3")
	found, err := violating.Check(t.Context(), check.Options{Workers: 1, MaxDepth: 4})
	require.NoError(t, err)
	require.Equal(t, "Inv", found.Property, found.Err)

	m := s.model(t, "1")
	r, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true, Only: "preserves Inv", Timeout: 300 * time.Millisecond})
	require.NoError(t, err)
	require.NotEmpty(t, failed(r))

	_, lost, _, err := smt.CheckCompleteness(t.Context(), m, violating)
	require.NoError(t, err)
	require.Empty(t, lost)
}

// TestArgumentsOutsideTheType assigns functions whose type has arguments for which the
// variable has no symbols.
func TestArgumentsOutsideTheType(t *testing.T) {
	const (
		types = `f \in [{"a", "b"} -> Nat] /\ g \in [Live -> Nat]`
		init  = `f = [k \in {"a", "b"} |-> 0] /\ g = [k \in Live |-> 0]`
	)
	for name, c := range map[string]struct{ types, init, assignment string }{
		"a constant": {types, init, `f' = [g EXCEPT !["c"] = 1, !["d"] = N]`},
		"literals":   {types, init, `f' = [g EXCEPT !["c"] = 1, !["d"] = 2]`},
		"an inner function": {
			`f \in [BOOLEAN -> [{"a", "b"} -> Nat]] /\ g \in [Live -> Nat]`,
			`f = [b \in BOOLEAN |-> [k \in {"a", "b"} |-> 0]] /\ g = [k \in Live |-> 0]`,
			`f' = [f EXCEPT ![TRUE] = [g EXCEPT !["c"] = 1, !["d"] = N]]`,
		},
		"strings in pairs": {
			`f \in [{"a", "b"} \X BOOLEAN -> Nat] /\ g \in [Live \X BOOLEAN -> Nat]`,
			`f = [k \in {"a", "b"} \X BOOLEAN |-> 0] /\ g = [k \in Live \X BOOLEAN |-> 0]`,
			`f' = [g EXCEPT !["c", TRUE] = 1, !["c", FALSE] = N]`,
		},
	} {
		s := withRecursion{"f, g, x", c.types + ` /\ x \in Nat`, c.init + ` /\ x = 0`, c.assignment + ` /\ g' = g /\ x' = N`, `x <= 2`}
		t.Run(name, s.requireNoLostStep)
	}
}

// TestAssignmentInAnUnknown compares a variable after a formula without a translation
// has assigned it.
func TestAssignmentInAnUnknown(t *testing.T) {
	const first = `(IF x > 5 THEN Rec(x) = 7 ELSE h' = N) /\ `
	for name, rest := range map[string]string{
		"the condition of a value":   `x' = (IF h' = 1 THEN 0 ELSE 1) /\ h' = N`,
		"the condition of an action": `IF x > 5 THEN h' = N /\ x' = 0 ELSE IF h' = 1 THEN x' = 0 ELSE x' = 1`,
		"a negation in an operator":  `IF x > 5 THEN h' = N /\ x' = 0 ELSE Not(h' = 1) /\ x' = 1`,
		"a negated UNCHANGED":        `IF x > 5 THEN h' = N /\ x' = 0 ELSE ~(UNCHANGED h) /\ x' = 1`,
		"a Boolean value":            `IF x > 5 THEN h' = N /\ x' = 0 ELSE (h' = 1) = FALSE /\ x' = 1`,
	} {
		t.Run(name, withRecursion{"h, x", `x \in Nat`, `h = Rec(0) /\ x = 0`, first + rest, `x = 0`}.requireNoLostStep)
	}
	// Neither equation in the last arm may set the value outside the domain.
	t.Run("a function with a type", withRecursion{
		"f, x", `f \in [1..2 -> Nat] /\ x \in Nat`, `f = [i \in 1..2 |-> 0] /\ x = 0`,
		`(IF x > 5 THEN Rec(x) = 7 ELSE f' = f) /\ IF x > 5 THEN f' = f /\ x' = 0 ELSE ` +
			`IF f' = [f EXCEPT ![3] = 1] THEN f' = [f EXCEPT ![3] = N] /\ x' = N ELSE f' = f /\ x' = 0`,
		`x <= 2`,
	}.requireNoLostStep)
}

// TestSkippedConditions has ill-defined guards with a part that has no translation.
// Either an obligation fails, or an assumption names an expression with the fault.
func TestSkippedConditions(t *testing.T) {
	for _, c := range []struct{ guard, fails, assumed string }{
		{guard: `Rec(1) < Head(s)`, fails: `Head(s)`},
		{guard: `Rec(1) \div x = 1`, fails: `Rec(1) \div x`},
		{guard: `Assert(x = 1, ToString(x))`, fails: `Assert(x = 1, ToString(x))`},
		{guard: `PrintT(Rec(1) + s[1])`, fails: `s[1]`},
		{guard: `\A i \in 0..Rec(2) : Assert(x = 1, "no")`, assumed: `\A i \in 0 .. Rec(2) : Assert(x = 1, "no") at M.tla:12:10`},
		{guard: `x = 0 /\ Len(Rec(1)) = 1`, assumed: `Len(Rec(1)) = 1 at M.tla:12:19`},
		{guard: `[<<Rec(1)>> EXCEPT ![1] = Head(s)] = s`, assumed: `[<<Rec(1)>> EXCEPT ![1] = Head(s)] = s at M.tla:12:10`},
	} {
		t.Run(c.guard, func(t *testing.T) {
			s := withRecursion{"x, s", `x \in Nat /\ s \in Seq(Nat)`, `x = 0 /\ s = <<>>`, "(" + c.guard + `) /\ UNCHANGED <<x, s>>`, `x = 0`}
			r, err := smt.Prove(t.Context(), s.model(t, "1"), smt.Options{NoTest: true})
			require.NoError(t, err)
			if c.fails != "" {
				require.Contains(t, failed(r), "failed: Next is defined at "+c.fails)
			} else {
				require.Equal(t, []string{c.assumed + " is well-defined"}, r.Assumed)
			}
		})
	}
}

// TestConstantOperatorThatAssigns has a variable that only a constant operator changes.
func TestConstantOperatorThatAssigns(t *testing.T) {
	model := func(next, inv string) *tla.Model {
		return load(t, `---- MODULE M ----
EXTENDS Naturals
CONSTANT Send(_, _)
VARIABLES x, wire
Flip(old, new) == new = 1 - old
Init == x = 0 /\ wire = 0
Next == `+next+`
Inv == x \in {0} /\ `+inv+`
====`, "INIT Init NEXT Next INVARIANT Inv CONSTANT Send <- Flip")
	}
	const send = `Send(wire, wire') /\ x' = x`

	r, err := smt.Prove(t.Context(), model(send, "TRUE"), smt.Options{})
	require.NoError(t, err)
	require.True(t, r.Proved, failed(r))
	require.Contains(t, r.Assumed, "Send(wire, wire') at M.tla:7:9 assigns wire")

	_, err = smt.Prove(t.Context(), model(send, "wire = 0"), smt.Options{NoTest: true})
	require.ErrorContains(t, err, "the invariants depend on it through wire")

	for _, c := range []struct{ next, inv, want string }{
		{send, `wire \in {0}`, "undecided: Next assigns wire"},
		{`Send(wire, wire) /\ x' = x`, "TRUE", "undecided: Next assigns wire"},
		{`Send(wire, wire') /\ x' = IF wire' = 0 THEN 0 ELSE 1`, "TRUE", "undecided: Next preserves Inv!1"},
		{`Send(wire, wire') /\ ~(wire' = 0) /\ x' = 1`, "TRUE", "undecided: Next preserves Inv!1"},
	} {
		r, err := smt.Prove(t.Context(), model(c.next, c.inv), smt.Options{NoTest: true})
		require.NoError(t, err, c.next)
		require.Contains(t, failed(r), c.want, c.next)
	}
}

package smt_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// The tests in this file have types that tell only a part of an expression's values.

// TestSetsOfModelValuesBesideSetsOfNumbers compares sets that have different sorts.
func TestSetsOfModelValuesBesideSetsOfNumbers(t *testing.T) {
	for claim, holds := range map[string]bool{
		`A = B => A = {}`:                      true,
		`A # B`:                                false,
		`0 \notin (IF x = 0 THEN A ELSE B)`:    true,
		`(IF x = 0 THEN B ELSE A) \subseteq S`: false,
	} {
		s := pairOfVariables{
			inv:  `x \in {0} /\ y \in {0} /\ \A A \in SUBSET S, B \in SUBSET K : ` + claim,
			init: `x = 0 /\ y = 0`,
			next: `UNCHANGED <<x, y>>`,
		}
		r, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{NoTest: true})
		require.NoError(t, err, claim)
		require.Equal(t, holds, r.Proved, claim)
	}
}

// TestValuesThatTheTypeHides has specifications that are false or ill-defined because
// of values which the type of an expression does not show. They must be refused.
func TestValuesThatTheTypeHides(t *testing.T) {
	for name, c := range map[string]struct {
		pairOfVariables
		refusal string
	}{
		"an update of a sequence beside tuples": {pairOfVariables{
			inv:  `x \in {<<>>} \cup (Nat \X Nat) /\ y \in Seq({0})`,
			init: `x = <<>> /\ y = <<0>>`,
			next: `x = <<>> /\ x' = x /\ y' = [(IF x # <<>> THEN x ELSE y) EXCEPT ![1] = 5]`,
		}, "a sequence and tuples of several lengths"},
		"a listed function beside a set of functions": {pairOfVariables{
			inv:  `x \in [S -> {0, 1, None}] /\ y \in [S -> {None}]`,
			init: `x = [n \in S |-> 0] /\ y = [n \in S |-> None]`,
			next: `x' \in {f \in {y} \cup [S -> {1}] : \A n \in S : f[n] >= 0} /\ y' = y`,
		}, "f may be a function that is not in"},
	} {
		t.Run(name, func(t *testing.T) {
			m := c.model(t, "")
			found, err := m.Check(t.Context(), check.Options{Workers: 1, MaxDepth: 2})
			require.NoError(t, err)
			require.NotEqual(t, check.OK, found.Verdict)

			_, err = smt.Prove(t.Context(), m, smt.Options{NoTest: true})
			require.ErrorContains(t, err, c.refusal)
		})
	}
}

func TestFiniteSetsOfFunctions(t *testing.T) {
	for set, isFinite := range map[string]bool{
		`{[f |-> [n \in S |-> k]] : k \in Nat}`:                     false,
		`{{[n \in S |-> k]} : k \in Nat}`:                           false,
		`[f : [S -> S]] \cup {[f |-> [n \in S |-> k]] : k \in Nat}`: false,
		`[f : [S -> S]] \cup {[f |-> [n \in S |-> k]] : k \in S}`:   true,
	} {
		s := pairOfVariables{inv: `x \in {0} /\ y \in {0} /\ IsFiniteSet(` + set + `)`, init: `x = 0 /\ y = 0`, next: `UNCHANGED <<x, y>>`}
		r, err := smt.Prove(t.Context(), s.model(t, ""), smt.Options{NoTest: true})
		if isFinite {
			require.NoError(t, err, set)
			require.True(t, r.Proved, set)
		} else {
			require.ErrorContains(t, err, "IsFiniteSet and Cardinality have no translation", set)
		}
	}
}

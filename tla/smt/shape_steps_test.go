//go:build extended

package smt_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// TestNoStepIsLost has false invariants that only a step violates which a typed
// translation easily loses. The model checker finds each violation.
func TestNoStepIsLost(t *testing.T) {
	for name, s := range map[string]pairOfVariables{
		"a longer tuple in a function": {
			inv:  `x \in [S -> Nat \X Nat] /\ y \in Seq(Nat)`,
			init: `x = [n \in S |-> <<0, 0>>] /\ y = <<0>>`,
			next: `x' \in {[n \in S |-> y] : m \in S} /\ UNCHANGED y`,
		},
		"a longer tuple in Init": {
			inv:  `x \in Nat \X Nat /\ y \in Seq(Nat)`,
			init: `y = <<0>> /\ x \in UNION {{Append(y, 0), SubSeq(y, 1, 1)} : k \in K}`,
			next: `UNCHANGED <<x, y>>`,
		},
		"a function with a gap for a sequence": {
			inv:  `x \in Seq(Nat) /\ y \in BOOLEAN`,
			init: `x = <<>> /\ y = FALSE`,
			next: `x' \in {[i \in K \ {1} |-> 0]} /\ y' = TRUE`,
		},
		"an update outside the domain for each element": {
			inv:  `x \in [S -> Nat] /\ y \in BOOLEAN /\ (y => \A i, j \in K : i = j)`,
			init: `x = [n \in S |-> 0] /\ y = FALSE`,
			next: `None \notin S /\ K # {} /\ y' = TRUE /\ \A k \in K : x' = [x EXCEPT ![None] = k]`,
		},
		"a sequence for each element in Init": {
			inv:  `x \in Seq(Nat) /\ y \in {0} /\ \A i, j \in K : i = j`,
			init: `K # {} /\ y = 0 /\ \A k \in K : x = SubSeq(<<0, k>>, 1, 1)`,
			next: `UNCHANGED <<x, y>>`,
		},
		"a sequence for each Boolean": {
			inv:  `x \in Seq(BOOLEAN) /\ y \in {FALSE}`,
			init: `x = <<>> /\ y = FALSE`,
			next: `y' = TRUE /\ \A b \in BOOLEAN : x' = SubSeq(<<TRUE, b>>, 1, 1)`,
		},
		"a model value for a number": {
			inv:  `x \in Int /\ y \in Int \cup {None}`,
			init: `x = 0 /\ y = None`,
			next: `x' = y /\ UNCHANGED y`,
		},
		"a model value outside the domain": {
			inv:  `x \in [S -> {0}] /\ y \in [S -> {1, None}] /\ \A n \in S : y[n] # None`,
			init: `x = [n \in S |-> 0] /\ y = [n \in S |-> 1]`,
			next: `x' = y /\ UNCHANGED y`,
		},
		"a string from another set": {
			inv:  `x \subseteq {"a"} /\ y \subseteq {"a", "b"}`,
			init: `x = {} /\ y = {"b"}`,
			next: `x' = y /\ UNCHANGED y`,
		},
		"an assigned string in a set": {
			inv:  `x \subseteq {"a"} /\ y \in {"a"}`,
			init: `x = {} /\ y = "a"`,
			next: `y' = "b" /\ x' = {y'}`,
		},
		"a string outside the type of a message's sequence": {
			inv:  `x \subseteq [log : Seq({"a"})] /\ y \in Seq({"a", "b"})`,
			init: `x = {} /\ y = <<"b">>`,
			next: `x' = x \cup {[log |-> y]} /\ UNCHANGED y`,
		},
		"a recursive guard that differs between elements": {
			text: "RECURSIVE Even(_)\nEven(n) == IF n = 0 THEN TRUE ELSE ~Even(n - 1)",
			inv:  `x \subseteq K /\ y \in {0} /\ (x = {} \/ x = K)`,
			init: `x = {} /\ y = 0`,
			next: `x' = {k \in K : Even(k)} /\ UNCHANGED y`,
		},
		"a comparison with a variable without a type": {
			inv:  `x \in {0}`,
			init: `x = 0 /\ y = <<>>`,
			next: `y' \in {<<1>>} /\ ~(y' = <<>>) /\ x' = 1`,
		},
		"a guard that reads a variable without a type": {
			inv:  `x \in {0}`,
			init: `x = 0 /\ y = <<>>`,
			next: `y' = Append(y, 1) /\ x' = IF Len(y) = 1 THEN 1 ELSE 0`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := s.model(t, "")
			found, err := m.Check(t.Context(), check.Options{Workers: 1, MaxDepth: 4})
			require.NoError(t, err)
			require.Equal(t, "Inv", found.Property, found.Err)

			r, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true, Timeout: 300 * time.Millisecond})
			require.NoError(t, err)
			require.False(t, r.Inductive)

			_, lost, _, err := smt.CheckCompleteness(t.Context(), m, m)
			require.NoError(t, err)
			require.Empty(t, lost)
		})
	}
}

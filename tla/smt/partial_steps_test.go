//go:build extended

package smt_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/smt"
)

// TestStringsThatNoTypeLists quantifies over sets whose strings come from a variable.
// Its type lists only "a", and for N = 3 it becomes "b".
func TestStringsThatNoTypeLists(t *testing.T) {
	const (
		init = `x = 0 /\ y = "a"`
		next = `x' = x /\ y' = (IF N > 2 THEN "b" ELSE "a")`
	)
	for name, s := range map[string]withRecursion{
		"subsets":            {"x, y", `x \in Nat`, init, next, `\A Q \in SUBSET {y} : "b" \notin Q`},
		"subsets of records": {"x, y", `x \in Nat`, init, next, `\A Q \in SUBSET {[t |-> y]} : [t |-> "b"] \notin Q`},
		"a union":            {"x, y", `x \in Nat`, init, next, `"b" \notin UNION (SUBSET {y})`},
		"an inclusion":       {"x, y", `x \in Nat`, init, next, `SUBSET {y} \subseteq SUBSET {"a"}`},
		"a guard":            {"x, y", `x \in Nat`, init, next + ` /\ \E Q \in SUBSET {y'} : y' \in Q`, `y \in {"a"}`},
		"the type of a set":  {"x, y", `x \subseteq {y}`, `x = {} /\ y = "a"`, `y' = (IF N > 2 THEN "b" ELSE "a") /\ x' = {y'}`, `"b" \notin x`},
		"a sequence in a set": {
			"x, y", `x \in Nat /\ y \in Seq({"a", "b"})`, `x = 0 /\ y = <<>>`, `x' = x /\ y' = IF N > 2 THEN <<"b">> ELSE <<>>`,
			`\A s \in {<<"a">>, y} : \A Q \in SUBSET {s[i] : i \in DOMAIN s} : "b" \notin Q`,
		},
	} {
		t.Run(name, s.requireNoLostStep)
	}

	t.Run("a true invariant", func(t *testing.T) {
		s := withRecursion{"x, y", `x \in Nat`, init, next, `\A Q \in SUBSET {y} : Q \subseteq {"a", "b"}`}
		r, err := smt.Prove(t.Context(), s.model(t, "3"), smt.Options{})
		require.NoError(t, err)
		require.True(t, r.Proved, failed(r))
	})
}

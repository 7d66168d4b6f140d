package smt_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/smt"
)

// TestFalseInvariants has specifications whose invariant is false in TLA+, for
// reasons that a typed translation easily loses. Each must be refused with an
// error or, if none is given, fail.
func TestFalseInvariants(t *testing.T) {
	for _, c := range []struct{ name, text, inv, init, next, subscript, config, err string }{
		{name: "a variable outside the subscript", inv: `x \in {0}`, init: `x = 0`, subscript: `<<>>`, err: "does not list the variable x"},
		{
			name: "a replaced action", text: "Up == x' = 1", inv: `x \in {0}`, init: `x = 0`,
			config: "Next <- Up", err: "replaces the definition Next",
		},
		{
			name: "a part of a definition", text: `Up == /\ x' = 1` + "\n" + `      /\ x = 5`,
			inv: `x \in {0}`, init: `x = 0`, next: `Up!1`, err: "is a part of a definition",
		},
		{name: "not an integer", text: `ASSUME None \notin Int`, inv: `x \in {0}`, init: `x = 1`},
		{name: "not a natural number", text: `ASSUME None \notin Nat`, inv: `x \in Int`, init: `x = None`, err: "None has no type"},
		{name: "not a Boolean", text: `ASSUME None \notin BOOLEAN`, inv: `x \in {0}`, init: `x = 1`},
		{
			name: "another string", text: `ASSUME None \notin {"a"}`, inv: `x \in {"a"}`, init: `x = "a"`,
			next: `\E v \in {"a", None} : x' = v`, err: "None has no type",
		},
		{name: "another field", inv: `x \in [a : Nat]`, init: `x = [a |-> 0]`, next: `x' = [b |-> 0]`, err: "expected the fields"},
		{name: "other fields at first", inv: `x \in [a : Nat]`, init: `x \in [a : {0}] \cup [b : {0}]`, err: "expected the fields"},
		{
			name: "other fields in a constant", text: `ASSUME S \subseteq [a : Nat] \cup [b : Nat]`,
			inv: `x \in [a : Nat]`, init: `x \in S`, err: "expected the fields",
		},
		{name: "a string from a constant", text: `ASSUME S \subseteq {"a", "b"}`, inv: `x \in {"a"}`, init: `x = "a"`, next: `x' \in S`},
		{name: "a new string in a set", inv: `x \in {"a"}`, init: `x = "a"`, next: `x' = "b" /\ {x'} # {}`, err: "a string that is being assigned"},
		{name: "a smaller domain", inv: `x \in [S -> BOOLEAN]`, init: `x = [n \in S \ S |-> TRUE]`, err: "same domain"},
		{name: "two domains", inv: `x \in [Nat -> {0}] /\ x \in [{1} -> {0}]`, init: `x = [n \in Nat |-> 0]`, err: "same domain"},
		{name: "either domain", inv: `x \in [{1} -> {0}] \cup [{2} -> {0}]`, init: `x = [n \in {1, 2} |-> 0]`, err: "one domain"},
		{
			name: "a choice of functions", text: `ASSUME None \notin S` + "\n" + `Zero == [n \in S |-> 0]`, inv: `x \in [S -> {0}]`, init: `x = Zero`,
			next: `(IF \A n \in S : x[n] = 0 THEN x ELSE Zero) = Zero /\ x' = [n \in S |-> 1]`,
		},
		{
			name: "EXCEPT outside the domain", text: `ASSUME None \notin S`, inv: `x \in [S -> {0}] /\ x # [x EXCEPT ![None] = IF @ = 0 THEN 1 ELSE 0]`,
			init: `x = [n \in S |-> 0]`,
		},
		{name: "endless recursion", text: "RECURSIVE R\nR == R", inv: `x \in {0} /\ R`, init: `x = 0`, err: "is recursive"},
		{
			name: "@ in a LET", inv: `x \in {0}`, init: `x = 0`,
			next: `x' = [<<1>> EXCEPT ![1] = LET old == @ IN [<<0>> EXCEPT ![1] = old][1]][1]`,
		},
		{name: "a computed index", inv: `x \in {0}`, init: `x = <<0, 1>>[[[s \in {"a"} |-> 0] EXCEPT !["a"] = 1]["a"] + 1]`},
		{name: "nothing to choose", inv: `x \in {0}`, init: `x = CHOOSE n \in Nat : FALSE`, err: "no element fits"},
		{
			name: "induction with equal names", text: "T == x \\in Nat\nL == \\A i, j \\in Nat : i # j\nTHEOREM ByInduction == T => L",
			inv: `T /\ L`, init: `x = 0`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := load(t, fmt.Sprintf("---- MODULE M ----\nEXTENDS Integers\nCONSTANTS S, None\nVARIABLE x\n%s\n"+
				"Inv == %s\nInit == %s\nNext == %s\nSpec == Init /\\ [][Next]_%s\n====",
				c.text, c.inv, c.init, cmp.Or(c.next, "UNCHANGED x"), cmp.Or(c.subscript, "x")),
				"SPECIFICATION Spec INVARIANT Inv CONSTANTS S = {} None = None "+c.config)
			r, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true})
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			require.False(t, r.Proved)
		})
	}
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

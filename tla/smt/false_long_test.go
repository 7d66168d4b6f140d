//go:build extended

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
		{name: "not a natural number", text: `ASSUME None \notin Nat`, inv: `x \in Int`, init: `x = None`, err: "outside its type"},
		{name: "not a Boolean", text: `ASSUME None \notin BOOLEAN`, inv: `x \in {0}`, init: `x = 1`},
		{
			name: "another string", text: `ASSUME None \notin {"a"}`, inv: `x \in {"a"}`, init: `x = "a"`,
			next: `\E v \in {"a", None} : x' = v`, err: "None has no type",
		},
		{name: "another field", inv: `x \in [a : Nat]`, init: `x = [a |-> 0]`, next: `x' = [b |-> 0]`, err: "outside its type"},
		{name: "other fields at first", inv: `x \in [a : Nat]`, init: `x \in [a : {0}] \cup [b : {0}]`, err: "outside its type"},
		{
			name: "other fields in a constant", text: `ASSUME S \subseteq [a : Nat] \cup [b : Nat]`,
			inv: `x \in [a : Nat]`, init: `x \in S`,
		},
		{name: "a string from a constant", text: `ASSUME S \subseteq {"a", "b"}`, inv: `x \in {"a"}`, init: `x = "a"`, next: `x' \in S`},
		{name: "a new string in a set", inv: `x \in {"a"}`, init: `x = "a"`, next: `x' = "b" /\ {x'} # {}`},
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
		{
			name: "a choice of functions that differ outside the domain", text: `ASSUME None \notin S` + "\n" + `Zero == [n \in S |-> 0]`,
			inv: `x \in [S -> {0}] /\ (IF None \notin S THEN x ELSE Zero) # [x EXCEPT ![None] = @ + 1]`, init: `x = Zero`,
		},
		{
			name: "equal sequences from different operators", inv: `x \in Seq({0})`, init: `x = <<>>`,
			next: `x' \in {Append(<<>>, 1)} \cap {Tail(<<2, 1>>)}`,
		},
		{
			name: "an assignment that says nothing", text: `ASSUME None \notin S`, inv: `x \in [f : [S -> Int], n : {0}]`,
			init: `x = [f |-> [n \in S |-> 0], n |-> 0]`,
			next: `x' \in [f : [S -> Int], n : Int] /\ IF x'.f = x.f THEN x' = [x EXCEPT !.f[None] = @ + 1, !.n = 1] ELSE FALSE`,
		},
		{name: "a tuple of any length", inv: `x \in {0} \X {0}`, init: `x = <<0, 0>>`, next: `x' \in Seq({0})`},
		{name: "a string as an index", inv: `x \in {0}`, init: `x = <<0>>["1"]`, err: "has no field 1"},
		{name: "a wrong value that is not read", inv: `x \in {1}`, init: `x = Len([i \in 1..1 |-> [a |-> 1].b])`, err: "has no field b"},
		{name: "a wrong filter that is not read", inv: `x \in {0} /\ IsFiniteSet({n \in S : 1})`, init: `x = 0`, err: "expected a formula"},
		{name: "a wrong value that is printed", inv: `x \in {0} /\ PrintT(1 + TRUE)`, init: `x = 0`, err: "expected a number"},
		{name: "a range of strings", inv: `x \in {0} /\ IsFiniteSet("a".."b")`, init: `x = 0`, err: "are not numbers"},
		{name: "an empty tuple and a function", inv: `x \in {0} /\ [i \in {1} |-> 0] = <<>>`, init: `x = 0`},
		{name: "an empty tuple in a set of functions", inv: `x \in {0} /\ <<>> \notin [1..0 -> S]`, init: `x = 0`},
		{name: "an empty tuple or a function", inv: `x \in {0} /\ (IF x = 1 THEN [i \in {1} |-> 0] ELSE <<>>)[1] = 0`, init: `x = 0`},
		{
			name: "two values outside a set", text: "A == CHOOSE v : v \\notin S\nB == CHOOSE v : v \\notin S",
			inv: `x \in {0} /\ A = B`, init: `x = 0`, config: "A = A B = B",
		},
		{
			name: "a value outside a set that varies", inv: `x \in {0} /\ \A n \in S : n = CHOOSE v : v \notin {n}`,
			init: `x = 0`, err: "only for a constant set",
		},
		{
			name: "CHOOSE from different sets", text: `ASSUME S # {}`, init: `x = 0`,
			inv: `x \in {0} /\ (CHOOSE m \in [from : S] : TRUE).from = CHOOSE n \in S : TRUE`,
		},
		{name: "a variable behind an operator", text: "Id(v) == v", inv: `x \in {0}`, init: `x = 0`, next: `Id(x') = 0`},
		{name: "a variable behind an operator at first", text: "Id(v) == v", inv: `x \in {0}`, init: `Id(x) = 0`},
		{name: "a variable behind a LET", inv: `x \in {0}`, init: `x = 0`, next: `LET v == x IN UNCHANGED v`},
		{name: "an assignment for each element", inv: `x \in {0}`, init: `x = 0`, next: `\A n \in S : x' = 0`},
		{
			name: "a disjunction in a function", text: `Ready[i \in {0}] == x = 0 \/ 1 \div x = 1`,
			inv: `x \in {0}`, init: `x = 0`, next: `Ready[0] /\ x' = 0`,
		},
		{name: "a replacement that is plainly false", text: "A == 0\nB == 1", inv: `x \in {0}`, init: `x = A`, config: "A <- B"},
		{
			name: "a replacement that uses itself", text: "A == TRUE\nB == DOMAIN [n \\in S |-> A] # S",
			inv: `x \in {0} /\ A`, init: `x = 0`, config: "A <- B",
		},
		{name: "a larger Nat", text: "Some == -1..1", inv: `x \in Int /\ x >= 0`, init: `x \in Nat`, config: "Nat <- Some"},
		{
			name: "other sequences", text: "Sevens(s) == {<<7>>}", config: "Seq <- Sevens",
			inv: `x \in {0}`, init: `x = IF <<7>> \in Seq({0}) THEN 1 ELSE 0`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := load(t, fmt.Sprintf("---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC\nCONSTANTS S, None\nVARIABLE x\n%s\n"+
				"Inv == %s\nInit == %s\nNext == %s\nSpec == Init /\\ [][Next]_%s\n====",
				c.text, c.inv, c.init, cmp.Or(c.next, "UNCHANGED x"), cmp.Or(c.subscript, "x")),
				"SPECIFICATION Spec INVARIANT Inv CONSTANTS S = {} None = None "+c.config)
			r, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true})
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			require.False(t, r.Inductive)
		})
	}
}

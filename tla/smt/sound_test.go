package smt_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// These tests combine fragments of TLA+ that use every kind of type. n and m are
// nodes, and k is a number.
const fragmentsHead = `---- MODULE M ----
EXTENDS Integers
CONSTANTS Node, None, Last
ASSUME None \notin Node /\ Last \in Nat
VARIABLES x, state, msgs
Message == [type : {"ask"}, from : Node] \cup [type : {"no"}, late : BOOLEAN]
Types == /\ x \in Int
         /\ state \in [Node -> [role : {"idle", "busy"}, peer : Node \cup {None}]]
         /\ msgs \subseteq Message
Ask(n) == [type |-> "ask", from |-> n]
`

var (
	conditions = []string{
		`x = k`, `x + 1 = k`, `x < k - 1`, `x + 2 >= Last`, `x > -1`, `x \in 1..Last`, `x \in {0, 2}`, `1 + x # 2`,
		`state[n].role = "busy"`, `state[n].peer = m`, `state[n]["peer"] # None`, `state[n] = state[m]`,
		`Ask(n) \in msgs`, `[type |-> "no", late |-> x > 0] \in msgs`, `msgs = {}`, `n = m`,
		`\E a \in msgs : a.type = "ask" /\ a.from = state[n].peer`,
		`\A a \in msgs : a.type = "no" => a.late`,
		`\E <<p, q>> \in Node \X Node : state[p].peer = q /\ p # n`,
		`m \in {state[p].peer : p \in Node \ {n}}`,
		`\E S \in SUBSET Node : n \in S /\ \A p \in S : Ask(p) \in msgs`,
		`[p, q \in Node |-> state[p].peer = q][n, m]`,
		`<<n, x>>[2] = (CASE n = m -> 0 [] x > 0 -> 1 [] OTHER -> k)`,
	}
	// updates has the updates of each variable. $ stands for a condition.
	updates = [][]string{
		{`UNCHANGED x`, `x' = x + 1`, `x' = k`, `x' = IF $ THEN 0 ELSE x - 1`, `x' \in {x, k}`, `IF $ THEN x' = 1 ELSE x' = x`},
		{
			`UNCHANGED state`, `state' = [state EXCEPT ![n].role = "busy", ![m].peer = n]`,
			`state' = [state EXCEPT ![n] = [@ EXCEPT !.peer = IF $ THEN @ ELSE None]]`,
			`state' = [p \in Node |-> [role |-> IF x' > 0 THEN "idle" ELSE state[p].role, peer |-> state[m].peer]]`,
		},
		{
			`UNCHANGED msgs`, `msgs' = msgs \cup {Ask(n)}`, `msgs' = msgs \cup {[type |-> "no", late |-> $]}`,
			`msgs' = {a \in msgs : a.type = "no"}`, `\E a \in msgs : msgs' = msgs \ {a}`,
			`msgs' = msgs \cup {Ask(p) : p \in {q \in Node : state'[q].role = "busy"}}`,
			`\/ $ /\ msgs' = {}` + "\n       " + `\/ msgs' = msgs`,
		},
	}
)

const fragmentsConfig = "INIT Init NEXT Next CONSTANTS Node = {a, b} None = None Last = 2 CHECK_DEADLOCK FALSE INVARIANTS Types "

const anyState = `/\ x \in -1..3 /\ msgs \in SUBSET Message
        /\ state \in [Node -> [role : {"idle", "busy"}, peer : Node \cup {None}]]`

// action returns an action with the update of each variable that choose returns.
func action(guard string, choose func(updates []string) string) string {
	text := "\\E n, m \\in Node, k \\in 0..Last :\n    /\\ " + guard
	for _, list := range updates {
		text += "\n    /\\ " + choose(list)
	}
	return text
}

// TestFragmentsMeanTheSame compares the translation of each fragment with the engine.
func TestFragmentsMeanTheSame(t *testing.T) {
	sample.Deep(t)
	module, names := fragmentsHead+"Init == "+anyState+"\n", []string(nil)
	for i, c := range conditions {
		names = append(names, fmt.Sprint("A", i))
		module += names[i] + " == " + action(c, func(list []string) string {
			return strings.Replace(list[i%len(list)], "$", conditions[(i+7)%len(conditions)], 1)
		}) + "\n"
	}
	m := load(t, module+"Next == "+strings.Join(names, ` \/ `)+"\n====", fragmentsConfig)
	c, err := smt.CompareOnWalks(t.Context(), m, 300)
	require.NoError(t, err)
	require.GreaterOrEqual(t, len(c.True), len(names))
	for _, name := range names {
		require.Positive(t, c.True[name], name)
		require.Less(t, c.True[name], c.Steps, name)
	}
}

// TestProvedMeansInductive checks the whole prover against the engine, which
// takes all steps from all states of a small instance that satisfy the lemma.
func TestProvedMeansInductive(t *testing.T) {
	r := rand.New(rand.NewPCG(sample.Seed(t), 0))
	condition := func() string { return []string{"", "~"}[r.IntN(2)] + "(" + conditions[r.IntN(len(conditions))] + ")" }
	proved, refuted, wanted := 0, 0, 4
	if sample.Full() {
		wanted = 100
	}
	for tries := 0; proved < wanted || refuted < wanted; tries++ {
		require.Less(t, tries, 50*wanted, "%d proved, %d refuted", proved, refuted)
		next := action(condition(), func(list []string) string { return strings.Replace(list[r.IntN(len(list))], "$", condition(), 1) })
		module := fmt.Sprintf("%sNext == %s\nLemma == \\A n, m \\in Node, k \\in 0..Last : %s \\/ %s\nInit == %s\n        /\\ Lemma\n====",
			fragmentsHead, next, condition(), condition(), anyState)
		m := load(t, module, fragmentsConfig+"Lemma")
		found, err := m.Check(t.Context(), check.Options{MaxDepth: 2, Workers: 1})
		require.NoError(t, err)
		require.NoError(t, found.Err, module)
		if found.Stats.Generated == found.Stats.Initial {
			continue
		}
		result, err := smt.Prove(t.Context(), m, smt.Options{NoTest: true, Only: "preserves", Timeout: 200 * time.Millisecond})
		require.NoError(t, err, module)
		if found.Verdict == check.InvariantViolated {
			refuted++
			require.NotEmpty(t, failed(result), module)
		} else if failed(result) == nil {
			proved++
		}
	}
}

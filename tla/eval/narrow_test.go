package eval

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/datum"
)

const messaging = `---- MODULE M ----
EXTENDS Integers, FiniteSets
VARIABLES x, s
Init == x = 0 /\ s = {}
Low == \E m \in s : m.kind = "low" /\ m.n < 3 /\ x' = x + m.n /\ s' = s
High == \E m \in s : /\ m.kind = "high"
                     /\ m.n > x
                     /\ \E k \in 1..m.n : x' = x - k
                     /\ s' = s \ {m}
Count(n) == /\ ~\E m \in s : m.kind = "other" /\ m.n = n
            /\ x' = Cardinality({m \in s : m.kind = "low" /\ m.n > n}) /\ UNCHANGED s
Ways(n) == (\E m \in s : m.kind = "high" /\ m.n > n) /\ x' = n /\ UNCHANGED s
Whole == x' = 0 /\ UNCHANGED s /\ \E m \in s : m.kind = "low" /\ m.n > 1
Next == Low \/ High \/ Whole \/ \E n \in 1..2 : Count(n) \/ Ways(n)
Inv == \A n \in 0..x : \E m \in s : m.kind = "high" /\ m.n >= n
====
`

// TestNarrowedSetsChangeNothing compares an evaluator that narrows sets with
// one that does not. Successors and errors must be the same.
func TestNarrowedSetsChangeNothing(t *testing.T) {
	p, err := compile(t, messaging, "INIT Init NEXT Next INVARIANT Inv")
	require.NoError(t, err)
	steps, err := p.Steps()
	require.NoError(t, err)
	chance := rand.New(rand.NewPCG(3, 4))
	message := func() datum.Datum {
		kind := datum.String([]string{"low", "high", "other"}[chance.IntN(3)])
		n := datum.Int(int64(chance.IntN(5)))
		if chance.IntN(60) == 0 {
			return datum.Pair(datum.String("n"), n) // it has no field for its kind
		}
		return datum.Pairs([]datum.Datum{datum.String("kind"), datum.String("n")}, []datum.Datum{kind, n})
	}
	with, without := p.Evaluator(Host{}), p.Evaluator(Host{})
	without.recall = nil
	quick, slow := steps.Judge(Host{}), steps.Judge(Host{})
	slow.evaluator.recall = nil
	high, err := steps.Find("High")
	require.NoError(t, err)
	successors := func(e *Evaluator, s State) (all []string, next []State) {
		err := e.Successors(s, func(action int, x *Successor) bool {
			u := x.State()
			all, next = append(all, fmt.Sprint(action, u)), append(next, append(State(nil), u...))
			return true
		})
		return append(all, fmt.Sprint(e.Holds(p.Invariants[0], s, nil)), fmt.Sprint(err)), next
	}
	generated, failed := 0, 0
	for range 2_500 {
		var elems []datum.Datum
		for range chance.IntN(7) {
			elems = append(elems, message())
		}
		s := State{datum.Int(int64(chance.IntN(4))), datum.Set(elems)}
		want, next := successors(without, s)
		got, _ := successors(with, s)
		require.Equal(t, want, got, "%v", s)
		if generated += len(next); want[len(want)-1] != "<nil>" {
			failed++
		}
		for _, u := range next {
			require.Equal(t, slow.Holds(high, s, u), quick.Holds(high, s, u), "%v to %v", s, u)
		}
	}
	require.Greater(t, generated, 5_000)
	require.Greater(t, failed, 25)
}

// TestGuardedSetsAreNotEvaluated checks that no cache key evaluates the set of a
// quantifier that a guard excludes. Fib(90) ends only when the host stops it.
func TestGuardedSetsAreNotEvaluated(t *testing.T) {
	p, err := compile(t, `---- MODULE M ----
EXTENDS Integers
VARIABLES n, y
RECURSIVE Fib(_)
Fib(k) == IF k < 2 THEN k ELSE Fib(k - 1) + Fib(k - 2)
Init == n = 90 /\ y = 0
Next == y' = 1 /\ n < 5 /\ \E m \in {[a |-> 1, b |-> Fib(n)]} : m.a = 1 /\ n' = m.b
Inv == \A i \in 1..2 : n < 5 => \E m \in {[a |-> 1, b |-> Fib(n)]} : m.a = 1 /\ m.b = i
====
`, "INIT Init NEXT Next INVARIANT Inv")
	require.NoError(t, err)
	var stop atomic.Bool
	defer time.AfterFunc(10*time.Second, func() { stop.Store(true) }).Stop()
	e, s := p.Evaluator(Host{Stop: &stop}), State{datum.Int(90), datum.Int(0)}
	require.NoError(t, e.Successors(s, func(int, *Successor) bool { return true }))
	holds, err := e.Holds(p.Invariants[0], s, nil)
	require.NoError(t, err)
	require.True(t, holds)
	require.False(t, stop.Load(), "the set was evaluated")
}

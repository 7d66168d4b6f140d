package eval

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// deferring has actions that use values which are not made yet: in tests, in
// further assignments, in functions that keep them, and in compositions.
const deferring = `---- MODULE M ----
EXTENDS Integers, Sequences, FiniteSets
VARIABLES f, s, n, r
vars == <<f, s, n, r>>
N == 1..3
Send(m) == s' = s \cup {m}
Init == f = [i \in N |-> 0] /\ s = {} /\ n = 0 /\ r = [a |-> <<0, 0>>, b |-> 0]
Plain(i) == f[i] < 2 /\ f' = [f EXCEPT ![i] = @ + 1] /\ Send(<<i, f[i]>>) /\ UNCHANGED <<n, r>>
Uses(i) == f' = [f EXCEPT ![i] = 1] /\ n' = f'[i] + f'[1] /\ s' = s \cup {<<i, n'>>} /\ Cardinality(s') < 5 /\ UNCHANGED r
Again(i) == /\ f' = [f EXCEPT ![i] = 2]
            /\ f' = [f EXCEPT ![i] = 2] /\ f' \in [N -> 0..2] /\ f' # f
            /\ UNCHANGED <<s, n>> /\ r' = [r EXCEPT !.a[2] = i, !.b = f'[i], !.a[1] = @ + r.b]
Same(i) == f' = [f EXCEPT ![i] = 0] /\ UNCHANGED f /\ UNCHANGED <<s, n, r>>
Outside(i) == f' = [f EXCEPT ![i + 7] = 0] /\ r' = [r EXCEPT !.c.d = i] /\ UNCHANGED <<s, n>>
Kept(i) == /\ r' = [r EXCEPT !.a[1] = i]
           /\ LET g == [x \in Nat |-> r'.a[1] + x] IN n' = g[i] % 3
           /\ UNCHANGED <<f, s>>
Choice(i) == f' = (IF n = i THEN [f EXCEPT ![i] = 1] ELSE f) /\ ENABLED (f' = [f EXCEPT ![i] = 1] /\ UNCHANGED <<s, n, r>>) /\ UNCHANGED <<s, n, r>>
Twice(i) == (Plain(i) \cdot Same(i)) /\ f'[i] > 0
Next == \E i \in N : Plain(i) \/ Uses(i) \/ Again(i) \/ Same(i) \/ Outside(i) \/ Kept(i) \/ Choice(i) \/ Twice(i)
Grown == \A m \in s : m[2] < 2 \/ n > 0
Sums == f[1] + f[2] < 4 /\ Grown /\ r.b < 2
Inv == Sums /\ (n = 0 => Len(r.a) = 2)
====
`

// effective has actions whose effects are often the same in other states, and
// some whose effects depend on more than it seems.
const effective = `---- MODULE M ----
EXTENDS Integers, Sequences, TLC
VARIABLES f, bag, s, n
N == 0..2
Init == f = [i \in N |-> [a |-> 0, b |-> 0]] /\ bag = <<>> /\ s = {} /\ n \in 0..1
Send(m) == s' = s \cup {m}
Grow(i) == n = 0 /\ i \notin DOMAIN bag /\ bag' = bag @@ (i :> i) /\ n' \in {0, 1} /\ UNCHANGED <<f, s>>
Count(i) == i \in DOMAIN bag /\ bag[i] < 3 /\ bag' = [bag EXCEPT ![i] = @ + 1] /\ UNCHANGED <<f, s, n>>
Both(i) == /\ f[i].a < 2
           /\ f' = [f EXCEPT ![i].a = @ + 1, ![i].b = f[i].a]
           /\ \E j \in N \ {i} : Send([from |-> i, to |-> j, n |-> f[j].b])
           /\ UNCHANGED <<bag, n>>
Receive(i) == \E m \in s : m.to = i /\ f' = [f EXCEPT ![m.from].b = m.n, ![i].b = 0] /\ (IF m.n = n THEN n' = 0 ELSE UNCHANGED n) /\ UNCHANGED <<bag, s>>
Late(i) == f' = [f EXCEPT ![i].b = 0] /\ f[0].b > f[i].a /\ LET k == f[2].a IN n' = (IF k > 1 THEN 1 ELSE 0) /\ UNCHANGED <<bag, s>>
All == (\A i \in N : n = 1 /\ n' = 0 /\ (f[i].a = 1 \/ f[i].b = 0)) /\ UNCHANGED <<f, bag, s>>
Each(i) == (\A j \in {i, (i + 1) % 3} : f[j].a < 2 /\ n' \in {0, 1}) /\ UNCHANGED <<f, bag, s>>
Part(i) == /\ \/ f' = [f EXCEPT ![i].b = 0] /\ UNCHANGED s
              \/ UNCHANGED <<f, s>> /\ n' = 0
           /\ n' = f[0].a % 2 /\ UNCHANGED bag
Next == All \/ \E i \in N : Part(i) \/ Grow(i) \/ Count(i) \/ Both(i) \/ Receive(i) \/ Late(i) \/ Each(i)
Grown == \A m \in s : m.n = 0 \/ n = 0
Inv == Grown /\ \A i \in N : f[i].a + f[i].b < 4
====
`

// TestSuccessorsAreThoseOfNext compares the two ways to generate states, on all
// states of a specification up to some number.
func TestSuccessorsAreThoseOfNext(t *testing.T) {
	for name, module := range map[string]string{"deferring": deferring, "effective": effective} {
		t.Run(name, func(t *testing.T) { requireSameSuccessors(t, module) })
	}
}

func requireSameSuccessors(t *testing.T, module string) {
	p, err := compile(t, module, "INIT Init NEXT Next INVARIANT Inv")
	require.NoError(t, err)
	made, later, judge := p.Evaluator(Host{}), p.Evaluator(Host{}), p.Evaluator(Host{})
	queue, seen := []State{}, map[uint64]bool{}
	require.NoError(t, made.Initial(func(s State) bool { queue = append(queue, append(State(nil), s...)); return true }))
	unmade, unlike := 0, 0
	for ; len(queue) > 0 && len(seen) < 2000; queue = queue[1:] {
		s := queue[0]
		var want []string
		require.NoError(t, made.Next(s, func(action int, u State) bool {
			want = append(want, fmt.Sprint(action, u))
			if !seen[u.Hash()] {
				seen[u.Hash()] = true
				queue = append(queue, append(State(nil), u...))
			}
			return true
		}))
		before, err := judge.Holds(p.Invariants[0], s, nil)
		require.NoError(t, err)
		var got []string
		var saved []Saved
		require.NoError(t, later.Successors(s, func(action int, x *Successor) bool {
			var hashes []uint64
			changed := Variables(0)
			for i := range s {
				if x.t[i].IsUnmade() {
					unmade++
				}
				hashes = append(hashes, x.Hash(i))
				if x.Changed(i) {
					changed = changed.With(i)
				} else {
					require.Equal(t, s[i], x.t[i])
				}
			}
			saved = append(saved, Saved{})
			x.Save(&saved[len(saved)-1], changed)
			u := x.State()
			for i, v := range u {
				require.Equal(t, v.Hash(), hashes[i])
			}
			got = append(got, fmt.Sprint(action, u))
			if before {
				holds, err := judge.Holds(p.Invariants[0], u, nil)
				require.NoError(t, err)
				after, err := judge.HoldsAfter(p.Invariants[0], u, changed)
				require.NoError(t, err)
				require.Equal(t, holds, after, "%v after %v", u, s)
				if !holds {
					unlike++
				}
			}
			return true
		}))
		require.Equal(t, want, got)
		for i := range saved {
			if len(seen)%8 == 0 {
				clear(later.deferred.recent[:]) // so that the values are made again
			}
			u := make(State, len(s))
			saved[i].State(u)
			require.Contains(t, want[i], fmt.Sprint(u))
		}
	}
	require.GreaterOrEqual(t, len(seen), 2000, "states")
	require.Greater(t, unmade, 1000)
	require.Greater(t, unlike, 100)
	require.Greater(t, later.recall.effects.repeated, 1000)
}

// TestErrorsWithoutValues checks that the errors of both ways are the same.
func TestErrorsWithoutValues(t *testing.T) {
	const module = "---- MODULE M ----\nEXTENDS Integers\nVARIABLES f, x\nInit == f = <<1, 2>> /\\ x = 0\nNext == \\E i \\in 1..3 : %s\n====\n"
	for _, c := range []struct{ next, want string }{
		{`f' = [f EXCEPT ![i] = f[i] + 1] /\ x' = f'[3]`, `3 is not in the domain`},
		{`f' = [f EXCEPT !["a"] = i] /\ x' = 0`, `attempted to apply`},
		{`f' = [f EXCEPT ![1] = i \div 0] /\ x' = 0`, `the second argument of \div is 0`},
		{`f' = [x EXCEPT ![i] = 1] /\ x' = 0`, `expected a function`},
		{`f' = f \cup {i} /\ x' = 0`, `expected a set`},
		{`f' = [f EXCEPT ![1] = i]`, `without a value: x`},
	} {
		p, err := compile(t, fmt.Sprintf(module, c.next), "INIT Init NEXT Next")
		require.NoError(t, err)
		e := p.Evaluator(Host{})
		var s State
		require.NoError(t, e.Initial(func(u State) bool { s = append(s, u...); return true }))
		want := e.Next(s, func(int, State) bool { return true })
		got := e.Successors(s, func(int, *Successor) bool { return true })
		require.ErrorContains(t, want, c.want, c.next)
		require.Equal(t, want, got, c.next)
	}
}

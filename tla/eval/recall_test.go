package eval

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/datum"
)

const recalling = `---- MODULE M ----
EXTENDS Integers, Sequences, FiniteSets
VARIABLES f, g, r, s
N == 1..3
Sum(x, k) == x[1] + x[2] * k + x[3] * k * k + Cardinality({y \in N : x[y] = k})
Total == [i \in N |-> f[i] + g[i]]
Largest(S) == CHOOSE x \in S : \A y \in S : y <= x
Local(i) == \A j \in N : f[i] + g[i] # j + 5 \/ (f[i] = j /\ g[i] * j > 3)
Parts == \A i \in N : Local(i) /\ (\E m \in s : m.at = i /\ f[m.at] + m.n > g[m.at] /\ Sum(f, m.n) > 7)
Steps == \A i \in N : f'[i] = f[i] \/ (Sum(f', i) > Sum(g, i) /\ r'.at = i) \/ \E j \in N : f'[j] + g'[j] > f[i] * j
Value == <<{Sum(Total, k) + Total[k] : k \in N}, [i \in N |-> f[i] + Largest({f[i], g[i], r.n})], {m.n + f[r.at] + Largest({m.n, g[m.at]}) : m \in s}, [f EXCEPT ![r.at] = @ + Sum(f, @) + Sum(g, r.n)]>>
Init == f = 1
====
`

// TestRecallingChangesNothing compares an evaluator that remembers results with
// one that does not, on states that share most parts.
func TestRecallingChangesNothing(t *testing.T) {
	sample.Deep(t)
	p, err := compile(t, recalling, "INVARIANT Parts ACTION_CONSTRAINT Steps ALIAS Value")
	require.NoError(t, err)
	require.Greater(t, p.recalls, 5)
	chance := rand.New(rand.NewPCG(1, 2))
	n := func() datum.Datum { return datum.Int(int64(1 + chance.IntN(3))) }
	function := func() datum.Datum { return datum.Tuple([]datum.Datum{n(), n(), n()}) }
	record := func() datum.Datum {
		return datum.Pairs([]datum.Datum{datum.String("at"), datum.String("n")}, []datum.Datum{n(), n()})
	}
	state := func() State {
		return State{function(), function(), record(), datum.Set([]datum.Datum{record(), record(), record()})}
	}
	with, without := p.Evaluator(Host{}), p.Evaluator(Host{})
	without.recall = nil
	held := 0
	for range 20_000 {
		s, u := state(), state()
		for _, q := range []*Predicate{p.Invariants[0], p.ActionConstraints[0]} {
			want, err := without.Holds(q, s, u)
			require.NoError(t, err)
			got, err := with.Holds(q, s, u)
			require.NoError(t, err)
			require.Equal(t, want, got, "%s of %v and %v", q.Name, s, u)
			if want {
				held++
			}
		}
		want, err := without.Value(p.Alias, s, nil)
		require.NoError(t, err)
		got, err := with.Value(p.Alias, s, nil)
		require.NoError(t, err)
		require.True(t, datum.Equal(want, got), "%v: %v, expected %v", s, got, want)
	}
	require.Greater(t, held, 1000)
	require.Less(t, held, 39_000)
	found := 0
	for _, e := range with.recall.entries {
		if !e.value.IsZero() {
			found++
		}
	}
	require.Greater(t, found, 100)
}

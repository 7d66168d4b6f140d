package frontier

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// seeds returns a number of seeds, which is smallest with -short.
func seeds(n uint64) uint64 {
	if testing.Short() {
		return n / 10
	}
	return sample.Few(n)
}

// TestAgreesWithTheSearch compares the engines for special models with the
// search that uses only Step. The histories are too large for the brute force
// and have many operations open at once. In such histories a compare-and-set
// can follow any of several writes, which the engine of registers must not
// miss.
func TestAgreesWithTheSearch(t *testing.T) {
	seeds := seeds(3000)
	for _, c := range []struct {
		model  string
		engine engine.Engine
		ops    int
	}{
		{"cas-register", Register(1 << 20), 60},
		{"counter", Counter(1 << 20), 40},
	} {
		t.Run(c.model, func(t *testing.T) {
			t.Parallel()
			counts := map[engine.Outcome]int{}
			for seed := range seeds {
				o := generate.Options{
					Operations: c.ops + int(seed%40), Clients: 4 + int(seed%10), Values: int(seed % 3 * 6),
					InfoRate: float64(seed%4/3) * 0.05, Corrupt: int(seed % 3),
				}
				p := random(t, seed, c.model, o, model.Options{})
				want := Object(1<<20).Solve(context.Background(), p)
				r := c.engine.Solve(context.Background(), p)
				require.Equal(t, want.Outcome, r.Outcome, "seed %d: %s, %s", seed, want.Why, r.Why)
				if r.Outcome == engine.Valid {
					verify(t, p, r)
				}
				counts[r.Outcome]++
			}
			require.Greater(t, counts[engine.Valid], int(seeds/6))
			require.Greater(t, counts[engine.Invalid], int(seeds/10))
		})
	}
}

// Histories in which the outcome of many additions is unknown get the verdicts
// of the search that uses only Step.
func TestCounterAgreesWithTheSearch(t *testing.T) {
	seeds := seeds(4000)
	counts := map[engine.Outcome]int{}
	for seed := range seeds {
		o := generate.Options{Operations: 10 + int(seed%25), Clients: 3 + int(seed%4), InfoRate: 0.1 + float64(seed%3)*0.1, Corrupt: int(seed % 4)}
		p := random(t, seed, "counter", o, model.Options{})
		want := Object(1<<20).Solve(context.Background(), p)
		for _, e := range []engine.Engine{Counter(1 << 20), counterEngine{most: 1 << 20, widths: []int{1}}} {
			r := e.Solve(context.Background(), p)
			require.Equal(t, want.Outcome, r.Outcome, "seed %d: %s, %s", seed, want.Why, r.Why)
			if r.Outcome == engine.Valid {
				verify(t, p, r)
			}
		}
		counts[want.Outcome]++
	}
	require.Greater(t, counts[engine.Valid], int(seeds/6))
	require.Greater(t, counts[engine.Invalid], int(seeds/10))
}

// A counter is decided although the outcome of hundreds of additions is unknown:
// if it is linearizable, and if a read is out of all bounds.
func TestCounterOfUnknownOutcomes(t *testing.T) {
	p := random(t, 1, "counter", generate.Options{Operations: 10_000, Clients: 10, InfoRate: 0.03}, model.Options{})
	r := Counter(1<<20).Solve(context.Background(), p)
	require.Equal(t, engine.Valid, r.Outcome, r.Why)
	verify(t, p, r)

	last := int32(p.Len() - 1)
	for p.Action(last).Op != model.Read {
		last--
	}
	p.Operation(last).Output = history.Int(1_000_000)
	p, err := engine.NewProblem(p.Model, p.History)
	require.NoError(t, err)
	r = Counter(1<<20).Solve(context.Background(), p)
	require.Equal(t, engine.Invalid, r.Outcome, r.Why)
	require.Equal(t, p.Return[last], r.Witness.Cut)
}

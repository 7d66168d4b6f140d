package appends_test

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/engine/appends"
	"github.com/tenet-go/tenet/linearizability/engine/frontier"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// TestAgreesWithTheSearch compares the engine with the search that uses only
// the model's Step, and verifies its orders and witnesses.
func TestAgreesWithTheSearch(t *testing.T) {
	m, err := model.New("kv", model.Options{HasInit: true})
	require.NoError(t, err)
	counts := map[engine.Outcome]int{}
	for seed := range sample.Few(uint64(4000)) {
		h, err := generate.Random(rand.New(rand.NewPCG(seed, 5)), "kv", generate.Options{
			Operations: 8 + int(seed%60), Clients: 2 + int(seed%10), InfoRate: float64(seed%4/3) * 0.05, Corrupt: int(seed % 3),
		})
		require.NoError(t, err)
		p, err := engine.NewProblem(m, h)
		require.NoError(t, err)
		r := appends.Engine(frontier.Register(1<<20)).Solve(context.Background(), p)
		counts[r.Outcome]++
		if r.Outcome == engine.Undecided {
			require.NotEmpty(t, r.Why)
			continue
		}
		want := frontier.Object(1<<20).Solve(context.Background(), p)
		require.Equal(t, want.Outcome, r.Outcome, "seed %d", seed)
		if r.Outcome == engine.Valid {
			require.NoError(t, certificate.CheckOrder(m, h, p.Index, indices(p, r.Order)))
		} else if len(r.Witness.Ops) > 0 {
			w := certificate.Witness{Ops: indices(p, r.Witness.Ops), Cut: history.Never}
			verdict, err := certificate.CheckWitness(context.Background(), m, h, p.Index, w, certificate.DefaultBudget)
			require.Equal(t, certificate.Certified, verdict, "seed %d: %v", seed, err)
		}
	}
	t.Log(counts)
	require.Greater(t, counts[engine.Valid], sample.Few(1000))
	require.Greater(t, counts[engine.Invalid], sample.Few(500))
	require.Less(t, counts[engine.Undecided], sample.Few(1500))
}

func indices(p *engine.Problem, ops []int32) []int32 {
	list := make([]int32, len(ops))
	for k, i := range ops {
		list[k] = p.Index[i]
	}
	return list
}

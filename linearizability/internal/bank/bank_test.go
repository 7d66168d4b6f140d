package bank

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

const most = 1 << 20

func problem(t *testing.T, seed uint64, o generate.Options) *engine.Problem {
	h, err := generate.Random(rand.New(rand.NewPCG(seed, 1)), "bank", o)
	require.NoError(t, err)
	m, err := model.New("bank", model.Options{})
	require.NoError(t, err)
	p, err := engine.NewProblem(m, h)
	require.NoError(t, err)
	return p
}

func requireOrder(t *testing.T, p *engine.Problem, r engine.Result) {
	t.Helper()
	require.Equal(t, engine.Valid, r.Outcome, r.Why)
	order := make([]int32, len(r.Order))
	for k, i := range r.Order {
		order[k] = p.Index[i]
	}
	require.NoError(t, certificate.CheckOrder(p.Model, p.History, p.Index, order))
}

// With the narrow efforts, nearly every level leaves something out.
func TestAgreesWithBruteForce(t *testing.T) {
	narrow := bankEngine{most, []effort{{0, 1, 0}, {1, 1, 1}}}
	outcomes := map[bool]int{}
	runs := sample.Of(uint64(4000))
	for seed := range runs {
		rng := rand.New(rand.NewPCG(seed, 2))
		p := problem(t, seed, generate.Options{
			Operations: 6 + rng.IntN(24), Clients: 2 + rng.IntN(5), Keys: 2 + rng.IntN(3), Values: 1 + rng.IntN(4),
			InfoRate: 0.15 * float64(rng.IntN(3)), Corrupt: rng.IntN(3),
		})
		ops := make([]certificate.Op, p.Len())
		for i := range int32(p.Len()) {
			op := p.Operation(i)
			ops[i] = certificate.Op{Action: *p.Action(i), Call: op.Call, Return: op.Return, Optional: op.Status == history.Info}
		}
		decided, isValid, _ := certificate.BruteForce(t.Context(), p.Model, ops, certificate.DefaultBudget)
		require.True(t, decided)
		outcomes[isValid]++
		for _, e := range []engine.Engine{Engine(most), narrow} {
			r := e.Solve(t.Context(), p)
			if isValid {
				requireOrder(t, p, r)
			} else {
				require.Equal(t, engine.Invalid, r.Outcome, "seed %d", seed)
			}
		}
	}
	require.Greater(t, min(outcomes[true], outcomes[false]), int(runs/5))
}

func TestLongHistoriesWithUnknownOutcomes(t *testing.T) {
	for _, maxAmount := range []int{5, 100} {
		p := problem(t, 1, generate.Options{Operations: 5000, Clients: 10, Keys: 8, Values: maxAmount, InfoRate: 0.01})
		requireOrder(t, p, Engine(most).Solve(t.Context(), p))
	}
}

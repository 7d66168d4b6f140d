package explain

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/engine/container"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/model"
)

// A witness that the brute force confirms is used as the explanation. Engines
// need not decide a large history again.
func TestConfirmedWitnessNeedsNoEngine(t *testing.T) {
	m, err := model.New("queue", model.Options{})
	require.NoError(t, err)
	never := func(context.Context, *engine.Problem) engine.Outcome {
		t.Error("an engine was asked")
		return engine.Undecided
	}
	found := 0
	for seed := range sample.Of(uint64(8)) {
		h, err := generate.Random(rand.New(rand.NewPCG(seed, 0)), "queue", generate.Options{Operations: largePrefix + 1000, Clients: 20, Corrupt: 1})
		require.NoError(t, err)
		p, err := engine.NewProblem(m, h)
		require.NoError(t, err)
		r := container.Queue().Solve(context.Background(), p)
		if r.Outcome != engine.Invalid {
			continue
		}
		shrinker := &shrinker{ctx: context.Background(), p: p}
		if _, sure := shrinker.asFound(r.Witness); !sure {
			continue
		}
		found++
		e, err := Explain(context.Background(), p, never, r.Witness)
		require.NoError(t, err)
		require.LessOrEqual(t, len(e.Part.Ops), len(r.Witness.Ops))
		require.Equal(t, r.Witness.Reason, e.Sentence)
		require.Contains(t, e.Part.Ops, e.Earliest)
		verdict, err := certificate.CheckWitness(context.Background(), m, h, p.Index, e.Part, certificate.DefaultBudget)
		require.NoError(t, err)
		require.Equal(t, certificate.Certified, verdict)
	}
	require.GreaterOrEqual(t, found, sample.Of(3))
}

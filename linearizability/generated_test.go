package linearizability

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Histories of clients that use a real object are linearizable, whatever the
// beginning of a history seems to say about the initial state of the object.
func TestHistoriesWithoutAnomaliesAreValid(t *testing.T) {
	for _, name := range model.Names() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, err := model.New(name, model.Options{})
			require.NoError(t, err)
			for seed := range sample.Few(uint64(120)) {
				o := generate.Options{Operations: 80 + int(seed%3)*60, Clients: 20}
				h, err := generate.Random(rand.New(rand.NewPCG(seed, 11)), name, o)
				require.NoError(t, err)
				v, err := Check(context.Background(), m, h, Options{NoExplanation: true})
				require.NoError(t, err)
				require.Equal(t, engine.Valid, v.Outcome, "seed %d: %s; %s", seed, v.Why, v.InitWhy)
			}
		})
	}
}

//go:build extended

package balancetest

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance/choose"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/step"
)

// The exhaustive search uses Rendezvous. Here each policy takes random steps in the
// largest model, and the specification judges each of them.
func TestEveryPolicyRefinesSpec(t *testing.T) {
	model, err := Evidence().Specification.Load("MCPool")
	require.NoError(t, err)
	spec, err := step.New(model.Program)
	require.NoError(t, err)
	for policy := range choose.Maglev + 1 {
		c := pool
		c.policy = policy
		s, err := c.system()
		require.NoError(t, err)
		w, _ := s.Initial()
		random := rand.New(rand.NewPCG(1, uint64(policy)))
		for steps := 0; steps < 500; {
			events := s.Candidates(w)
			if next, ok := s.Try(w, events[random.IntN(len(events))]); ok {
				require.NoError(t, spec.Step(next.Step.Action, s.Abstraction.State(w), s.Abstraction.State(next.World)), policy)
				w, steps = next.World, steps+1
			}
		}
	}
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

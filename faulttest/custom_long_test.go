//go:build extended

package faulttest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/model"
)

func customCounter(t *testing.T, s *store, inputs Inputs[Call]) Workload {
	m, err := model.New("counter", startsAtZero)
	require.NoError(t, err)
	return Custom(m, "add-results=new", inputs, counters{s}.connect)
}

func TestOwnWorkloads(t *testing.T) {
	for name, workload := range map[string]func(*store) Workload{
		"custom":               func(s *store) Workload { return customCounter(t, s, Inputs[Call]{calls("increment"), calls("read")}) },
		"custom without reads": func(s *store) Workload { return customCounter(t, s, Inputs[Call]{Write: calls("increment")}) },
		"own model": func(s *store) Workload {
			return Custom(tally(0), "", Inputs[Call]{calls("increment"), calls("read")}, counters{s}.connect)
		},
		"porcupine": func(s *store) Workload { return Porcupine(counterModel, lost, stepInputs, steps{s}.connect) },
		"porcupine without reads": func(s *store) Workload {
			return Porcupine(counterModel, lost, Inputs[step]{Write: stepInputs.Write}, steps{s}.connect)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := simulate(t, workload(&store{}))
			require.NoError(t, err)
			require.Positive(t, min(r.Failed, r.Unknown))

			for _, broken := range []*store{{lossy: true}, {lying: true}} {
				r, _ = simulate(t, workload(broken))
				requireSaved(t, r, "invalid")
				require.NotContains(t, r.String(), "tenet history check", "the command does not know the model")
			}
		})
	}
}

package linearizability

import (
	"context"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// A context ends a moment before those derived from it: a step can be cut short
// while the context of its engine still runs.
func TestALimitThatOnlyTheStepHasSeenStopsTheCheck(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	cancel(ErrMemory)
	a := &adapter{ctx: ctx, ops: make([]porcupineOp, 1), model: porcupine.Model{
		Init:        func() any { return 0 },
		StepContext: func(_ context.Context, state, _, _ any) (bool, any) { return false, state },
	}}
	h := &history.History{Operations: []history.Operation{{
		Input: history.Int(0), Return: 1, CallTime: history.NoTime, ReturnTime: history.NoTime, Status: history.OK,
	}}}
	v, err := Check(context.Background(), a, h, Options{})
	require.NoError(t, err)
	require.Equal(t, engine.Undecided, v.Outcome)
	require.Contains(t, v.Why, "memory limit reached")
}

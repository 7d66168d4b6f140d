package model_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// If a history is linearizable, the rest that LeaveOut returns is linearizable
// too, whatever is dropped. LeaveOut must often succeed, and some of the
// smaller histories must still be in violation.
func TestLeaveOutIsSound(t *testing.T) {
	for _, name := range model.Names() {
		m := newModel(t, name)
		if !leavesOut(m) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			smaller, stillInvalid := 0, 0
			for seed := range sample.Few(uint64(6000)) {
				rng := rand.New(rand.NewPCG(seed, 4))
				h, err := generate.Small(rng, name)
				require.NoError(t, err)
				whole := newProblem(t, m, h)
				kept, dropped := whole.divide(rng)
				if len(dropped) == 0 {
					continue
				}
				left, ops, needed := model.LeaveOut(m, kept, slices.Values(dropped))
				if needed != nil {
					require.Contains(t, dropped, *needed)
					continue
				}
				smaller++
				rest := problem{model: left}
				for _, op := range ops {
					status := history.OK
					if op.Optional {
						status = history.Info
					}
					rest.ops = append(rest.ops, &history.Operation{Call: op.Call, Return: op.Return, Status: status})
					rest.actions = append(rest.actions, op.Action)
				}
				if whole.linearizable() {
					require.True(t, rest.linearizable(), "seed %d without %v", seed, dropped)
				} else if !rest.linearizable() {
					stillInvalid++
				}
			}
			require.Greater(t, smaller, sample.Few(300))
			require.Greater(t, stillInvalid, sample.Few(20))
		})
	}
}

// leavesOut reports whether operations that change the state can be left out of
// a model's histories.
func leavesOut(m model.Model) bool {
	switch m.(type) {
	case model.Tracer, model.ValueRemover, model.Accumulator, model.Forgetter:
		return true
	}
	return false
}

// divide chooses operations to keep, together with those on which they depend.
// The dropped operations are the others that change the state.
func (p problem) divide(rng *rand.Rand) (kept, dropped []model.Timed) {
	ops, keep := p.timed(), make([]bool, len(p.ops))
	for i := range keep {
		keep[i] = rng.IntN(4) == 0
	}
	_, traces := p.model.(model.Tracer)
	if _, removes := p.model.(model.ValueRemover); removes || traces {
		model.Trace(p.model, ops, keep)
	}
	for i, op := range ops {
		if keep[i] {
			kept = append(kept, op)
		} else if !op.Action.ReadOnly {
			dropped = append(dropped, op)
		}
	}
	return kept, dropped
}

// timed returns the operations with their times.
func (p problem) timed() []model.Timed {
	ops := make([]model.Timed, len(p.ops))
	for i, op := range p.ops {
		ops[i] = model.Timed{Action: p.actions[i], Call: op.Call, Return: op.Return}
		if op.Status == history.Info {
			ops[i].Return, ops[i].Optional = history.Never, true
		}
	}
	return ops
}

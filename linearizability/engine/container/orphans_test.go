package container_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/engine/container"
	"github.com/tenet-go/tenet/linearizability/engine/frontier"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

var removers = map[string]engine.Engine{
	"queue": container.Queue(), "stack": container.Stack(), "unordered-queue": container.Bag(),
	"priority-queue": container.PriorityQueue(), "max-priority-queue": container.PriorityQueue(),
}

// withTimeouts runs a container with random values. Every remove of unknown outcome
// has taken effect, so none is to spare. A few are then called later than they were.
func withTimeouts(rng *rand.Rand, m model.Model, count, timeoutIn, late int, peeks bool) *history.History {
	functions := []string{"push", "push", "pop", "pop"}
	if peeks {
		functions = append(functions, "peek")
	}
	h := &history.History{}
	state, overlap := m.Init(), 1+rng.Int64N(40)
	var inside []history.Value
	for i, n := range rng.Perm(count) {
		moment := 100 + 10*int64(i)
		op := history.Operation{
			Process: int64(i), F: functions[rng.IntN(len(functions))], Status: history.OK,
			Call: moment - rng.Int64N(overlap), Return: moment + 1 + rng.Int64N(overlap),
		}
		results := append([]history.Value{history.Nil}, inside...)
		if op.F == "push" {
			op.Input = history.Int(int64(n))
			inside = append(inside, op.Input)
		}
		for _, op.Output = range results {
			action, _ := m.Decode(&op)
			if next, isAllowed := state.Step(action); isAllowed {
				state = next
				break
			}
		}
		if op.F == "pop" {
			inside = slices.DeleteFunc(inside, func(v history.Value) bool { return v == op.Output })
		}
		if op.F != "peek" && !op.Output.IsNil() && rng.IntN(timeoutIn) == 0 {
			op.Status, op.Output, op.Return = history.Info, history.Nil, history.Never
			op.Call += rng.Int64N(1 + int64(late))
		}
		h.Operations = append(h.Operations, op)
	}
	slices.SortStableFunc(h.Operations, func(a, b history.Operation) int { return cmp.Compare(a.Call, b.Call) })
	return h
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

// The engines decide every history, as the general search does, and prove it.
func TestUnknownRemovesAgainstSearch(t *testing.T) {
	for name, e := range removers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModel(t, name)
			rng := rand.New(rand.NewPCG(7, 8))
			count, seen := sample.Few(24_000), map[string]int{}
			for k := range count {
				h := withTimeouts(rng, m, 8+rng.IntN(16), 2, 120, k%2 == 0 && name != "unordered-queue")
				p, err := engine.NewProblem(m, h)
				require.NoError(t, err)
				r := e.Solve(t.Context(), p)
				require.Equal(t, frontier.Object(1<<20).Solve(t.Context(), p).Outcome, r.Outcome, "%s\n%s", r.Why, show(p))
				seen[r.Outcome.String()]++
				if r.Outcome == engine.Valid {
					requireOrder(t, p, r)
					continue
				}
				seen[r.Witness.Pattern]++
				requireProof(t, p, r.Witness)
			}
			require.Greater(t, seen["valid"], count/5)
			require.Greater(t, seen["lost values"], count/100)
		})
	}
}

func TestUnknownRemovesInLongHistories(t *testing.T) {
	for name, e := range removers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModel(t, name)
			for seed := range sample.Of(uint64(12)) {
				rng := rand.New(rand.NewPCG(seed, 9))
				generated, err := generate.Random(rng, name, generate.Options{Operations: 2000, Clients: 10, InfoRate: 0.01})
				require.NoError(t, err)
				tight := withTimeouts(rng, m, 2000, 10, 0, seed%2 == 0 && name != "unordered-queue")
				for _, h := range []*history.History{generated, tight} {
					p, err := engine.NewProblem(m, h)
					require.NoError(t, err)
					requireOrder(t, p, e.Solve(t.Context(), p))
				}
				// Without one of the removes, the engine must still decide.
				at := slices.IndexFunc(tight.Operations[1000:], func(op history.Operation) bool { return op.Status == history.Info })
				tight.Operations = slices.Delete(tight.Operations, 1000+at, 1001+at)
				p, err := engine.NewProblem(m, tight)
				require.NoError(t, err)
				r := e.Solve(t.Context(), p)
				require.NotEqual(t, engine.Undecided, r.Outcome, "seed %d: %s", seed, r.Why)
			}
		})
	}
}

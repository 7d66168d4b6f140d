package linearizability

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/engine"
)

// countingRegister takes a positive input as a write, and 0 as a read. It counts
// the calls of Step and Equal.
func countingRegister(steps, comparisons *atomic.Int64) porcupine.Model {
	return porcupine.Model{
		Init:  func() any { return 0 },
		Equal: func(a, b any) bool { comparisons.Add(1); return a == b },
		Step: func(state, in, out any) (bool, any) {
			if steps.Add(1); in == 0 {
				return out == state, state
			}
			return true, in
		},
	}
}

func plainRegister() porcupine.Model { return countingRegister(new(atomic.Int64), new(atomic.Int64)) }

var throughCheck = Options{Engines: []string{"frontier"}}

func sequentialWrites(n int) (ops []porcupine.Operation) {
	for i := range n {
		ops = append(ops, porcupine.Operation{Input: i + 1, Call: int64(2 * i), Return: int64(2*i + 1)})
	}
	return ops
}

func TestPorcupineModelWithoutHash(t *testing.T) {
	for _, o := range []Options{{}, throughCheck} {
		var steps, comparisons atomic.Int64
		v, err := CheckPorcupine(t.Context(), countingRegister(&steps, &comparisons), sequentialWrites(3000), o)
		require.NoError(t, err)
		require.Equal(t, engine.Valid, v.Outcome)
		require.Less(t, comparisons.Load(), int64(3*3000))
	}
}

func TestPorcupinePositions(t *testing.T) {
	for _, o := range []Options{{}, throughCheck} {
		ops := []porcupine.Operation{
			{ClientId: 1, Input: 0, Output: 1, Call: 40, Return: 50},
			{Input: 3, Call: 60, Return: 70},
			{Input: 1, Call: 0, Return: 10},
			{Input: 2, Call: 20, Return: 30},
		}
		v, err := CheckPorcupine(t.Context(), plainRegister(), ops, o)
		require.NoError(t, err)
		require.Equal(t, int32(0), v.Explanation.Earliest)
		require.Equal(t, []int32{0, 2, 3}, v.Explanation.Part.Ops)
		require.Equal(t, []int32{0, 2, 3}, v.Failed.Witness.Ops)
		ops[0].Output = 2
		v, err = CheckPorcupine(t.Context(), plainRegister(), ops, o)
		require.NoError(t, err)
		require.Equal(t, []int32{2, 3, 0, 1}, v.Parts[0].Order)
	}
}

func TestPorcupineEvents(t *testing.T) {
	m, events := plainRegister(), eventsOf(append(sequentialWrites(2), porcupine.Operation{Input: 0, Output: 1, Call: 8, Return: 9}))
	for message, wrong := range map[string][]porcupine.Event{
		"event 0 is a return with Id 0":      events[1:],
		"event 4 is a call without a return": events[:5],
		"event 1 is a second call with Id 0": {events[0], events[0]},
	} {
		_, err := CheckPorcupineEvents(t.Context(), m, wrong, Options{})
		require.ErrorContains(t, err, message)
	}
	m.PartitionEvent = func(e []porcupine.Event) [][]porcupine.Event { return [][]porcupine.Event{e[:2], nil, e[2:]} }
	v, err := CheckPorcupineEvents(t.Context(), m, events, Options{All: true})
	require.NoError(t, err)
	require.Equal(t, engine.Valid, v.Parts[0].Outcome)
	require.Equal(t, "2", v.Failed.Key.String())
	require.Equal(t, int32(4), v.Explanation.Earliest)
}

func TestPorcupineHardPartitionDoesNotHideAViolation(t *testing.T) {
	ops := sequentialWrites(60)
	for i := range ops {
		ops[i].Return = 1000
	}
	impossible := porcupine.Operation{Input: 0, Output: -1, Call: 2000, Return: 2001}
	m := plainRegister()
	m.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
		return [][]porcupine.Operation{ops[:61], ops[61:]}
	}
	v, err := CheckPorcupine(t.Context(), m, append(ops, impossible, impossible), Options{Workers: 1})
	require.NoError(t, err)
	require.Equal(t, []int32{61}, v.Failed.Index)
}

func TestPorcupineSearchYieldsToTheEngines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // the memory of the process is never sampled
		v, err := CheckPorcupine(t.Context(), plainRegister(), sequentialWrites(3000), Options{Memory: 1 << 19})
		require.NoError(t, err)
		require.Equal(t, engine.Valid, v.Outcome)
		require.Equal(t, "frontier", v.EnginesUsed())
	})
}

func eventsOf(ops []porcupine.Operation) (events []porcupine.Event) {
	for id, op := range ops {
		events = append(events,
			porcupine.Event{Kind: porcupine.CallEvent, Id: id, Value: op.Input, Metadata: 2 * op.Call},
			porcupine.Event{Kind: porcupine.ReturnEvent, Id: id, Value: op.Output, Metadata: 2*op.Return + 1})
	}
	slices.SortStableFunc(events, func(a, b porcupine.Event) int { return cmp.Compare(a.Metadata.(int64), b.Metadata.(int64)) })
	return events
}

func TestPorcupineSearchAgreesWithPorcupineAndBruteForce(t *testing.T) {
	seen := map[bool]int{}
	for seed := range sample.Few(uint64(3000)) {
		r := rand.New(rand.NewPCG(seed, 8))
		ops := make([]porcupine.Operation, 1+r.IntN(10))
		for i := range ops {
			at := r.Int64N(12)
			ops[i] = porcupine.Operation{Input: r.IntN(3), Output: r.IntN(3), Call: at, Return: at + r.Int64N(8)}
		}
		var steps atomic.Int64
		m := countingRegister(&steps, new(atomic.Int64))
		switch seed % 3 {
		case 0:
			m.Equal = nil
		case 1:
			m.Hash = func(state any) uint64 { return uint64(state.(int) % 2) }
		}
		valid := porcupine.CheckEvents(m, eventsOf(ops))
		seen[valid]++
		theirs := steps.Swap(0)
		v, err := CheckPorcupineEvents(t.Context(), m, eventsOf(ops), Options{NoExplanation: true})
		require.NoError(t, err)
		require.Equal(t, valid, v.Outcome == engine.Valid, "seed %d", seed)
		require.Equal(t, theirs, steps.Load(), "seed %d: calls of Step", seed)

		// The brute force certifies the verdict of Check without any memoized step.
		want, err := CheckPorcupine(t.Context(), m, ops, throughCheck)
		require.NoError(t, err)
		v, err = CheckPorcupine(t.Context(), m, ops, Options{})
		require.NoError(t, err)
		require.True(t, v.Certified && want.Certified, "seed %d", seed)
		require.Equal(t, want.Outcome, v.Outcome, "seed %d", seed)
		require.Equal(t, valid, v.Outcome == engine.Valid, "seed %d", seed)
		if !valid {
			require.Equal(t, want.Explanation.Earliest, v.Explanation.Earliest, "seed %d", seed)
			require.Equal(t, want.Explanation.Part, v.Explanation.Part, "seed %d", seed)
			require.ElementsMatch(t, want.Explanation.StatesBefore, v.Explanation.StatesBefore, "seed %d", seed)
		}
	}
	require.Greater(t, 4*seen[true], seen[false])
	require.Greater(t, 4*seen[false], seen[true])
}

func TestPorcupineStepSeesTheMemoryLimit(t *testing.T) {
	m := plainRegister()
	m.StepContext = func(ctx context.Context, state, _, _ any) (bool, any) {
		<-ctx.Done()
		return true, state
	}
	for _, ctx := range []context.Context{context.Background(), t.Context()} {
		v, err := CheckPorcupine(ctx, m, sequentialWrites(1), Options{Memory: 1 << 16})
		require.NoError(t, err)
		require.Equal(t, engine.Undecided, v.Outcome)
		require.Contains(t, v.Why, "memory limit reached")
	}
}

func TestPorcupineMemoryLimitAbandonsAStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := plainRegister()
		m.Step = func(state, _, _ any) (bool, any) {
			<-t.Context().Done()
			return true, state
		}
		v, err := CheckPorcupine(context.Background(), m, sequentialWrites(1), Options{Memory: 1 << 16})
		require.NoError(t, err)
		require.Equal(t, engine.Undecided, v.Outcome)
		require.Regexp(t, "memory limit reached.* within a step", v.Why)
	})
}

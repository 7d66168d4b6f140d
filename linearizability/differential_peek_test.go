package linearizability

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// nextIn returns, for each model with a peek, the position of the value that it
// serves next. The values are in the order of their insertion.
var nextIn = map[string]func(values []int64) int{
	"queue":              func([]int64) int { return 0 },
	"stack":              func(values []int64) int { return len(values) - 1 },
	"priority-queue":     func(values []int64) int { return slices.Index(values, slices.Min(values)) },
	"max-priority-queue": func(values []int64) int { return slices.Index(values, slices.Max(values)) },
}

func engineOf(kind string) string { return strings.TrimPrefix(kind, "max-") }

// applyToSlice executes op on a container that shares no code with package model.
func applyToSlice(kind string, values []int64, op *history.Operation) (after []int64, result history.Value) {
	if op.F == "push" {
		n, _ := op.Input.Int()
		return append(slices.Clone(values), n), history.Nil
	}
	if len(values) == 0 {
		return values, history.Nil
	}
	at := nextIn[kind](values)
	if op.F == "peek" {
		return values, history.Int(values[at])
	}
	return slices.Delete(slices.Clone(values), at, at+1), history.Int(values[at])
}

// withPeeks runs a container for count calls. It forgets the outcome of about one,
// and changes the results of a few.
func withPeeks(rng *rand.Rand, kind string, count int) *history.History {
	overlap := 1 + rng.Int64N(40)
	unique, repeats := rng.Perm(count), rng.IntN(4) == 0
	h := &history.History{}
	var values []int64
	for i := range count {
		op := history.Operation{Process: int64(i), F: []string{"push", "push", "peek", "peek", "pop"}[rng.IntN(5)], Status: history.OK}
		moment := 100 + 10*int64(i)
		op.Call, op.Return = moment-rng.Int64N(overlap), moment+1+rng.Int64N(overlap)
		if op.F == "push" && repeats {
			op.Input = history.Int(1 + rng.Int64N(2))
		} else if op.F == "push" {
			op.Input = history.Int(1 + int64(unique[i]))
		}
		values, op.Output = applyToSlice(kind, values, &op)
		switch rng.IntN(count + 5) {
		case 0:
			op.Status, op.Output, op.Return = history.Info, history.Nil, history.Never
		case 1, 2, 3, 4:
			if op.F != "push" && i > 0 {
				op.Output = h.Operations[rng.IntN(i)].Input
			}
		}
		h.Operations = append(h.Operations, op)
	}
	slices.SortStableFunc(h.Operations, func(a, b history.Operation) int { return int(a.Call - b.Call) })
	return h
}

// porcupineOnSlice decides h. A call of unknown outcome never returns, so it may
// also take effect after all others.
func porcupineOnSlice(kind string, h *history.History) bool {
	container := porcupine.Model{
		Init: func() any { return []int64(nil) },
		Step: func(state, input, _ any) (bool, any) {
			op := input.(*history.Operation)
			after, result := applyToSlice(kind, state.([]int64), op)
			return op.Status == history.Info || result == op.Output, after
		},
		Equal: func(a, b any) bool { return slices.Equal(a.([]int64), b.([]int64)) },
	}
	var ops []porcupine.Operation
	for i := range h.Operations {
		op := &h.Operations[i]
		ops = append(ops, porcupine.Operation{Input: op, Call: op.Call, Return: op.Return})
	}
	return porcupine.CheckOperations(container, ops)
}

func repeatsValue(h *history.History) bool {
	seen := map[history.Value]bool{}
	for _, op := range h.Operations {
		if op.F == "push" && seen[op.Input] {
			return true
		}
		seen[op.Input] = true
	}
	return false
}

// TestDifferentialPeek compares every engine, and Check with its certificates,
// with Porcupine on a model of its own.
func TestDifferentialPeek(t *testing.T) {
	for kind := range nextIn {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			m := subject{kind: kind}.model(t)
			rng := rand.New(rand.NewPCG(*seed, 0))
			n := newTally()
			for range *histories {
				h := withPeeks(rng, kind, 4+rng.IntN(7))
				o, err := compare(m, h)
				if err != nil {
					t.Fatal(minimal(m, h, err))
				}
				require.Equal(t, porcupineOnSlice(kind, h), o.truth == engine.Valid, "%+v", h.Operations)
				n.add(o)
				if !repeatsValue(h) {
					require.Equal(t, o.truth, o.engines[engineOf(kind)], "the fast engine must decide %+v", h.Operations)
				}
			}
			t.Logf("%d valid, %d invalid, decided by %v", n.valid, n.invalid, n.decided)
			assert.Greater(t, n.valid, n.histories/5)
			assert.Greater(t, n.invalid, n.histories/5)
			assert.Greater(t, n.decided[engineOf(kind)], n.histories/2)
		})
	}
}

// TestPeekInLongHistories lets the fast engines alone decide histories that are too
// long for Porcupine. The certificates show that they are right.
func TestPeekInLongHistories(t *testing.T) {
	for kind := range nextIn {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			m := subject{kind: kind}.model(t)
			rng := rand.New(rand.NewPCG(*seed, 1))
			outcomes := map[engine.Outcome]int{}
			for range max(*histories/8, 100) {
				h := withPeeks(rng, kind, 10+rng.IntN(50))
				if repeatsValue(h) {
					continue
				}
				h.Readings = oracleReadings(m)
				v, err := Check(t.Context(), m, h, Options{Engines: []string{engineOf(kind)}, Memory: -1, Workers: 1})
				require.NoError(t, err)
				outcomes[v.Outcome]++
				if v.Outcome == engine.Undecided && v.Vacuous() {
					require.NotContains(t, v.Why, "refused")
					continue
				}
				require.True(t, v.Certified, "%s: %s: %+v", v.Outcome, v.Why, h.Operations)
			}
			t.Log(outcomes)
			assert.Positive(t, outcomes[engine.Valid])
			assert.Positive(t, outcomes[engine.Invalid])
		})
	}
}

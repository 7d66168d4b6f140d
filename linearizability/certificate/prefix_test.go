package certificate

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

func TestCheckPrefixAgreesWithBruteForce(t *testing.T) {
	m, err := model.New("register", model.Options{Init: history.Int(0), HasInit: true})
	require.NoError(t, err)
	r, seen := rand.New(rand.NewPCG(1, 1)), map[Verdict]int{}
	for range 3000 {
		var ops []Op
		var intervals []Interval
		cut := r.Int64N(12)
		for call := int64(0); len(ops) < 8; call += r.Int64N(3) {
			a, end := model.Action{Op: model.Read + model.Op(r.IntN(2)), Known: true, A: history.Int(r.Int64N(3))}, call+r.Int64N(6)
			ops, intervals = append(ops, Op{Action: a, Call: call, Return: end, Optional: end > cut}), append(intervals, Interval{call, end})
		}
		step := func(state, op int32) (int32, bool) { // many configurations have the same state
			value, _ := ops[op].Action.A.Int()
			return int32(value), ops[op].Action.Op == model.Write || int32(value) == state
		}
		_, linearizable, _ := BruteForce(t.Context(), m, ops, DefaultBudget)
		verdict, _ := CheckPrefix(t.Context(), 0, step, intervals, cut, DefaultBudget)
		require.Equal(t, linearizable, verdict == Refuted, "%v, cut %d", ops, cut)
		seen[verdict]++
		verdict, _ = CheckPrefix(t.Context(), 0, step, intervals, cut, 0)
		require.Equal(t, Uncertified, verdict)
	}
	require.Greater(t, min(seen[Certified], seen[Refuted]), 500)
}

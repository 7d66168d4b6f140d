//go:build extended

package account_test

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// increments returns overlapping reads and additions that return the new value.
// The counter loses 1 before the operation with the index loss.
func increments(rng *rand.Rand, n, loss int, least int64) *history.History {
	h, sum := &history.History{Readings: "add-results=new"}, int64(0)
	for i := range int64(n) {
		op := history.Operation{Process: i, F: "read", Status: history.OK, Call: 2 * i, Return: 2*i + 1 + 2*rng.Int64N(3)}
		if i == int64(loss) {
			sum--
		}
		if amount := least + rng.Int64N(3); rng.IntN(3) > 0 {
			op.F, op.Input, sum = "add", history.Int(amount), sum+amount
		}
		if op.Output = history.Int(sum); i > 0 && rng.IntN(8) == 0 {
			op.Status, op.Output, op.Return = history.Info, history.Nil, history.Never
		}
		h.Operations = append(h.Operations, op)
	}
	return h
}

// explains tries all orders of the operations that are not in the set placed.
func explains(ops []history.Operation, placed uint, sum int64) bool {
	deadline := int64(history.Never)
	for i, op := range ops {
		if placed&(1<<i) == 0 {
			deadline = min(deadline, op.Return)
		}
	}
	for i, op := range ops {
		n, _ := op.Input.Int()
		fits := op.Status == history.Info || op.Output == history.Int(sum+n)
		if placed&(1<<i) == 0 && op.Call <= deadline && fits && explains(ops, placed|1<<i, sum+n) {
			return true
		}
	}
	return deadline == history.Never
}

func TestSumsAgainstAllOrders(t *testing.T) {
	m, outcomes := must(model.New("counter", model.Options{Init: history.Int(0), HasInit: true})), map[bool]int{}
	for seed := range sample.Few(uint64(6000)) {
		rng := rand.New(rand.NewPCG(seed, 1))
		h := increments(rng, 7, rng.IntN(10), rng.Int64N(3)-1)
		v, valid := must(linearizability.Check(t.Context(), m, h, linearizability.Options{Memory: -1})), explains(h.Operations, 0, 0)
		require.Equal(t, valid, v.Outcome == engine.Valid, "seed %d", seed)
		require.True(t, v.Certified, "seed %d: %s", seed, v.Why)
		outcomes[valid]++
	}
	require.Greater(t, min(outcomes[true], outcomes[false]), 100)
}

func TestRepeatedNumberInALongHistoryIsCertified(t *testing.T) {
	h := increments(rand.New(rand.NewPCG(1, 1)), 10_000, 9000, 1)
	v := must(linearizability.Check(t.Context(), must(model.New("counter", model.Options{})), h, linearizability.Options{}))
	require.Equal(t, engine.Invalid, v.Outcome)
	require.True(t, v.Certified, v.Why)
	require.LessOrEqual(t, len(v.Failed.Witness.Ops), 4)
	t.Log(v.Explanation.Sentence)
}

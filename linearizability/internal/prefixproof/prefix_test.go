//go:build extended

package prefixproof

import (
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

func TestCheckAgreesWithBruteForce(t *testing.T) {
	m, err := model.New("register", model.Options{Init: history.Int(0), HasInit: true})
	require.NoError(t, err)
	r, seen := rand.New(rand.NewPCG(1, 1)), map[bool]int{}
	for range 3000 {
		var ops []certificate.Op
		var intervals []Interval
		cut := r.Int64N(12)
		for call := int64(0); len(ops) < 8; call += r.Int64N(3) {
			a, end := model.Action{Op: model.Read + model.Op(r.IntN(2)), Known: true, A: history.Int(r.Int64N(3))}, call+r.Int64N(6)
			ops, intervals = append(ops, certificate.Op{Action: a, Call: call, Return: end, Optional: end > cut}), append(intervals, Interval{call, end})
		}
		step := func(state, op int32) (int32, bool) { // many configurations have the same state
			value, _ := ops[op].Action.A.Int()
			return int32(value), ops[op].Action.Op == model.Write || value == int64(state)
		}
		_, linearizable, _ := certificate.BruteForce(t.Context(), m, ops, certificate.DefaultBudget)
		certified, err := Check(t.Context(), 0, step, intervals, cut, certificate.DefaultBudget)
		require.Equal(t, !linearizable, certified, "%v, cut %d", ops, cut)
		require.Equal(t, linearizable, err != nil)
		seen[certified]++
		certified, err = Check(t.Context(), 0, step, intervals, cut, 0)
		require.NoError(t, err)
		require.False(t, certified)
	}
	require.Greater(t, min(seen[true], seen[false]), 500)
}

func TestCheckerIsSmallAndIndependent(t *testing.T) {
	text, err := os.ReadFile("prefix.go")
	require.NoError(t, err)
	require.Less(t, strings.Count(string(text), "\n"), 100)
	require.NotContains(t, string(text), "github.com")
}

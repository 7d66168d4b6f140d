package linearizability_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// A healthy object is no violation if its history lacks the beginning, whatever the
// format implies: the check must find a start that explains the rest.
func TestHistoriesOfABankInUse(t *testing.T) {
	m, err := model.New("bank", model.Options{})
	require.NoError(t, err)
	for seed := range sample.Few(uint64(200)) {
		o := generate.Options{Operations: 120, Clients: 2 + int(seed%8), Keys: 4, InfoRate: 0.03 * float64(seed%2)}
		h, err := generate.Random(rand.New(rand.NewPCG(seed, 5)), "bank", o)
		require.NoError(t, err)
		begin := h.Operations[60].Call
		h.Operations = slices.DeleteFunc(h.Operations, func(op history.Operation) bool {
			return op.Return < begin || op.F == "read" && op.Call < begin
		})
		h.StartsEmpty = true
		v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{NoExplanation: true})
		require.NoError(t, err)
		require.NotEqual(t, engine.Invalid, v.Outcome, "seed %d", seed)
	}
}

// The part is small and certified, however much came before it.
func TestLostCallInLongHistory(t *testing.T) {
	for name, lost := range map[string]string{"bank": "transfer", "reentrant-mutex": "release", "semaphore": "release"} {
		o := generate.Options{Operations: 30_000, Clients: 3, Keys: map[string]int{"bank": 20}[name], Permits: 2}
		h, err := generate.Random(rand.New(rand.NewPCG(1, 6)), name, o)
		require.NoError(t, err)
		const from = 25_000
		at := from + slices.IndexFunc(h.Operations[from:], func(op history.Operation) bool { return op.F == lost && op.Status == history.OK })
		h.Operations[at].Status = history.Fail
		h.Readings = "initial=default"
		v, err := linearizability.Check(t.Context(), newModel(t, name, smallOptions(name)), h, linearizability.Options{})
		require.NoError(t, err)
		require.Equal(t, engine.Invalid, v.Outcome, name)
		require.True(t, v.Certified, v.Why)
		require.Less(t, len(v.Failed.Witness.Ops), 64, name)
	}
}

package linearizability_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// A witness that reads nil or the empty text must keep the writes of the other.
func TestViolationsWithNilAndEmptyTextAreCertified(t *testing.T) {
	empty, a := history.String(""), history.String("a")
	put := func(v history.Value) history.Operation { return history.Operation{F: "put", Input: v} }
	get := func(v history.Value) history.Operation { return history.Operation{F: "get", Output: v} }
	remove := history.Operation{F: "delete"}
	for name, ops := range map[string][]history.Operation{
		"a delete leaves no empty text": {remove, get(empty)},
		"an empty text is not missing":  {put(empty), get(history.Nil)},
		"a stale empty text":            {put(empty), put(a), remove, get(empty)},
	} {
		for i := range ops {
			ops[i].Call = int64(2 * i)
			ops[i].Return = int64(2*i + 1)
			ops[i].Status = history.OK
		}
		m, err := model.New("kv", model.Options{HasInit: true})
		require.NoError(t, err)
		h := &history.History{Operations: ops, Readings: "initial=default,results=ignored,replies=literal,scopes=ignored"}
		v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{Engines: []string{"zones"}})
		require.NoError(t, err, name)
		require.Equal(t, engine.Invalid, v.Outcome, "%s: %s", name, v.Why)
		require.True(t, v.Certified, "%s: %s", name, v.Why)
	}
}

package transaction_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/linearizability/engine"
	syntax "github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
)

// TestHealthyReruns runs two scripts with the same values on a serial store, and
// records the second.
func TestHealthyReruns(t *testing.T) {
	for name, m := range map[string]transaction.Model{"append": transaction.ListAppend, "w": transaction.RWRegister} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			// The second run reads a value of key 0 before it writes that, which shows the rerun.
			store := map[int64][]history.Value{}
			drawRun(t, store, name)
			store[0] = []history.Value{history.Int(1)}
			h := drawRun(t, store, name)
			for readings, want := range map[history.Readings]engine.Outcome{
				"": engine.Undecided, "initial=inferred": engine.Valid, "initial=distinct": engine.Invalid, "initial=default": engine.Invalid,
			} {
				h.Readings = readings
				v, err := transaction.Check(t.Context(), h, transaction.Options{Model: m})
				require.NoError(t, err)
				require.Equal(t, want, v.Outcome, "%q: %s %v", readings, v.Why, v.Findings)
			}
		}))
	}
}

// drawRun runs transactions that write 1, 2 and so on to each key. They may overlap.
func drawRun(t *rapid.T, store map[int64][]history.Value, write string) *history.History {
	written := map[int64]int64{}
	step := func(key int64, isRead bool) (asked, done history.Value) {
		if !isRead {
			written[key]++
			store[key] = append(store[key], history.Int(written[key]))
			done = history.List(history.Keyword(write), history.Int(key), history.Int(written[key]))
			return done, done
		}
		found := history.List(store[key]...)
		if write == "w" {
			found = history.Nil
			if n := len(store[key]); n > 0 {
				found = store[key][n-1]
			}
		}
		return history.List(history.Keyword("r"), history.Int(key), history.Nil), history.List(history.Keyword("r"), history.Int(key), found)
	}
	h := &history.History{}
	for i := range rapid.Int64Range(1, 8).Draw(t, "transactions") {
		var asked, done []history.Value
		for n := range 2 {
			key, isRead := int64(0), n == 0
			if i > 0 {
				key, isRead = rapid.Int64Range(1, 3).Draw(t, "key"), rapid.Bool().Draw(t, "reads")
			}
			input, output := step(key, isRead)
			asked = append(asked, input)
			done = append(done, output)
		}
		margin := 1 + i + 100*rapid.Int64Range(0, 1).Draw(t, "overlap")
		op := history.Operation{
			Process: i, F: "txn", Input: history.List(asked...), Output: history.List(done...), Status: history.OK,
			Call: 100*(i+2) - margin, Return: 100*(i+2) + margin,
		}
		t.Logf("%d-%d: %s", op.Call, op.Return, op.Output)
		h.Operations = append(h.Operations, op)
	}
	slices.SortFunc(h.Operations, func(a, b history.Operation) int { return cmp.Compare(a.Call, b.Call) })
	return h
}

func TestViolationsOfReruns(t *testing.T) {
	for name, c := range map[string]struct {
		model transaction.Model
		txns  string
	}{
		"a stale list":     {transaction.ListAppend, "[[:r 0 [1]]] [[:append 0 1]] [[:r 0 [1 1]]] [[:r 0 [1]]]"},
		"a third copy":     {transaction.ListAppend, "[[:r 0 [1]]] [[:append 0 1]] [[:r 0 [1 1 1]]]"},
		"a stale register": {transaction.RWRegister, "[[:r 0 1]] [[:w 0 1]] [[:w 0 2]] [[:r 0 1]]"},
		"two old values":   {transaction.RWRegister, "[[:r 0 1]] [[:r 0 2]] [[:w 0 1]] [[:w 0 2]]"},
	} {
		t.Run(name, func(t *testing.T) {
			txns, err := syntax.Decode([]byte("[" + c.txns + "]"))
			require.NoError(t, err)
			h := &history.History{}
			for i, steps := range txns.Elems() {
				h.Operations = append(h.Operations, history.Operation{F: "txn", Input: steps, Output: steps, Status: history.OK, Call: int64(2 * i), Return: int64(2*i + 1)})
			}
			v, err := transaction.Check(t.Context(), h, transaction.Options{Model: c.model})
			require.NoError(t, err)
			require.Equal(t, engine.Invalid, v.Outcome, v.Why)
		})
	}
}

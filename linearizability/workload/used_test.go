package workload

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/history"
)

// oneByOne returns a history of calls such as "read nil [1]". All reads are final.
func oneByOne(t *testing.T, calls []string) *history.History {
	h := &history.History{}
	for i, text := range calls {
		f, rest, _ := strings.Cut(text, " ")
		values, err := edn.Decode([]byte("[" + rest + "]"))
		require.NoError(t, err)
		h.Operations = append(h.Operations, history.Operation{
			F: f, Input: values.Elems()[0], Output: values.Elems()[1], Status: history.OK, Final: f == "read", Call: int64(2 * i), Return: int64(2*i + 1),
		})
	}
	return h
}

func TestUsedStores(t *testing.T) {
	for _, c := range []struct {
		check string
		// healthy needs a used store, and with the last calls no start explains it.
		healthy, last []string
	}{
		{"jepsen-set", []string{"add 1 nil", "read nil [1 90]"}, []string{"read nil [1 90 91]"}},
		{"g-set", []string{"read nil [1 90]", "add 1 nil", "read nil [1 90]"}, []string{"add 2 nil", "read nil [1 90]"}},
		{"total-queue", []string{"enqueue 1 nil", "drain nil [90 1]"}, []string{"dequeue nil 91"}},
		{"jepsen-queue", []string{"enqueue 1 nil", "dequeue nil 1", "drain nil [1 90]"}, []string{"dequeue nil 1"}},
		{"jepsen-counter", []string{"add 1 nil", "read nil 1001"}, []string{"add 1 nil", "read nil 1001"}},
		{"jepsen-counter", []string{"add 5 nil", "read nil 2"}, []string{"read nil 5"}},
		{"g-counter", []string{"add 1 nil", "read nil 1001"}, []string{"read nil 1000"}},
		{"pn-counter", []string{"add -1 nil", "read nil -8"}, []string{"read nil -7"}},
		{"causal-reverse", []string{"read nil [2]", "write 1 nil", "write 2 nil"}, []string{"write 3 nil", "read nil [2 3]"}},
	} {
		t.Run(fmt.Sprint(c.check, c.healthy), func(t *testing.T) {
			check, err := New(c.check)
			require.NoError(t, err)
			expect := func(want engine.Outcome, h *history.History, readings history.Readings) Verdict {
				t.Helper()
				h.Readings = readings
				v, err := check.Run(h, Options{})
				require.NoError(t, err)
				require.Equal(t, want, v.Outcome, "%q: %s %v", readings, v.Why, v.Findings)
				return v
			}
			h := oneByOne(t, c.healthy)
			require.Contains(t, expect(engine.Undecided, h, "").Why, "initial=inferred")
			expect(engine.Valid, h, "initial=inferred")
			expect(engine.Invalid, h, "initial=default")
			h.StartsEmpty = true
			expect(engine.Invalid, h, "")
			expect(engine.Valid, h, "initial=inferred")

			faulty := oneByOne(t, append(c.healthy, c.last...))
			v := expect(engine.Invalid, faulty, "")
			require.Len(t, v.Findings, 1, "the first results are not blamed")
			require.Contains(t, v.Findings[0].Ops, int32(len(faulty.Operations)-1))
		})
	}
}

// A counter that only grows has never been negative.
func TestALostAddOfAGrowingCounter(t *testing.T) {
	v, err := gCounter.Run(oneByOne(t, []string{"add 5 nil", "read nil 2"}), Options{})
	require.NoError(t, err)
	require.Equal(t, engine.Invalid, v.Outcome, v.Why)
}

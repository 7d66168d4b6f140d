package explain

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/generate"
	"github.com/tenet-go/tenet/linearizability/history"
)

// The history that Extract returns is in violation by itself. If the whole
// history appends an element that is read there, the extracted history appends
// it too.
func TestExtractStandsAlone(t *testing.T) {
	for _, name := range []string{"list", "set", "counter", "kv", "multi-register", "unordered-queue"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModel(t, name)
			wrong, smaller := 0, 0
			for seed := range sample.Of(uint64(400)) {
				o := generate.Options{Operations: 10 + int(seed%10), Clients: 3, Corrupt: 2, WholeReads: 1}
				h, err := generate.Random(rand.New(rand.NewPCG(seed, 7)), name, o)
				require.NoError(t, err)
				p := newProblem(t, m, h)
				if bruteForce(background, p) != engine.Invalid {
					continue
				}
				e, err := Explain(background, p, bruteForce, nil)
				require.NoError(t, err)
				verdict, err := certificate.CheckWitness(background, m, h, p.Index, e.Part, certificate.DefaultBudget)
				require.Equal(t, certificate.Certified, verdict, "%v", err)
				alone, err := Extract(m, h, p.Index, e.Part)
				require.NoError(t, err)
				require.Equal(t, engine.Invalid, bruteForce(background, newProblem(t, beginning(t, m, e.Begins), alone)))
				wrong++
				if len(alone.Operations) <= len(h.Operations)/2 {
					smaller++
				}
				if name == "list" {
					requireKnown(t, h, alone, e.Part.Cut)
				}
			}
			require.Greater(t, wrong, sample.Of(40))
			require.Greater(t, smaller, wrong/2)
		})
	}
}

// requireKnown checks the elements read in a part. If the whole history
// appended such an element before the cut, the part must append it too.
func requireKnown(t *testing.T, whole, part *history.History, cut int64) {
	t.Helper()
	appended := func(h *history.History) map[history.Value]bool {
		values := map[history.Value]bool{}
		for _, op := range h.Operations {
			if op.F == "append" && op.Status != history.Fail && op.Call <= cut {
				values[op.Input] = true
			}
		}
		return values
	}
	before, left := appended(whole), appended(part)
	for _, op := range part.Operations {
		if op.F != "read" {
			continue
		}
		for _, v := range op.Output.Elems() {
			require.True(t, left[v] || !before[v], "%v", v)
		}
	}
}

//go:build extended

package named

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestNamedNodesNeedNoOperator(t *testing.T) {
	for _, c := range []struct {
		service    string
		runs, deep int
	}{{"replicated", 1, 60}, {"lock", 1, 20}, {"kv-cluster", 0, 10}, {"placement", 0, 10}} {
		t.Run(c.service, func(t *testing.T) {
			if c.runs == 0 || sample.Full() {
				sample.Deep(t)
				c.runs = c.deep
			}
			search := sim.Search{Systems: []*sim.System{System}, Seed: sample.Seed(t), Runs: c.runs, Settings: map[string]string{"service": c.service}}
			totals := search.Run(t.Context())
			require.Nil(t, totals.Violation, "tenet simulate cluster --system named --set service=%s --seed %d", c.service, totals.Plan.Seed)
			require.Equal(t, c.runs, totals.Runs)
		})
	}
}

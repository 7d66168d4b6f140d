//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/services/store"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

var twice = describe("a transaction is run twice", store.WithRepeatedTransactions(store.ClusterDescription))

// TestProcesses has hardly any faults: tenet verify shard has them.
func TestProcesses(t *testing.T) {
	for _, c := range []struct {
		config faultrun.Config
		want   evidence.Outcome
		says   string
	}{
		{config, evidence.Holds, "are strictly serializable"},
		{twice, evidence.Violated, "strict serializability"},
	} {
		t.Run(c.config.Program, func(t *testing.T) {
			t.Parallel()
			c.config.Time = 100 * time.Millisecond
			r := faultruntest.Run(t.Context(), t, c.config, evidence.Options{Seed: 1})
			require.Equal(t, c.want, r.Outcome, r.Result)
			require.Contains(t, r.Result, c.says)
		})
	}
}

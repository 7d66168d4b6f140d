//go:build extended

package named

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestNeighborsStayApart(t *testing.T) {
	search := sim.Search{Systems: []*sim.System{Neighbors}, Seed: sample.Seed(t), Runs: 30}
	rerun := "tenet simulate cluster --system neighbors"
	if !sample.Full() {
		search.Runs, search.Settings = 1, map[string]string{"service": "replicated"}
		rerun += " --set service=replicated"
	}
	totals := search.Run(t.Context())
	require.Nil(t, totals.Violation, "%s --seed %d", rerun, totals.Plan.Seed)
	require.Equal(t, search.Runs, totals.Runs)
}

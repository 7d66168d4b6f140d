//go:build extended

package synod

import (
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestInProcess(t *testing.T) {
	sample.Deep(t)
	servicetest.InProcess(t, Description)
}

// TestSimulated runs the scenarios that lose no disk, and ask nothing of a runtime.
func TestSimulated(t *testing.T) {
	sample.Deep(t)
	system, first := hosted.System(Description), sample.Seed(t)
	for _, scenario := range []string{sim.PlannedFaults, "turmoil"} {
		search := sim.Search{Systems: []*sim.System{system}, Settings: service.Settings{"scenario": scenario}}
		for seed := first; seed < first+4; seed++ {
			_, plan := search.Draw(seed)
			require.Nil(t, system.Run(plan, nil).Violation, "seed %d of %s", seed, scenario)
		}
	}
}

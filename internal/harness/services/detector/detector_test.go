//go:build extended

package detector

import (
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSimulated(t *testing.T) { servicetest.Simulated(t, System) }
func TestInProcess(t *testing.T) { servicetest.InProcess(t, Description) }

// Node 1 lists nodes that have left as dead, so their entries in its files are not those
// of former peers.
func TestMissedDepartureIsNoLeak(t *testing.T) {
	for name, seed := range map[string]uint64{"a lost announcement": 782599399, "a crash soon after departures": 28} {
		search := sim.Search{Systems: []*sim.System{System}, Settings: map[string]string{"scenario": "churn"}}
		_, plan := search.Draw(seed)
		require.Nil(t, System.Run(plan, nil).Violation, name)
	}
}

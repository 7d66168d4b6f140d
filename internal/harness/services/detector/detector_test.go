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

// In this run, node 1 misses the announcement that node 11 leaves. It lists node 11
// as dead, so the entry in its files is not one of a former peer.
func TestMissedDepartureIsNoLeak(t *testing.T) {
	search := sim.Search{Systems: []*sim.System{System}, Settings: map[string]string{"scenario": "churn"}}
	_, plan := search.Draw(782599399)
	require.Nil(t, System.Run(plan, nil).Violation)
}

//go:build extended

package coordinator

import (
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/internal/harness/sim"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSimulated(t *testing.T) { servicetest.Simulated(t, System) }
func TestInProcess(t *testing.T) { servicetest.InProcess(t, Description) }

func TestTrustInAFormerPrimaryBreaksAtomicity(t *testing.T) {
	if testing.Short() {
		t.Skip("the simulator has no parallel goroutines for the race detector: run it without -short")
	}
	d := *Description
	d.Start = func(p *service.Process) (service.Node, error) {
		return startWith(resource{process: p, trustsAnyServer: true})
	}
	s := *System
	s.Description = &d
	s.New = func(world *sim.World) sim.Service { return simulate(world, d) }
	search := &sim.Search{Systems: []*sim.System{&s}, Settings: service.Settings{"scenario": "turmoil"}}
	require.NoError(t, search.Check())
	for seed := range uint64(50) {
		_, plan := search.Draw(seed)
		v := s.Run(plan, nil).Violation
		if v == nil {
			continue
		}
		t.Logf("seed %d: %s", seed, v.Message)
		require.Nil(t, System.Run(plan, nil).Violation, "the plan fails without the bug too")
		// The bug may also just leave a transaction undecided.
		if v.Property == atomicity {
			return
		}
	}
	t.Fatal("no run has found the bug")
}

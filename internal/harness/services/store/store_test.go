//go:build extended

package store

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var systems = []*sim.System{ShardSystem, ClusterSystem, PlacementSystem}

func TestSimulated(t *testing.T) {
	for _, s := range systems {
		t.Run(s.Name, func(t *testing.T) { servicetest.Simulated(t, s) })
	}
}

func TestInProcess(t *testing.T) {
	for i, s := range systems {
		t.Run(s.Name, func(t *testing.T) {
			if sample.Seed(t)%uint64(len(systems)) != uint64(i) {
				sample.Deep(t)
			}
			servicetest.InProcess(t, s.Description)
		})
	}
}

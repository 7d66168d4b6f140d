//go:build extended

package systems

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The second run writes a log, which must not change it either.
func TestTheSameSeedGivesTheSameTrace(t *testing.T) {
	runs := uint64(1)
	if sample.Full() {
		runs = 8
	}
	for i, system := range All() {
		t.Run(system.Name, func(t *testing.T) {
			if !sample.Has(i) {
				sample.Deep(t)
			}
			traces := map[uint64]bool{}
			for i := range runs {
				plan := system.Draw(sample.Seed(t) + i)
				first := system.Run(plan, nil)
				require.Nil(t, first.Violation, "seed %d", plan.Seed)
				require.Equal(t, first, system.Run(plan, io.Discard), "seed %d", plan.Seed)
				if plan.Scenario() == sim.PlannedFaults { // a scenario may not apply, and then makes no call
					require.Positive(t, first.Succeeded)
					require.False(t, traces[first.Trace], "two seeds have one trace")
					traces[first.Trace] = true
				}
			}
		})
	}
}

// BenchmarkLightLoad reports how much faster than real time three Raft nodes
// run, with about 10 operations a second and no faults. Run it with -cpu 1.
func BenchmarkLightLoad(b *testing.B) {
	plan, virtual := sim.Plan{System: ledger.System.Name, Duration: time.Minute}, time.Duration(0)
	for b.Loop() {
		plan.Seed++
		r := ledger.System.Run(plan, nil)
		require.Nil(b, r.Violation)
		virtual += r.Elapsed
	}
	b.ReportMetric(virtual.Seconds()/b.Elapsed().Seconds(), "x-real-time")
}

package fuzz

import (
	"slices"
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/machine"
)

// FuzzCluster simulates whole nodes. The seed draws the settings and the order of
// goroutines, and each five bytes are a fault: kind, start, length, node, mark.
func FuzzCluster(f *testing.F) {
	f.Add(uint8(0), uint64(1), []byte{6, 100, 20, 0, 0, 9, 150, 40, 2, 0})
	f.Fuzz(func(t *testing.T, which uint8, seed uint64, faults []byte) {
		const unit, most = 20 * time.Millisecond, 40
		all := systems.All()
		system := all[int(which)%len(all)]
		plan, kinds, marks := system.Draw(seed), system.AllFaults(), system.AllMarks()
		plan.Duration, plan.Faults, plan.Settings["scenario"] = 256*unit, nil, sim.PlannedFaults
		for b := range slices.Chunk(faults[:5*min(len(faults)/5, most)], 5) {
			f := sim.Fault{
				Kind: kinds[int(b[0])%len(kinds)], At: time.Duration(b[1]) * unit, For: time.Duration(b[2]) * unit,
				Node: machine.NodeID(b[3] % 8), Seed: seed + uint64(b[3]),
			}
			if b[4] >= 128 {
				f.On = marks[int(b[4])%len(marks)]
			}
			plan.Faults = append(plan.Faults, f)
		}
		if v := system.Run(plan, nil).Violation; v != nil {
			t.Fatalf("%s: %v\n%s", system.Name, v, system.Describe(plan))
		}
	})
}

//go:build extended

package causaltest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

// TestSimulatedHistoriesCanFail: the checker of histories alone finds bugs in the
// workload of the ladder.
func TestSimulatedHistoriesCanFail(t *testing.T) {
	for name, bug := range map[string]evidence.Disguise{"reads ignore the session": withoutSessions(), "updates carry no dependencies": withoutDependencies()} {
		t.Run(name, func(t *testing.T) {
			system := func() *explore.System {
				s, err := Evidence().SimulatedSystem()
				require.NoError(t, err)
				evidence.Only(s, Consistent)
				s.Protocol = bug.Plant(s.Protocol)
				return s
			}
			totals, err := walk.Many(t.Context(), system, walk.Options{Seed: 1, Runs: 100, Workers: 1, CheckEvery: 20, Timing: Timing, AskEvery: AskEvery})
			require.NoError(t, err)
			require.NotNil(t, totals.Violation)
			require.Equal(t, Consistent, totals.Violation.Property)
			t.Logf("found in run %d", totals.Runs)
		})
	}
}

func TestConfigurationsAreChecked(t *testing.T) {
	put := []Op{{1, 1, Put, 1}}
	for want, c := range map[string]Config{
		"there are no nodes":           {Ops: put},
		"there are 0 operations":       {Nodes: 1},
		"operation 1 is":               {Nodes: 1, Ops: []Op{{1, 2, Put, 1}}},
		"expected 0 to 10":             {Nodes: 1, Ops: put, LogSize: 11},
		"unknown node 2":               {Nodes: 1, Ops: put, Dead: []machine.NodeID{2}},
		`unknown reachability goal ""`: {Nodes: 1, Ops: put, Reaches: []string{""}},
	} {
		_, err := System(c)
		require.ErrorContains(t, err, want)
	}
}

//go:build extended

package systems

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
)

func TestRunsThatOnceFailedHold(t *testing.T) {
	if testing.Short() {
		t.Skip("the simulator has no parallel goroutines for the race detector: run it without -short")
	}
	runs := []struct {
		name, system, scenario, tuning string
		seed                           uint64
	}{
		{"a twin cluster places a shard on other nodes", "placement", "wrong-disk", "default", 10019070},
		{"calls wait for as long as the TTL", "lock", "overload", "drawn", 241061017},
	}
	for _, run := range runs {
		t.Run(run.name, func(t *testing.T) {
			system, err := sim.Find(All(), run.system)
			require.NoError(t, err)
			settings := map[string]string{"scenario": run.scenario, "tuning": run.tuning}
			search := sim.Search{Systems: []*sim.System{system}, Settings: settings}
			_, plan := search.Draw(run.seed)
			require.Nil(t, system.Run(plan, nil).Violation)
		})
	}
}

func TestOnlyScenariosAvoidThrashingSessions(t *testing.T) {
	const seed = 763985266 // draws 3 sessions with 1 outstanding command
	system, err := sim.Find(All(), "lock")
	require.NoError(t, err)
	for _, test := range []struct {
		fixed                 map[string]string
		sessions, outstanding string
	}{
		{map[string]string{"scenario": sim.PlannedFaults}, "3", "1"},
		{map[string]string{"scenario": "addresses"}, "3", "4096"},
		{map[string]string{"scenario": "addresses", "outstanding": "4"}, "10000", "4"},
		{map[string]string{"scenario": "addresses", "outstanding": "1", "sessions": "3"}, "3", "1"},
	} {
		search := sim.Search{Systems: []*sim.System{system}, Settings: test.fixed}
		_, plan := search.Draw(seed)
		require.Equal(t, test.sessions, plan.Settings["sessions"], test.fixed)
		require.Equal(t, test.outstanding, plan.Settings["outstanding"], test.fixed)
	}
}

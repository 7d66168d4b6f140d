//go:build extended

package replicatedtest_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestSimulateSharesTheEntriesOfAnEntrySharer(t *testing.T) {
	t.Chdir(t.TempDir()) // for the saved plan
	correct := ticketSimulation(true, false)
	correct.Runs = 3
	replicatedtest.Simulate(t, correct)

	mistaken := ticketSimulation(true, true)
	report := verdictOf(t, func(t testing.TB) { replicatedtest.Simulate(t, mistaken) }).message
	require.Contains(t, report, "a ticket is issued twice")
	require.Contains(t, report, "shared-entries=", "a cluster has found it")
	require.Contains(t, replayed(t, mistaken, pasted(t, report)), "a ticket is issued twice")
}

const markSharedInUpgrade sched.Mark = "upgrade: commands share an entry"

// upgradeToSharing upgrades tickets from a version that shares no entries to version 1.
func upgradeToSharing(from uint64) replicatedtest.Upgrade[*tickets, *sharedTickets] {
	return replicatedtest.Upgrade[*tickets, *sharedTickets]{
		Old:        func() *tickets { return &tickets{version: from} },
		New:        func() *sharedTickets { return &sharedTickets{tickets{version: 1}} },
		OldCommand: func(*rand.Rand) string { return "draw" },
		OldState:   func(k *tickets) string { return fmt.Sprint(k.State) },
		NewState:   func(k *sharedTickets) string { return fmt.Sprint(k.State) },
		Runs:       2,
	}
}

func TestSimulateUpgradeSharesEntriesAfterTheActivation(t *testing.T) {
	u := upgradeToSharing(0)
	replicatedtest.SimulateUpgrade(t, u)

	search := sim.Search{Systems: []*sim.System{replicatedtest.ClusterOf(u)}, Seed: 1, Runs: 2}
	totals := search.Run(t.Context())
	require.Nil(t, totals.Violation)
	require.Positive(t, totals.Reached[markSharedInUpgrade])
}

func TestSimulateUpgradeRefusesToShareInTheVersionOfTheOldBuild(t *testing.T) {
	report := verdictOf(t, func(t testing.TB) { replicatedtest.SimulateUpgrade(t, upgradeToSharing(1)) }).message
	require.Contains(t, report, "SharedEntriesVersion returns 1, but the old build has version 1")
}

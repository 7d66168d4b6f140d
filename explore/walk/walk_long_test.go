//go:build extended

package walk

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
)

func TestCrashesLoseAndTear(t *testing.T) {
	lost := many(t, 3, 100, sound, Options{Runs: 20, Events: 500, Faults: []Fault{CrashInFlight, LostWrites}, EveryFault: true})
	require.Positive(t, lost.Faults[LostWrites])
	require.Zero(t, lost.Faults[TornWrites])
	torn := many(t, 3, 100, sound, Options{Runs: 20, Events: 500, Faults: []Fault{CrashInFlight, LostWrites, TornWrites}, EveryFault: true})
	require.Positive(t, torn.Faults[TornWrites])
}

func TestNetworksHaveTheirOwnFaults(t *testing.T) {
	for network, impossible := range map[explore.Network][]Fault{
		explore.Once:    {Duplication, LateDuplicate},
		explore.Ordered: {Duplication, LateDuplicate, Loss, Reordering, Cut},
	} {
		o := Options{Runs: 20, Events: 300, EveryFault: true}
		totals, err := Many(context.Background(), func() *explore.System {
			system := toySystem(3, 50, sound)
			system.Network = network
			return system
		}, o)
		require.NoError(t, err)
		require.Nil(t, totals.Violation)
		require.Positive(t, totals.Faults[PartitionOne])
		for _, f := range impossible {
			require.Zero(t, totals.Faults[f], "%v on a network that is %v", f, network)
		}
	}
}

//go:build extended

package replicated

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// An old copy of a folder knows nothing of the applications that began later.
func TestRepairedNodeDoesNotVoteInApplicationsWithoutData(t *testing.T) {
	for _, l := range logs {
		for _, repaired := range []bool{false, true} {
			log, err := l.log(new(Config).logConfig(host.Identity{Node: 1, Nodes: []machine.NodeID{1, 2, 3}, Repaired: repaired}))
			require.NoError(t, err)
			node := log.Recover(1, log.Empty(1), &machine.Output{})
			require.Equal(t, repaired, node.(interface{ Repairing() bool }).Repairing(), l.name)
		}
	}
}

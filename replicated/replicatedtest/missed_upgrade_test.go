//go:build extended

package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// Node 3 is down during a command, and during a later rolling restart. Then it
// executes that command differently, as a node that has missed an upgrade does.
// The others resume from their databases, and so never execute it again.
func TestAWrongResultOfANodeThatMissedARollingRestartIsFound(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		count(t, c.Node(1), 1, "")
		c.Stop(3)
		count(t, c.Node(1), 1, "")
		for id := machine.NodeID(1); id <= 2; id++ {
			c.Stop(id)
			c.Start(id)
			time.Sleep(5 * time.Second) // virtual
		}

		all[3].committed.count += 100
		c.Start(3)
		require.ErrorIs(t, c.Node(3).Wait(limited(t, 30*time.Second)), replicated.ErrDiverged)
		c.Crash(3)
		requireCount(t, c, 1, 2)
	})
}

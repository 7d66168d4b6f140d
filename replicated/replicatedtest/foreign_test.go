//go:build extended

package replicatedtest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The other cluster has the same name, origin and group ID, and a node 3 too.
func TestANewNodeKeepsTheDatabaseOfAnotherCluster(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		config, foreign := c.ConfigOf(3), &database{}
		config.Folder, config.Network, config.Peers = disktest.New(9).Folder(), c.Network.Host("other"), replicated.Peers{3: "other:7000"}
		other, err := replicated.Start(t.Context(), foreign, config)
		require.NoError(t, err)
		count(t, other, 5, "")
		require.NoError(t, other.Close(t.Context()))
		requireRefused := func() {
			t.Helper()
			c.Crash(4)
			_, err := replicated.Start(t.Context(), foreign, c.ConfigOf(4))
			require.ErrorIs(t, err, replicated.ErrDatabase)
			require.ErrorContains(t, err, "not a known replica of group 1 in this cluster")
			require.Zero(t, foreign.restores)
		}

		count(t, c.Node(1), 1, "")
		c.Crash(3)
		member := c.Join()
		requireRefused()

		all[4].committed = all[3].committed
		c.Start(4) // records that the predecessor's database is to be replaced
		requireRefused()

		c.Start(4)
		require.NoError(t, c.Node(1).Add(soon(t), member))
		requireCount(t, c, 4, 1)
		requireRefused()
	})
}

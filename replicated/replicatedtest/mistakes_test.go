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

func TestAMistypedAddressCanBeCorrected(t *testing.T) {
	for name, add := range map[string]func(*testing.T, *replicated.Node, replicated.Member) error{
		"Add": func(t *testing.T, n *replicated.Node, m replicated.Member) error {
			return n.Add(limited(t, 10*time.Second), m)
		},
		"Change": func(t *testing.T, n *replicated.Node, m replicated.Member) error {
			return n.Change(limited(t, 10*time.Second), replicated.Member{ID: 1}, replicated.Member{ID: 2}, replicated.Member{ID: 3}, m)
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
				require.Error(t, add(t, c.Node(1), replicated.Member{ID: 4, Address: "node4:7001"}))
				m := c.Join()
				require.NoError(t, add(t, c.Node(1), m))
				countTo(t, c.Node(m.ID), 2)
				require.Contains(t, c.Node(c.Leader()).Members(), m)
			})
		})
	}
}

// Without the two new nodes, the new members have no majority.
func TestMistypedAddressesOfAMajorityCanBeCorrected(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		stays := replicated.Member{ID: 1}
		require.Error(t, c.Node(1).Change(limited(t, 10*time.Second), stays, replicated.Member{ID: 4, Address: "node4:7001"}, replicated.Member{ID: 5, Address: "node5:7001"}))
		require.NoError(t, c.Node(1).Change(limited(t, 10*time.Second), stays, c.Join(), c.Join()))
		countTo(t, c.Node(5), 2)
	})
}

func TestAMemberThatMissesTheCorrectionOfAnAddressCatchesUp(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		for _, id := range []machine.NodeID{4, 5} {
			require.NoError(t, c.Node(1).Add(soon(t), replicated.Member{ID: id, Kind: replicated.Learner, Address: replicatedtest.Host(id) + ":7001"}))
		}
		require.NoError(t, c.Node(1).Ready(soon(t)))
		c.Stop(1)
		require.NoError(t, c.Node(2).Change(limited(t, time.Minute), replicated.Member{ID: 1}, c.Join(), c.Join()))
		c.Crash(2)
		c.Crash(3)
		c.Start(1)
		countTo(t, c.Node(1), 2)
	})
}

func TestRecoverRefusesANodeThatLacksTheData(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, log replicated.Log) {
		joined := c.Join().ID
		c.Stop(joined)
		require.ErrorContains(t, replicated.Recover(replicated.Config{Folder: c.Disk(joined).Folder(), Log: log}), "has not received its data")

		config := replicated.Config{Folder: c.Disk(3).Folder(), Log: log, SegmentBytes: 1 << 16}
		require.NoError(t, c.Node(3).Ready(soon(t)))
		c.Stop(3)
		require.NoError(t, replicated.Repair(config))
		require.ErrorContains(t, replicated.Recover(config), "the repair of node 3 is unfinished")
		c.Start(3)
		for ctx := soon(t); c.Node(3).Ready(ctx) != nil; time.Sleep(100 * time.Millisecond) { // virtual
			require.NoError(t, ctx.Err())
		}
		c.Stop(3)
		require.NoError(t, replicated.Recover(config))
	})
}

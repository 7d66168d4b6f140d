//go:build extended

package replicatedtest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// After a restart, node 1 knows only its checkpoint to be committed, and can
// commit nothing more until node 3 has its state.
func TestSnapshotForAFollowerThatTheQuorumNeeds(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		count(t, c.Node(1), 1, "")
		commands := 1 + compactWithout(t, c, 3) + 2
		count(t, c.Node(1), 2, "")
		require.Zero(t, all[1].get(&all[1].snapshots)+all[2].get(&all[2].snapshots), "a node that is down needs no snapshot")
		c.Crash(2)
		c.Crash(1)
		c.Start(1)
		c.Start(3)
		requireCount(t, c, 3, commands)
		time.Sleep(time.Minute) // the snapshot is kept for a while, in case node 2 returns
		require.Equal(t, []int{1, 1}, []int{all[1].get(&all[1].snapshots), all[3].get(&all[3].restores)})
		for _, id := range []machine.NodeID{1, 3} {
			s, err := c.Node(id).Status()
			require.NoError(t, err)
			require.EqualValues(t, len("tenet checkpoint\n"), s.SnapshotBytes, "the snapshot's disk space is freed")
		}
	})
}

// After a restart, the log commits all of its entries at once.
func TestReplayIsSplitIntoTransactions(t *testing.T) {
	config := replicatedtest.Config{App: func() rsm.StateMachine { return &database{} }, Nodes: 1}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		count(t, c.Node(1), 20, strings.Repeat(".", 1<<20))
		c.Crash(1)
		c.Start(1)
		requireCount(t, c, 1, 20)
		app := c.App(1).(*database)
		require.Equal(t, 16, app.get(&app.largest))
	})
}

func TestASnapshotOfAnOpenTransactionIsFreed(t *testing.T) {
	onDisk(t, time.Second, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		require.NoError(t, c.Node(1).Transfer(soon(t), 1))
		compactWithout(t, c, 3)
		c.Start(3)
		for range 100 {
			_, err := c.Node(1).Do(soon(t), "")
			require.NoError(t, err)
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(10 * time.Second)
		require.Equal(t, 1, all[3].get(&all[3].restores))
		s, err := c.Node(1).Status()
		require.NoError(t, err)
		require.EqualValues(t, len("tenet checkpoint\n"), s.SnapshotBytes)
	})
}

func TestAMajorityRefetchesItsDatabases(t *testing.T) {
	onDisk(t, 0, func(t *testing.T, c *replicatedtest.Cluster, all databases) {
		count(t, c.Node(1), 1, "")
		old := all[3].copyOf(&all[3].committed)
		count(t, c.Node(1), 1, pad)
		for id := range machine.NodeID(3) {
			c.Crash(id + 1)
		}
		all[1].broken, all[2], all[3] = "Snapshot", &database{}, &database{committed: old}
		c.Start(2)
		c.Start(3)
		require.Error(t, c.Node(3).Read(limited(t, 10*time.Second), func() {}))
		require.Contains(t, problemsOf(t, c.Node(3)), "no reachable member has applied the log")
		c.Start(1)
		require.Error(t, c.Node(3).Read(limited(t, 10*time.Second), func() {}))
		require.Contains(t, problemsOf(t, c.Node(3)), errDisk.Error())
		require.NoError(t, all[1].do("set", func() { all[1].broken = "" }))
		count(t, c.Node(2), 1, "")
		for id := range machine.NodeID(3) {
			requireCount(t, c, id+1, 3)
			require.NotContains(t, problemsOf(t, c.Node(id+1)), "database")
		}
	})
}

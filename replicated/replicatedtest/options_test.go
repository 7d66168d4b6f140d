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

func TestWitness(t *testing.T) {
	run(t, func(c *replicated.Config) { c.SnapshotBytes = 100 }, func(t *testing.T, c *replicatedtest.Cluster) {
		witness, client := c.Join(), c.Dial()
		witness.Kind = replicated.Witness
		joiner, early := c.Node(4), make(chan error, 1)
		ctx := limited(t, time.Minute)
		go func() { early <- joiner.Read(ctx, func() {}) }()
		// Other edits pass one that waits for the witness.
		c.Isolate(4)
		require.ErrorIs(t, client.Add(limited(t, 10*time.Second), witness), replicated.ErrNotApplied)
		require.NoError(t, client.Remove(soon(t), 3))
		c.Rejoin(4)
		require.NoError(t, client.Add(soon(t), witness))
		requireMembers(t, c, "1 2 witness-4")
		require.ErrorIs(t, <-early, replicated.ErrWitness, "a read from before the node joined")
		for i := range 5 {
			countTo(t, c.Node(4), i+1)
		}
		require.NoError(t, c.Agree(soon(t), total))
		require.NoError(t, c.Node(4).Ready(soon(t)))
		require.ErrorIs(t, c.Node(4).Read(soon(t), func() {}), replicated.ErrWitness)
		far := c.Network.Host("far")
		c.Network.Delay("far", replicatedtest.Host(c.Leader()), time.Hour, time.Hour)
		reader, err := replicated.Dial(soon(t), []string{witness.Address}, replicated.ClientConfig{Network: far})
		require.NoError(t, err)
		defer func() { require.NoError(t, reader.Close()) }()
		value, err := reader.Query(soon(t), "")
		require.NoError(t, err, "the other voter answers")
		require.Equal(t, "5", value)
		c.Crash(c.Leader())
		countTo(t, client, 6)
		app := c.App(4)
		c.Stop(4)
		require.Zero(t, total(app))
		require.ErrorContains(t, replicated.Recover(replicated.Config{Folder: c.Disk(4).Folder()}), "witness")
	})
}

func TestScenarioR07_LeaseReadsCostNoMessageAndEnd(t *testing.T) {
	for _, l := range logs {
		t.Run(l.name, func(t *testing.T) {
			run(t, func(c *replicated.Config) { c.Log, c.Leases = l.log, true }, func(t *testing.T, c *replicatedtest.Cluster) {
				id := c.Leader()
				leader, other := c.Node(id), c.Node(id%3+1)
				countTo(t, leader, 1)
				require.NoError(t, leader.Read(soon(t), func() {}))
				c.Isolate(id)
				require.NoError(t, leader.Read(soon(t), func() {}), "although no message arrives")
				time.Sleep(600 * time.Millisecond) // virtual: longer than a lease, shorter than it takes to step down
				require.Error(t, leader.Read(limited(t, time.Millisecond), func() {}))
				countTo(t, other, 2)
				require.Error(t, leader.Read(limited(t, time.Second), func() {}))
			})
		})
	}
}

func TestQuietClusterSendsNothingAndStillFailsOver(t *testing.T) {
	run(t, func(c *replicated.Config) { c.Quiet = true }, func(t *testing.T, c *replicatedtest.Cluster) {
		silent := func() {
			time.Sleep(20 * time.Second) // virtual
			before, _ := traffic(t, c)
			time.Sleep(20 * time.Second)
			after, _ := traffic(t, c)
			require.Equal(t, before, after)
		}
		countTo(t, c.Node(1), 1)
		silent()
		old := c.Leader()
		c.Crash(old)
		require.NotEqual(t, old, c.Leader(), "without any request")
		c.Start(old)
		silent()

		// A stall shows only when the leader has something to write.
		old = c.Leader()
		c.Disk(old).Stall("*/*")
		countTo(t, c.Node(old%3+1), 2)
		c.Disk(old).Resume()
		silent()
		require.NoError(t, c.Node(1).Add(soon(t), c.Join()))
		require.NoError(t, c.Agree(soon(t), total))
	})
}

func TestRepairedNodeWaitsForTheOthers(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, log replicated.Log) {
		leader := c.Leader()
		damaged, behind := followers(c)
		c.Crash(behind)
		countTo(t, c.Node(leader), 2)
		c.Crash(leader)
		c.Stop(damaged)
		c.Disk(damaged).Damage("log/00000001.wal", 0)
		folder := replicated.Config{Folder: c.Disk(damaged).Folder(), Log: log, SegmentBytes: 1 << 16}
		_, err := replicated.Inspect(folder)
		require.ErrorContains(t, err, "is corrupt")

		c.Disk(damaged).FailSync("log/*")
		require.Error(t, replicated.Repair(folder))
		c.Disk(damaged).Crash()
		folder.Folder = c.Disk(damaged).Folder()
		_, err = replicated.Inspect(folder)
		require.ErrorContains(t, err, "did not finish: run it again")
		require.NoError(t, replicated.Repair(folder))

		// These two are a majority, but neither has the second command.
		c.Start(damaged)
		c.Start(behind)
		_, err = c.Node(behind).Do(limited(t, 20*time.Second), "0")
		require.Error(t, err)
		require.ErrorContains(t, c.Node(damaged).Ready(soon(t)), "the node is being repaired")
		c.Start(leader)
		countTo(t, c.Node(damaged), 3)
		require.NoError(t, c.Agree(soon(t), total))
		c.Crash(leader)
		countTo(t, c.Node(damaged), 4)
	})
}

func TestNodeWithOtherSettingsSaysSo(t *testing.T) {
	const odd machine.NodeID = 3
	for want, mistake := range map[string]func(*replicated.Config){
		`node 3 has "log multipaxos`:   func(c *replicated.Config) { c.Log = replicated.MultiPaxos },
		`node 3 has "log raft, leases`: func(c *replicated.Config) { c.Leases = true },
		`members are [1 3] at node 3`:  func(c *replicated.Config) { delete(c.Peers, 2) },
	} {
		wrong := true
		run(t, func(c *replicated.Config) {
			if c.ID == odd && wrong {
				mistake(c)
			}
		}, func(t *testing.T, c *replicatedtest.Cluster) {
			_, err := c.Node(odd).Do(limited(t, 5*time.Second), "1")
			require.ErrorContains(t, err, want)
			require.ErrorContains(t, c.Node(odd).Ready(soon(t)), want)
			// It has stored nothing, so it may begin again.
			c.Stop(odd)
			wrong = false
			c.Start(odd)
			countTo(t, c.Node(odd), 1)
		})
	}
}

func TestNodeWithOtherInitialMembersSaysSo(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		countTo(t, c.Node(1), 1)
		c.Stop(3)
		c.Replace(3)
		odd := c.ConfigOf(3)
		odd.ID, odd.Peers = 4, replicated.Peers{1: odd.Peers[1], 4: odd.Peers[3]}
		s, err := replicated.Open(odd)
		require.NoError(t, err)
		require.ErrorContains(t, s.Host().AwaitCluster(soon(t)), "nodes [1] have data, and were not created together with this node")
		require.NoError(t, s.Close())
	})
}

// An operator goes on to the next node when this one is ready. On Multi-Paxos, a node
// that has joined learns only from the log that it has lost its seat.
func TestRepairedNodeIsReadyOnlyWhenItVotes(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, log replicated.Log) {
		require.NoError(t, c.Node(1).Add(soon(t), c.Join()))
		require.NoError(t, c.Node(1).Transfer(soon(t), 1))
		c.Stop(4)
		require.NoError(t, replicated.Repair(replicated.Config{Folder: c.Disk(4).Folder(), Log: log, SegmentBytes: 1 << 16}))
		c.Network.Delay(replicatedtest.Host(1), replicatedtest.Host(4), 50*time.Millisecond, 50*time.Millisecond)
		c.Start(4)
		for ctx := soon(t); c.Node(4).Ready(ctx) != nil; time.Sleep(time.Millisecond) { // virtual
			require.NoError(t, ctx.Err())
		}
		s, err := c.Node(4).Status()
		require.NoError(t, err)
		require.False(t, s.Repairing)
	})
}

// The application starts long after its host has connected, so the leader is quiet again.
func TestRepairedJoinerWakesAQuietGroup(t *testing.T) {
	run(t, func(c *replicated.Config) { c.Quiet = true }, func(t *testing.T, c *replicatedtest.Cluster) {
		joiner := c.Join()
		require.NoError(t, c.Node(1).Add(soon(t), joiner))
		c.Stop(joiner.ID)
		require.NoError(t, replicated.Repair(c.ConfigOf(joiner.ID)))
		server, err := replicated.Open(c.ConfigOf(joiner.ID))
		require.NoError(t, err)
		defer func() { require.NoError(t, server.Close()) }()
		time.Sleep(20 * time.Second) // virtual
		node, err := server.Start(soon(t), 1, new(counter))
		require.NoError(t, err)
		time.Sleep(10 * time.Second)
		status, err := node.Status()
		require.NoError(t, err)
		require.False(t, status.Repairing)
	})
}

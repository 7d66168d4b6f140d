package raft_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

// These clusters are slow, but healthy.

// farAway is longer than the time between two heartbeats, and shorter than the lease.
const farAway = 250 * time.Millisecond

func TestDistantServerCatchesUp(t *testing.T) {
	for name, trims := range map[string]bool{"from the log": false, "from a snapshot": true} {
		t.Run(name, func(t *testing.T) {
			runOnBoth(t, func(c *cluster) {
				leader, followers := c.found(3)
				distant := followers[0]
				c.stop(distant)
				for range 8 {
					c.write(leader, strings.Repeat("x", 100<<10))
				}
				if trims {
					c.must(leader.Snapshot())
				}
				distant.distance.Store(int64(farAway))
				c.start(distant)
				pass(maxWait)
				require.Len(c, distant.fsm.words.all(), 8)
			})
		})
	}
}

func TestDistantServerBecomesAVoterUnderLoad(t *testing.T) {
	runOnBoth(t, func(c *cluster) {
		leader, _ := c.found(1)
		distant := c.plan("distant")
		distant.distance.Store(int64(farAway))
		c.start(distant)
		// This is 1.25 MiB in a second, and one RPC at a time carries 2 MiB.
		command := strings.Repeat("x", 64<<10)
		for i := range 160 {
			if i == 10 {
				leader.AddVoter(distant.ID, distant.Address, 0, 0)
			}
			leader.Apply([]byte(command), 0)
			pass(50 * time.Millisecond)
		}
		c.requireVoters(leader, distant)
	})
}

func TestMembersChangeOnSlowDisks(t *testing.T) {
	const slow = int64(3 * time.Second)
	t.Run("all", func(t *testing.T) {
		run(t, func(c *cluster) {
			leader, followers := c.found(3)
			for _, s := range c.servers {
				s.store.syncTime.Store(slow)
			}
			c.must(leader.RemoveServer(followers[0].ID, 0, 0))
			c.must(leader.AddVoter(followers[0].ID, followers[0].Address, 0, 0))
			pass(maxWait)
			c.requireVoters(c.servers...)
		})
	})
	t.Run("a voter that remains", func(t *testing.T) {
		run(t, func(c *cluster) {
			leader, followers := c.found(3)
			followers[1].store.syncTime.Store(slow)
			c.must(leader.RemoveServer(followers[0].ID, 0, 0))
			c.requireVoters(leader, followers[1])
		})
	})
	t.Run("a new voter", func(t *testing.T) {
		run(t, func(c *cluster) {
			leader, _ := c.found(3)
			added := c.plan("slow")
			added.store.syncTime.Store(slow)
			c.start(added)
			c.must(leader.AddVoter(added.ID, added.Address, 0, 0))
			pass(maxWait)
			c.requireVoters(c.servers...)
		})
	})
}

// The observer needs longer for a failed heartbeat than the leader for the next one.
func TestSlowObserverOfFailedHeartbeatsMayCallTheServer(t *testing.T) {
	run(t, func(c *cluster) {
		leader, followers := c.found(3)
		failures := make(chan raft.Observation)
		leader.api.(*raft.Raft).RegisterObserver(raft.NewObserver(failures, true, func(o *raft.Observation) bool {
			_, failed := o.Data.(raft.FailedHeartbeatObservation)
			return failed
		}))
		c.stop(followers[0])
		for range 30 {
			<-failures
			pass(5 * time.Second)
			c.must(leader.Barrier(0))
		}
	})
}

// Many programs set short timeouts in their tests, and run them on real disks.
func TestElectionOnSlowDisks(t *testing.T) {
	const timeout = 50 * time.Millisecond
	elect := func(c *cluster, voters int, syncTime time.Duration) {
		c.configure = func(config *raft.Config) {
			config.HeartbeatTimeout = timeout
			config.ElectionTimeout = timeout
			config.LeaderLeaseTimeout = timeout
		}
		c.found(voters)
		c.stop(c.servers...)
		for _, s := range c.servers {
			s.store.syncTime.Store(int64(syncTime))
		}
		c.start(c.servers...)
		c.write(c.settle(), "a")
	}
	runOnBoth(t, func(c *cluster) { elect(c, 1, 2*timeout) })
	run(t, func(c *cluster) { elect(c, 3, timeout*7/10) })
}

func TestRollingRestartOfDistantServersWithStoresInMemory(t *testing.T) {
	for _, voters := range []int{2, 3, 5} {
		run(t, func(c *cluster) {
			leader, _ := c.found(voters)
			c.write(leader, "a")
			for _, s := range c.servers {
				s.distance.Store(int64(farAway))
				c.stop(s)
				s.wipe()
				c.start(s)
				// The leader may find it first.
				if err := c.wait(s.BootstrapCluster(configurationOf(c.servers...))); err != nil {
					require.ErrorIs(c, err, raft.ErrCantBootstrap)
				}
				c.settle()
				c.requireState(c.servers, "a")
			}
		})
	}
}

func TestLeadershipTransferToADistantServer(t *testing.T) {
	for distance := 110 * time.Millisecond; distance <= farAway; distance += 35 * time.Millisecond {
		run(t, func(c *cluster) {
			leader, followers := c.found(3)
			distant := followers[0]
			distant.distance.Store(int64(distance))
			pass(time.Second)
			c.must(leader.LeadershipTransferToServer(distant.ID, distant.Address))
			require.Same(c, distant, c.settle())
		})
	}
}

func TestSnapshotThatAServerCannotStoreIsRarelyRepeated(t *testing.T) {
	run(t, func(c *cluster) {
		leader, followers := c.found(3)
		full := followers[0]
		c.stop(full)
		c.write(leader, "a", "b", "c", "d")
		c.must(leader.Snapshot())
		full.snapshots.failing.Store(true)
		c.start(full)
		pass(time.Minute)
		require.Positive(c, full.snapshots.failures.Load())
		require.Less(c, full.snapshots.failures.Load(), int64(20))

		full.snapshots.failing.Store(false)
		pass(settleTime)
		c.requireState(c.servers, "a b c d")
	})
}

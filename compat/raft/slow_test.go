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

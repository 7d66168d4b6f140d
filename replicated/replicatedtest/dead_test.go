package replicatedtest_test

import (
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

const deadAfter = 10 * time.Second

// withSpare runs f on three voters, of which node 1 leads, and the learner 4.
func withSpare(t *testing.T, f func(*testing.T, *replicatedtest.Cluster)) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "quiet": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			run(t, func(c *replicated.Config) {
				c.Log, c.Quiet, c.ReplaceDead, c.SegmentBytes = log, name == "quiet", deadAfter, 1<<16
			}, func(t *testing.T, c *replicatedtest.Cluster) {
				spare := c.Join()
				spare.Kind = replicated.Learner
				require.NoError(t, c.Node(1).Add(soon(t), spare))
				require.NoError(t, c.Node(1).Transfer(soon(t), 1))
				f(t, c)
			})
		})
	}
}

// expectAfter sleeps in virtual time, and then checks the members.
func expectAfter(t *testing.T, c *replicatedtest.Cluster, d time.Duration, members string) {
	t.Helper()
	time.Sleep(d)
	requireMembers(t, c, members)
}

func TestDeadVoterIsReplacedAndReturnsAsASpare(t *testing.T) {
	withSpare(t, func(t *testing.T, c *replicatedtest.Cluster) {
		for range 2 { // it flaps
			c.Crash(3)
			time.Sleep(deadAfter / 2) // virtual
			c.Start(3)
			expectAfter(t, c, deadAfter/2, "1 2 3 learner-4")
		}
		c.Crash(3)
		expectAfter(t, c, 2*deadAfter, "1 2 learner-3 4")
		c.Crash(1) // the leader: the cluster tolerates a failure again
		countTo(t, c.Node(2), 1)
		expectAfter(t, c, 2*deadAfter, "1 2 learner-3 4") // no spare is alive
		c.Start(3)
		expectAfter(t, c, 2*deadAfter, "learner-1 2 3 4")
	})
}

func TestSpareIsFoundAtItsConfiguredAddress(t *testing.T) {
	moved := replicated.Peers{}
	run(t, func(c *replicated.Config) {
		c.ReplaceDead = deadAfter
		maps.Copy(c.Peers, moved)
	}, func(t *testing.T, c *replicatedtest.Cluster) {
		moved[4] = c.Join().Address
		require.NoError(t, c.Node(1).Add(soon(t), replicated.Member{ID: 4, Kind: replicated.Learner, Address: "former:1"}))
		for id := range machine.NodeID(3) {
			c.Stop(id + 1)
			c.Start(id + 1)
		}
		c.Crash(3)
		expectAfter(t, c, 3*deadAfter, "1 2 learner-3 4")
	})
}

func TestLearnerThatHasDivergedIsNoSpare(t *testing.T) {
	run(t, func(c *replicated.Config) { c.ReplaceDead, c.TolerateDivergence = deadAfter, true }, func(t *testing.T, c *replicatedtest.Cluster) {
		spare := c.Join()
		spare.Kind, c.App(spare.ID).(*counter).value = replicated.Learner, 100
		require.NoError(t, c.Node(1).Add(soon(t), spare))
		countTo(t, c.Node(1), 1)
		time.Sleep(deadAfter) // virtual
		c.Crash(3)
		expectAfter(t, c, 3*deadAfter, "1 2 3 learner-4")
	})
}

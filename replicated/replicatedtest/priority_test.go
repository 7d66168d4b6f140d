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

// withPriorities runs f on nodes with the priorities 0, 1 and 2. Node 1 leads.
func withPriorities(t *testing.T, f func(*testing.T, *replicatedtest.Cluster)) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "quiet": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) {
			run(t, func(c *replicated.Config) {
				c.Log, c.Quiet, c.Priority = log, name == "quiet", uint(c.ID-1)
			}, func(t *testing.T, c *replicatedtest.Cluster) {
				require.NoError(t, c.Node(1).Transfer(soon(t), 1))
				f(t, c)
			})
		})
	}
}

// leadsAfter sleeps in virtual time, checks the leader, and returns the term.
func leadsAfter(t *testing.T, c *replicatedtest.Cluster, d time.Duration, want machine.NodeID) uint64 {
	t.Helper()
	time.Sleep(d)
	s, err := c.Node(1).Status()
	require.NoError(t, err)
	require.Equal(t, want, s.Leader)
	return s.Term
}

func TestTheHighestPriorityLeadsAndStays(t *testing.T) {
	withPriorities(t, func(t *testing.T, c *replicatedtest.Cluster) {
		term := leadsAfter(t, c, 40*time.Second, 3)
		require.Equal(t, term, leadsAfter(t, c, 45*time.Second, 3))
	})
}

func TestAPreferredNodeLeadsOnlyOnceItKeepsUp(t *testing.T) {
	withPriorities(t, func(t *testing.T, c *replicatedtest.Cluster) {
		c.Disk(3).Stall("*")
		countTo(t, c.Node(1), 1)
		term := leadsAfter(t, c, 15*time.Second, 2)
		leadsAfter(t, c, 15*time.Second, 2)
		c.Disk(3).Resume()
		require.Equal(t, term, leadsAfter(t, c, 8*time.Second, 2))
		leadsAfter(t, c, 7*time.Second, 3)

		require.NoError(t, c.Node(1).Transfer(soon(t), 2))
		leadsAfter(t, c, 15*time.Second, 2) // the second request waits twice as long
		leadsAfter(t, c, 10*time.Second, 3)
	})
}

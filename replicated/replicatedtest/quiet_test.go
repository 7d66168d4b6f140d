//go:build extended

package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm/replog"
)

// wrappedRaft is a log as a user might write it, to observe the steps of Raft.
type wrappedRaft struct{ *raft.Protocol }

func (p wrappedRaft) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	node := p.Protocol.Recover(id, storage, out).(*raft.Node)
	return struct{ *raft.Node }{node}
}

func TestAQuietGroupOfWrappedMachinesReplacesAStalledLeader(t *testing.T) {
	configure := func(c *replicated.Config) {
		c.Quiet = true
		c.ElectionTimeout = 300 * time.Millisecond
		c.Log = func(config replicated.LogConfig) (replog.Protocol, error) {
			protocol, err := replicated.Raft(config)
			if err != nil {
				return nil, err
			}
			return wrappedRaft{protocol.(*raft.Protocol)}, nil
		}
	}
	run(t, configure, stallTheQuietLeader)
}

func stallTheQuietLeader(t *testing.T, c *replicatedtest.Cluster) {
	const settle = 30 * time.Second // virtual
	countTo(t, c.Node(1), 1)
	time.Sleep(settle)
	old := c.Leader()
	follower, _ := followers(c)

	c.Disk(old).Stall("*/*")
	defer c.Disk(old).Resume()
	countTo(t, c.Node(old), 2) // the followers are a majority
	time.Sleep(settle)
	next, _ := c.Node(follower).Leader()
	require.NotZero(t, next)
	require.NotEqual(t, old, next)

	c.Disk(old).Resume()
	time.Sleep(settle)
	before, _ := traffic(t, c)
	time.Sleep(settle)
	after, _ := traffic(t, c)
	require.Equal(t, before, after, "the group is quiet again")
	countTo(t, c.Node(old), 3)
}

func TestAQuietGroupKeepsItsLeaderUntilStallTimeout(t *testing.T) {
	for _, leases := range []bool{false, true} {
		configure := func(c *replicated.Config) {
			c.Quiet = true
			c.StallTimeout = time.Minute
			c.Leases = leases
		}
		run(t, configure, func(t *testing.T, c *replicatedtest.Cluster) {
			countTo(t, c.Node(1), 1)
			follower, _ := followers(c)
			leader, before := c.Node(c.Leader()).Leader()

			c.Disk(leader).Stall("*/*")
			defer c.Disk(leader).Resume()
			countTo(t, c.Node(leader), 2)
			time.Sleep(50 * time.Second) // virtual
			_, after := c.Node(follower).Leader()
			require.Equal(t, before, after, "the term")
		})
	}
}

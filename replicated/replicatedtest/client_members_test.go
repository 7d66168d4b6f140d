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

// dialOne returns a client that is given the address of one node.
func dialOne(t *testing.T, c *replicatedtest.Cluster, id machine.NodeID) *replicated.Client {
	t.Helper()
	client, err := replicated.Dial(soon(t), []string{replicatedtest.Host(id) + ":7000"}, replicated.ClientConfig{Network: c.Network.Host("client")})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, client.Close()) })
	return client
}

// awaitRemoval returns as soon as a node knows that it was removed. It still runs.
func awaitRemoval(t *testing.T, n *replicated.Node) {
	t.Helper()
	require.Eventually(t, func() bool {
		s, err := n.Status()
		return err == nil && s.Removed
	}, time.Minute, time.Millisecond) // virtual
}

func TestRemovedNodeNamesTheNewMembers(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		old := c.Leader()
		require.NoError(t, c.Node(old).Change(soon(t), c.Join(), c.Join(), c.Join()))
		awaitRemoval(t, c.Node(old))
		countTo(t, dialOne(t, c, old), 2)
	})
}

// The client's node learns that it was removed, but not who the members are. The
// only other node that the client knows is gone a moment later.
func TestClientAsksOthersWhenItsNodeIsRemoved(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		leader := c.Leader()
		lagging, _ := followers(c)
		c.Network.Cut("client", replicatedtest.Host(leader))
		client := dialOne(t, c, lagging)
		time.Sleep(2 * time.Second) // virtual: the client gives up following the leader
		c.Network.Heal("client", replicatedtest.Host(leader))

		c.Network.Cut(replicatedtest.Host(leader), replicatedtest.Host(lagging))
		require.NoError(t, c.Node(leader).Change(soon(t), replicated.Member{ID: leader}, c.Join(), c.Join()))
		c.Network.Reset(replicatedtest.Host(leader), replicatedtest.Host(lagging))
		c.Network.Heal(replicatedtest.Host(leader), replicatedtest.Host(lagging))
		awaitRemoval(t, c.Node(lagging))
		require.Len(t, c.Node(lagging).Members(), 3)
		require.EqualValues(t, 3, c.Node(lagging).Members()[2].ID, "the node has learned the new members")

		time.Sleep(20 * time.Millisecond) // virtual
		c.Crash(leader)
		countTo(t, client, 2)
	})
}

// A lease with a TTL of 10 s has 6.6 s for a renewal.
func TestClientLeavesALeaderWhoseDiskHangs(t *testing.T) {
	for _, deadline := range []time.Duration{50 * time.Millisecond, time.Minute} {
		run(t, func(*replicated.Config) {}, func(t *testing.T, c *replicatedtest.Cluster) {
			old, client := c.Leader(), c.Dial()
			call := func() error {
				_, err := client.Do(limited(t, deadline), "1")
				return err
			}
			time.Sleep(time.Second) // virtual: the client moves to the leader
			require.NoError(t, call())
			c.Disk(old).Stall("*")
			defer c.Disk(old).Resume()
			end := time.Now().Add(6600 * time.Millisecond)
			_ = call()                          // the followers may still commit it
			time.Sleep(2100 * time.Millisecond) // the leader pauses
			for call() != nil && time.Now().Before(end) {
				time.Sleep(10 * time.Millisecond)
			}
			require.Positive(t, time.Until(end))
		})
	}
}

func TestOpeningASessionIsNoFailedRequest(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		leader, client := c.Leader(), c.Dial()
		time.Sleep(time.Second) // virtual: the client moves to the leader
		before, err := c.Node(leader).Status()
		require.NoError(t, err)
		countTo(t, client, 1)
		after, err := c.Node(leader).Status()
		require.NoError(t, err)
		require.Equal(t, before.Requests.Failed, after.Requests.Failed)
	})
}

package replicatedtest_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// onEachLog runs f on three nodes that have counted to 1. Snapshots are frequent.
func onEachLog(t *testing.T, f func(*testing.T, *replicatedtest.Cluster, replicated.Log)) {
	for _, l := range logs {
		t.Run(l.name, func(t *testing.T) {
			run(t, func(c *replicated.Config) { c.Log, c.SnapshotBytes, c.SegmentBytes = l.log, 100, 1<<16 }, func(t *testing.T, c *replicatedtest.Cluster) {
				countTo(t, c.Node(1), 1)
				f(t, c, l.log)
			})
		})
	}
}

// soon returns a context that ends after a minute of virtual time.
func soon(t *testing.T) context.Context { return limited(t, time.Minute) }

// countTo adds 1 at a node or a client, and expects a result.
func countTo(t *testing.T, at interface {
	Do(context.Context, string) (string, error)
}, want int) {
	t.Helper()
	result, err := at.Do(soon(t), "1")
	require.NoError(t, err)
	require.Equal(t, fmt.Sprint(want), result)
}

// requireMembers expects a list such as "1 2 learner-4".
func requireMembers(t *testing.T, c *replicatedtest.Cluster, want string) {
	t.Helper()
	members, err := c.Dial().Members(soon(t))
	require.NoError(t, err)
	var words []string
	for _, m := range members {
		words = append(words, strings.TrimPrefix(fmt.Sprintf("%v-%d", m.Kind, m.ID), "voter-"))
	}
	require.Equal(t, want, strings.Join(words, " "))
}

func requireRemoved(t *testing.T, n *replicated.Node) {
	t.Helper()
	require.ErrorIs(t, n.Wait(soon(t)), replicated.ErrRemoved)
}

// followers returns the two of the first three nodes that do not lead.
func followers(c *replicatedtest.Cluster) (a, b machine.NodeID) {
	a = c.Leader()%3 + 1
	return a, a%3 + 1
}

func TestClientLeavesANodeThatKnowsNoLeader(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		c.Leader()
		waiting := c.Join() // it knows no leader, and is never added
		client, err := replicated.Dial(soon(t), []string{waiting.Address, "node1:7000"}, replicated.ClientConfig{Network: c.Network.Host("client")})
		require.NoError(t, err)
		defer func() { require.NoError(t, client.Close()) }()
		countTo(t, client, 1)
		require.ErrorContains(t, c.Node(waiting.ID).Ready(soon(t)), "not a member yet")
	})
}

func TestEditsDoNotUndoEachOther(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		four, five, six, client := c.Join(), c.Join(), c.Join(), c.Dial()
		six.Kind = replicated.Learner
		one, two, three := c.Node(1), c.Node(2), c.Node(3)
		var all sync.WaitGroup
		all.Go(func() { assert.NoError(t, one.Add(soon(t), four)) })
		all.Go(func() { assert.NoError(t, two.Add(soon(t), five)) })
		all.Go(func() { assert.NoError(t, client.Add(soon(t), six)) })
		all.Go(func() { assert.NoError(t, three.Remove(soon(t), 3)) })
		all.Go(func() { assert.NoError(t, one.Transfer(soon(t), 2)) })
		all.Wait()
		requireMembers(t, c, "1 2 4 5 learner-6")
		countTo(t, c.Node(6), 2)
		require.NoError(t, c.Agree(soon(t), total))
		require.ErrorContains(t, one.Transfer(soon(t), 6), "node 6 is a learner")
		require.NoError(t, c.Node(6).Promote(soon(t), 6))
		require.NoError(t, one.Transfer(soon(t), 6))
		require.Equal(t, machine.NodeID(6), c.Leader())
	})
}

func TestImpossibleEdits(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		client, ctx := c.Dial(), soon(t)
		require.NoError(t, client.Remove(ctx, 3))
		for want, err := range map[string]error{
			"there is no voter":                      client.Change(ctx),
			"expected each once":                     client.Change(ctx, replicated.Member{ID: 1}, replicated.Member{ID: 1}),
			"expected at most 64":                    client.Change(ctx, make([]replicated.Member, 65)...),
			"expected host:port":                     client.Add(ctx, replicated.Member{ID: 4}),
			"there is a node 0":                      client.Add(ctx, replicated.Member{Address: "a:1"}),
			"kind 200":                               client.Add(ctx, replicated.Member{ID: 4, Kind: 200, Address: "a:1"}),
			`voter 2 at "node2:7000" already exists`: client.Add(ctx, replicated.Member{ID: 2, Address: "a:1"}),
			"removed":                                client.Add(ctx, replicated.Member{ID: 3, Address: "a:1"}),
			"node 7 is not a member":                 client.Promote(ctx, 7),
			"node 8 is not a member":                 client.Transfer(ctx, 8),
		} {
			require.ErrorIs(t, err, replicated.ErrMembers, want)
			require.ErrorContains(t, err, want)
		}
		requireMembers(t, c, "1 2")
	})
}

func TestRepeatedEditWritesNothing(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		remove := func() uint64 {
			require.NoError(t, c.Node(1).Remove(soon(t), 3))
			time.Sleep(5 * time.Second) // virtual
			s, err := c.Node(1).Status()
			require.NoError(t, err)
			return s.Last
		}
		first := remove()
		require.Equal(t, first, remove())
	})
}

func TestRemovalThatWouldStopTheClusterWaits(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		down, up := followers(c)
		c.Crash(down)
		time.Sleep(10 * time.Second) // virtual
		err := c.Node(c.Leader()).Remove(limited(t, time.Second), up)
		require.ErrorContains(t, err, "would have no majority")
		countTo(t, c.Node(up), 2)
	})
}

func TestScenarioR30_NodeThatMissedItsRemovalStops(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		learner := c.Join()
		learner.Kind = replicated.Learner
		require.NoError(t, c.Node(1).Add(soon(t), learner))
		require.NoError(t, c.Agree(soon(t), total))
		for _, id := range []machine.NodeID{3, 4} {
			c.Stop(id)
			require.NoError(t, c.Node(1).Remove(soon(t), id))
		}
		for _, id := range []machine.NodeID{1, 2} {
			c.Crash(id)
			c.Start(id)
		}
		countTo(t, c.Node(1), 2)
		_, before := c.Node(1).Leader()
		for _, id := range []machine.NodeID{3, 4, 3} {
			c.Start(id)
			_, err := c.Node(id).Do(soon(t), "1")
			require.ErrorIs(t, err, replicated.ErrRemoved, "node %d", id)
			requireRemoved(t, c.Node(id))
			c.Stop(id)
		}
		_, after := c.Node(1).Leader()
		require.Equal(t, before, after)
	})
}

func TestScenarioR35_NodeFollowsALeaderThatItNeverHeardOf(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		c.Crash(3)
		require.NoError(t, c.Dial().Change(soon(t), replicated.Member{ID: 3}, c.Join(), c.Join()))
		countTo(t, c.Node(4), 2)
		for _, id := range []machine.NodeID{1, 2, 5} {
			c.Crash(id)
		}
		time.Sleep(10 * time.Second) // virtual: node 4 needs the vote of node 3
		c.Start(3)
		countTo(t, c.Node(3), 3)
	})
}

// The nodes that are left have never met the first folder of node 3.
func TestScenarioR34_EmptyDiskIsRefusedByLaterNodes(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		c.Crash(3)
		require.NoError(t, c.Dial().Change(soon(t), replicated.Member{ID: 3}, c.Join(), c.Join()))
		countTo(t, c.Node(4), 2)
		c.Crash(5)
		c.Replace(3)
		c.Start(3)
		_, err := c.Node(4).Do(limited(t, 20*time.Second), "1")
		require.Error(t, err)
		s, err := c.Node(4).Status()
		require.NoError(t, err)
		require.Contains(t, fmt.Sprint(s.Problems()), "node 3")
		require.ErrorIs(t, c.Node(3).Ready(soon(t)), replicated.ErrNoCluster)
	})
}

func TestBackupAndRecoveryAfterAChange(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, log replicated.Log) {
		require.NoError(t, c.Dial().Change(soon(t), c.Join(), c.Join()))
		var backup bytes.Buffer
		require.NoError(t, c.Node(4).Backup(soon(t), &backup))
		for id := range machine.NodeID(5) {
			c.Crash(id + 1)
		}
		four := replicated.Config{Folder: c.Disk(4).Folder()}
		left, err := replicated.Inspect(four)
		require.NoError(t, err)
		require.Contains(t, left.Groups[0].Members, replicated.MemberStatus{ID: 5, Kind: "voter", Address: "node5:7000"})
		require.NoError(t, replicated.Recover(four))
		c.Start(4)
		require.NoError(t, c.Node(4).Add(soon(t), c.Join()))
		countTo(t, c.Node(6), 2)
		requireMembers(t, c, "4 6")
		c.Crash(4)
		c.Crash(6)

		c.Replace(1)
		require.NoError(t, replicated.Restore(replicated.Config{
			ID: 1, Peers: replicated.Peers{1: "node1:7000"}, Log: log, Folder: c.Disk(1).Folder(), SegmentBytes: 1 << 16,
		}, &backup))
		c.Start(1)
		require.NoError(t, c.Node(1).Add(soon(t), c.Join()))
		countTo(t, c.Node(7), 2)
		requireMembers(t, c, "1 7")
	})
}

// The answer to an edit is lost when the follower at which it was made knows no
// leader, or knows that it was removed. It must ask again before it stops, unless
// it has lagged so much that it does not know whom to ask.
func TestFollowerLearnsTheOutcomeOfTheEditThatRemovesIt(t *testing.T) {
	onEachLog(t, func(t *testing.T, c *replicatedtest.Cluster, _ replicated.Log) {
		leader := c.Leader()
		follower, _ := followers(c)
		n, members, done := c.Node(follower), []replicated.Member{c.Join(), c.Join(), c.Join()}, make(chan error, 1)
		go func() { done <- n.Change(soon(t), members...) }()
		require.Eventually(t, func() bool {
			id, _ := n.Leader()
			return id == 0
		}, time.Minute, 50*time.Microsecond) // virtual
		c.Network.Reset(replicatedtest.Host(leader), replicatedtest.Host(follower))
		if err := <-done; err != nil {
			require.ErrorIs(t, err, replicated.ErrUnknown)
			require.NotContains(t, n.Members(), members[0], "it could have asked the new members: %v", err)
		}
	})
}

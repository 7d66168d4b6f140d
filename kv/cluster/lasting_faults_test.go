//go:build extended

package cluster

import (
	"context"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The faults of these tests never end. A call that needs only healthy nodes must succeed.

// placedWithFewPartitions is placed, and cheap to run for minutes.
func placedWithFewPartitions(c *Config) {
	placed(c)
	c.Eventual.Partitions = 8
}

// mapRoles grows the store to five nodes. It returns the voters of the shard map,
// with their leader first, and the two other nodes.
func (w *world) mapRoles() (voters, others []machine.NodeID) {
	w.growToFive()
	w.settle(1, 2, 3, 4, 5)
	leader, _ := w.at(1).Shards().Nodes()[0].Leader()
	voters = []machine.NodeID{leader}
	for _, m := range w.at(1).Shards().Layout().Members {
		switch {
		case m.Kind != replicated.Voter:
			others = append(others, m.ID)
		case m.ID != leader:
			voters = append(voters, m.ID)
		}
	}
	require.Len(w.t, others, 2)
	return voters, others
}

func (w *world) moveShard(key string, to ...machine.NodeID) {
	w.t.Helper()
	require.NoError(w.t, w.at(1).Shards().Move(within(w.t, time.Minute), key, to...))
}

func (w *world) cutBothWays(a, b machine.NodeID) {
	w.net.Cut(name(a), name(b))
	w.net.Cut(name(b), name(a))
}

func putText(t *testing.T, s kv.Source, key, value string, level ...kv.Consistency) {
	t.Helper()
	_, err := kv.In[string](s, "", level...).Put(within(t, 2*time.Minute), key, value)
	require.NoError(t, err)
}

func getOf(s kv.Source, key string, level ...kv.Consistency) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := kv.In[string](s, "", level...).Get(ctx, key)
		return err
	}
}

func putOf(s kv.Source, key string, level ...kv.Consistency) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := kv.In[string](s, "", level...).Put(ctx, key, "new")
		return err
	}
}

// requireServed makes a call every 2 s, with that deadline. Only the calls of the
// first 10 s may fail, while the fault is being detected.
func requireServed(t *testing.T, call func(context.Context) error) {
	t.Helper()
	for i := range 10 {
		ctx := within(t, 2*time.Second)
		err := call(ctx)
		if i >= 5 {
			require.NoError(t, err, "call %d", i+1)
		}
		<-ctx.Done()
	}
}

// withTwoShards has the key "a" on the voters of the map. The shard of "z" loses
// its majority if the other two nodes fail.
func withTwoShards(t *testing.T, test func(t *testing.T, w *world, voters, others []machine.NodeID)) {
	configure := func(c *Config) {
		placedWithFewPartitions(c)
		splitAtM(c)
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		voters, others := w.mapRoles()
		w.moveShard("a", voters...)
		w.moveShard("z", others[0], others[1], voters[0])
		putText(t, w.at(1), "a", "old")
		test(t, w, voters, others)
	})
}

func TestAFailedBackupLeavesAHealthyShardInService(t *testing.T) {
	withTwoShards(t, func(t *testing.T, w *world, voters, others []machine.NodeID) {
		w.crash(others[0])
		w.crash(others[1])
		s := w.at(voters[0])
		_, err := s.Backup(within(t, 5*time.Second), io.Discard)
		require.Error(t, err)
		requireServed(t, getOf(s, "a"))
		requireServed(t, putOf(s, "a"))
	})
}

func TestANewClientIsServedBesideALostShard(t *testing.T) {
	withTwoShards(t, func(t *testing.T, w *world, voters, others []machine.NodeID) {
		// A backup starts a new era, which the client has to learn.
		_, err := w.at(1).Backup(within(t, time.Minute), io.Discard)
		require.NoError(t, err)
		w.crash(others[0])
		w.crash(others[1])
		requireServed(t, getOf(w.client(nil, voters...), "a"))
	})
}

// The process of the node and its network stay alive.
func TestTheReplicasOnAHungDiskAreReplaced(t *testing.T) {
	configure := func(c *Config) {
		placedWithFewPartitions(c)
		c.ReplaceDead = 10 * time.Second
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		voters, others := w.mapRoles()
		s, hung := w.at(voters[0]), others[0]
		w.moveShard("k", hung, others[1], voters[0])
		w.settle(1, 2, 3, 4, 5)

		w.disks[hung].Stall("*")
		until(t, "the shard leaves the hung disk", func() bool {
			putText(t, s, "k", "v")
			return !slices.Contains(s.Shards().Layout().Shards[0].Nodes, hung)
		})
		w.crash(others[1])
		requireServed(t, putOf(s, "k"))
	})
}

// The client still reaches its node.
func TestAClientLeavesANodeThatIsCutFromItsPeers(t *testing.T) {
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		c := w.client(nil, 1)
		putText(t, c, "k", "v")
		putText(t, c, "k", "v", kv.Eventual)
		w.cutBothWays(1, 2)
		w.cutBothWays(1, 3)
		requireServed(t, getOf(c, "k", kv.Eventual))
		requireServed(t, putOf(c, "k", kv.Eventual))
		requireServed(t, getOf(c, "k"))
		requireServed(t, putOf(c, "k"))
	})
}

func TestAClientLeavesANodeWhoseDiskHangs(t *testing.T) {
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		c := w.client(nil, 1)
		putText(t, c, "k", "v")
		w.disks[1].Stall("*")
		requireServed(t, putOf(c, "k", kv.Eventual))
		requireServed(t, putOf(c, "k", kv.Causal))
		requireServed(t, putOf(c, "k"))
	})
}

// The node has no replica of the shard, but reaches all that have one.
func TestANodeFollowsASplitWithoutItsLinkToTheLeaderOfTheMap(t *testing.T) {
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		voters, others := w.mapRoles()
		leader, node := voters[0], others[1]
		w.moveShard("k", voters[1], voters[2], others[0])
		putText(t, w.at(node), "k", "v")

		w.cutBothWays(leader, node)
		require.NoError(t, w.at(leader).Shards().Split(within(t, time.Minute), "m"))
		requireServed(t, getOf(w.at(node), "k"))
	})
}

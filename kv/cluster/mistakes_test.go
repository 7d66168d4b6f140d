//go:build extended

package cluster

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

func TestAChangeWithAMistypedAddressCanBeCorrectedOrUndone(t *testing.T) {
	for _, then := range [][]Member{members(1, 2, 3, 4), members(1, 2, 3)} {
		simulate(t, 1, small, func(t *testing.T, w *world) {
			require.Error(t, w.at(1).Change(within(t, 5*time.Second), append(members(1, 2, 3), Member{ID: 4, Address: "node4:7001"})...))
			w.start(4)
			require.NoError(t, w.at(1).Change(within(t, time.Minute), then...))
			require.Len(t, w.at(1).Shards().Nodes()[0].Members(), len(then))
		})
	}
}

func TestANewNodeWithOtherSettingsBlocksOnlyItsOwnAddition(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		w.change = func(c *Config) { small(c); c.Eventual.Partitions = 2 }
		w.start(4)
		require.ErrorIs(t, w.at(1).Change(within(t, 5*time.Second), members(1, 2, 3, 4)...), replicated.ErrUnknown)
		require.NoError(t, w.at(1).Change(within(t, time.Minute), members(1, 2, 3)...))
	})
}

// The wrong address reaches the node too, as a temporary name would.
func TestAMistypedAddressCanBeCorrectedAfterThePolicyHasPromotedItsNode(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); placed(c); c.Zone = fmt.Sprint(max(c.ID, 2)) }, func(t *testing.T, w *world) {
		ctx, first := within(t, time.Hour), w.at(1).Shards().Nodes()[0]
		w.settle(1, 2, 3)
		w.start(4)
		w.net.Name("typo", name(4))
		require.NoError(t, w.at(1).Change(ctx, append(members(1, 2, 3), Member{ID: 4, Address: "typo:7000"})...))
		until(t, "node 4, the only one in its zone, votes", func() bool { return first.Members()[3].Kind == replicated.Voter })
		require.NoError(t, w.at(1).Change(ctx, members(1, 2, 3, 4)...))
		all, err := w.at(1).Members(ctx)
		require.NoError(t, err)
		require.Equal(t, members(1, 2, 3, 4), all)
	})
}

// The node that the first call has added does not count as one that would be lost.
func TestAReplacementCanBeRetriedInAStoreWithFewerNodesThanItsFactor(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); placed(c); c.ReplicationFactor = 4 }, func(t *testing.T, w *world) {
		ctx := within(t, time.Minute)
		require.NoError(t, w.at(1).Shards().Drain(ctx)) // so that the store is no longer static
		require.ErrorIs(t, w.at(1).Change(within(t, time.Second), members(1, 2, 4)...), replicated.ErrUnknown)
		w.start(4)
		require.NoError(t, w.at(1).Change(ctx, members(1, 2, 4)...))
		w.start(5)
		require.NoError(t, w.at(1).Change(ctx, members(1, 2, 4, 5)...))
		require.ErrorContains(t, w.at(1).Change(ctx, members(1, 2, 4)...), "the ReplicationFactor")
	})
}

func TestAnAdditionCanBeUndoneInAStoreWithFewerNodesThanItsFactor(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); placed(c); c.ReplicationFactor = 4 }, func(t *testing.T, w *world) {
		ctx := within(t, time.Minute)
		require.NoError(t, w.at(1).Shards().Drain(ctx)) // so that the store is no longer static
		w.start(4)
		require.NoError(t, w.at(1).first.Add(ctx, replicated.Member{ID: 4, Address: address(4), Kind: replicated.Learner})) // a Change that is interrupted
		w.settle(1)
		require.NoError(t, w.at(1).Change(ctx, members(1, 2, 3)...))
	})
}

func TestMistakesAreRefused(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		for says, mistake := range map[string]func(*Config){
			"ReadQuorum": func(c *Config) { c.Eventual.ReadQuorum = 4 },
			"Heartbeat":  func(c *Config) { c.Eventual.Heartbeat = -100 },
			"TxnTimeout": func(c *Config) { c.TxnTimeout = 2 },
			"split":      func(c *Config) { c.Splits = []string{"b", "a"} },
		} {
			c := w.config(4)
			c.Join, c.Peers = false, replicated.Peers{4: address(4)}
			mistake(&c)
			_, err := Start(t.Context(), c)
			require.ErrorContains(t, err, says)
			_, err = host.ReadIdentity(c.Folder)
			require.ErrorIs(t, err, fs.ErrNotExist, says)
		}

		require.ErrorContains(t, w.at(1).Change(t.Context(), members(0, 1, 2, 3)...), "change membership: invalid members: there is a node 0")
		require.ErrorIs(t, w.at(1).Shards().Nodes()[0].Backup(t.Context(), io.Discard), errors.ErrUnsupported)
		_, err := replicated.FetchBackup(t.Context(), address(1), replicated.ClientConfig{Network: w.net.Host("tool")}, io.Discard)
		require.ErrorContains(t, err, "one shard of a kv/cluster")

		w.crash(3)
		_, err = replicated.Start(t.Context(), kvclient.NewService(), w.config(3).Config)
		require.ErrorContains(t, err, "application is kv/shard in the data directory, but kv")

		w.change = func(c *Config) { small(c); c.Eventual.ReadQuorum = 1 }
		w.start(3)
		time.Sleep(5 * time.Second) // virtual
		s, err := w.at(1).Shards().Nodes()[0].Status()
		require.NoError(t, err)
		require.Len(t, s.Warnings, 1)
		require.Contains(t, s.Warnings[0], "ReadQuorum is 2 at node 1, but 1 at node 3")
	})
}

func TestANodeThatHasDivergedIsNotSentToRepair(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		// Earlier releases have stored this text, which suggests a repair.
		const stored = `replicated: node 3 has diverged: its result at log index 7 of group 1 differs from that of nodes [1 2]; ` +
			`fix the cause, delete the application's database on this node, and run "tenet node repair" (see docs/operate/failures.md)`
		require.NoError(t, w.at(3).server.Host().Quarantine(1, stored))
		w.crash(3)

		_, err := Start(t.Context(), w.config(3))
		require.ErrorIs(t, err, replicated.ErrDiverged)
		require.ErrorContains(t, err, "tenet node add --replace")
		require.NotContains(t, err.Error(), "tenet node repair")
	})
}

//go:build extended

package cluster

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	sharding "github.com/tenet-go/tenet/kv/shard"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestTheReplicasOfADeadNodeAreReplaced(t *testing.T) {
	simulate(t, 3, func(c *Config) { placed(c); c.ReplaceDead = 20 * time.Second }, func(t *testing.T, w *world) {
		ctx := within(t, time.Hour)
		fill(t, w.at(1), 50)
		w.settle(1, 2, 3)
		w.start(4)
		require.NoError(t, w.at(1).Change(ctx, memberList(1, 2, 3, 4)...))
		w.crash(2)
		until(t, "node 4 replaces node 2", func() bool {
			l := w.at(1).Shards().Layout()
			return !slices.Contains(l.Shards[0].Nodes, 2) && l.Retired == 0 && l.Members[1].Kind == replicated.Learner
		})
		w.crash(3)
		require.Len(t, everything(t, w.at(4)), 50, "nodes 1 and 4 are a majority")

		w.start(2)
		w.start(3)
		until(t, "node 2 destroys its old replica", func() bool {
			_, total := w.keysAt(1, 2, 3, 4)
			return total == 3*50 && w.at(2).Shards().Layout().Version == w.at(1).Shards().Layout().Version
		})
	})
}

func TestAHandoffToNodesThatAreDownIsAborted(t *testing.T) {
	simulate(t, 4, placed, func(t *testing.T, w *world) {
		ctx, s := within(t, time.Hour), w.at(1).Shards()
		w.settle(1, 2, 3)
		w.start(4)
		w.start(5)
		require.NoError(t, w.at(1).Change(ctx, memberList(1, 2, 3, 4, 5)...))
		w.crash(4)
		w.crash(5)
		defer bank(t, s)()
		before := s.Layout()
		require.ErrorIs(t, s.Move(within(t, 15*time.Second), "a", 1, 4, 5), replicated.ErrUnknown)
		w.settle(1)
		require.Equal(t, before.Shards, s.Layout().Shards)
		require.ErrorContains(t, s.Move(ctx, "a", 1, 2, 9), "node 9 is not a member")
		require.ErrorContains(t, s.Move(ctx, "a", 1), "got 1 nodes, expected 3")
		require.ErrorIs(t, s.Split(ctx, ""), replicated.ErrNotApplied)
	})
}

func TestAWatchFollowsItsKeysThroughHandoffs(t *testing.T) {
	simulate(t, 5, placed, func(t *testing.T, w *world) {
		ctx, s, remote := within(t, time.Hour), w.at(1).Shards(), w.dial()
		defer func() { require.NoError(t, remote.Close(ctx)) }()
		const rounds = 4
		var watchers sync.WaitGroup
		for _, at := range []*shard.Store{s, remote} {
			watchers.Go(func() {
				seen := map[string]uint64{}
				for change, err := range at.Strong().Watch(ctx, kv.Prefix(""), 0) {
					if !assert.NoError(t, err) { //nolint:testifylint // not the test's goroutine
						return
					}
					for _, p := range change.Pairs {
						seen[p.Key]++
						assert.Equal(t, seen[p.Key], p.Version)
					}
					if seen["a"] == rounds && seen["z"] == rounds {
						return
					}
				}
			})
		}
		time.Sleep(5 * time.Second) // virtual; the watches have begun
		for _, rearrange := range [rounds]func(context.Context, string) error{s.Split, s.Merge, s.Split, s.Merge} {
			_, err := s.Strong().Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("a", "1"), kv.Put("z", "1")}})
			require.NoError(t, err)
			require.NoError(t, rearrange(ctx, "m"))
		}
		watchers.Wait()
		w.settle(1)
		replicas := s.Replicas()
		require.Len(t, replicas, 2)
		require.Equal(t, sharding.Dropped, replicas[0].Phase)
	})
}

// A client whose map is older than a retired shard's grace period gets errors.
func TestANodeWithoutPowerDelaysTheMapOfAClientOnlyBriefly(t *testing.T) {
	const election = 200 * time.Millisecond
	simulate(t, 7, func(c *Config) { placed(c); c.ElectionTimeout = election }, func(t *testing.T, w *world) {
		ctx, s := within(t, time.Hour), w.at(1).Shards()
		w.start(4)
		require.NoError(t, w.at(1).Change(ctx, memberList(1, 2, 3, 4)...))
		require.NoError(t, s.Move(ctx, "a", 1, 2, 3))
		remote := w.dial()
		defer func() { require.NoError(t, remote.Close(ctx)) }()
		w.crash(4)
		for _, rearrange := range []func(context.Context, string) error{s.Split, s.Merge, s.Split, s.Merge} {
			require.NoError(t, rearrange(ctx, "m"))
			version := s.Layout().Version
			time.Sleep(5 * election) // virtual
			require.GreaterOrEqual(t, remote.Layout().Version, version)
		}
	})
}

// Callers such as package discovery give up for good after ErrClosed.
func TestACommitAtAShardThatIsDestroyedDoesNotReportAClosedStore(t *testing.T) {
	simulate(t, 8, func(c *Config) { placed(c); c.ElectionTimeout = 200 * time.Millisecond }, func(t *testing.T, w *world) {
		w.settle(1, 2, 3)
		ctx, remote := within(t, time.Hour), w.dial()
		defer func() { require.NoError(t, remote.Close(ctx)) }()
		put := func() error {
			_, err := remote.Strong().Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("a", "1")}})
			return err
		}
		require.NoError(t, put())
		w.net.Isolate("client")
		result := make(chan error, 1)
		go func() { result <- put() }()
		require.NoError(t, w.at(1).Shards().Split(ctx, "m"))
		w.settle(1, 2, 3)
		w.net.Rejoin("client")
		err := <-result
		require.ErrorIs(t, err, replicated.ErrUnknown)
		require.NotErrorIs(t, err, replicated.ErrClosed)
		require.NoError(t, put())
	})
}

func TestFailingTransfersDoNotBlockAShard(t *testing.T) {
	simulate(t, 1, func(c *Config) {
		c.Splits, c.ReplicationFactor, c.Region, c.LeaderRegion = nil, 3, name(c.ID), name(1)
	}, func(t *testing.T, w *world) {
		require.NoError(t, w.at(2).Shards().Move(within(t, time.Minute), "k", 1, 2, 3))
		for _, n := range w.at(2).Shards().Nodes() {
			require.NoError(t, n.Transfer(within(t, time.Minute), 2))
		}
		w.disks[1].Stall("*") // the preferred leader still sends its reports
		failed := 0
		for i := range 40 {
			ctx := within(t, 500*time.Millisecond)
			if _, err := kv.In[int](w.at(2), "").Put(ctx, "k", i); err != nil {
				failed++
			}
			<-ctx.Done() // in virtual time
		}
		require.Less(t, failed, 20, "most puts succeed")
	})
}

func starts(s *shard.Store) (keys []string) {
	for _, sh := range s.Layout().Shards {
		keys = append(keys, sh.Span.Key)
	}
	return keys
}

func TestClientsSeeNoErrorWhileShardsSplitMergeAndMove(t *testing.T) {
	simulate(t, 1, placed, func(t *testing.T, w *world) {
		ctx, s, remote := within(t, time.Hour), w.at(1).Shards(), w.dial()
		defer func() { require.NoError(t, remote.Close(ctx)) }()
		defer bank(t, s, w.at(2).Shards(), remote)()
		require.NoError(t, s.Split(ctx, "10"))
		require.NoError(t, s.Split(ctx, "05"))
		require.NoError(t, s.Split(ctx, "05"), "it can be repeated")
		require.Equal(t, []string{"", "05", "10"}, starts(s))

		w.start(4)
		w.start(5)
		require.NoError(t, w.at(1).Change(ctx, memberList(1, 2, 3, 4, 5)...))
		require.NoError(t, s.Move(ctx, "07", 3, 4, 5))
		require.Equal(t, []machine.NodeID{3, 4, 5}, s.Layout().Shards[1].Nodes)
		require.NoError(t, w.at(4).Shards().Merge(ctx, "10"))
		require.Equal(t, []string{"", "05"}, starts(w.at(4).Shards()))

		require.NoError(t, w.at(1).Change(ctx, memberList(1, 2, 4, 5)...))
		<-w.at(3).Done()
		require.ErrorIs(t, w.at(3).Err(), replicated.ErrRemoved)
		w.settle(1, 2, 4, 5)
		_, total := w.keysAt(1, 2, 4, 5)
		require.Equal(t, 3*accounts, total)
	})
}

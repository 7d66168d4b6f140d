package client

import (
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestScenarioK08_AFollowerReadsNothingOld has a follower that lacks what the others
// have acknowledged.
func TestScenarioK08_AFollowerReadsNothingOld(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		leader, id := kv.In[int](at(t, c, c.Leader()), ""), follower(c)
		behind := kv.In[int](at(t, c, id), "")
		for i := range 10 {
			c.Isolate(id)
			_, err := leader.Put(limited(t, time.Minute), "a", i)
			require.NoError(t, err)
			c.Rejoin(id)
			e, err := behind.Get(limited(t, time.Minute), "a")
			require.NoError(t, err)
			require.Equal(t, i, e.Value)
		}
	})
}

// TestScenarioK09_ACompareAndSetIsAppliedOnce loses answers together with leaders. A
// change that was applied and then made again would find its own work, and count
// twice.
func TestScenarioK09_ACompareAndSetIsAppliedOnce(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		counter := kv.In[int](New(c.Dial()), "")
		const clients, each = 3, 40
		var counting sync.WaitGroup
		for range clients {
			counting.Go(func() {
				for range each {
					_, err := counter.Update(t.Context(), "n", func(n int) (int, error) { return n + 1, nil })
					require.NoError(t, err)
					time.Sleep(50 * time.Millisecond)
				}
			})
		}
		for range 4 {
			id := c.Leader()
			c.Crash(id)
			time.Sleep(300 * time.Millisecond)
			c.Start(id)
		}
		counting.Wait()
		e, err := counter.Get(t.Context(), "n")
		require.NoError(t, err)
		require.Equal(t, clients*each, e.Value)
	})
}

// TestScenarioK10_AWatchLosesNothingOverCompaction compacts at a revision that has
// deleted a key. Who watches from there is told, and who comes too late is told from
// where to read again.
func TestScenarioK10_AWatchLosesNothingOverCompaction(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		for _, store := range []*Store{at(t, c, 1), New(c.Dial())} {
			keys := kv.In[string](store, "k/")
			ctx := limited(t, time.Minute)
			first, err := keys.Put(ctx, "a", "1")
			require.NoError(t, err)
			deleted, err := keys.Delete(ctx, "a")
			require.NoError(t, err)
			_, err = store.Do(ctx, kv.Compact{Revision: deleted})
			require.NoError(t, err)
			for e, err := range keys.Watch(ctx, deleted) {
				require.NoError(t, err)
				require.Equal(t, kv.Entry[string]{Key: "a", Revision: deleted, Deleted: true}, e)
				break
			}
			_, err = keys.Get(ctx, "a") // the node has applied the compaction then
			require.ErrorIs(t, err, kv.ErrNotFound)
			var old *kv.CompactedError
			for _, err := range keys.Watch(ctx, first) {
				require.ErrorIs(t, err, kv.ErrCompacted)
				require.ErrorAs(t, err, &old)
			}
			require.Equal(t, deleted, old.Revision)
			_, err = store.Get(ctx, kv.Op{Kind: kv.KindGet, Span: kv.Prefix("k/"), Revision: old.Revision}, 0)
			require.NoError(t, err)
		}
	})
}

// TestScenarioK13_DeletionsOfOneRevisionAreAllTold has a lease end with many keys.
func TestScenarioK13_DeletionsOfOneRevisionAreAllTold(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		for _, store := range []*Store{at(t, c, 1), New(c.Dial())} {
			ctx := limited(t, time.Minute)
			lease, err := store.Lease(t.Context(), time.Minute)
			require.NoError(t, err)
			var txn kv.Txn
			for i := range 50 {
				put := kv.Put("pods/"+strconv.Itoa(i), "")
				put.Lease = lease.ID()
				txn.Then = append(txn.Then, put)
			}
			a, err := store.Txn(ctx, txn)
			require.NoError(t, err)
			require.NoError(t, lease.Revoke(ctx))
			for change, err := range store.Watch(ctx, kv.Prefix("pods/"), a.Revision+1) {
				require.NoError(t, err)
				require.Equal(t, a.Revision+1, change.Revision)
				require.Len(t, change.Pairs, 50)
				break
			}
		}
	})
}

// TestScenarioK15_DataAndIndexAreOneState ends all nodes again and again, which then
// start from a snapshot and the log after it. A command that is applied to data
// which have it already would count twice, and one that is left out not at all.
func TestScenarioK15_DataAndIndexAreOneState(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		value := strings.Repeat("x", 1000)
		puts := uint64(0)
		for range 5 {
			store := at(t, c, 1)
			for range 60 {
				_, err := store.Txn(limited(t, time.Minute), kv.Txn{Then: []kv.Op{kv.Put("a", value)}})
				require.NoError(t, err)
				puts++
			}
			for _, id := range []machine.NodeID{1, 2, 3} {
				c.Crash(id)
			}
			for _, id := range []machine.NodeID{1, 2, 3} {
				c.Start(id)
			}
			a, err := at(t, c, 2).Get(limited(t, time.Minute), kv.Get(kv.Span{Key: "a"}), 0)
			require.NoError(t, err)
			require.Equal(t, puts, a.Results[0].Pairs[0].Version)
			require.Equal(t, puts+1, a.Revision)
		}
		status, err := c.Node(1).Status()
		require.NoError(t, err)
		require.Positive(t, status.Snapshot)
	})
}

// TestAFullStoreSaysSo: what is refused has changed nothing, and deletions go on.
func TestAFullStoreSaysSo(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		store := at(t, c, 1)
		_, err := store.Do(t.Context(), kv.Resize{Limits: kv.Limits{Total: 20_000, History: 20_000}})
		require.NoError(t, err)
		all := kv.In[string](store, "")
		for i := 0; err == nil; i++ {
			_, err = all.Put(t.Context(), strconv.Itoa(i), strings.Repeat("x", 1000))
		}
		require.ErrorIs(t, err, kv.ErrFull)
		require.NotErrorIs(t, err, kv.ErrChanged)
		_, err = all.Delete(t.Context(), "0")
		require.NoError(t, err)
		_, err = all.Put(t.Context(), "0", "small")
		require.NoError(t, err)
	})
}

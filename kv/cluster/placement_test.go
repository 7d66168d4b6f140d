package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// placed has one shard at first, which only calls split and merge.
func placed(c *Config) { c.Splits, c.ReplicationFactor, c.ShardBytes = nil, 3, -1 }

// until waits for a condition, in virtual time.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(5 * time.Minute); !holds(); time.Sleep(100 * time.Millisecond) {
		require.True(t, time.Now().Before(end), what)
	}
}

// settle waits until no shard is static, moving or retired at any of the nodes.
func (w *world) settle(nodes ...machine.NodeID) {
	w.t.Helper()
	until(w.t, "the map settles", func() bool {
		return !slices.ContainsFunc(nodes, func(id machine.NodeID) bool {
			l := w.at(id).Shards().Layout()
			return l.Handoffs+l.Retired > 0 || slices.ContainsFunc(l.Shards, func(s shard.Shard) bool { return len(s.Nodes) != l.ReplicationFactor || s.Nodes == nil })
		})
	})
	time.Sleep(2 * time.Second) // for the replicas to be dropped
}

// keysAt counts the strong keys that each node stores.
func (w *world) keysAt(nodes ...machine.NodeID) (each []int, total int) {
	for _, id := range nodes {
		n := 0
		for _, r := range w.at(id).Shards().Replicas() {
			n += r.Keys
		}
		each, total = append(each, n), total+n
	}
	return each, total
}

func memberList(ids ...machine.NodeID) (members []Member) {
	for _, id := range ids {
		members = append(members, Member{ID: id, Address: address(id)})
	}
	return members
}

const accounts = 20

func account(i int) string { return fmt.Sprintf("%02d", i%accounts) }

// bank moves money and audits it through each store, until stop is called. No
// call may fail.
func bank(t *testing.T, stores ...*shard.Store) (stop func()) {
	ctx := within(t, time.Hour)
	money := kv.In[int](stores[0].Strong(), "", kv.Strong)
	require.NoError(t, stores[0].Txn(ctx, func(txn *kv.Txn) (err error) {
		for i := 0; i < accounts && err == nil; i++ {
			_, err = money.In(txn).Put(ctx, account(i), 10)
		}
		return err
	}))
	transfer := func(txn *kv.Txn, from, to int) error {
		if _, err := money.In(txn).Update(ctx, account(from), func(n int) (int, error) { return n - 1, nil }); err != nil {
			return err
		}
		_, err := money.In(txn).Update(ctx, account(to), func(n int) (int, error) { return n + 1, nil })
		return err
	}
	audit := func(txn *kv.Txn) error {
		pairs, err := txn.Read(ctx, kv.Span{Key: "0", End: "9"})
		sum := 0
		for _, p := range pairs {
			var n int
			_, _ = fmt.Sscan(p.Value, &n) // the sum shows a failure
			sum += n
		}
		if err == nil && (sum != 10*accounts || len(pairs) != accounts) {
			err = fmt.Errorf("%d accounts hold %d", len(pairs), sum)
		}
		return err
	}
	running, cancel := context.WithCancel(ctx)
	var clients sync.WaitGroup
	for k, s := range stores {
		clients.Go(func() {
			for i := k; running.Err() == nil && !t.Failed(); i++ {
				assert.NoError(t, s.Txn(ctx, func(txn *kv.Txn) error { return transfer(txn, 3*i, 7*i+11) })) //nolint:testifylint // not the test's goroutine
				if i%8 == 0 {
					assert.NoError(t, s.View(ctx, audit)) //nolint:testifylint // not the test's goroutine
				}
				time.Sleep(400 * time.Millisecond)
			}
			assert.NoError(t, s.View(ctx, audit))
		})
	}
	return func() {
		cancel()
		clients.Wait()
	}
}

func (w *world) dial() *shard.Store {
	s, err := shard.Dial(within(w.t, time.Minute), []string{address(1)}, replicated.ClientConfig{Network: w.net.Host("client")})
	require.NoError(w.t, err)
	return s
}

func fill(t *testing.T, s *Store, keys int) {
	for i := 0; i < keys; i += 50 {
		var txn kv.Txn
		for k := i; k < i+50; k++ {
			txn.Then = append(txn.Then, kv.Put(fmt.Sprintf("k%04d", k), strings.Repeat("v", 50)))
		}
		_, err := s.Strong().Txn(within(t, time.Minute), txn)
		require.NoError(t, err)
	}
}

func everything(t *testing.T, s *Store) []kv.Pair {
	a, err := s.Get(within(t, time.Minute), kv.Get(kv.Prefix("")), 0)
	require.NoError(t, err)
	return a.Results[0].Pairs
}

func TestAStaticStoreLowersItsFactorAndKeepsItsRevisions(t *testing.T) {
	sample.Deep(t)
	simulate(t, 2, nil, func(t *testing.T, w *world) {
		ctx, all := within(t, time.Hour), []machine.NodeID{1, 2, 3, 4, 5}
		w.start(4)
		w.start(5)
		require.NoError(t, w.at(1).Change(ctx, memberList(all...)...))
		require.ErrorIs(t, w.at(1).Shards().Split(ctx, "k"), shard.ErrStatic)
		fill(t, w.at(1), 400)
		before := everything(t, w.at(1))
		restart := func() {
			for _, id := range all {
				w.crash(id)
			}
			for _, id := range all {
				w.start(id)
			}
		}
		w.change = func(c *Config) { c.ReplicationFactor, c.ShardBytes = 3, 32<<10 }
		restart()
		until(t, "the large shard splits", func() bool { return len(w.at(1).Shards().Layout().Shards) >= 6 })
		restart()
		w.settle(all...)
		require.Equal(t, before, everything(t, w.at(5)))
		until(t, "each key is on three nodes, and each node has its share", func() bool {
			each, total := w.keysAt(all...)
			return total == 3*400 && slices.Max(each) <= 300 && slices.Min(each) >= 150
		})
	})
}

// A node without power neither responds nor resets its connections.
func TestCallsToOtherNodesFailOverBeforeTheirConnectionsTimeOut(t *testing.T) {
	simulate(t, 6, func(c *Config) { placed(c); c.ElectionTimeout = 300 * time.Millisecond }, func(t *testing.T, w *world) {
		ctx, s := within(t, time.Hour), w.at(1)
		w.start(4)
		require.NoError(t, s.Change(ctx, memberList(1, 2, 3, 4)...))
		require.NoError(t, s.Shards().Move(ctx, "a", 2, 3, 4))
		put := func() {
			_, err := s.Strong().Txn(within(t, 3*time.Second), kv.Txn{Then: []kv.Op{kv.Put("a", "1")}})
			assert.NoError(t, err)
		}
		get := func() {
			_, err := s.Get(within(t, 3*time.Second), kv.Get(kv.Span{Key: "a"}), 0)
			assert.NoError(t, err)
		}
		put()
		get()
		replicas := w.at(4).Shards().Nodes()
		leader, _ := replicas[len(replicas)-1].Leader()
		w.crash(leader)
		var calls sync.WaitGroup
		calls.Go(put)
		calls.Go(get)
		calls.Wait()
	})
}

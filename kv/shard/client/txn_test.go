package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

// TestTransfersUnderCrashes moves money between shards while nodes crash. No run
// of a function may see another sum, and each transfer counts itself.
func TestTransfersUnderCrashes(t *testing.T) {
	sample.Deep(t) // tenet verify simulates this service under faults too
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		t.Run(name, func(t *testing.T) { run(t, log, transfers) })
	}
}

func transfers(ctx context.Context, t *testing.T, c *cluster) {
	accounts := []string{"a", "b", "i", "j", "x", "y"}
	audit := func(txn *kv.Txn) error {
		sum := 0
		for _, key := range accounts {
			n, err := number(ctx, txn, key)
			if sum += n; err != nil {
				return err
			}
		}
		assert.Zero(t, sum)
		return nil
	}
	var done, unknown atomic.Int64
	for round, victim := range nodes {
		var clients sync.WaitGroup
		for i := range 6 {
			store, random := c.stores[nodes[i%3]], rand.New(rand.NewPCG(uint64(round), uint64(i)))
			clients.Go(func() {
				for range 8 {
					from, to := accounts[random.IntN(6)], accounts[random.IntN(6)]
					err := store.Txn(ctx, func(txn *kv.Txn) error {
						return errors.Join(add(ctx, txn, -5, from), add(ctx, txn, 5, to), audit(txn), add(ctx, txn, 1, "count"))
					})
					switch {
					case err == nil:
						done.Add(1)
						_ = store.View(ctx, audit) // which fails if the node has crashed
					case errors.Is(err, replicated.ErrUnknown):
						unknown.Add(1)
					default:
						assert.ErrorIs(t, err, replicated.ErrNotApplied)
					}
				}
			})
		}
		time.Sleep(time.Duration(200+77*round) * time.Millisecond)
		c.crash(victim)
		clients.Wait()
		c.start(victim)
	}
	require.GreaterOrEqual(t, done.Load(), int64(3*4*8), "all transfers at the other nodes")
	count, err := strconv.ParseInt(contents(ctx, t, c.stores[3])["count"], 10, 64)
	require.NoError(t, err)
	require.GreaterOrEqual(t, count, done.Load())
	require.LessOrEqual(t, count, done.Load()+unknown.Load())
	time.Sleep(2 * c.stores[1].timeout)
	require.Empty(t, c.errands(ctx, 1))
}

// hammer lets clients at all nodes add to keys without a pause, until stop is
// called. It returns how many transactions have committed so far.
func hammer(ctx context.Context, t *testing.T, c *cluster, keys ...string) (commits *atomic.Int64, stop func()) {
	var over atomic.Bool
	var clients sync.WaitGroup
	commits = new(atomic.Int64)
	for _, id := range nodes {
		clients.Go(func() {
			for !over.Load() && assert.NoError(t, c.stores[id].Txn(ctx, func(txn *kv.Txn) error { return add(ctx, txn, 1, keys...) })) {
				commits.Add(1)
			}
		})
	}
	return commits, func() { over.Store(true); clients.Wait() }
}

func TestASlowViewEndsUnderConstantWritesAndHoldsUpNobody(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		commits, stop := hammer(ctx, t, c, "a", "x")
		defer stop()
		time.Sleep(100 * time.Millisecond)
		runs, before := 0, commits.Load()
		require.NoError(t, c.stores[1].View(ctx, func(txn *kv.Txn) error {
			runs++
			a, err := number(ctx, txn, "a")
			if err != nil {
				return err
			}
			meanwhile := commits.Load()
			time.Sleep(300 * time.Millisecond)
			require.Greater(t, commits.Load(), meanwhile+3)
			x, err := number(ctx, txn, "x")
			if err == nil {
				require.Equal(t, a, x)
				require.GreaterOrEqual(t, int64(a), before)
			}
			return err
		}))
		require.Equal(t, 2, runs)
	})
}

func TestAGetEndsUnderConstantWrites(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		var over atomic.Bool
		var writers sync.WaitGroup
		for i := range 9 {
			writers.Go(func() {
				for key := strconv.Itoa(i); !over.Load(); {
					assert.NoError(t, c.stores[nodes[i%3]].Txn(ctx, func(txn *kv.Txn) error { return errors.Join(txn.Put("a"+key, ""), txn.Put("x"+key, "")) }))
				}
			})
		}
		defer writers.Wait()
		defer over.Store(true)
		time.Sleep(50 * time.Millisecond)
		a, err := c.stores[1].Strong().Get(limited(t, time.Second), kv.Get(kv.Prefix("x")), 0)
		require.NoError(t, err)
		require.Len(t, a.Results[0].Pairs, 9)
		require.NotZero(t, a.Revision)
	})
}

func TestEntriesInTheLogs(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		entries := func(f func(*kv.Txn) error, call func(context.Context, func(*kv.Txn) error) error) (n [3]uint64) {
			applied := func(i int) uint64 {
				require.NoError(t, s.replicaOf(i).catchUp(ctx))
				status, err := s.Nodes()[i].Status()
				require.NoError(t, err)
				return status.Applied
			}
			for i := range n {
				n[i] = applied(i)
			}
			require.NoError(t, call(ctx, f))
			s.chores.Wait(s.rt)
			for i := range n {
				n[i] = applied(i) - n[i]
			}
			return n
		}
		entries(func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "i", "x") }, s.Txn) // which opens sessions
		require.Equal(t, [3]uint64{1, 0, 0}, entries(func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "b") }, s.Txn))
		require.Equal(t, [3]uint64{2, 0, 2}, entries(func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "x") }, s.Txn))
		require.Equal(t, [3]uint64{}, entries(func(txn *kv.Txn) error { _, err := txn.Read(ctx, kv.Prefix("")); return err }, s.View))
	})
}

func TestErrorsOfTransactions(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		s, own := c.stores[1], errors.New("own")
		require.Equal(t, own, s.Txn(ctx, func(txn *kv.Txn) error { return cmp.Or(add(ctx, txn, 1, "a", "x"), own) }))
		require.ErrorIs(t, s.View(ctx, func(txn *kv.Txn) error { return txn.Put("a", "1") }), ErrReadOnly)
		require.ErrorIs(t, s.Txn(ctx, nil), replicated.ErrNotApplied)

		err := s.Txn(ctx, func(txn *kv.Txn) error {
			_, _ = txn.Value(limited(t, 0), "a")
			return txn.Put("x", "without the read")
		})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, err, replicated.ErrNotApplied)

		require.NoError(t, s.Resize(ctx, kv.Limits{Total: 1000, History: 1000}))
		for _, large := range []string{"a", "x"} {
			err = s.Txn(ctx, func(txn *kv.Txn) error {
				return errors.Join(add(ctx, txn, 1, "b", "i", "y"), txn.Put(large, fmt.Sprintf("%1000d", 1)))
			})
			require.ErrorIs(t, err, kv.ErrFull)
			require.Empty(t, c.errands(ctx, 1))
		}
		require.Empty(t, contents(ctx, t, s))

		require.NoError(t, s.Close(ctx))
		require.ErrorIs(t, s.Txn(ctx, func(*kv.Txn) error { return nil }), replicated.ErrClosed)
	})
}

func TestAPanicReleasesTheClaims(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		s, runs := c.stores[1], 0
		require.Panics(t, func() {
			_ = s.Txn(ctx, func(txn *kv.Txn) error {
				if runs++; runs == 2 {
					require.NotEmpty(t, c.errands(ctx, 1))
					panic("in the second run")
				}
				return errors.Join(add(ctx, txn, 1, "a"), c.stores[2].Txn(ctx, func(other *kv.Txn) error { return other.Put("a", "7") }))
			})
		})
		s.chores.Wait(s.rt)
		require.Empty(t, c.errands(ctx, 1))
	})
}

func TestBadConfigurations(t *testing.T) {
	_, err := Start(t.Context(), nil, Config{Splits: []string{"p", "h"}, Timeout: -1})
	require.ErrorContains(t, err, `split 2 is "h", expected a key after "p"`)
	require.ErrorContains(t, err, "the server is nil")
	require.ErrorContains(t, err, "Timeout is -1ns")
	_, err = Start(t.Context(), nil, Config{Splits: make([]string, shard.MaxShards)})
	require.ErrorContains(t, err, "1025 shards, expected at most 1024")
}

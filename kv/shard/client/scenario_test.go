package client

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// T01: a node dies with a transaction that is prepared, and with one that is
// decided. It never comes back. The others abort the first and finish the second.
func TestScenarioT01_OthersEndTheTransactionsOfADeadNode(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		die(ctx, t, s, 1, "a", "x")
		die(ctx, t, s, 2, "b", "y")
		require.Len(t, c.errands(ctx, 2), 3, "two branches and a decision")
		c.crash(1)
		require.Equal(t, map[string]string{"b": "1", "y": "1"}, contents(limited(t, 10*time.Second), t, c.stores[2]))
		time.Sleep(2 * s.timeout)
		require.Empty(t, c.errands(ctx, 2))
	})
}

// T11: a transaction takes longer than Config.Timeout, and younger ones change its
// keys all the time. It commits in its second attempt.
func TestScenarioT11_ASlowTransactionDoesNotStarve(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		commits, stop := hammer(ctx, t, c, "x", "a")
		runs := 0
		err := c.stores[1].Txn(ctx, func(txn *kv.Txn) error {
			if runs++; runs > 4 {
				return errors.New("it starves")
			}
			err := add(ctx, txn, 1000, "a", "x")
			if runs == 1 {
				time.Sleep(100 * time.Millisecond)
			} else {
				time.Sleep(2 * c.stores[1].timeout)
			}
			return err
		})
		stop()
		require.NoError(t, err)
		require.Equal(t, 2, runs)
		sum := strconv.FormatInt(1000+commits.Load(), 10)
		require.Equal(t, map[string]string{"a": sum, "x": sum}, contents(ctx, t, c.stores[2]))
	})
}

// T13: a node is cut off at each moment of a transaction, and its caller gives up.
// The function is not run again, and what the caller is told is true.
func TestScenarioT13_AnUnknownOutcomeIsSaidSo(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		unknown, unknownButCommitted, notApplied := 0, 0, 0
		for i := range 20 {
			s, key, runs := c.stores[1], strconv.Itoa(i), 0
			cut := time.AfterFunc(time.Duration(i)*600*time.Microsecond, func() { c.network.Isolate(replicatedtest.Host(1)) })
			err := s.Txn(limited(t, 100*time.Millisecond), func(txn *kv.Txn) error {
				runs++
				return errors.Join(txn.Put("a"+key, "1"), txn.Put("x"+key, "1"))
			})
			cut.Stop()
			c.network.Rejoin(replicatedtest.Host(1))
			s.chores.Wait(s.rt)
			all := contents(ctx, t, s)
			require.Equal(t, all["a"+key], all["x"+key])
			switch committed := all["a"+key] != ""; {
			case err == nil:
				require.True(t, committed)
			case errors.Is(err, replicated.ErrUnknown):
				require.NotErrorIs(t, err, replicated.ErrNotApplied)
				if unknown++; committed {
					unknownButCommitted++
				}
			default:
				require.ErrorIs(t, err, replicated.ErrNotApplied)
				require.False(t, committed)
				notApplied++
			}
			require.Equal(t, 1, runs)
		}
		t.Log(unknown, unknownButCommitted, notApplied)
		require.Positive(t, unknownButCommitted)
		require.Positive(t, notApplied)
	})
}

// T20: a node comes back with other splits. It answers for no key, and still
// replicates the shards as they are.
func TestScenarioT20_ANodeWithOtherSplitsSaysSo(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		require.NoError(t, c.stores[1].Txn(ctx, func(txn *kv.Txn) error { return txn.Put("k", "1") }))
		c.crash(3)
		c.config.Splits = []string{"m", "p"}
		c.start(3)
		_, err := c.stores[3].Strong().Get(ctx, kv.Get(kv.Span{Key: "a"}), 0)
		require.ErrorIs(t, err, shard.ErrForeign)
		require.ErrorContains(t, err, `expected shard 0 of the splits ["m" "p"], but the group holds shard 0 of the splits ["h" "p"]`)
		require.ErrorIs(t, c.stores[3].Nodes()[0].Ready(ctx), shard.ErrForeign)
		status, err := c.stores[3].Nodes()[0].Status()
		require.NoError(t, err)
		require.Contains(t, status.Problems(), c.stores[3].openErr.Error())
		c.crash(2)
		require.Equal(t, map[string]string{"k": "1"}, contents(ctx, t, c.stores[1]))
	})
}

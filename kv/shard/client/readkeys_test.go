package client

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// The first run conflicts, so a transaction also claims the keys, and a view also
// reads them from a snapshot.
func TestReadKeysAcrossShards(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		keys := []string{"x", "a", "x"}
		for i := range maxConcurrentReads {
			keys = append(keys, fmt.Sprint("missing", i))
		}
		keys = append(keys, "i")
		for i, call := range []func(context.Context, func(*kv.Txn) error) error{c.stores[1].Txn, c.stores[1].View} {
			var pairs []kv.Pair
			runs := 0
			require.NoError(t, call(ctx, func(txn *kv.Txn) error {
				_, err := number(ctx, txn, "b")
				if runs++; runs == 1 {
					require.NoError(t, c.stores[2].Txn(ctx, func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "b", "i", "x") }))
				}
				var failed error
				pairs, failed = txn.ReadKeys(ctx, keys...)
				return errors.Join(err, failed)
			}))
			require.Equal(t, 2, runs)
			require.Len(t, pairs, len(keys))
			for at, key := range keys {
				if len(key) > 1 {
					require.Equal(t, kv.Pair{Key: key}, pairs[at])
				} else {
					require.Equal(t, fmt.Sprint(key, i+1), pairs[at].Key+pairs[at].Value)
				}
			}
		}
	})
}

// Each transaction finds the locks of the one before, whose cleanup is delayed.
func TestTentativeReadsWaitForLocksAndCountAsLoad(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		contents(ctx, t, c.stores[1])
		leader, _ := c.stores[1].Nodes()[2].Leader()
		s := c.stores[leader]
		before := s.replicaOf(2).reads.Load()
		var seen []string
		for i := range 3 {
			require.NoError(t, s.Txn(ctx, func(txn *kv.Txn) error {
				pairs, err := txn.ReadKeys(ctx, "x", "y")
				require.NoError(t, err)
				seen = append(seen, pairs[0].Value)
				return errors.Join(txn.Put("a", ""), txn.Put("x", fmt.Sprint(i)))
			}))
		}
		require.Equal(t, []string{"", "0", "1"}, seen)
		require.EqualValues(t, 3*3, s.replicaOf(2).reads.Load()-before, "two reads and a validation each")
	})
}

func TestTentativeReadsNeedAMajority(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		contents(ctx, t, c.stores[1])
		leader, _ := c.stores[1].Nodes()[0].Leader()
		for _, id := range nodes {
			if id != leader {
				c.crash(id)
			}
		}
		short := limited(t, 100*time.Millisecond)
		require.ErrorIs(t, c.stores[leader].View(short, func(txn *kv.Txn) error {
			_, err := txn.ReadKeys(short, "a", "b")
			return err
		}), context.DeadlineExceeded)
	})
}

package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// Inserts make the policy split the shard of a slow view's keys, again and again.
func TestASlowViewRunsOnceWhileItsShardSplits(t *testing.T) {
	smallShards := func(c *Config) {
		placed(c)
		c.ShardBytes = 16 << 10
		c.Quiet = true
	}
	simulate(t, 1, smallShards, func(t *testing.T, w *world) {
		w.settle(1, 2, 3)
		s, ctx := w.at(1), within(t, 5*time.Minute)
		keys := kv.In[string](s, "")
		_, err := keys.Put(ctx, "rate", "7")
		require.NoError(t, err)

		runs, inserted := 0, 0
		require.NoError(t, s.View(ctx, func(txn *kv.Txn) error {
			runs++
			require.Equal(t, 1, runs)
			lastShards := map[int]bool{}
			for len(lastShards) < 4 {
				shards := s.Shards().Layout().Shards
				lastShards[shards[len(shards)-1].Number] = true
				if _, err := keys.In(txn).Get(ctx, "rate"); err != nil {
					return err
				}
				// Another node inserts just before the key, so always in its shard.
				inserted++
				_, err := kv.In[string](w.at(2), "").Put(ctx, "log/"+strings.Repeat("x", inserted), strings.Repeat("v", 2<<10))
				require.NoError(t, err)
				time.Sleep(time.Second)
			}
			return nil
		}))
	})
}

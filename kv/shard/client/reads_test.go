package client

import (
	"context"
	"fmt"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

func readMany(ctx context.Context, txn *kv.Txn, n int, each func(i int)) error {
	for i := range n {
		if _, err := txn.Read(ctx, kv.Span{Key: fmt.Sprint("a", i*7919%n)}); err != nil {
			return err
		}
		each(i)
	}
	return txn.Put("a", "1")
}

func TestTheCostOfAReadDoesNotGrowWithEarlierReads(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		const n = 1200
		var allocated []uint64
		require.NoError(t, c.stores[1].Txn(ctx, func(txn *kv.Txn) error {
			return readMany(ctx, txn, n, func(i int) {
				if (i+1)%(n/6) == 0 {
					var m runtime.MemStats
					runtime.ReadMemStats(&m)
					allocated = append(allocated, m.TotalAlloc)
				}
			})
		}))
		require.Len(t, allocated, 6)
		require.Less(t, allocated[5]-allocated[4], 2*(allocated[1]-allocated[0]))
	})
}

func TestAWriteToAnEarlyReadFailsALaterRead(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		var reads []int
		require.NoError(t, c.stores[1].Txn(ctx, func(txn *kv.Txn) error {
			reads = append(reads, 0)
			return readMany(ctx, txn, 60, func(i int) {
				reads[len(reads)-1]++
				if key := map[int]string{40: "a-unread", 50: "a0"}[i]; key != "" && len(reads) == 1 {
					_, err := c.stores[2].Strong().Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(key, "1")}})
					require.NoError(t, err)
				}
			})
		}))
		require.Equal(t, []int{51, 60}, reads)
	})
}

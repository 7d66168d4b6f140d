package client

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

func TestAWriteToAFullShardWaitsForItsSplit(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		s, large, write := c.stores[1], strings.Repeat("x", 200_000), kv.Put("c", strings.Repeat("x", 5000))
		require.NoError(t, execute(ctx, s, kv.Put("a", large), kv.Put("b", large)))
		require.NoError(t, s.Resize(ctx, kv.Limits{Total: 404_000, History: 1000}))
		began := time.Now()
		require.ErrorIs(t, execute(ctx, s, write), kv.ErrFull)
		require.Less(t, time.Since(began), time.Second, "there is no handoff to wait for")

		c.limitBandwidth(100_000)
		split := make(chan error, 1)
		go func() { split <- s.Split(ctx, "b") }()
		_, err := s.tableWhen(ctx, func(t *table) bool { return len(t.Handoffs) > 0 })
		require.NoError(t, err)
		require.NoError(t, execute(ctx, s, write))
		require.NoError(t, <-split)
	})
}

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

// The value needs longer on a link than its timeout.
func TestAHandoffOutlastsATimeoutAtAConnectedTarget(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		const rate = 20_000
		s := c.stores[1]
		size := int(3 * s.node.patience().Seconds() * rate)
		require.NoError(t, execute(ctx, s, kv.Put("a", strings.Repeat("x", size))))
		next := s.table.Load().Next
		c.limitBandwidth(rate)
		require.NoError(t, s.Split(ctx, "b"))
		require.Equal(t, next+2, s.table.Load().Next, "no handoff was aborted")
	})
}

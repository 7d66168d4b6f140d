package client

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

func TestAPartialResizeHasAnUnknownOutcome(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		s, limits := c.stores[1], kv.Limits{Total: 1000, History: 1000}
		require.NoError(t, s.Nodes()[1].Close(ctx))
		err := s.Resize(ctx, limits)
		require.ErrorIs(t, err, replicated.ErrUnknown, "shard 0 has the limits")
		require.NotErrorIs(t, err, replicated.ErrNotApplied)

		require.NoError(t, s.Nodes()[0].Close(ctx))
		require.ErrorIs(t, s.Resize(ctx, limits), replicated.ErrNotApplied)
	})
}

//go:build extended

package replicated_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func TestDeposedLeaderForgetsProposalsBeyondTheNewLog(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return &sum{} }}, func(t *testing.T, c *replicatedtest.Cluster) {
		id := c.Leader()
		_, err := c.Node(id).Do(t.Context(), "1")
		require.NoError(t, err)
		c.Isolate(id)
		for range 10 {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
			_, err := c.Node(id).Do(ctx, "1")
			cancel()
			require.ErrorIs(t, err, replicated.ErrUnknown)
		}
		require.Equal(t, 10, replicated.PendingProposals(c.Node(id)))

		require.NoError(t, c.Node(id%3+1).Read(t.Context(), func() {}))
		c.Rejoin(id)
		require.NoError(t, c.Node(id).Read(t.Context(), func() {}))
		require.Zero(t, replicated.PendingProposals(c.Node(id)))
	})
}

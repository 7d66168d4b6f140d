//go:build extended

package replicatedtest_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestCommandsInFlight has more commands at once than a session may have.
func TestCommandsInFlight(t *testing.T) {
	run(t, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		results := make(chan error)
		const commands = 6000
		for range commands {
			go func() {
				_, err := c.Node(1).Do(t.Context(), "1")
				results <- err
			}()
		}
		for range commands {
			require.NoError(t, <-results)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Nanosecond)
		defer cancel()
		time.Sleep(time.Second) // virtual
		_, err := c.Node(1).Do(ctx, "1")
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NoError(t, c.Node(1).Read(t.Context(), func() { require.Equal(t, commands, c.App(1).(*counter).value) }))
	})
}

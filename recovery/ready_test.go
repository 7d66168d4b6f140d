package recovery_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/recovery"
)

func TestReadyLeavesAStandbyCold(t *testing.T) {
	run(t, recovery.Replay, nil, func(t *testing.T, c cluster) {
		primary := c.Leader()
		standby := primary%3 + 1
		_, err := c.Node(primary).Do(t.Context(), "count")
		require.NoError(t, err)
		time.Sleep(5 * time.Second) // virtual
		require.NoError(t, c.Node(primary).Ready(t.Context()))
		require.NoError(t, c.Node(standby).Ready(t.Context()))
		require.Zero(t, c.App(standby).(*counter).Load())
		s, err := c.Node(standby).Status()
		require.NoError(t, err)
		require.Empty(t, s.Problems())

		c.Isolate(standby)
		time.Sleep(5 * time.Second)
		require.Error(t, c.Node(standby).Ready(t.Context()))
	})
}

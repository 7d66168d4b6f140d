//go:build extended

package replicatedtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestIdleSessionsExpire lets a client come back after more than Limits.Idle:
// its command is still applied once, in another session.
func TestIdleSessionsExpire(t *testing.T) {
	minute := func(c *replicated.Config) {
		c.Limits = replicated.DefaultLimits
		c.Limits.Idle = 60_000
	}
	run(t, minute, func(t *testing.T, c *replicatedtest.Cluster) {
		client := c.Dial()
		for i, want := range []string{"1", "3", "5"} {
			result, err := client.Do(t.Context(), "1")
			require.NoError(t, err)
			require.Equal(t, want, result)
			time.Sleep(2 * time.Minute) // virtual
			if i < 2 {
				_, err = c.Node(1).Do(t.Context(), "1")
				require.NoError(t, err, "which has the other session expire")
			}
		}
	})
}

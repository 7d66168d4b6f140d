//go:build extended

package replicatedtest_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// One response needs 13 s on the client's link, and all of them would need over 6 minutes.
func TestAbandonedQueriesDoNotOccupyASlowLink(t *testing.T) {
	withCost(t, 0, nil, func(t *testing.T, c *replicatedtest.Cluster) {
		client := c.Dial()
		for id := machine.NodeID(1); id <= 3; id++ {
			c.Network.Slow(replicatedtest.Host(id), "client", 70_000)
		}
		for range 30 {
			_, err := client.Query(limited(t, 2*time.Second), fmt.Sprint(900<<10))
			require.ErrorIs(t, err, context.DeadlineExceeded)
		}
		result, err := client.Query(limited(t, 30*time.Second), "1")
		require.NoError(t, err)
		require.Equal(t, "x", result)
	})
}

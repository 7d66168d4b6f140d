package client

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestTryLockAfterDeadHolder(t *testing.T) {
	for _, tries := range [][]time.Duration{{12 * time.Second}, {9 * time.Second, 3 * time.Second}} {
		cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
			l := at(t, c, 1, Config{})
			must(t, outside(t, c, Config{}), "a")
			c.Network.Isolate("client")
			for i, wait := range tries {
				time.Sleep(wait) // virtual
				if _, err := l.TryLock(t.Context(), "a"); i < len(tries)-1 {
					require.ErrorIs(t, err, ErrBusy, "the TTL of 10 s has not passed")
				} else {
					require.NoError(t, err)
				}
			}
		})
	}
}

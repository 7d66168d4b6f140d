//go:build extended

package replicatedtest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// A snapshot is due every 10 commands, and sending one takes longer than that.
func TestSnapshotsWaitForATransfer(t *testing.T) {
	for name, log := range shortLogs {
		t.Run(name, func(t *testing.T) {
			run(t, func(c *replicated.Config) { c.Log, c.SnapshotBytes = log, 10_000 }, func(t *testing.T, c *replicatedtest.Cluster) {
				leader := c.Leader()
				slow, _ := followers(c)
				load := func(commands int) {
					for range commands {
						_, err := c.Node(leader).Do(soon(t), strings.Repeat("0", 1000))
						require.NoError(t, err)
						time.Sleep(20 * time.Millisecond) // virtual
					}
				}
				c.Crash(slow)
				load(20)
				c.Network.Delay(replicatedtest.Host(leader), replicatedtest.Host(slow), 50*time.Millisecond, 50*time.Millisecond)
				c.Start(slow)
				load(100)
				s, err := c.Node(slow).Status()
				require.NoError(t, err)
				require.Greater(t, s.Applied, uint64(100), "it has caught up under load")
			})
		})
	}
}

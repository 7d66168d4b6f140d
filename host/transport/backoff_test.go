package transport

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// A follower skips the election timeout only if its next dial finds the leader's
// port closed. The back-off from an earlier outage must not delay that dial.
func TestAStoppedPeerIsReportedAtOnceEvenIfItHasJustReturned(t *testing.T) {
	uptimes := []time.Duration{200 * time.Millisecond, time.Second, time.Minute}
	// The node with the lower ID dials the express connection, so the roles differ.
	for _, ids := range [][2]machine.NodeID{{1, 2}, {2, 1}} {
		survivor, victim := ids[0], ids[1]
		for _, uptime := range uptimes {
			t.Run(fmt.Sprintf("node %d runs for %v", victim, uptime), func(t *testing.T) {
				simulate(t, 2, func(t *testing.T, c *cluster) {
					var stops atomic.Int32
					config := c.config(survivor)
					config.Stopped = func(machine.NodeID) { stops.Add(1) }
					c.run(config)
					for round := range int32(10) {
						time.Sleep(5 * mostBackOff) // the back-off reaches its limit
						c.run(c.config(victim))
						time.Sleep(uptime)
						require.True(t, c.nodes[survivor].Stats()[victim].Connected)

						require.NoError(t, c.nodes[victim].Close())
						time.Sleep(2 * leastBackOff)
						require.Equal(t, round+1, stops.Load())
					}
				})
			})
		}
	}
}

func TestAPeerThatEndsEachConnectionIsDialedLessAndLessOften(t *testing.T) {
	// On a distant link, even a peer that hangs up at the first message has kept
	// the connection for longer than leastBackOff.
	for _, interval := range []time.Duration{leastBackOff / 5, 3 * leastBackOff, 10 * leastBackOff} {
		t.Run(fmt.Sprintf("every %v", interval), func(t *testing.T) {
			simulate(t, 2, func(t *testing.T, c *cluster) {
				// Node 2 accepts node 1 but cannot dial it, which would end node 1's pauses.
				config := c.config(2)
				config.Peers[1] = "nowhere:7000"
				c.run(config)
				c.run(c.config(1))
				const duration = 20 * time.Second
				for range duration / interval {
					time.Sleep(interval)
					c.net.Reset("n1", "n2")
				}
				// It takes six pauses to reach mostBackOff, and each then lasts half of that or more.
				connections := c.log.count("transport: connected", "node=2")
				require.Greater(t, connections, 6)
				require.LessOrEqual(t, connections, 7+int(duration/(mostBackOff/2)))
			})
		})
	}
}

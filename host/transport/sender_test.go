package transport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestADepartedGuestHasNoGoroutine(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		running := func() (count int) {
			for why := range purposes {
				if c.nodes[1].peer(2).senders[why].running.Load() {
					count++
				}
			}
			return count
		}
		c.start(1, 2)
		require.Equal(t, 2, running(), "for messages, and the express connection")
		c.nodes[1].Keep(nil)
		require.NoError(t, c.nodes[2].Close())
		time.Sleep(2 * mostBackOff)
		require.Zero(t, running())

		c.start(2)
		c.send(1, 2, "again")
		require.Len(t, c.received(2), 1)
	})
}

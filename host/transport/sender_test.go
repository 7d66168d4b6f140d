package transport

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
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

func TestADepartedGuestIsForgotten(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		config := c.config(1)
		config.Peers, config.Directory = nil, moved{}
		one := c.run(config)
		one.Keep([]machine.NodeID{2})
		time.Sleep(2 * time.Minute)
		require.NotNil(t, one.peer(2), "a member that is down")

		c.start(2)
		one.Keep(nil)
		time.Sleep(2 * time.Minute)
		require.NotNil(t, one.peer(2), "a guest that is connected")

		require.NoError(t, c.nodes[2].Close())
		time.Sleep(time.Minute)
		require.Nil(t, one.peer(2))

		c.start(2)
		// Only the second attempt goes to the fallback. The first one discards
		// its message, unless it fails before that is queued.
		for _, message := range []string{"first", "second"} {
			c.send(1, 2, message)
			time.Sleep(time.Second)
		}
		require.Contains(t, c.received(2), "1 on 0: second")
	})
}

// Otherwise Forgotten could erase what Compare has recorded of a new connection.
func TestAGuestIsNotForgottenDuringItsHandshake(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		var recorded atomic.Bool
		config := c.config(1)
		config.Peers, config.Directory = nil, moved{}
		config.Forgotten = func(machine.NodeID) { recorded.Store(false) }
		config.Compare = func(machine.NodeID, string) error {
			recorded.Store(true)
			time.Sleep(2 * time.Second) // past the expiry
			return nil
		}
		c.run(config).hold(2).unhold()
		time.Sleep(guestIntervals*defaultKeepAlive - time.Second)
		c.start(2)
		time.Sleep(5 * time.Second)
		require.True(t, recorded.Load())
	})
}

package transport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// repeated is a message whose copies are dropped, with or without a part.
type repeated struct{ text }

func (repeated) RetryKey(private.Key, any) any { return 1 }

func (repeated) Part() machine.Part { return machine.Part{} }

func TestCopiesOfAMessageInTransitAreDropped(t *testing.T) {
	m := large(500_000)
	for name, send := range map[string]func(*Transport){
		"message": func(from *Transport) { from.Send(2, 0, repeated{m}) },
		"part":    func(from *Transport) { from.SendPart(2, 0, repeated{"part"}, uint64(len(m)), body(string(m))) },
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 2, func(t *testing.T, c *cluster) {
				c.start(1)
				send(c.nodes[1]) // is discarded
				time.Sleep(time.Minute)
				c.start(2)
				c.net.Slow("n1", "n2", 100_000)
				for range 50 {
					send(c.nodes[1])
					time.Sleep(100 * time.Millisecond)
				}
				time.Sleep(time.Minute)
				require.Len(t, c.received(2), 1)

				send(c.nodes[1])
				time.Sleep(time.Second)
				c.net.Reset("n1", "n2")
				time.Sleep(time.Millisecond)
				send(c.nodes[1])
				time.Sleep(time.Minute)
				require.Len(t, c.received(2), 1, "a copy replaces a message that was lost")
			})
		})
	}
}

// The first copy may reach a process that has just started, and cannot use it yet.
func TestWaitingForAConnectionDoesNotKeepAPartInTransit(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.start(1)
		send := func() { c.nodes[1].SendPart(2, 0, repeated{"part"}, 1, body("x")) }
		// Each failed attempt discards the part, and lengthens the pause before the next.
		for range 8 {
			send()
			time.Sleep(2 * mostBackOff)
		}
		c.nodes[1].SendPart(2, 0, text("begins a pause"), 1, body("x"))
		time.Sleep(10 * time.Millisecond)
		send()
		time.Sleep(mostBackOff / 4)

		c.run(c.config(2))
		time.Sleep(100 * time.Millisecond)
		require.Len(t, c.received(2), 1)
		send()
		time.Sleep(100 * time.Millisecond)
		require.Len(t, c.received(2), 1, "the copy")
	})
}

func TestWaitingForAConnectionDoesNotKeepAMessageInTransit(t *testing.T) {
	simulate(t, 2, func(t *testing.T, c *cluster) {
		c.net.Isolate("n2")
		c.run(c.config(1))
		c.run(c.config(2))
		c.nodes[1].Send(2, 0, repeated{"message"})
		time.Sleep(maxLinger)

		c.net.Rejoin("n2")
		time.Sleep(100 * time.Millisecond)
		require.Len(t, c.received(2), 1)
		c.nodes[1].Send(2, 0, repeated{"message"})
		time.Sleep(100 * time.Millisecond)
		require.Len(t, c.received(2), 1, "the copy")
	})
}

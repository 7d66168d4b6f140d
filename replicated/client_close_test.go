//go:build extended

package replicated

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
)

// heldNetwork keeps connections back after they were made.
type heldNetwork struct {
	transport.Network
	hold chan struct{} // nil if nothing is held
	at   chan struct{}
}

func (g *heldNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := g.Network.Dial(ctx, address)
	if g.hold != nil {
		g.at <- struct{}{}
		<-g.hold
	}
	return c, err
}

func TestClientThatIsClosedWhileItConnectsKeepsNoConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		n := startTalker(t, network)
		g := &heldNetwork{Network: network.Host("client"), at: make(chan struct{}, 10)}
		c, err := Dial(t.Context(), []string{"host1:1"}, ClientConfig{Network: g})
		require.NoError(t, err)
		_, err = c.Do(t.Context(), "x")
		require.NoError(t, err)
		lost := c.remote.Finder.Current()
		g.hold = make(chan struct{})
		lost.Close()
		<-lost.Lost()
		done := make(chan error, 1)
		go func() {
			_, err := c.Do(t.Context(), "y")
			done <- err
		}()
		<-g.at
		require.NoError(t, c.Close())
		close(g.hold)
		require.ErrorIs(t, <-done, ErrClosed)
		time.Sleep(time.Minute) // virtual
		require.Same(t, lost, c.remote.Finder.Current(), "a closed client has connected")
		require.NoError(t, n.Close(t.Context()))
	})
}

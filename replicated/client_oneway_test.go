package replicated_test

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// outboundFilter is a network whose dials can be blocked.
type outboundFilter struct {
	transport.Network
	blocks atomic.Bool
}

func (f *outboundFilter) Dial(ctx context.Context, address string) (net.Conn, error) {
	if f.blocks.Load() {
		return nil, errors.New("blocked by a firewall")
	}
	return f.Network.Dial(ctx, address)
}

// The client's node still hears the new leader, but cannot forward commands to it.
func TestClientLeavesANodeThatCannotDial(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		filter := &outboundFilter{Network: s.network.Host("host1")}
		var nodes []*replicated.Node
		for id := machine.NodeID(1); id <= 3; id++ {
			c := s.config(id, 1, 2, 3)
			if id == 1 {
				c.Network = filter
			}
			nodes = append(nodes, s.start(c))
		}
		defer s.close(nodes...)
		s.add(nodes[0], "1", "1")
		require.NoError(t, nodes[0].Transfer(t.Context(), 1))
		client, err := replicated.Dial(t.Context(), []string{"host1:1"}, s.client())
		require.NoError(t, err)
		defer func() { require.NoError(t, client.Close()) }()

		filter.blocks.Store(true)
		s.network.Reset("host1", "host2")
		s.network.Reset("host1", "host3")
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		result, err := client.Do(ctx, "2")
		require.NoError(t, err)
		require.Equal(t, "3", result)
	})
}

package poll

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
)

// link is the network of a node with one peer.
type link struct {
	stats transport.PeerStats
	send  func(control.Poll)
}

func (l link) Send(_ machine.NodeID, _ uint64, m machine.Data) { l.send(*m.(control.Message).Poll) }

func (l link) Stats() map[machine.NodeID]transport.PeerStats {
	return map[machine.NodeID]transport.PeerStats{2: l.stats}
}

func TestWhenAPeerCounts(t *testing.T) {
	for name, c := range map[string]struct{ connected, inbound, responds, available, want bool }{
		"disconnected":          {},
		"available":             {connected: true, responds: true, available: true, want: true},
		"unavailable":           {connected: true, inbound: true, responds: true},
		"silent":                {connected: true, inbound: true, want: true},
		"silent, one direction": {connected: true},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var own *Poller
		peer := New(nil, Config{
			Self:      2,
			Network:   link{send: func(m control.Poll) { own.Receive(2, m) }},
			Available: func(uint64) bool { return c.available },
		})
		own = New(nil, Config{Self: 1, Network: link{
			stats: transport.PeerStats{Connected: c.connected, Inbound: c.inbound},
			send: func(m control.Poll) {
				if c.responds {
					peer.Receive(1, m)
				} else {
					cancel()
				}
			},
		}})
		require.Equal(t, c.want, own.CheckQuorum(ctx, 7, []machine.NodeID{1, 2}, 2) == nil, name)
		cancel()
	}
}

package replicated

import (
	"context"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/replicated/internal/finder"
)

// Broadcaster is for Tenet's own services. See private.Broadcaster.
func (c *Client) Broadcaster(_ private.Key, self any) private.Broadcast {
	if self != any(c) {
		return nil
	}
	return c.remote.Broadcast
}

// Broadcaster is for Tenet's own services. See private.Broadcaster.
func (n *Node) Broadcaster(_ private.Key, self any) private.Broadcast {
	if self != any(n) {
		return nil
	}
	return n.broadcast
}

var (
	_ private.Broadcaster = (*Client)(nil)
	_ private.Broadcaster = (*Node)(nil)
)

// broadcast sends a query to the other members, through a client of its own. It works
// until Close is called, even if the node has stalled or failed.
func (n *Node) broadcast(ctx context.Context, question string, accept func(string) bool) (string, error) {
	if n.life.Open().Err() != nil {
		return "", ErrClosed
	}
	var addresses []string
	for _, m := range n.views.Current().Members {
		if m.ID != n.config.ID && m.Kind != Witness {
			addresses = append(addresses, n.host.AddressOf(m.ID))
		}
	}
	config := n.config.Client(n.number)
	c := newGuardedClient(config.Guard(private.Key{}, nil, n.host), config, finder.Config{
		Addresses: addresses,
		Lazy:      true,
		Origin:    new(n.host.Identity().Origin),
	})
	defer c.remote.Finder.Close()
	defer n.rt.OnDone(n.life.Open(), c.remote.Finder.Cancel)()
	return c.remote.Broadcast(ctx, question, accept)
}

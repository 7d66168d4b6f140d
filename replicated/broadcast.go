package replicated

import (
	"context"
	"errors"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// Broadcaster is for Tenet's own services. See private.Broadcaster.
func (c *Client) Broadcaster(_ private.Key, self any) private.Broadcast {
	if self != any(c) {
		return nil
	}
	return c.broadcast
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

// broadcast sends a query to all members, and returns the first result that
// accept approves. It uses new connections, and so depends on no single node or link.
func (c *Client) broadcast(ctx context.Context, question string, accept func(string) bool) (string, error) {
	c.mu.Lock()
	addresses := slices.Clone(c.book.addresses)
	c.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	accepted := make(chan string, len(addresses))
	var all sched.WaitGroup
	for _, address := range addresses {
		all.Go(c.rt, func() {
			if o := c.queryOnce(ctx, address, question); o.Kind == rsm.Applied && accept(o.Result) {
				accepted <- o.Result
				cancel()
			}
		})
	}
	all.Wait(c.rt)
	select {
	case result := <-accepted:
		return result, nil
	default:
		return "", errors.New("replicated: no member has served the query")
	}
}

func (c *Client) queryOnce(ctx context.Context, address, question string) rsm.Outcome {
	l, err := c.connect(ctx, address)
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}
	}
	defer l.conn.Close()
	o, _ := c.askAt(ctx, l, func(id machine.RequestID) machine.Data { return query{id, question} }) // the outcome shows a failure
	return o
}

// broadcast is like Client.broadcast. It works until Close is called, even if
// the node has stalled or failed.
func (n *Node) broadcast(ctx context.Context, question string, accept func(string) bool) (string, error) {
	if n.open.Err() != nil {
		return "", ErrClosed
	}
	var addresses []string
	for _, m := range n.view.Load().Members {
		if m.ID != n.config.ID && m.Kind != Witness {
			addresses = append(addresses, n.host.AddressOf(m.ID))
		}
	}
	c := NewClient(addresses, n.config.Client(n.number))
	c.origin = new(n.host.Identity().Origin)
	defer c.Close() //nolint:errcheck // it cannot fail
	defer n.rt.OnDone(n.open, c.cancel)()
	return c.broadcast(ctx, question, accept)
}

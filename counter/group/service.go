package group

import "context"

// Shutdown stops the node gracefully: it rejects new requests and waits for
// those in flight. While a peer is connected, it also waits up to 5 s for a peer
// to merge this node's updates. If ctx ends first, it stops the node at once.
// A result of nil does not mean that a peer has the updates on its disk.
func (c *Counter) Shutdown(ctx context.Context) error {
	c.stopping.Store(true)
	c.handOver(ctx)
	return c.runner.Shutdown(ctx)
}

// Done returns a channel that is closed when the node has stopped.
func (c *Counter) Done() <-chan struct{} { return c.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (c *Counter) Err() error { return c.runner.Err() }

package group

import "context"

// Shutdown stops the node gracefully: it rejects new requests and waits for
// those in flight. If ctx ends first, it stops the node at once.
func (c *Counter) Shutdown(ctx context.Context) error { return c.runner.Shutdown(ctx) }

// Done returns a channel that is closed when the node has stopped.
func (c *Counter) Done() <-chan struct{} { return c.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (c *Counter) Err() error { return c.runner.Err() }

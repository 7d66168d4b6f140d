package group

import "context"

// Shutdown stops the node gracefully: it rejects new requests and waits for
// those in flight. If ctx ends first, it stops the node at once. In both cases
// it then waits until no call to the manager is running.
//
// A transaction on which Commit has not been called yet is aborted. A later
// Commit nevertheless returns twopc.ErrUnknown, because the node cannot look up
// the outcome.
func (n *Node) Shutdown(ctx context.Context) error {
	defer n.Close()
	return n.runner.Shutdown(ctx)
}

// Done returns a channel that is closed when the node has stopped.
func (n *Node) Done() <-chan struct{} { return n.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (n *Node) Err() error { return n.runner.Err() }

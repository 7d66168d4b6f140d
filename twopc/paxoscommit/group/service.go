package group

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// Shutdown stops the node gracefully: it rejects new requests and waits for
// those in flight. If ctx ends first, it stops the node at once. In both cases
// it then calls Manager.Abort for each branch that has not voted, and returns
// when no call to the manager is running. A branch that has voted ends after the
// next start. If such an Abort fails, Shutdown returns its error, and the next
// start may not repeat it, unless the manager is a [DurableManager].
//
// If ctx has ended and a call to the manager has taken 5 s, Shutdown returns an
// error that names the call, and finishes in the background.
//
// A transaction on which Commit has not been called yet is aborted, and the other
// nodes are notified, so that they free its locks. A later Commit nevertheless
// returns twopc.ErrUnknown, because the node cannot look up the outcome.
func (n *Node) Shutdown(ctx context.Context) error {
	n.graceful.Store(true)
	n.stopResolving()
	n.releaseActive(ctx)
	stop := func() error {
		err := n.runner.Shutdown(ctx)
		n.Close()
		return errors.Join(err, n.abortErr)
	}
	return running.Await(ctx, n.rt, stop, n.calls)
}

// releaseActive tells the other nodes to abort the transactions that this node has
// begun, and on which Commit has not been called. Only a Txn knows its
// participants, so all nodes are told. One without such a branch ignores that.
func (n *Node) releaseActive(ctx context.Context) {
	// This comes first: a Commit that ends meanwhile has left the phase Active.
	n.mu.Lock()
	committing := maps.Clone(n.committing)
	n.mu.Unlock()
	var txns []paxoscommit.Transaction // not read after an error: the function may still be called
	if n.group.Look(ctx, func(m machine.Machine) { txns = m.(*paxoscommit.Node).Transactions() }) != nil {
		return // the branches end by their timeouts
	}
	for _, t := range txns {
		if t.Phase != paxoscommit.Active || committing[t.Txn] {
			continue
		}
		for _, id := range n.nodes {
			if id != n.id { // abortUnvoted ends this node's branches
				n.tell(id, note{kind: abort, txn: t.Txn})
			}
		}
	}
}

// abortUnvoted aborts the open branches that cannot commit, since the next start
// may not know them. The group has stopped, so none of them can vote any more.
func (n *Node) abortUnvoted() error {
	var errs []error
	for _, t := range slices.SortedFunc(maps.Keys(n.open), twopc.Txn.Compare) {
		state := n.core.State(t)
		if state == twopc.BranchPrepared || state == twopc.BranchCommitted {
			continue
		}
		if err := n.manager.Abort(t); err != nil {
			errs = append(errs, fmt.Errorf("paxoscommit: the manager of node %d cannot abort %v: %w", n.id, t, err))
			continue
		}
		if state != twopc.BranchAborted { // whose record makes the next start repeat Abort
			n.manager.Forget(t)
		}
	}
	return errors.Join(errs...)
}

// Done returns a channel that is closed when the node has stopped.
func (n *Node) Done() <-chan struct{} { return n.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (n *Node) Err() error { return n.runner.Err() }

// Health reports the node's readiness, problems and metrics. The node is ready
// while it reaches a majority of the acceptors, has not waited 5 s for the manager,
// and retries no call of a [DurableManager]. A transaction also needs its
// participants, and Health does not call the manager.
func (n *Node) Health(ctx context.Context) host.Health {
	h := n.group.Health(ctx, nil)
	h.Fail(n.group.CheckQuorum(ctx, n.acceptors, len(n.acceptors)/2+1))
	h.Fail(n.calls.Overdue())
	n.mu.Lock()
	defer n.mu.Unlock()
	if failures := n.retries.failures; len(failures) > 0 {
		h.Fail(fmt.Errorf("%w (calls to retry: %d)", failures[0].err, len(failures)))
	}
	h.Problems = append(h.Problems, n.unresolved...)
	return h
}

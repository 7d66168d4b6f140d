package group

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// DurableManager is a [Manager] whose branches outlive the node's process, like
// prepared transactions in a database server. The node treats it differently:
//
//   - After a crash, each branch that Branches lists gets Commit or Abort.
//   - After Start, a Commit or Abort that fails is retried, with pauses of up to
//     1 s. The node keeps running, and is not ready until the call succeeds.
//   - An Enlist that fails is followed by Abort, since it may have taken effect.
//
// If a listed branch is not in the node's log although its transaction may have
// committed, the branch stays open, and Health reports it. End it in the
// database, and restart the node.
type DurableManager interface {
	Manager
	// Branches lists the transactions for which this node has called Enlist, and
	// for which neither Commit nor Abort has taken effect. It must not list the
	// branches of other nodes or groups. Start calls it before any other method,
	// and fails if it fails.
	Branches() ([]twopc.Txn, error)
}

// abortOrphan is the command to abort an orphan: a branch that the manager may
// have, but the machine does not.
type abortOrphan struct{ twopc.AbortBranch }

// findOrphans returns the manager's branches that are not in the log.
func findOrphans(manager Manager, logged []twopc.Branch) ([]twopc.Txn, error) {
	durable, is := manager.(DurableManager)
	if !is {
		return nil, nil
	}
	var listed []twopc.Txn
	err := callback.Run("DurableManager.Branches", func() (err error) {
		listed, err = durable.Branches()
		return err
	})
	if err != nil {
		return nil, running.WithStack(err)
	}
	known := map[twopc.Txn]bool{}
	for _, b := range logged {
		known[b.Txn] = true
	}
	listed = slices.Compact(slices.SortedFunc(slices.Values(listed), twopc.Txn.Compare))
	return slices.DeleteFunc(listed, func(t twopc.Txn) bool { return known[t] }), nil
}

// maxResolving limits the orphans that are resolved concurrently.
const maxResolving = 64

// resolveOrphans ends the orphans of earlier processes, unless ctx ends first.
func (n *Node) resolveOrphans(ctx context.Context, orphans []twopc.Txn) {
	for batch := range slices.Chunk(orphans, maxResolving) {
		var resolving sched.WaitGroup
		for _, t := range batch {
			resolving.Go(n.rt, func() {
				if err := n.resolveOrphan(ctx, t); err != nil {
					n.mu.Lock()
					defer n.mu.Unlock()
					n.unresolved = append(n.unresolved, fmt.Sprintf("the manager's branch of %v is not in the log, and stays open: %v", t, err))
				}
			})
		}
		resolving.Wait(n.rt)
	}
}

// resolveOrphan aborts an orphan. A vote waits for its record, so an orphan has not
// voted, unless the data directory has lost records. The acceptors may know of that.
//
// So it first resolves the transaction, which can need a majority of them. If
// the transaction is committed, or cannot have begun, the branch stays open, and
// Health reports it. Acceptors forget acknowledged commits, so this does not
// replace the host's check for an old disk.
func (n *Node) resolveOrphan(ctx context.Context, t twopc.Txn) error {
	if err := n.confirm(ctx); err != nil {
		return err
	}
	call, err := n.deciderOf(ctx, t, paxoscommit.Resolve{Txn: t})
	if err != nil {
		return err
	}
	result, err := call.Wait(ctx)
	if err != nil {
		return err
	}
	if result.(twopc.Ended).Outcome == twopc.Committed {
		return errors.New("the transaction is committed, so the data directory has lost records, or the branch belongs to another node")
	}
	(*application)(n).Apply(abortOrphan{twopc.AbortBranch{Txn: t}})
	return nil
}

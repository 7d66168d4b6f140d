package group

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
)

// Health reports the node's readiness, problems and metrics. The node is ready
// while it reaches a quorum, has replayed its log, needs no snapshot to catch up, and
// has not waited 5 s for the application. Peers report their own availability, so a
// faulty one can count toward that quorum. Each of the [Node.Proofs] is a problem.
func (n *Node) Health(ctx context.Context) host.Health {
	h := n.group.Health(ctx, nil)
	h.Fail(n.group.CheckQuorum(ctx, n.host.Identity().Nodes, n.quorum))
	h.Fail(n.replica.app.calls.Overdue())
	// A slow snapshot does no harm until the next one is due.
	if err := n.replica.app.background.Overdue(); n.checkpoints.awaited.Load() {
		h.Fail(err)
	} else if err != nil {
		h.Problems = append(h.Problems, err.Error())
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	_, hasNext := n.backlog.next()
	if hasNext && n.decoding.isReplaying() {
		h.Fail(errors.New("the node is replaying its log"))
	}
	if !hasNext && len(n.backlog.blocks) > 0 {
		h.Fail(fmt.Errorf("the node has executed %d blocks, and needs a snapshot to catch up", n.backlog.executed))
	}
	if err := n.checkpoints.failure; err != nil {
		h.Problems = append(h.Problems, err.Error())
	}
	for _, e := range n.proofs {
		h.Problems = append(h.Problems, fmt.Sprintf("node %d is faulty: it has signed conflicting votes", e.First.Signer))
	}
	return h
}

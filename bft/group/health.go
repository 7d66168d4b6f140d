package group

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/host"
)

// Health reports the node's readiness, problems and metrics. The node is ready
// while it reaches a quorum and needs no snapshot to catch up. Peers report their
// own availability, so a faulty one can count toward that quorum. Each of the
// [Node.Proofs] is a problem.
func (n *Node) Health(ctx context.Context) host.Health {
	h := n.group.Health(ctx, nil)
	h.Fail(n.group.CheckQuorum(ctx, n.host.Identity().Nodes, n.quorum))
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, ok := n.backlog.next(); !ok && len(n.backlog.blocks) > 0 {
		h.Fail(fmt.Errorf("the node has executed %d blocks, and needs a snapshot to catch up", n.backlog.executed))
	}
	for _, e := range n.proofs {
		h.Problems = append(h.Problems, fmt.Sprintf("node %d is faulty: it has signed conflicting votes", e.First.Signer))
	}
	return h
}

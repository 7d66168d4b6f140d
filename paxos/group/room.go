package group

import (
	"context"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// checkRoom returns an error unless this node and a quorum have room for a value of
// this size. A write that they cannot store would pause them, and its outcome would
// stay unknown until they have room.
func (r *Register[T]) checkRoom(ctx context.Context, bytes int) error {
	if err := admission.CheckRoom(r.host, bytes); err != nil {
		return err
	}
	peers := r.host.Internal(private.Key{})
	if err := r.checkQuorum(ctx, peers.PeersWithoutRoom(bytes)); err != nil {
		return err
	}
	peers.SpendAtPeers(bytes)
	return nil
}

// checkQuorum returns an error if the nodes that are not full are no quorum.
func (r *Register[T]) checkQuorum(ctx context.Context, full map[machine.NodeID]string) error {
	if full == nil {
		return nil
	}

	var nodes quorum.System
	if err := r.group.Look(ctx, func(m machine.Machine) { nodes = m.(*register.Node).Nodes() }); err != nil {
		return err
	}
	var withRoom quorum.Set
	var causes []string
	for _, id := range nodes.Members() {
		if cause, isFull := full[id]; isFull {
			causes = append(causes, fmt.Sprintf("node %d: %s", id, cause))
		} else {
			withRoom = nodes.Add(withRoom, id)
		}
	}
	if causes == nil || nodes.Phase2(withRoom) {
		return nil
	}
	return shortage.Refusal(strings.Join(causes, "; "))
}

package eventual

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Move is the progress of a partition's transfer to or from a node. A crash or
// ring change resets it. Its lists of nodes are sorted and never modified in place.
type Move struct {
	// Told lists the owners that have completed a Handoff since the node's last
	// own write. Handed lists those that have all of the node's current data.
	Told, Handed []machine.NodeID
	// Sources lists the previous owners from which the node has copied the
	// partition.
	Sources []machine.NodeID
	// Survivors are those of a [Salvage] in progress, and Salvaged lists the ones from
	// which the node has copied the partition.
	Survivors, Salvaged []machine.NodeID

	active []activeTransfer
}

// owes reports whether a Handoff to a peer is due. While an owner is away, hints
// for it keep coming. The other owners got these writes from their coordinators,
// so they are not sent all hints again before that owner is back.
func (n *Node) owes(peer machine.NodeID, p int) bool {
	m := &n.moves[p]
	return n.Holds(p) && n.data.view.owns(peer, p) && !slices.Contains(m.Handed, peer) &&
		(!slices.Contains(m.Told, peer) || len(m.Told) == n.data.view.Replicas)
}

// handleDone notes that an owner has what this node had when a Handoff began.
// When all owners have all that it has, it drops the partition (action HandleDone
// in spec/eventual/Eventual.tla).
func (n *Node) handleDone(from machine.NodeID, m Done) machine.Action {
	p := m.Sweep.Partition
	if n.data.check(p) != nil || !n.Holds(p) || !n.data.view.owns(from, p) {
		return ""
	}
	n.moves[p].ignoreStarts(transferOf(from, m.Sweep), 0)
	part, move := &n.data.parts[p], &n.moves[p]
	move.Told = with(move.Told, from)
	if m.Sweep.Start == part.tree.sum && m.Sweep.Promise.Equal(part.covered) {
		move.Handed = with(move.Handed, from)
	}
	if len(move.Handed) == n.data.view.Replicas {
		part.drop()
		*move = Move{}
		n.record(p, Dropped{p})
	}
	return ActionHandleDone
}

// needs reports whether this node waits for a partition that a peer owned.
func (n *Node) needs(peer machine.NodeID, p int) bool {
	return n.Joins(p) && n.data.view.owned(peer, p) && !slices.Contains(n.moves[p].Sources, peer)
}

// taken notes that this node has all that a peer had of a partition, and reports
// whether that ends its waiting. Then its requests for the partition fail: they do
// not count this node, and may never get a quorum without it.
func (n *Node) taken(from machine.NodeID, p int) bool {
	if !n.needs(from, p) {
		return false
	}
	move := &n.moves[p]
	move.Sources = with(move.Sources, from)
	if n.data.parts[p].giving {
		move.Sources = with(move.Sources, n.id)
	}
	if len(move.Sources) < n.data.view.sources {
		return false
	}
	move.Sources = nil
	n.failRequests(p)
	return true
}

func (n *Node) failRequests(p int) {
	for _, r := range slices.Clone(n.requests) {
		if n.data.view.now.Partition(r.Entry.Key) == p {
			n.finish(r, Answer{Failed: true})
		}
	}
}

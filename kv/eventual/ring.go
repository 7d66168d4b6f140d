package eventual

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// Ring is a version of the store's membership. A node adopts any ring with a
// higher version than its own. The slices are never modified in place.
type Ring struct {
	// Version is 0 for the first ring.
	Version              uint64
	Replicas, Partitions int
	// Previous lists the nodes of the preceding version, or is nil for the
	// initial ring.
	Nodes, Previous []ring.Node
	// OtherReplicas is the N of the preceding version if that differs, and otherwise 0. Release 7
	// cannot decode a ring in which it is set.
	OtherReplicas int
}

// PreviousReplicas returns the N of the preceding version.
func (r Ring) PreviousReplicas() int { return cmp.Or(r.OtherReplicas, r.Replicas) }

// Epoch identifies a ring. Nodes exchange data only if their epochs match.
type Epoch struct{ Version, Fingerprint uint64 }

func (e Epoch) String() string { return fmt.Sprintf("ring %d.%x", e.Version, e.Fingerprint) }

// view is a ring and what follows from it. It never changes.
type view struct {
	Ring
	epoch   Epoch
	quorums Quorums
	// sources is the Quorums.Sources of the preceding ring.
	sources     int
	now, before Placement        // before is now in the first ring
	nodes       []machine.NodeID // of both, in order
}

func (p *Protocol) view(r Ring) (*view, error) {
	c := &p.config
	if r.Replicas < c.Replicas || r.Replicas > p.target || r.Partitions != c.Partitions {
		return nil, fmt.Errorf("the ring has %d replicas and %d partitions, expected %d and %d as in the configuration: they cannot be changed",
			r.Replicas, r.Partitions, p.ReplicasFor(len(r.Nodes)), c.Partitions)
	}
	v := &view{Ring: r, quorums: p.Quorums(r.Replicas), sources: p.Quorums(r.PreviousReplicas()).Sources}
	var err error
	if v.now, err = c.Place(ring.Config{Nodes: r.Nodes, Replicas: r.Replicas, Partitions: r.Partitions}); err != nil {
		return nil, err
	}
	if v.before = v.now; r.Version > 0 {
		if v.before, err = c.Place(ring.Config{Nodes: r.Previous, Replicas: r.PreviousReplicas(), Partitions: r.Partitions}); err != nil {
			return nil, err
		}
	}
	v.epoch = Epoch{r.Version, v.now.Fingerprint()}
	for _, n := range slices.Concat(r.Nodes, r.Previous) {
		v.nodes = append(v.nodes, n.ID)
	}
	slices.Sort(v.nodes)
	v.nodes = slices.Compact(v.nodes)
	return v, nil
}

func (v *view) owns(id machine.NodeID, partition int) bool {
	return slices.Contains(v.now.Owners(partition), id)
}

func (v *view) owned(id machine.NodeID, partition int) bool {
	return slices.Contains(v.before.Owners(partition), id)
}

// Has reports whether a node is in the ring.
func (r Ring) Has(id machine.NodeID) bool {
	return slices.ContainsFunc(r.Nodes, func(n ring.Node) bool { return n.ID == id })
}

// HasLeft reports whether the node is outside its ring and has handed off all
// its data, and whether both are durable.
func (n *Node) HasLeft() bool {
	for p := range n.data.parts {
		if n.Holds(p) || !n.synced(p) {
			return false
		}
	}
	return !n.data.view.Has(n.id)
}

// successor returns the ring that follows the node's.
func (n *Node) successor(op Change) (*view, error) {
	v := n.data.view
	next := Ring{Version: v.Version + 1, Replicas: cmp.Or(op.Replicas, v.Replicas), Partitions: v.Partitions, Nodes: slices.Clone(op.Nodes), Previous: v.Nodes}
	if next.Replicas != v.Replicas {
		next.OtherReplicas = v.Replicas
	}
	return n.protocol.view(next)
}

// change begins the next ring, and tells all nodes (action Change in
// spec/eventual/Eventual.tla).
func (n *Node) change(id machine.RequestID, op Change) machine.Action {
	next, err := n.successor(op)
	if err != nil {
		return ""
	}
	n.adopt(next)
	for _, peer := range next.nodes {
		if peer != n.id {
			n.send(peer, next.Ring)
		}
	}
	n.reply(id, Answer{}, false)
	return ActionChange
}

// handleRing takes a later ring (action HandleRing in
// spec/eventual/Eventual.tla).
func (n *Node) handleRing(r Ring) machine.Action {
	if r.Version <= n.data.view.Version {
		return ""
	}
	next, err := n.protocol.view(r)
	if err != nil {
		return ""
	}
	n.adopt(next)
	return ActionHandleRing
}

// handleOutdated responds to a packet of another ring version with only this
// node's ring (action HandleOutdated in spec/eventual/Eventual.tla). A sender
// that is behind adopts that ring, and one that is ahead responds with its own.
func (n *Node) handleOutdated(from machine.NodeID) machine.Action {
	n.send(from, n.data.view.Ring)
	return ActionHandleOutdated
}

// adopt leaves the node's ring for a later one. Answers from two rings make no
// quorum, so requests that wait fail.
func (n *Node) adopt(next *view) {
	last := n.data.view
	follows := next.Version == last.Version+1 && next.before.Fingerprint() == last.epoch.Fingerprint
	// With a smaller N, the owners that stay may be just those that lack a write. They have to
	// copy too, unless each single owner has had all writes.
	allCopy := next.Replicas < last.Replicas && next.sources > 1
	record := Adopted{Ring: next.Ring}
	for p := range n.data.parts {
		complete := follows && last.owns(n.id, p) && !n.data.parts[p].waiting
		switch {
		case !complete && (next.owns(n.id, p) || next.owned(n.id, p)):
			record.Waiting = append(record.Waiting, p)
		case allCopy && next.owns(n.id, p):
			record.Waiting = append(record.Waiting, p)
			record.Giving = append(record.Giving, p)
		}
	}
	for len(n.requests) > 0 {
		n.finish(n.requests[0], Answer{Failed: true})
	}
	n.setTimers(true)
	n.data.adopt(next, record)
	n.burst.records = append(n.burst.records, record)
	n.changeAll()
	n.setTimers(false)
	clear(n.moves)
}

//go:build proof

package twopc

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// The contracts of NodeSet have no Modifies: the sets are immutable. Safety
// depends only on the order of those in the Protocol.

func (s NodeSet) lists(id machine.NodeID) bool {
	return proof.Exists(0, len(s), func(i int) bool { return s[i] == id })
}

func (s NodeSet) ascends() bool {
	return proof.Forall(0, len(s), func(j int) bool {
		return proof.Forall(0, j, func(i int) bool { return s[i] < s[j] })
	})
}

//proof:contract NewNodeSet
func newNodeSetContract(nodes []machine.NodeID) NodeSet {
	s := NewNodeSet(nodes...)
	proof.Assert("a new set is in order", s.ascends())
	return s
}

func (s NodeSet) hasAcked(t Txn) bool {
	return proof.Forall(0, len(s), func(i int) bool { return hasReplied(s[i], t, "ack") })
}

// withContract says only what handleAck needs about the nodes that With does
// not add: a claim in both directions would send the solver in circles.
//
//proof:contract (NodeSet).With
//proof:split (NodeSet).With
func withContract(s NodeSet, id machine.NodeID, n *coordinatorNode) NodeSet {
	t := n.about
	then := proof.Now()
	at, found := slices.BinarySearch(s, id)
	with := s.With(id)
	proof.Assert("With adds the node, in new memory", at < len(with) && with[at] == id && (found && proof.Same(with, s) || proof.Fresh(then, with)))
	proof.Each(0, len(s), func(i int) { proof.Assert("With keeps the others", with.lists(s[i])) })
	proof.Assert("With adds no other node", !s.hasAcked(t) || !hasReplied(id, t, "ack") || with.hasAcked(t))
	return with
}

//proof:contract (NodeSet).Without
func withoutContract(s NodeSet, nodes []machine.NodeID) NodeSet {
	then := proof.Now()
	without := s.Without(nodes...)
	proof.Assert("Without returns new memory", proof.Fresh(then, without))
	proof.Each(0, len(s), func(i int) {
		proof.Assert("Without keeps the others", NodeSet(nodes).lists(s[i]) || without.lists(s[i]))
	})
	return without
}

//proof:contract (NodeSet).Union
func unionContract(s, other NodeSet) NodeSet { return s.Union(other) }

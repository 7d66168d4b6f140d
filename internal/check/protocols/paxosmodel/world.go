package paxosmodel

import (
	"iter"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// World is a global state of this package's systems, whose nodes and client
// model are of known types.
type World struct{ *explore.World }

func (w *World) ghost() *Ghost { return w.Ghost.(*Ghost) }

// acceptors yields the acceptors' nodes. They are the first ones.
func (w *World) acceptors() iter.Seq2[machine.NodeID, *explore.Node] {
	return func(yield func(machine.NodeID, *explore.Node) bool) {
		for _, n := range w.Nodes[:len(w.ghost().Said)] {
			if !yield(n.ID, n) {
				return
			}
		}
	}
}

// proposers yields the proposers that run.
func (w *World) proposers() iter.Seq2[machine.NodeID, *paxos.Proposer] {
	return func(yield func(machine.NodeID, *paxos.Proposer) bool) {
		for _, n := range w.Nodes[len(w.ghost().Said):] {
			if p, up := ProposerOf(n); up && !yield(n.ID, p) {
				return
			}
		}
	}
}

// ProposerOf returns the proposer of a node, if it is one and runs.
func ProposerOf(n *explore.Node) (*paxos.Proposer, bool) {
	if !n.Up() {
		return nil, false
	}
	p, ok := n.Innermost().(*paxos.Proposer)
	return p, ok
}

// StorageOf returns the storage of an acceptor.
func StorageOf(n *explore.Node) *paxos.AcceptorStorage { return n.Durable.(*paxos.AcceptorStorage) }

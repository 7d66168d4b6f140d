package rafttest

import (
	"iter"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// World is a global state of this package's systems, whose nodes are of known
// types. The nodes are in the order of their numbers, from 1 on.
type World struct{ *explore.World }

// historian is a ghost that has a history.
type historian interface{ history() *History }

func (w *World) history() *History { return w.Ghost.(historian).history() }

func (w *World) ghost() *Ghost { return w.Ghost.(*Ghost) }

// running yields the nodes that run.
func (w *World) running() iter.Seq2[machine.NodeID, *raft.Node] {
	return func(yield func(machine.NodeID, *raft.Node) bool) {
		for _, n := range w.Nodes {
			if n.Up() && !yield(n.ID, nodeOf(n)) {
				return
			}
		}
	}
}

func nodeOf(n *explore.Node) *raft.Node { return n.Innermost().(*raft.Node) }

func storageOf(n *explore.Node) *raft.Storage {
	if f, is := n.Durable.(*fragile); is {
		return f.Storage
	}
	return n.Durable.(*raft.Storage)
}

// leads reports whether a node runs and leads.
func leads(n *explore.Node) bool { return n.Up() && nodeOf(n).Role() == raft.Leader }

// quorum returns the size of the smallest quorum of that many nodes.
func quorum(nodes int) int { return nodes/2 + 1 }

package raftmodel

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

// History returns the history that the ghost keeps.
func (w *World) History() *History { return w.Ghost.(historian).history() }

func (w *World) ghost() *Ghost { return w.Ghost.(*Ghost) }

// Running yields the nodes that run.
func (w *World) Running() iter.Seq2[machine.NodeID, *raft.Node] {
	return func(yield func(machine.NodeID, *raft.Node) bool) {
		for _, n := range w.Nodes {
			if n.Up() && !yield(n.ID, NodeOf(n)) {
				return
			}
		}
	}
}

// NodeOf returns the machine of a running node.
func NodeOf(n *explore.Node) *raft.Node { return n.Innermost().(*raft.Node) }

// StorageOf returns what is durable at a node.
func StorageOf(n *explore.Node) *raft.Storage {
	if f, is := n.Durable.(*fragile); is {
		return f.Storage
	}
	return n.Durable.(*raft.Storage)
}

// Leads reports whether a node runs and leads.
func Leads(n *explore.Node) bool { return n.Up() && NodeOf(n).Role() == raft.Leader }

// QuorumSize returns the size of the smallest quorum of that many nodes.
func QuorumSize(nodes int) int { return nodes/2 + 1 }

package paxosmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// ofLateJoins returns the reachability goals of a register with a node that
// joins late. In each, only the memory of a node tells of the deletion.
func ofLateJoins(late machine.NodeID) []explore.Property {
	goal := func(name string, reached func(w *explore.World, n *explore.Node) bool) explore.Property {
		return props.Goal(name, func(w *explore.World) bool { return w.Nodes[late-1].Up() && reached(w, w.Nodes[late-1]) })
	}
	return []explore.Property{
		goal("a node knows of a deletion before it joins", func(w *explore.World, n *explore.Node) bool {
			return remembers(n) && w.Ghost.(*writers).all[late-1].joins == 0
		}),
		goal("a node begins a ballot when the others only remember the deletion", func(w *explore.World, n *explore.Node) bool {
			for _, other := range w.Nodes {
				if other != n && (!remembers(other) || StorageOf(other).Standing() != paxos.Silent) {
					return false
				}
			}
			return n.Innermost().(*register.Node).View().Phase == "preparing"
		}),
	}
}

// remembers reports whether a node has the last state of a deleted register in
// memory.
func remembers(n *explore.Node) bool {
	return n.Up() && n.Innermost().(*register.Node).View().Ended != ""
}

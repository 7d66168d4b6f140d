package paxosmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// The properties of registers that move.
const (
	// NodesAgree says that an epoch has the same nodes for all who are in it.
	NodesAgree = "nodes agree on the nodes"
	// LeftLast says that a node gives up the value only when a quorum of the next
	// nodes has had it on its disks.
	LeftLast = "the value is given up last"
)

// Moving returns a configuration for simulations: a register on three of five nodes,
// whose clients all ask for other nodes, twice.
func Moving() RegisterConfig {
	c := RegisterConfig{Nodes: 5, Spares: 2, Phase1: 2, Phase2: 2, Changes: 4, Reads: 4, Crashes: 1, Remembers: true, Moves: map[machine.NodeID][]quorum.System{}}
	for _, id := range bounds.Nodes(1, c.Nodes) {
		after := func(n machine.NodeID) machine.NodeID { return (id+n-1)%5 + 1 }
		c.Moves[id] = []quorum.System{Flexible(2, 2, id, after(2), after(3)), Flexible(3, 2, id, after(1), after(2), after(4))}
	}
	return c
}

// Flexible is quorum.Flexible for arguments that are known to be valid.
func Flexible(phase1, phase2 int, nodes ...machine.NodeID) quorum.System {
	return bounds.Must(quorum.Flexible(phase1, phase2, nodes...))
}

// ofMoves returns the properties of a register that moves.
func ofMoves() []explore.Property {
	return []explore.Property{
		{Name: NodesAgree, Holds: nodesAgree},
		{Name: LeftLast, Holds: leftLast},
		props.Goal("a ballot is accepted after a move", func(w *explore.World) bool {
			return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool {
				b := StorageOf(n).Vote().Ballot
				return register.EpochOf(b) > 0 && b.Proposer != 0
			})
		}),
	}
}

// moved returns the nodes that run, and are in an epoch after the first.
func moved(w *explore.World) (all []*register.Node) {
	for _, n := range w.Nodes {
		if n.Up() && n.Innermost().(*register.Node).Epoch() > 0 {
			all = append(all, n.Innermost().(*register.Node))
		}
	}
	return all
}

func nodesAgree(w *explore.World) error {
	all := moved(w)
	for i, n := range all {
		for _, other := range all[:i] {
			if n.Epoch() == other.Epoch() && n.Nodes().Encode() != other.Nodes().Encode() {
				return fmt.Errorf("epoch %d has %v, and also %v", n.Epoch(), n.Nodes(), other.Nodes())
			}
		}
	}
	return nil
}

func leftLast(w *explore.World) error {
	for _, n := range moved(w) {
		var have quorum.Set
		for _, other := range w.Nodes {
			if s := StorageOf(other); s.Standing() != paxos.Voting || register.EpochOf(s.Vote().Ballot) >= n.Epoch() {
				have = n.Nodes().Add(have, other.ID)
			}
		}
		if !n.Keeps() && !n.Nodes().Phase1(have) {
			return fmt.Errorf("a node has handed the register over to %v, but only %v store it", n.Nodes(), n.Nodes().Nodes(have))
		}
	}
	return nil
}

// abandoned reports whether the register was deleted in an epoch without the node
// at a place. Nobody waits for such a node, so it may never be told.
func abandoned(w *explore.World, place int) bool {
	for _, inbox := range w.Inboxes {
		for i := range inbox.Len() {
			if m, is := inbox.At(i).Message.(paxos.Decision); is {
				last, _ := register.Decode(m.Value) // a node has written it
				nodes, err := quorum.Decode(last.Nodes)
				if err != nil { // it has not moved
					c := w.Ghost.(*writers).config
					return place >= c.Nodes-c.Spares
				}
				return !nodes.Has(w.Nodes[place].ID)
			}
		}
	}
	return false
}

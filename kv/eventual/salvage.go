package eventual

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Salvage makes a node stop waiting for all nodes but the survivors. It copies each
// stranded partition (see [Node.Stranded]) from every survivor of its ring and the
// previous one. Then it serves the partition, and covers the writes of the others.
//
// A write is lost if no such survivor has it. Survivors must include the node
// itself. A crash, another ring or an empty Salvage ends the salvage.
type Salvage struct{ Survivors []machine.NodeID }

func (s Salvage) String() string { return fmt.Sprintf("salvage from %v", s.Survivors) }

// AppendTo appends the canonical encoding to b.
func (s Salvage) AppendTo(b []byte) []byte {
	return wire.AppendUintList(append(b, tagSalvage), s.Survivors)
}

// A salvage pulls two sweeps from each survivor, which serves them even while it
// waits for the partition. A Handoff brings the values and tombstones. A Repair
// then covers the tombstones that the survivor has removed meanwhile. That Repair
// has salvageMark as its Start, which every release echoes.
var salvageMark = Sum{Live: Hash{1}}

// Salvages reports whether the sweep completes the copy from one survivor.
func (s Sweep) Salvages() bool { return s.Purpose == Repair && s.Start == salvageMark }

// salvage begins or ends a salvage (action Salvage in spec/eventual/Eventual.tla).
func (n *Node) salvage(id machine.RequestID, op Salvage) machine.Action {
	for p := range n.moves {
		n.moves[p].Survivors, n.moves[p].Salvaged = nil, nil
		if len(op.Survivors) > 0 && n.Stranded(p, op.Survivors) {
			n.moves[p].Survivors = op.Survivors
			n.salvaged(n.id, p)
		}
	}
	n.reply(id, Answer{}, false)
	return ActionSalvage
}

// Stranded reports whether the node owns a partition and either waits for it, or
// keeps tombstones that only a node other than the survivors could release.
func (n *Node) Stranded(partition int, survivors []machine.NodeID) bool {
	return n.Joins(partition) || n.Serves(partition) && !n.orphans(partition, survivors).Empty()
}

// orphans returns the writes of other nodes than the survivors that a partition has
// seen, but does not cover.
func (n *Node) orphans(p int, survivors []machine.NodeID) Dots {
	spans := slices.Clone(n.data.parts[p].tree.seen().spans)
	return Dots{slices.DeleteFunc(spans, func(s span) bool { return slices.Contains(survivors, machine.NodeID(s.node)) })}
}

// misses reports whether a salvage has yet to copy a partition from a peer.
func (n *Node) misses(peer machine.NodeID, p int) bool {
	return slices.Contains(n.moves[p].Survivors, peer) && !slices.Contains(n.moves[p].Salvaged, peer)
}

// swept continues a salvage after the last step of a sweep.
func (n *Node) swept(giver machine.NodeID, s Sweep, after Range) {
	if _, _, more := after.next(); more || !n.misses(giver, s.Partition) {
		return
	}
	if s.Purpose == Handoff {
		n.send(giver, Pull{Sweep: Sweep{Partition: s.Partition, Purpose: Repair, Start: salvageMark}})
	} else if s.Salvages() {
		n.salvaged(giver, s.Partition)
	}
}

// salvaged notes that this node has all that a survivor had of a partition. The last
// survivor ends the salvage.
func (n *Node) salvaged(from machine.NodeID, p int) {
	move := &n.moves[p]
	move.Salvaged = with(move.Salvaged, from)
	if slices.ContainsFunc(n.data.view.nodes, func(id machine.NodeID) bool { return n.misses(id, p) }) {
		return
	}
	u := Update{Partition: p, Covered: n.covering(p, n.orphans(p, move.Survivors)), Joined: n.Joins(p)}
	if u.Joined {
		n.failRequests(p)
	}
	n.store(u)
	*move = Move{}
}

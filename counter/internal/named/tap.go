package named

import (
	"slices"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// Merges implements tap.Merger. Only the simulator calls it.
func (n *Node) Merges(m machine.Message) (all []tap.Counter) {
	p, isPacket := m.(*packet)
	if !isPacket {
		return nil
	}
	states := slices.Clone(p.entries)
	for _, q := range p.requests {
		states = append(states, q.entry)
	}
	for _, r := range p.responses {
		states = append(states, r.entry)
	}
	for _, received := range states {
		own := n.packed(received.key())
		all = append(all, own.tapped(), received.tapped())
	}
	return all
}

func (p packed) tapped() tap.Counter {
	e := p.unpack()
	state := tap.Counter{Key: e.Key, Folded: e.folded}
	for _, c := range e.cells {
		slot := [4]uint64{c.epoch, c.writer, uint64(c.holder.node), c.holder.incarnation}
		state.Cells = append(state.Cells, tap.Cell{Slot: slot, Version: c.version, Amount: c.amount})
	}
	return state
}

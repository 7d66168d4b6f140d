package detector

import (
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// trackDeparture keeps node.departed in step with an update of the table.
func (n *node) trackDeparture(m Member) {
	if n.MaxDeparted == 0 {
		return
	}
	n.departed = slices.DeleteFunc(n.departed, func(id machine.NodeID) bool { return id == m.ID })
	if m.Status >= Dead {
		n.departed = append(n.departed, m.ID)
	}
}

// mayHaveForgotten reports whether an update about an unknown member must be
// ignored. Otherwise nodes would keep teaching each other what they forget.
func (n *node) mayHaveForgotten(m Member) bool {
	return m.Status >= Dead && n.MaxDeparted > 0 && len(n.departed) >= n.MaxDeparted
}

// takeExcess removes the members beyond MaxDeparted from node.departed.
func (n *node) takeExcess() (excess []machine.NodeID) {
	count := max(len(n.departed)-n.MaxDeparted, 0)
	excess, n.departed = n.departed[:count], n.departed[count:]
	return excess
}

func (p *Prober) forgetDeparted(out *machine.Output) {
	for _, id := range p.takeExcess() {
		p.Forget(private.Key{}, id, out)
	}
}

func (w *Watcher) forgetDeparted() {
	for _, id := range w.takeExcess() {
		at, _ := w.find(id)
		if w.table[at].status == Dead {
			w.dead--
		}
		w.table = slices.Delete(w.table, at, at+1)
		at, _ = w.watch(id)
		w.watches = slices.Delete(w.watches, at, at+1)
	}
}

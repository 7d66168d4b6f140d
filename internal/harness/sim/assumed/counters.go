package assumed

import (
	"slices"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// cellVersion names an amount.
type cellVersion struct {
	key     any
	slot    [4]uint64
	version uint64
}

// countersNode is the core of a node of the counters by name.
type countersNode struct {
	*hosted
	machine tap.Merger
}

func (countersNode) recovered(start)         {}
func (countersNode) stepped(*machine.Output) {}

func (n countersNode) stepping(in machine.Input) {
	received, _ := in.(machine.Receive)
	for _, state := range n.machine.Merges(received.Message) {
		n.checkState(state)
	}
}

// checkState compares a state with all that any node has merged. That includes the
// states of one message, which a node merges one after the other.
func (n countersNode) checkState(s tap.Counter) {
	for i, c := range s.Cells {
		isSorted := i == 0 || slices.Compare(s.Cells[i-1].Slot[:], c.Slot[:]) < 0
		epoch := c.Slot[0]
		isBase := epoch == 0
		n.require(ValidCells, isSorted && (isBase || epoch >= s.Folded && c.Version > 0), "cell %d of %+v is invalid", i, s)
		if isBase {
			continue
		}
		id := cellVersion{s.Key, c.Slot, c.Version}
		amount, isKnown := n.group.amounts[id]
		n.requireUnless(n.cluster.hasLostData, OneAmount, !isKnown || amount == c.Amount, "%+v has the amounts %d and %d", id, amount, c.Amount)
		n.group.amounts[id] = c.Amount
	}
}

package eventual

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// On a slow link, one step of a sweep can outlast the PeerTimer, which then starts the
// sweep again. A second Repair skips what the first has copied. A second Join or Handoff
// may not, since it also compares what entries have seen. Each would slow the others down
// and so cause more. So the giver ignores such starts while large pages are being pulled.
// To the protocol this is message loss.

// transferPause is about how long the giver ignores starts after a large page, and so how
// much later a sweep resumes that was really lost. It lets a slow link carry a few pages.
//
// The pause counts whole rounds of anti-entropy. So it grows with them in a
// ring of more than 9 nodes, and is zero with an Interval above 4 s.
const transferPause = 4 * time.Second

// transfer is a Join or Handoff of one partition that this node is giving.
type transfer struct {
	taker   machine.NodeID
	handoff bool
}

func transferOf(taker machine.NodeID, s Sweep) transfer {
	return transfer{taker, s.Purpose == Handoff}
}

// activeTransfer is a transfer whose next starts are ignored.
type activeTransfer struct {
	transfer
	ignore int
}

// starts reports whether a Pull is the first of its sweep.
func (m Pull) starts() bool { return m.Range.Depth == 0 && m.First == 0 }

// admitSweep reports whether the node serves the start of a sweep. It counts the starts
// that an active transfer makes it ignore.
func (n *Node) admitSweep(taker machine.NodeID, s Sweep) bool {
	if s.Purpose == Rejoin || s.Salvages() { // or the whole sweep before it would be repeated
		return true
	}
	if slices.Contains(n.congested, taker) {
		return false
	}
	if s.Purpose == Repair {
		return true
	}
	move := &n.moves[s.Partition]
	for _, active := range move.active {
		if active.transfer == transferOf(taker, s) {
			move.ignoreStarts(active.transfer, active.ignore-1)
			return false
		}
	}
	return true
}

// notePage marks a transfer as active after a large page. A partition that fits into one
// page does not count: its taker may be down, and the transport drops copies of the page.
func (n *Node) notePage(taker machine.NodeID, pull Pull, page Page) {
	if s := page.Sweep; s.Purpose != Repair && !pull.starts() && large(page) {
		starts := int(transferPause / n.protocol.config.Interval) // the node has no clock
		n.moves[s.Partition].ignoreStarts(transferOf(taker, s), starts)
	}
}

// ignoreStarts sets how many starts of a transfer are still to be ignored.
func (m *Move) ignoreStarts(t transfer, count int) {
	var active []activeTransfer // a new slice, since clones of the node share the old one
	for _, other := range m.active {
		if other.transfer != t {
			active = append(active, other)
		}
	}
	if count > 0 {
		active = append(active, activeTransfer{t, count})
	}
	m.active = active
}

// appendTransfers ends the encoding of a node with its active transfers.
func (n *Node) appendTransfers(b []byte) []byte {
	for p, move := range n.moves {
		for _, active := range move.active {
			b = wire.AppendUints(b, uint64(p), uint64(active.taker), uint64(active.ignore))
			b = wire.AppendBool(b, active.handoff)
		}
	}
	return b
}

package group

import (
	"math"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/machine"
)

// If a proposal takes longer than its view, the other nodes skip its leader, which
// then proposes the same batches in each rotation. So a node drops a large block for a
// peer while an earlier copy is in transit. A probe behind that copy reports its arrival.
// While that is overdue, the node also drops what would be outdated when it arrives.
// The core recovers as from any loss.

const (
	// largeBlock is the size in bytes from which a copy costs more than a probe.
	largeBlock = 16 << 10
	// probeHeight is that of no snapshot. A probe is a format.Fetch for it, to which
	// every release responds with an empty chunk at the same offset.
	probeHeight = math.MaxUint64
)

// outbound is the last large block that a peer was sent.
type outbound struct {
	// signature is that of its largest batch, or "" once it has arrived or is lost.
	signature            string
	number, acknowledged uint64 // count the large blocks
	probeDue             bool
	ticks                int // without a response to a probe
}

// congested reports whether the last large block is overdue.
func (o *outbound) congested() bool { return o.ticks >= 2 }

// tick is called once in each Config.Timeout.
func (o *outbound) tick() {
	if o.signature != "" {
		o.ticks++
	}
}

// admits reports whether a message of the core is to be sent.
func (o *outbound) admits(m machine.Message) bool {
	switch m := m.(type) {
	case bft.Proposal:
		return o.send(m.Block.Commands)
	case bft.Block:
		return o.send(m.Commands)
	case bft.Status:
		o.probeDue = o.probeDue || o.congested() // the last probe may be lost
		return !o.congested()
	case bft.Certificate:
		return !o.congested()
	}
	return true
}

// send reports whether a message with these batches is to be sent.
func (o *outbound) send(batches []string) bool {
	if sizeOf(bft.Commit{Commands: batches}) < largeBlock {
		return true
	}
	o.probeDue = true // also for a copy, since the last probe may be lost
	if o.congested() || o.signature != "" && slices.ContainsFunc(batches, func(c string) bool { return strings.HasPrefix(c, o.signature) }) {
		return false
	}
	signature, _ := format.Signed(slices.MaxFunc(batches, func(x, y string) int { return len(x) - len(y) })).Split()
	o.signature, o.number = strings.Clone(signature), o.number+1
	return true
}

// acknowledge handles the response to a probe.
func (o *outbound) acknowledge(number uint64) {
	if o.acknowledged < number && number <= o.number { // a higher one is from before a restart
		o.acknowledged, o.ticks = number, 0
	}
	if number == o.number {
		o.signature = ""
	}
}

// Outgoing is called by the host with each message of the core. nil drops it.
func (a application) Outgoing(to machine.NodeID, m machine.Message) machine.Message {
	a.mu.Lock()
	defer a.mu.Unlock()
	o := &a.outbound[to-1]
	largeBlocks := o.number
	if !o.admits(m) {
		return nil
	}
	if o.number > largeBlocks {
		a.checkpoints.retention.keepFor(to)
	}
	return m
}

// Incoming is called by the host with each message for the core.
func (a application) Incoming(from machine.NodeID, m machine.Message) (received, response machine.Message) {
	if status, ok := m.(bft.Status); ok {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.checkpoints.retention.reported(from, status.Final)
	}
	return m, nil
}

// forward passes a batch to the other nodes.
func (n *Node) forward(batch string) {
	for i := range n.outbound {
		to := machine.NodeID(i + 1)
		n.mu.Lock()
		admitted := to != n.id && n.outbound[i].send([]string{batch})
		n.mu.Unlock()
		if admitted {
			n.tell(to, format.Message{Kind: format.Forward, Data: batch})
		}
	}
	n.probe()
}

// probe sends the probes that are due.
func (n *Node) probe() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i := range n.outbound {
		if o := &n.outbound[i]; o.probeDue {
			o.probeDue = false
			n.tell(machine.NodeID(i+1), format.Message{Kind: format.Fetch, Height: probeHeight, Offset: o.number})
		}
	}
}

// handleProbe handles a probe, or the response to one.
func (n *Node) handleProbe(from machine.NodeID, m format.Message) {
	if m.Kind == format.Fetch {
		n.tell(from, format.Message{Kind: format.Chunk, Height: probeHeight, Offset: m.Offset})
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.outbound[from-1].acknowledge(m.Offset)
}

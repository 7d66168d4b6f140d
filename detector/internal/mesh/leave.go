package mesh

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// maxWitnesses is how many members a leaving one notifies itself. Gossip reaches
// the others.
const maxWitnesses = 32

// farewell is the state of a node that is leaving.
type farewell struct {
	at       time.Duration // identifies its pings
	unaware  []*peer       // have not acknowledged
	attempts int
	rival    string // the address of the process that keeps this node's name, or ""
}

// Leave announces the departure. The node must run until it HasLeft.
func (n *Node) Leave(now time.Duration) {
	if n.farewell != nil {
		return
	}
	n.now = now
	n.farewell = &farewell{at: now, unaware: slices.Clone(n.live[:min(len(n.live), maxWitnesses)])}
	n.step(machine.Request{Op: detector.Leave{}})
	n.sayFarewell()
}

// Leaving reports whether the node has begun to leave. If the reason is a name
// conflict, rival is the address of the other process.
func (n *Node) Leaving() (rival string, leaving bool) {
	if n.farewell == nil {
		return "", false
	}
	return n.farewell.rival, true
}

// HasLeft reports whether the node has sent its own broadcasts, and its departure
// is acknowledged or was repeated for an interval.
func (n *Node) HasLeft() bool {
	f := n.farewell
	return f != nil && (len(f.unaware) == 0 || f.attempts > ticks) &&
		!slices.ContainsFunc(n.outbox.queue, func(q queued) bool { return q.origin == n.id })
}

func (n *Node) sayFarewell() {
	f := n.farewell
	f.attempts++
	me, _ := n.prober.Member(n.id)
	for _, p := range f.unaware {
		n.sendSwim(p, detector.Ping{At: f.at, News: []detector.News{{Member: me}}})
	}
}

func (f *farewell) receive(p *packet) {
	if ack, isAck := p.message.(detector.Ack); isAck && ack.At == f.at {
		f.unaware = slices.DeleteFunc(f.unaware, func(witness *peer) bool { return witness.id == p.from })
	}
}

func (n *Node) yieldName(rival *peer) {
	n.Leave(n.now)
	n.farewell.rival = rival.Addr
}

// defendName evicts a process with this node's name, which admit has found to be
// the younger one.
func (n *Node) defendName() {
	if rival := n.holders[n.self.Name]; rival != nil && n.id < rival.id {
		n.sendTo(rival, &packet{kind: evict})
	}
}

package named

import (
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

// Protocol is the machine.Protocol of one start of a node.
type Protocol struct {
	Founders []machine.NodeID
	// Incarnation is random, from 1 to 2^62.
	Incarnation uint64
	// Interval is how long changes are collected before they are sent.
	Interval time.Duration
	// PacketBytes is about the largest part of a stream that is in flight.
	PacketBytes int
	// MaxCounters is the number of counters at which the node creates no more.
	MaxCounters int
}

// Empty implements machine.Protocol.
func (p Protocol) Empty(id machine.NodeID) machine.Durable {
	s := &storage{}
	if slices.Contains(p.Founders, id) {
		s.last.epoch = 1
		for _, founder := range p.Founders {
			s.last.roster = s.last.roster.join(Member{ID: founder, Status: Active})
		}
	}
	return s
}

// Recover implements machine.Protocol.
func (p Protocol) Recover(id machine.NodeID, d machine.Durable, _ *machine.Output) machine.Machine {
	s := d.(*storage)
	n := &Node{
		config: p, self: replica{id, p.Incarnation}, number: p.Incarnation,
		marks: s.last.marks, saved: s.last, counters: s.counters.clone(), written: s.counters.head,
	}
	n.setRoster(s.last.roster)
	return n
}

// Timeout implements machine.Timed.
func (p Protocol) Timeout(machine.Timer) (least, most time.Duration) { return p.Interval, p.Interval }

// Node is a machine.Machine. Inputs only change its memory. Flush then writes the
// changes, and all messages and replies wait for that write.
type Node struct {
	config Protocol
	self   replica
	now    int64

	marks
	roster   roster
	view     uint64 // the digest of roster
	counters table
	// target is the epoch that must be final before the node is Settled, or 0.
	target uint64

	journal machine.Journal
	saved   checkpoint
	// written and swept are the positions in counters of persist and sweep.
	written, swept uint64

	peers     []peer
	number    uint64 // of the last packet
	dismissed []machine.NodeID
	timing    bool // batchTimer is pending

	calls   []pending // in the order of their arrival
	ticket  uint64    // a Lamport clock, for tickets and request IDs
	replies []machine.Reply
	drain   drain

	spreading spreading
}

// Step implements machine.Machine.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		out.Action = "Request"
		n.handleRequest(in.ID, in.Op)
	case machine.Receive:
		out.Action = "Receive"
		n.receive(in.From, in.Message)
	case machine.Fire:
		out.Action = "Fire"
		n.timing = false
		n.retryOrders()
		for i := range n.peers {
			n.peers[i].streaming = true
		}
	case machine.Persisted:
		out.Action = "Persisted"
		n.journal.Acknowledge(in.Seq)
	case machine.Flush:
		if n.journal.Outstanding() == 0 { // so a busy counter is written once for each sync
			out.Action = "Flush"
			n.flush(out)
		}
	}
}

func (n *Node) handleRequest(id machine.RequestID, op machine.Op) {
	switch op := op.(type) {
	case Call:
		n.begin(id, op)
	case Tick:
		n.tick(op)
	case Member:
		err := n.checkChange(op)
		if err == nil && n.Status(op.ID) < op.Status {
			n.setRoster(n.roster.join(op))
		}
		n.reply(id, 0, outcome.NotApplied(err))
	case Signal:
		if op == Cancel {
			n.cancel(id)
		} else {
			n.drain, n.swept = drain{begun: true}, 0
		}
	}
}

func (n *Node) tick(t Tick) {
	n.now = t.Now
	for i := range n.peers {
		p := &n.peers[i]
		p.silence++
		if p.established && slices.Contains(t.Disconnected, p.node) {
			p.silence = maxSilence
		}
		p.due, p.requested = true, 0
	}
	for i := range n.calls {
		n.calls[i].age++
	}
	n.expire()
	n.tickSpreading()
}

func (n *Node) flush(out *machine.Output) {
	n.sweep()
	n.serve()
	n.spread()
	// Advancing comes last. A crash may keep the counters of a batch without its
	// checkpoint, so they must not rest on a fold or an inheritance that only this
	// checkpoint allows.
	n.advance()
	n.persist(out)
	after := n.journal.Last()
	for _, r := range n.replies {
		out.Reply(r.ID, r.Result, after)
	}
	for _, id := range n.dismissed {
		out.Send(id, dismissal{Member{ID: id, Status: n.Status(id)}}, after)
	}
	n.replies, n.dismissed = n.replies[:0], nil
	if n.stale {
		return
	}
	busy := len(n.calls) > 0 || n.sweeping() && n.swept < n.counters.head
	for i := range n.peers {
		p := &n.peers[i]
		if m := n.packetFor(p); m != nil {
			out.Send(p.node, m, after)
		}
		busy = busy || n.canStream(p)
	}
	busy = busy || n.canSpread()
	if busy && !n.timing {
		n.timing = true
		out.SetTimer(batchTimer)
	}
}

func (n *Node) reply(id machine.RequestID, value int64, err error) {
	n.replies = append(n.replies, machine.Reply{ID: id, Result: Result{value, err}})
}

// packed returns a counter, which is empty if the node has none.
func (n *Node) packed(k Key) packed {
	if p := n.counters.get(k); p != "" {
		return p
	}
	return (&entry{Key: k}).pack()
}

func (n *Node) load(k Key) entry { return n.packed(k).unpack() }

func (n *Node) store(e entry) {
	e.fold(n.final)
	n.counters.put(e.pack())
}

// merge joins a peer's state of a counter with this node's.
func (n *Node) merge(p packed) {
	k := p.key()
	known := n.packed(k)
	if known == p || k.expiredAt(n.horizon) {
		return
	}
	old := known.unpack()
	merged := join(old, p.unpack())
	old.fold(n.final)
	merged.fold(n.final)
	if merged.folded != old.folded || !slices.Equal(merged.cells, old.cells) {
		n.store(merged)
	}
}

// Ready returns why the node takes no calls, or nil.
func (n *Node) Ready() error {
	switch status := n.Status(n.self.node); {
	case n.stale:
		return fmt.Errorf("%w: it runs on an old copy of its data directory: evict it, and add a new node", ErrNotMember)
	case status > Active:
		return fmt.Errorf("%w: it was removed", ErrNotMember)
	case status < Active || n.epoch == 0:
		return fmt.Errorf("%w: it waits for AddMember at a member to finish", ErrNotMember)
	}
	return nil
}

// Len returns the number of counters.
func (n *Node) Len() int { return n.counters.live }

// Clone implements machine.Machine.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.counters, c.peers, c.calls = n.counters.clone(), slices.Clone(n.peers), slices.Clone(n.calls)
	c.replies, c.dismissed = slices.Clone(n.replies), slices.Clone(n.dismissed)
	for i, p := range c.peers {
		c.peers[i].responses = slices.Clone(p.responses)
		c.peers[i].asks = slices.Clone(p.asks)
	}
	for i, call := range c.calls {
		c.calls[i].responded = slices.Clone(call.responded)
	}
	return &c
}

// AppendTo implements machine.Machine.
func (n *Node) AppendTo(b []byte) []byte {
	c := *n
	c.counters.index, c.counters.expiries, c.journal, c.replies = nil, nil, machine.Journal{}, nil
	return fmt.Appendf(n.journal.AppendTo(b), "%+v %v", c, n.replies)
}

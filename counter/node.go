package counter

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Node is the state machine of one durable replica. Create it with
// [Protocol.Recover].
//
// A node sends its own share only once it is durable. A version therefore never
// has two different contents, even across a crash and recovery.
type Node struct {
	protocol *Protocol
	id       machine.NodeID
	own      Share // the latest of this node, which may be in flight to the disk
	state    state // with the own share that is durable
	numbers  machine.Journal
	writing  []Known // in flight, oldest first
	// lost reports that a peer has an update of this node that the node lacks.
	// The node has lost its storage and must not use this identity.
	lost bool
}

// Step processes one input.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		n.request(in.ID, in.Op, out)
	case machine.Receive:
		switch m := in.Message.(type) {
		case Digest:
			n.handleDigest(in.From, m, out)
		case Delta:
			n.handleDelta(m, out)
		}
	case machine.Fire:
		if timer, ok := in.Timer.(GossipTimer); ok {
			n.gossip(timer.Peer, out)
		}
	case machine.Persisted:
		n.persist(in.Seq, out)
	}
}

func (n *Node) request(id machine.RequestID, op machine.Op, out *machine.Output) {
	next, action, err := n.after(op)
	if err != nil {
		return
	}
	out.Action = action
	n.own = next
	out.Reply(id, Done{}, n.write([]Share{next}, out))
}

// Check returns the reason the node would reject a request, or nil. The machine
// ignores a rejected request; the host returns this error to the caller. Use
// [errors.Is] to match it with the errors of this package.
func (n *Node) Check(op machine.Op) error {
	_, _, err := n.after(op)
	return err
}

// after returns the node's own share after an operation.
func (n *Node) after(op machine.Op) (next Share, action machine.Action, err error) {
	if n.lost {
		return next, action, fmt.Errorf("counter: node %d: %w: a peer has an update of this node that the node lacks, so its storage was lost or is an old copy: "+
			"restart it with empty storage and a new node ID, which the other nodes must list in place of the old one", n.id, ErrConflict)
	}
	switch op := op.(type) {
	case Add:
		next, err = n.add(op)
		return next, ActionAdd, err
	case Give:
		next, err = n.give(op)
		return next, ActionGive, err
	case Retire:
		next, err = n.retire(op)
		return next, ActionRetire, err
	}
	return next, action, fmt.Errorf("counter: node %d: %T: expected Add, Give or Retire", n.id, op)
}

// add counts an amount (action Add in spec/counter/Counter.tla).
func (n *Node) add(op Add) (Share, error) {
	return n.protocol.kind.plus(&n.state, n.own, op.Amount)
}

// give gives rights away (action Give in spec/counter/Counter.tla).
func (n *Node) give(op Give) (Share, error) {
	if !n.protocol.has(op.To) {
		return n.own, fmt.Errorf("counter: node %d: %v: expected one of the nodes %v", n.id, op, n.protocol.nodes)
	}
	return n.protocol.kind.giving(&n.state, n.own, Replica{Node: op.To}, op.Amount)
}

// retire ends the node (action Retire in spec/counter/Counter.tla).
func (n *Node) retire(op Retire) (Share, error) {
	if !n.protocol.has(op.Heir) {
		return n.own, fmt.Errorf("counter: node %d: %v: expected one of the nodes %v", n.id, op, n.protocol.nodes)
	}
	return closing(&n.state, n.own, Replica{Node: op.Heir})
}

// write makes the host write what is known.
func (n *Node) write(shares []Share, out *machine.Output) machine.Seq {
	seq := n.numbers.Next()
	known := Known{n.protocol.kind, shares}
	out.Persist(seq, known)
	n.writing = append(n.writing, known)
	return seq
}

// persist records that the oldest in-flight record is durable (action Persist
// in spec/counter/Counter.tla). From then on, its updates are part of the value
// and may be sent to peers.
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.numbers.Acknowledge(seq)
	n.state.merge(n.writing[0].shares, func(*Share) {})
	n.writing = n.writing[1:]
}

// gossip sends a digest to a peer (action Gossip in spec/counter/Counter.tla).
// A peer that has nothing newer does not respond.
func (n *Node) gossip(peer machine.NodeID, out *machine.Output) {
	out.Action = ActionGossip
	out.Send(peer, n.state.digest(), 0)
	out.SetTimer(GossipTimer{peer})
}

// handleDigest responds with the shares that the sender lacks (action
// HandleDigest in spec/counter/Counter.tla).
func (n *Node) handleDigest(from machine.NodeID, m Digest, out *machine.Output) {
	shares := n.state.missing(m)
	if len(shares) == 0 {
		return
	}
	out.Action = ActionHandleDigest
	out.Send(from, Delta{n.protocol.kind, shares}, 0)
}

// handleDelta merges newer shares (action HandleDelta in
// spec/counter/Counter.tla). If this node is the heir of a retired replica, it
// absorbs that total in the same record.
//
// If the delta has a later version of this node's share than is durable here,
// the node stops accepting updates. That requires lost storage, which the
// specification does not model.
func (n *Node) handleDelta(m Delta, out *machine.Output) {
	if m.kind != n.protocol.kind {
		return
	}
	if told := n.state.share(n.own.Replica); n.state.contradicts(&told, m.shares) {
		if !n.lost {
			n.lost, out.Action = true, ActionHandleDelta
		}
		return
	}
	shares, err := n.state.news(m.shares)
	if err != nil {
		shares, _ = n.state.news(n.state.consistent(m.shares))
	}
	if len(shares) == 0 {
		return
	}
	var news []Share
	out.Action = ActionHandleDelta
	if n.state.merge(shares, func(s *Share) { news = append(news, *s) }) {
		if next, changed := n.state.inherit(n.own); changed {
			n.own = next
			at, _ := search(news, next.Replica, 0)
			news = slices.Insert(news, at, next)
		}
	}
	n.write(news, out)
}

// recoverNode makes a node from its storage (action Recover in
// spec/counter/Counter.tla).
func recoverNode(p *Protocol, id machine.NodeID, storage *Storage, out *machine.Output) *Node {
	out.Action = ActionRecover
	n := &Node{protocol: p, id: id, state: storage.state.clone()}
	n.own = n.state.share(Replica{Node: id})
	for _, peer := range p.nodes {
		if peer != id {
			out.SetTimer(GossipTimer{peer})
		}
	}
	return n
}

// Value returns the sum of all known updates. The node's own updates are
// included once they are durable. It returns ErrOverflow if the sum does not
// fit in an int64.
func (n *Node) Value() (int64, error) { return n.state.value(n.protocol.kind.bounded) }

// Rights returns the amount by which this node may decrement a bounded counter.
func (n *Node) Rights() int64 {
	return n.protocol.kind.rights(&n.state, &n.own)
}

// Retired reports whether the node has retired, and whether its heir has taken
// over the node's share. Once handed is true, the node can be removed.
func (n *Node) Retired() (retired, handed bool) {
	handed = n.state.retired.Has(Replica{Node: n.id})
	return handed || n.own.transfers().Closed, handed
}

// Shares returns the known shares, sorted by replica. The caller must not
// modify them.
func (n *Node) Shares() []Share { return n.state.shares }

// Describe returns the state in readable form, one line per share.
func (n *Node) Describe() []string {
	lines := make([]string, len(n.state.shares))
	for i := range lines {
		lines[i] = n.state.shares[i].String()
	}
	return lines
}

// Clone returns an independent copy.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.state, c.writing = n.state.clone(), slices.Clone(n.writing)
	return &c
}

// AppendTo appends the canonical encoding to b. It omits the latest version of
// the node's own share, which can be derived from the rest of the state.
func (n *Node) AppendTo(b []byte) []byte {
	b = appendShares(append(b, wire.Bit(n.lost)), n.state.shares)
	for _, k := range n.writing {
		b = k.AppendTo(b)
	}
	return b
}

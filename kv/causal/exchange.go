package causal

import (
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// gossip sends a digest to a peer (action Gossip in spec/causal/Causal.tla).
// While fetching an image, the node only repeats its request for the next part,
// so that its other peers do not build images too.
func (n *Node) gossip(peer machine.NodeID, out *machine.Output) {
	out.Action = ActionGossip
	out.SetTimer(Timer{ActionGossip, peer})
	switch {
	case !n.transfer.active():
		out.Send(peer, Digest{n.accepted.Clone()}, 0)
	case n.transfer.source == peer:
		out.Send(peer, n.transfer.next, 0)
	}
}

// handleDigest responds with the updates that the sender lacks, from any node
// (action HandleDigest in spec/causal/Causal.tla).
func (n *Node) handleDigest(from machine.NodeID, m Digest, out *machine.Output) {
	if Covers(m.Have, n.shown.seen) {
		return
	}
	out.Action = ActionHandleDigest
	tails, logged := n.shown.log.between(m.Have, n.shown.seen)
	if !logged {
		n.sendPart(n.offerTo(from, m.Have), 0, out)
		return
	}
	updates, more := first(tails, n.config.MessageBytes)
	// The updates depend on nothing that this node lacks, and a crash may yet take
	// the sender's latest updates back.
	var both clock.Vector
	for node, count := range n.shown.seen.All() {
		both.Learn(clock.Dot{Node: node, Count: min(count, m.Have.Count(node))})
	}
	out.Send(from, Updates{both, updates, more}, 0)
}

// handleUpdates persists new updates, or holds the message if its dependencies
// have not arrived (action HandleUpdates in spec/causal/Causal.tla). It
// requests more only once these are durable, so the disk paces the catch-up.
func (n *Node) handleUpdates(from machine.NodeID, m Updates, out *machine.Output) {
	if m.within(n.accepted) {
		return
	}
	if !Covers(n.accepted, m.After) {
		if n.hold(m) {
			out.Action = ActionHandleUpdates
		}
		return
	}
	if seq := n.accept(m.List, out); seq != 0 {
		out.Action = ActionHandleUpdates
		if m.More {
			out.Send(from, Digest{n.accepted.Clone()}, seq)
		}
	}
}

// accept writes those updates that are the next of their nodes. It returns the
// number of the batch, or 0 if there are none.
func (n *Node) accept(updates []*Update, out *machine.Output) machine.Seq {
	news := make([]*Update, 0, len(updates))
	for _, u := range updates {
		if u.Dot.Count == n.accepted.Count(u.Dot.Node)+1 {
			n.accepted.Learn(u.Dot)
			news = append(news, u)
		}
	}
	if len(news) == 0 {
		return 0
	}
	var records []machine.Record
	for len(news) > 0 {
		batch := fitting(news, recordBytes)
		records, news = append(records, Batch(batch)), news[len(batch):]
	}
	return n.save(out, records...)
}

// hold keeps a message, unless it is held already or is too large. It drops the
// oldest ones to make room.
func (n *Node) hold(m Updates) bool {
	m.More = false
	if m.weight() > n.config.HoldBytes || slices.ContainsFunc(n.held, m.same) {
		return false
	}
	n.held = append(n.held, m)
	for n.heldBytes += m.weight(); n.heldBytes > n.config.HoldBytes; n.held = n.held[1:] {
		n.heldBytes -= n.held[0].weight()
		n.held[0] = Updates{}
	}
	return true
}

// release removes the held messages that need wait no longer, and returns their
// updates.
func (n *Node) release() (updates []*Update, changed bool) {
	if len(n.held) == 0 {
		return nil, false
	}
	reach := n.accepted.Clone()
	for before := -1; len(n.held) != before; {
		before = len(n.held)
		n.held = slices.DeleteFunc(n.held, func(m Updates) bool {
			if !Covers(reach, m.After) {
				return false
			}
			for _, u := range m.List {
				reach.Learn(u.Dot)
			}
			updates, changed = append(updates, m.List...), true
			n.heldBytes -= m.weight()
			return true
		})
	}
	return updates, changed
}

// Held returns the messages that are waiting for their dependencies, oldest
// first. The caller must not modify them.
func (n *Node) Held() []Updates { return n.held }

// ordered sorts updates, so that a batch is the same in whatever order its messages
// have come.
func ordered(updates []*Update) []*Update {
	slices.SortFunc(updates, (*Update).Compare)
	return updates
}

// within reports whether a vector has all updates of the message.
func (m Updates) within(v clock.Vector) bool {
	return !slices.ContainsFunc(m.List, func(u *Update) bool { return !v.Has(u.Dot) })
}

func (m Updates) same(o Updates) bool {
	return slices.EqualFunc(m.List, o.List, func(a, b *Update) bool { return a.Dot == b.Dot }) && m.After.Compare(o.After) == clock.Equal
}

func (m Updates) weight() int {
	weight := HoldOverhead
	for _, u := range m.List {
		weight += u.size()
	}
	return weight
}

// retriedBytes is the weight from which the copies of a message are worth dropping.
const retriedBytes = HoldOverhead + 4<<10

var _ private.Retried = Updates{}

// RetryKey is for Tenet's own transport.
func (m Updates) RetryKey(_ private.Key, sent any) any {
	if !private.Is[Updates](sent) {
		return nil
	}
	return m.retryKey()
}

// retryKey identifies the copies of a large message, which the transport drops while
// the original is in transit. Responses to successive digests may differ in a few
// updates, so the key is the largest one. It is nil for a small message.
func (m Updates) retryKey() any {
	if m.weight() < retriedBytes {
		return nil
	}
	return slices.MaxFunc(m.List, func(a, b *Update) int { return a.size() - b.size() }).Dot
}

// Express implements machine.Express. A digest that waits behind large updates becomes
// stale, and makes the peer send what this node already has.
func (m Digest) Express() (ahead machine.Message, replaces bool) { return m, true }

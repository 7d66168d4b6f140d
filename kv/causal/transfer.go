package causal

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// offer is an image that a peer fetches. It stays as it is while writes go on.
type offer struct {
	peer machine.NodeID
	image
}

// transfer is how far a node has fetched an image, or zero.
type transfer struct {
	source machine.NodeID
	next   Fetch
	last   *Update // the value before the next part
}

func (t *transfer) active() bool { return t.next.Offset > 0 }

func (n *Node) findOffer(peer machine.NodeID) (at int, found bool) {
	return slices.BinarySearchFunc(n.offers, peer, func(o offer, peer machine.NodeID) int { return cmp.Compare(o.peer, peer) })
}

// offerTo returns an image that has news for a peer. It keeps the one that the
// peer may be fetching as long as that has any: a late digest must not make the
// transfer begin again.
func (n *Node) offerTo(peer machine.NodeID, have clock.Vector) offer {
	at, found := n.findOffer(peer)
	if !found {
		n.offers = slices.Insert(n.offers, at, offer{peer: peer})
	}
	if Covers(have, n.offers[at].of) {
		n.offers[at].image = image{n.shown.seen.Clone(), n.shown.Values()}
	}
	return n.offers[at]
}

func (n *Node) sendPart(o offer, offset uint64, out *machine.Output) {
	out.Send(o.peer, o.part(offset, n.config.MessageBytes), 0)
	out.SetTimer(Timer{ActionDiscard, o.peer})
}

// handleFetch responds with a part of the image that is kept for the sender
// (action HandleFetch in spec/causal/Causal.tla).
func (n *Node) handleFetch(from machine.NodeID, m Fetch, out *machine.Output) {
	at, found := n.findOffer(from)
	if !found || n.offers[at].of.Compare(m.Of) != clock.Equal || m.Offset >= uint64(len(n.offers[at].values)) {
		return
	}
	out.Action = ActionHandleFetch
	n.sendPart(n.offers[at], m.Offset, out)
}

// discard drops an image that its peer has stopped fetching (action Discard in
// spec/causal/Causal.tla).
func (n *Node) discard(peer machine.NodeID, out *machine.Output) {
	if at, found := n.findOffer(peer); found {
		out.Action = ActionDiscard
		n.offers = slices.Delete(n.offers, at, at+1)
	}
}

// handlePart persists the next part of an image and then requests the following
// one (action HandlePart in spec/causal/Causal.tla). A vector determines its
// image, so the part may come from any peer.
func (n *Node) handlePart(from machine.NodeID, m Part, out *machine.Output) {
	t := &n.transfer
	if Covers(n.accepted, m.Of) || m.Offset != t.next.Offset || t.active() && m.Of.Compare(t.next.Of) != clock.Equal || m.check(t.last) != nil {
		return
	}
	out.Action = ActionHandlePart
	if m.Last {
		n.accepted.Merge(m.Of)
		out.Send(from, Digest{n.accepted.Clone()}, n.save(out, m))
		return
	}
	*t = transfer{from, Fetch{m.Of, m.Offset + uint64(len(m.Values))}, m.Values[len(m.Values)-1]}
	out.Send(from, t.next, n.save(out, m))
	out.SetTimer(Timer{Action: ActionGiveUp})
}

// giveUp ends a stalled transfer, so that the node gossips with all peers again
// (action GiveUp in spec/causal/Causal.tla).
func (n *Node) giveUp(out *machine.Output) {
	if n.transfer.active() {
		out.Action = ActionGiveUp
		n.endTransfer(out)
	}
}

func (n *Node) endTransfer(out *machine.Output) {
	n.transfer = transfer{}
	out.StopTimer(Timer{Action: ActionGiveUp})
}

// Fetching returns the peer from which the node is fetching an image, and the
// next part that it needs. Both are zero if no transfer is in progress.
func (n *Node) Fetching() (source machine.NodeID, next Fetch) {
	return n.transfer.source, n.transfer.next
}

// Offered returns the image that the node keeps for a peer, or zero values if
// there is none. The caller must not modify it.
func (n *Node) Offered(peer machine.NodeID) (of clock.Vector, values []*Update) {
	if at, found := n.findOffer(peer); found {
		return n.offers[at].of, n.offers[at].values
	}
	return of, nil
}

var _ private.Retried = Part{}

// RetryKey is for Tenet's own transport.
func (m Part) RetryKey(_ private.Key, sent any) any {
	if !private.Is[Part](sent) {
		return nil
	}
	return m.retryKey()
}

// retryKey is like [Updates.retryKey].
func (m Part) retryKey() any { return [...]any{string(m.Of.AppendTo(nil)), m.Offset} }

// Express implements machine.Express, like [Digest.Express].
func (m Fetch) Express() (ahead machine.Message, replaces bool) { return m, true }

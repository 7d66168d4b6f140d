package named

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// A node keeps its counters in the order of their last change, and one position
// for each peer. The stream to that peer is what follows the position.
// Replicated updates and requests for rights go ahead of it.

// maxSilence is the number of ticks without a round trip after which a peer is unreachable.
const maxSilence = 6

// peer is the session with one incarnation of another member.
type peer struct {
	replica
	// first is the number of the session's first packet to the peer. Only a packet
	// that echoes it or a later one counts, which fences the peer's predecessors.
	first       uint64
	established bool
	// number, echo, view and now are those of the peer's last packet.
	number, echo, view uint64
	now                int64
	silence            int
	report             report

	// received is the position in the peer's stream, and sent that in this node's.
	received, sent uint64
	// flight is the number of the unacknowledged packet with entries, or 0.
	flight uint64
	// offered is the last position at which the stream was complete, and covered
	// the last such position that the peer has acknowledged.
	offered, covered uint64

	// due demands a packet, and streaming allows entries in it.
	due, streaming bool
	requested      uint64 // the last request ID that was sent
	responses      []response

	// asks are unsent requests for a share of the rights, and asked is the number
	// of the last packet that had some.
	asks  []request
	asked uint64
}

func (p *peer) reachable() bool { return p.silence < maxSilence }

func (n *Node) peer(id machine.NodeID) *peer {
	for i := range n.peers {
		if n.peers[i].node == id {
			return &n.peers[i]
		}
	}
	return nil
}

// Unreachable returns the members that do not respond.
func (n *Node) Unreachable() (ids []machine.NodeID) {
	for _, p := range n.peers {
		if !p.reachable() {
			ids = append(ids, p.node)
		}
	}
	return ids
}

// Informed reports whether the node has learned its standing from a peer, or need not.
func (n *Node) Informed() bool {
	return n.closed == 0 || len(n.peers) == 0 || slices.ContainsFunc(n.peers, func(p peer) bool { return p.established })
}

// announce sends this node's report to all peers at the next flush.
func (n *Node) announce() {
	for i := range n.peers {
		n.peers[i].due, n.peers[i].streaming = true, true
	}
}

func (n *Node) canStream(p *peer) bool {
	return p.established && p.flight == 0 && p.sent < n.counters.head
}

// packetFor returns the next packet for a peer, or nil.
func (n *Node) packetFor(p *peer) *packet {
	requests, streams := n.requestsFor(p), p.streaming && n.canStream(p)
	requests = append(requests, p.asks...)
	if !p.due && !streams && len(requests)+len(p.responses) == 0 {
		return nil
	}
	n.number++
	m := &packet{
		incarnation: n.self.incarnation, number: n.number, echo: p.number, report: n.report, now: n.now, horizon: n.horizon,
		view: n.view, received: p.received, from: p.sent, requests: requests, responses: p.responses,
	}
	if p.view != n.view {
		m.roster = n.roster
	}
	if streams {
		m.entries, p.sent = n.counters.after(p.sent, n.config.PacketBytes)
		p.flight, p.streaming = n.number, p.sent < n.counters.head
	}
	if m.to, m.complete = p.sent, p.sent == n.counters.head; m.complete {
		p.offered = p.sent
	}
	if len(p.asks) > 0 {
		p.asked = n.number
		p.asks = nil
	}
	p.due, p.responses = false, nil
	return m
}

func (n *Node) receive(from machine.NodeID, message machine.Message) {
	former := n.Status(from) >= Evicted
	switch m := message.(type) {
	case dismissal:
		if !former {
			n.setRoster(n.roster.join(m.Member))
		}
	case *packet:
		if former && !slices.Contains(n.dismissed, from) {
			n.dismissed = append(n.dismissed, from)
		} else if !former && !n.stale {
			n.receivePacket(from, m)
		}
	}
}

// receivePacket merges a part of a peer's state (action Sync).
func (n *Node) receivePacket(from machine.NodeID, m *packet) {
	if len(m.roster) > 0 {
		n.setRoster(n.roster.join(m.roster...))
	}
	p := n.peer(from)
	if p == nil || !n.handshake(p, m) || !n.follow(m.report) {
		return
	}
	p.acknowledge(m)
	n.raiseHorizon(m.horizon)
	for _, e := range m.entries {
		n.merge(e)
	}
	p.due = p.due || m.to > m.from
	if m.from <= p.received {
		p.received = max(p.received, m.to)
		if m.complete && m.view == n.view {
			p.report = m.report
		}
	}
	for _, q := range m.requests {
		n.respond(p, q)
	}
	n.collect(p, m.responses)
}

// handshake reports whether a packet is the newest of the current session.
func (n *Node) handshake(p *peer, m *packet) bool {
	if m.incarnation != p.incarnation {
		*p = peer{replica: replica{p.node, m.incarnation}, first: n.number + 1, silence: p.silence, streaming: true}
	}
	if m.number <= p.number {
		return false
	}
	current := p.first <= m.echo && m.echo <= n.number
	p.due = p.due || !current || !p.established
	p.number, p.view, p.established = m.number, m.view, current
	return current
}

// acknowledge continues the stream where the peer is. Entries are sent again only
// once the peer has seen a later packet, so a slow link carries no duplicates.
func (p *peer) acknowledge(m *packet) {
	if m.echo > p.echo {
		p.echo, p.silence = m.echo, 0
	}
	if m.echo >= p.flight {
		p.sent, p.flight = m.received, 0
	}
	if m.received >= p.offered {
		p.covered = p.offered
	}
	p.now = m.now
}

package transport

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Directory maps node IDs to addresses. Its methods are called concurrently,
// possibly before [Start] returns.
type Directory interface {
	// Address returns a node's address, or "". It must not block. This node's
	// own address is advertised to the nodes that it dials.
	Address(id machine.NodeID) string
	// Introduce records the address that a node has advertised. It is called
	// after the node is admitted, and before its messages are handled.
	Introduce(id machine.NodeID, address string)
}

// fallback is a Directory with a second address for a node, or "".
type fallback interface {
	Fallback(id machine.NodeID) string
}

// urgent is a Directory that limits the pause between attempts to reach a node
// that is down. 0 is no limit.
type urgent interface {
	RedialWithin(id machine.NodeID) time.Duration
}

// maxPeers bounds the peers beyond which unknown nodes are refused.
const maxPeers = 4096

// Keep sets the nodes to which connections are maintained, replacing
// Config.Peers. All other nodes are guests: their messages are accepted and
// they are dialed on demand, but Stats omits them. A connection to a guest is
// closed after 30 keep-alive intervals without a message. After 30 more without
// a connection, the guest takes no memory. Keep never blocks.
func (t *Transport) Keep(ids []machine.NodeID) {
	for _, id := range ids {
		if p := t.hold(id); p != nil {
			defer p.unhold() //nolint:gocritic // it is held until it is kept
		}
	}
	var changed []machine.NodeID
	t.peering.RLock()
	for id, p := range t.peers {
		if kept := slices.Contains(ids, id); p.kept.Swap(kept) != kept {
			changed = append(changed, id)
		}
	}
	t.peering.RUnlock()
	slices.Sort(changed) // so that a simulation repeats
	for _, id := range changed {
		if p := t.hold(id); p != nil {
			p.need(forMessages)
			p.unhold()
		}
	}
}

// peer returns a peer, or nil.
func (t *Transport) peer(id machine.NodeID) *peer {
	t.peering.RLock()
	defer t.peering.RUnlock()
	return t.peers[id]
}

// hold returns a peer, which is not forgotten before a call of unhold. A new
// one begins as a guest. hold returns nil for this node, and for a new one
// after Close.
func (t *Transport) hold(id machine.NodeID) *peer {
	t.peering.Lock()
	defer t.peering.Unlock()
	if t.peers[id] == nil && id != t.config.Self && !t.sealed {
		t.peers[id] = newPeer(t, id, t.config.Peers[id])
	}
	p := t.peers[id]
	if p != nil {
		p.holds++
	}
	return p
}

// unhold ends a hold. A guest stays for a while after its last one, so that the
// next attempt to connect still backs off and tries the other address.
func (p *peer) unhold() {
	t := p.t
	t.peering.Lock()
	defer t.peering.Unlock()
	if p.holds--; p.forgettable() {
		p.stopExpiry()
		p.stopExpiry = t.rt.AfterFunc(guestIntervals*t.config.KeepAlive, p.expire).Stop
	}
}

// forgettable reports whether the peer is an unused guest that only the
// Directory knows. The caller holds Transport.peering.
func (p *peer) forgettable() bool {
	return p.holds == 0 && !p.kept.Load() && p.address == "" && p.t.config.Directory != nil && !p.t.sealed
}

func (p *peer) expire() {
	p.t.peering.Lock()
	defer p.t.peering.Unlock()
	if p.forgettable() && p.t.peers[p.id] == p {
		delete(p.t.peers, p.id)
		p.t.config.Forgotten(p.id)
	}
}

// recipient returns the peer to which something is sent, or nil if the node is
// unknown.
func (t *Transport) recipient(id machine.NodeID, why purpose) *peer {
	p := t.peer(id)
	if p != nil && p.kept.Load() && why != forParts {
		return p
	}
	if p == nil && t.lookUp(id) == "" {
		return nil
	}
	if p = t.hold(id); p != nil {
		defer p.unhold()
		p.used[why].Store(true)
		p.need(why)
	}
	return p
}

func (t *Transport) lookUp(id machine.NodeID) string {
	if t.config.Directory == nil {
		return ""
	}
	return t.config.Directory.Address(id)
}

// hears reports whether the sender of a hello is a peer, or may become one.
func (t *Transport) hears(h *hello) bool {
	t.peering.RLock()
	defer t.peering.RUnlock()
	c := &t.config
	return t.peers[h.from] != nil ||
		c.Directory != nil && h.from != 0 && h.from != c.Self && h.settings == c.Settings && len(t.peers) < maxPeers
}

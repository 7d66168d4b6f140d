package transport

import (
	"slices"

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

// maxPeers bounds the peers beyond which unknown nodes are refused.
const maxPeers = 4096

// Keep sets the nodes to which connections are maintained, replacing
// Config.Peers. All other nodes are guests: their messages are accepted and
// they are dialed on demand, but Stats omits them. A connection to a guest is
// closed after 30 keep-alive intervals without a message. Keep never blocks.
func (t *Transport) Keep(ids []machine.NodeID) {
	for _, id := range ids {
		t.add(id)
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
		t.peer(id).need(forMessages)
	}
}

// peer returns a peer, or nil.
func (t *Transport) peer(id machine.NodeID) *peer {
	t.peering.RLock()
	defer t.peering.RUnlock()
	return t.peers[id]
}

// add returns a peer, which begins as a guest if it is new. It returns nil for
// this node, and for a new one after Close.
func (t *Transport) add(id machine.NodeID) *peer {
	t.peering.Lock()
	defer t.peering.Unlock()
	if t.peers[id] == nil && id != t.config.Self && !t.sealed {
		t.peers[id] = newPeer(t, id, t.config.Peers[id])
	}
	return t.peers[id]
}

// recipient returns the peer to which something is sent, or nil if the node is
// unknown.
func (t *Transport) recipient(id machine.NodeID, why purpose) *peer {
	p := t.peer(id)
	if p == nil && t.lookUp(id) != "" {
		p = t.add(id)
	}
	if p != nil && (!p.kept.Load() || why == forParts) {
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

package mesh

import (
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Member is what applications know about a process.
type Member struct{ Name, Addr, Meta string }

// Change is the kind of an event.
type Change uint8

// The changes.
const (
	Joined Change = iota + 1
	Updated
	Left
	Failed
)

// Event is a change of the result of [Node.Members].
type Event struct {
	Change Change
	Member
}

const (
	// maxPeers limits the live and the departed members together.
	maxPeers = 1 << 14
	// retention is how many intervals a departed member is remembered. It must
	// exceed the validity of a handshake.
	retention = 30
)

// peer is another process that was admitted.
type peer struct {
	Member
	id      machine.NodeID
	status  detector.Status
	version uint64
	// due is when a suspect is checked next, or a departed member forgotten.
	due      time.Duration
	arrived  time.Duration // when it last became live
	evidence *evidence     // nil until it is accused
	seen     window
}

func (p *peer) isLive() bool { return p.status <= detector.Suspect }

// members has the same processes as the prober, except for this one.
type members struct {
	peers map[machine.NodeID]*peer
	// holders has the live peer that applications see under each name. Later
	// processes with that name wait until it has departed.
	holders map[string]*peer
	// live is in random order, and the others are in the order of peer.due.
	live, suspects, departed []*peer
}

func without(peers []*peer, p *peer) []*peer {
	return slices.DeleteFunc(peers, func(other *peer) bool { return other == p })
}

// Self returns this member.
func (n *Node) Self() Member { return n.self }

// Members returns the live members, including this one, sorted by name.
func (n *Node) Members() []Member {
	all := append(make([]Member, 0, 1+len(n.live)), n.self)
	for _, p := range n.live {
		if n.isVisible(p) {
			all = append(all, p.Member)
		}
	}
	slices.SortFunc(all, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Sizes returns the number of Members, of suspects, and of queued broadcasts.
func (n *Node) Sizes() (members, suspects, broadcasts int) {
	members = len(n.holders)
	if n.holders[n.self.Name] == nil {
		members++
	}
	return members, len(n.suspects), len(n.outbox.queue)
}

// SetMeta changes this member's metadata, and sends it to all others.
func (n *Node) SetMeta(now time.Duration, meta string) {
	if meta == n.self.Meta {
		return
	}
	n.sync.toggle(n.id, n.version)
	n.now, n.self.Meta, n.version = now, meta, n.version+1
	n.sync.toggle(n.id, n.version)
	n.effects.Events = append(n.effects.Events, Event{Updated, n.self})
	for _, p := range n.live {
		n.greet(greeting{id: p.id, addr: p.Addr})
	}
}

func (n *Node) isVisible(p *peer) bool { return n.holders[p.Name] == p && p.Name != n.self.Name }

func (n *Node) report(c Change, p *peer) {
	if n.isVisible(p) {
		n.effects.Events = append(n.effects.Events, Event{c, p.Member})
	}
}

// clashes reports whether another process than that of the card has this ID.
func (n *Node) clashes(id machine.NodeID, c card) bool {
	p := n.peers[id]
	return id == n.id || p != nil && (p.Name != c.Name || p.Addr != c.Addr)
}

// admit takes the card of a process that has just completed a handshake (action
// Admit in spec/detector/Gossip.tla).
func (n *Node) admit(id machine.NodeID, c card) {
	if p := n.peers[id]; p != nil {
		n.refresh(p, c)
		return
	}
	if len(n.peers) >= maxPeers {
		return
	}
	p := &peer{Member: c.Member, id: id, status: detector.Left, version: c.version, seen: window{floor: c.broadcasts}}
	n.peers[id] = p
	var out machine.Output
	n.prober.Admit(private.Key{}, id, c.incarnation, &out)
	n.execute(&out)
	// Of two processes with one name, the younger yields. Only the lower ID
	// compares the uptimes, since two comparisons could disagree.
	if c.Name == n.self.Name && n.id < id && n.now < c.uptime {
		n.yieldName(p)
	}
}

func (n *Node) refresh(p *peer, c card) {
	if c.version > p.version {
		changed := p.Meta != c.Meta
		if p.isLive() {
			n.sync.toggle(p.id, p.version)
			n.sync.toggle(p.id, c.version)
		}
		p.version, p.Meta = c.version, c.Meta
		if changed {
			n.report(Updated, p)
		}
	}
	n.tellProber(detector.Member{ID: p.id, Incarnation: c.incarnation})
	if p.status == detector.Dead {
		n.ping(p)
	}
}

// setStatus follows a decision of the prober.
func (n *Node) setStatus(p *peer, status detector.Status) {
	wasLive := p.isLive()
	if p.status == detector.Suspect {
		n.suspects = without(n.suspects, p)
	}
	p.status = status
	switch {
	case p.isLive() && !wasLive:
		n.arrive(p)
	case !p.isLive() && wasLive:
		n.depart(p)
	}
	if status == detector.Suspect {
		p.due, n.suspects = 0, slices.Insert(n.suspects, 0, p)
	}
}

func (n *Node) arrive(p *peer) {
	p.arrived, n.departed = n.now, without(n.departed, p)
	n.live = slices.Insert(n.live, n.randomBelow(len(n.live)+1), p)
	n.sync.toggle(p.id, p.version)
	n.seeds.found(p.Addr)
	if holder := n.holders[p.Name]; holder != nil {
		n.ping(holder) // after a restart at the same address, the response is gone
		return
	}
	n.holders[p.Name] = p
	n.report(Joined, p)
}

// depart begins the retention of a peer, and passes its name on (action Depart in
// spec/detector/Gossip.tla).
func (n *Node) depart(p *peer) {
	p.due = n.now + retention*n.interval
	n.live, n.departed = without(n.live, p), append(n.departed, p)
	n.missSeed(p)
	n.sync.toggle(p.id, p.version)
	if n.holders[p.Name] != p {
		return
	}
	if p.status == detector.Left {
		n.report(Left, p)
	} else {
		n.report(Failed, p)
	}
	delete(n.holders, p.Name)
	if at := slices.IndexFunc(n.live, func(other *peer) bool { return other.Name == p.Name }); at >= 0 {
		n.holders[p.Name] = n.live[at]
		n.report(Joined, n.live[at])
	}
}

// forget drops the members that departed long enough ago (action Forget in
// spec/detector/Gossip.tla).
func (n *Node) forget() {
	for len(n.departed) > 0 && n.departed[0].due <= n.now {
		p := n.departed[0]
		n.departed = slices.Delete(n.departed, 0, 1)
		delete(n.peers, p.id)
		var out machine.Output
		n.prober.Forget(private.Key{}, p.id, &out)
		n.execute(&out)
		if p.status == detector.Dead && n.holders[p.Name] == nil {
			n.seeds.lose(p, n.now+lostIntervals*n.interval)
		}
	}
}

package mesh

import (
	"cmp"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// A handshake proves to each side that the other is running, and exchanges their
// cards. As in DTLS, the responder keeps no state until its cookie comes back.
//
//	hello(nonce)                ->
//	                            <-  challenge(nonce, cookie)
//	intro(nonce, cookie, card)  ->
//	                            <-  welcome(nonce, card)
const (
	// validity is how many intervals a nonce is valid. A cookie is valid for up to
	// twice as long.
	validity = 5
	// maxGreetings limits concurrent handshakes, so that their responses fit into
	// a socket's buffer.
	maxGreetings = 64
	// A greeting has maxAttempts. After directAttempts, it also tries its relay.
	maxAttempts    = 6
	directAttempts = 2
)

// greeting is a handshake that this node initiates.
type greeting struct {
	id    machine.NodeID // 0 for a seed or a lost member
	addr  string
	relay machine.NodeID // the member that has listed it, or 0
	// lost is the member that had the address when it failed, or 0. The hello is for
	// that process, but a stranded one may respond too.
	lost machine.NodeID
	// doubted means that another member cannot reach this peer.
	doubted bool
	// forJoin means that the join in progress waits for this greeting.
	forJoin bool

	nonce          uint64
	retry, expires time.Duration
	attempts       int
	challenged     bool   // in this attempt
	version        uint64 // of this node's metadata at the start
}

type greetings struct {
	active, waiting []*greeting
	pending         map[machine.NodeID]bool // the IDs in both, except 0
}

// greet queues a handshake with a process, unless one is pending.
func (n *Node) greet(g greeting) {
	if gs := &n.greetings; !gs.pending[g.id] && len(gs.waiting) < maxPeers {
		gs.pending[g.id], gs.waiting = true, append(gs.waiting, &g)
		n.startWaiting()
	}
}

func (n *Node) startWaiting() {
	gs := &n.greetings
	for ; len(gs.waiting) > 0 && len(gs.active) < maxGreetings; gs.waiting = gs.waiting[1:] {
		n.startGreeting(gs.waiting[0])
	}
	if len(gs.waiting) == 0 {
		gs.waiting = nil
	}
}

// startGreeting sends the first hello (action StartGreeting in
// spec/detector/Gossip.tla).
func (n *Node) startGreeting(g *greeting) {
	g.nonce, g.expires, g.version = n.random(), n.now+validity*n.interval, n.version
	n.greetings.active = append(n.greetings.active, g)
	n.attempt(g)
}

func (n *Node) attempt(g *greeting) {
	g.attempts++
	g.retry, g.challenged = n.now+n.interval/3, false
	n.send(g.addr, &packet{kind: hello, from: n.id, to: cmp.Or(g.id, g.lost), nonce: g.nonce})
	if relay := n.peers[g.relay]; relay != nil && g.attempts > directAttempts {
		n.send(relay.Addr, &packet{kind: hello, from: n.id, to: g.id, via: relay.id, nonce: g.nonce})
	}
}

func (n *Node) endGreeting(g *greeting) {
	n.greetings.active = slices.DeleteFunc(n.greetings.active, func(other *greeting) bool { return other == g })
	delete(n.greetings.pending, g.id)
	n.startWaiting()
}

func (n *Node) retryGreetings() {
	for _, g := range slices.Clone(n.greetings.active) {
		switch {
		case n.now < g.retry:
		case n.now >= g.expires: // this node was paused
			n.endGreeting(g)
		case g.attempts < maxAttempts:
			n.attempt(g)
		default:
			n.endGreeting(g)
			if p := n.peers[g.id]; p != nil && g.doubted {
				n.declare(p, detector.Suspect)
			}
		}
	}
}

// greetingOf returns the valid greeting with a packet's nonce, or nil.
func (n *Node) greetingOf(p *packet) *greeting {
	for _, g := range n.greetings.active {
		if g.nonce == p.nonce && n.now < g.expires && (g.id == 0 || g.id == p.from) {
			return g
		}
	}
	return nil
}

func (n *Node) card() card {
	me, _ := n.prober.Member(n.id)
	return card{n.self, n.version, me.Incarnation, n.now, n.outbox.sent}
}

// cookie returns the cookie for a sender, as it was some periods of validity ago
// (action Cookie in spec/detector/Gossip.tla).
func (n *Node) cookie(source string, id machine.NodeID, age uint64) uint64 {
	return n.keyed(uint64(n.now/(validity*n.interval))-age, id, source)
}

func (n *Node) handleHandshake(source string, p *packet) {
	switch g := n.greetingOf(p); {
	case p.via == n.id:
		n.relay(p)
	case !n.isRecipient(p):
	case p.kind == hello && p.from == n.id && g != nil:
		n.seeds.includeSelf = true
		if g.forJoin {
			n.join.settle(g.addr)
		}
		n.endGreeting(g)
	case p.kind == hello:
		n.respond(source, p, &packet{kind: challenge, cookie: n.cookie(source, p.from, 0)})
	case p.kind == intro:
		n.handleIntro(source, p)
	case g == nil:
	case p.kind == challenge:
		n.handleChallenge(g, p)
	case p.kind == welcome:
		n.handleWelcome(g, p)
	case p.kind == clash && len(n.peers) == 0:
		n.drawIdentity()
	}
}

// isRecipient reports whether a packet of a handshake is for this node. A hello for a
// former process at this address may come from an unrelated cluster.
func (n *Node) isRecipient(p *packet) bool {
	return p.to == n.id || p.to == 0 || p.kind == hello && n.isStranded()
}

func (n *Node) respond(addr string, request, response *packet) {
	response.from, response.to, response.via, response.nonce = n.id, request.from, request.via, request.nonce
	n.send(addr, response)
}

// relay forwards a packet between two members that do not reach each other. The
// reason may be that this node has missed the receiver's departure, so it greets
// the receiver too.
func (n *Node) relay(p *packet) {
	to := n.peers[p.to]
	if to == nil || n.peers[p.from] == nil {
		return
	}
	n.send(to.Addr, p)
	if p.kind == hello && to.status == detector.Alive {
		n.greet(greeting{id: to.id, addr: to.Addr, doubted: true})
	}
}

// handleChallenge returns the cookie with this node's card (action HandleChallenge
// in spec/detector/Gossip.tla).
func (n *Node) handleChallenge(g *greeting, p *packet) {
	if g.challenged {
		return
	}
	g.challenged = true
	addr := g.addr
	if relay := n.peers[p.via]; relay != nil {
		addr = relay.Addr
	}
	n.respond(addr, p, &packet{kind: intro, cookie: p.cookie, card: n.card()})
}

// handleIntro responds with this node's card (action HandleIntro in
// spec/detector/Gossip.tla).
func (n *Node) handleIntro(source string, p *packet) {
	if p.cookie != n.cookie(source, p.from, 0) && p.cookie != n.cookie(source, p.from, 1) {
		return
	}
	if n.clashes(p.from, p.card) {
		n.respond(source, p, &packet{kind: clash})
		return
	}
	n.respond(source, p, &packet{kind: welcome, card: n.card()})
	n.admit(p.from, p.card)
	// A seed that has restarted gets the member list from a member that greets it.
	if peer := n.peers[p.from]; peer != nil && n.seeds.includeSelf && !n.sync.listed {
		n.startPull(peer)
	}
}

func (n *Node) handleWelcome(g *greeting, p *packet) {
	n.endGreeting(g)
	if n.clashes(p.from, p.card) {
		return
	}
	n.admit(p.from, p.card)
	peer := n.peers[p.from]
	if peer == nil {
		return
	}
	if g.version != n.version {
		n.greet(greeting{id: peer.id, addr: peer.Addr, relay: g.relay})
	}
	n.noteWelcome(g, peer)
	if g.id == 0 {
		n.startPull(peer)
	}
}

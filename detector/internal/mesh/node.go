package mesh

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// Config configures a node.
type Config struct {
	Self     Member
	Protocol *detector.Protocol
	HasSeeds bool
	// Secret is the source of all randomness. Each process needs its own.
	Secret [16]byte
}

// Effects is what the runtime must do after a call.
type Effects struct {
	Sends    []Send
	Events   []Event
	Messages []Message
	// Knocks are addresses to test for a closed port. See [Node.Refused].
	Knocks []string
	// Resolve requests the addresses of the seeds. See [Node.Resolved].
	Resolve bool
	// Joined is the result of [Node.Join], or nil.
	Joined *JoinResult
}

// Send is a packet for an address.
type Send struct {
	Addr   string
	Packet []byte
}

// ticks is how often in an interval a node does its periodic work.
const ticks = 5

// Node is one process of a cluster. Each now is the time since its start.
type Node struct {
	config   Config
	interval time.Duration
	id       machine.NodeID
	self     Member
	version  uint64 // of self.Meta

	now, nextTick time.Duration
	draws         uint64
	effects       Effects

	prober *detector.Prober
	timers []timer

	members
	greetings greetings
	sync      syncState
	seeds     seedState
	outbox    outbox
	join      *join     // nil unless one is in progress
	farewell  *farewell // nil until the node leaves
}

// New returns a node that knows no other.
func New(c Config) *Node {
	n := &Node{config: c, interval: c.Protocol.Interval(), self: c.Self}
	n.peers, n.holders = map[machine.NodeID]*peer{}, map[string]*peer{}
	n.seeds.ready = !c.HasSeeds
	n.drawIdentity()
	return n
}

// drawIdentity gives a node without peers an ID, and a prober with that ID
// (action DrawIdentity in spec/detector/Gossip.tla).
func (n *Node) drawIdentity() {
	n.id = max(machine.NodeID(n.random()), 1)
	n.timers, n.sync, n.greetings = nil, syncState{}, greetings{pending: map[machine.NodeID]bool{}}
	n.sync.toggle(n.id, n.version)
	var out machine.Output
	n.prober = n.config.Protocol.Recover(n.id, &detector.Storage{}, &out).(*detector.Prober)
	n.step(machine.Persisted{Seq: out.Seq}) // no later process has this ID, so there is nothing to store
}

// Take returns the effects since its last call.
func (n *Node) Take() Effects {
	e := n.effects
	n.effects = Effects{}
	return e
}

// Deadline returns when Tick is due.
func (n *Node) Deadline() time.Duration {
	next := n.nextTick
	for _, t := range n.timers {
		next = min(next, t.at)
	}
	return next
}

// Tick does the work that is due.
func (n *Node) Tick(now time.Duration) {
	n.now = now
	n.fireTimers()
	if now < n.nextTick {
		return
	}
	n.nextTick = now + n.interval/ticks
	n.spread()
	if n.farewell != nil {
		n.sayFarewell()
		return
	}
	n.retryGreetings()
	n.followVerdicts() // first, so that the last check has had a tick for its response
	n.checkSuspects()
	n.forget()
	n.defendName()
	n.updateReadiness()
	n.reseed()
	n.recallSeed()
	n.advanceJoin()
}

// Receive handles a packet, and returns an error if it is malformed. Its source
// may be forged. Until a handshake has proved that address, it gets at most one
// response, which is no longer than the packet.
func (n *Node) Receive(now time.Duration, source string, b []byte) error {
	p, err := decode(b)
	if err != nil {
		return err
	}
	n.now = now
	switch sender := n.peers[p.from]; {
	case n.farewell != nil:
		n.farewell.receive(&p)
	case p.kind <= clash:
		n.handleHandshake(source, &p)
	case p.to == n.id && sender != nil:
		n.handleMember(sender, &p)
	case p.kind == swim && p.to == n.id:
		n.send(source, &packet{kind: stranger, from: n.id, to: p.from})
	case p.kind == swim && p.to != 0:
		n.send(source, &packet{kind: gone, from: p.to, to: p.from})
	}
	n.updateReadiness()
	n.advanceJoin()
	return nil
}

func (n *Node) handleMember(sender *peer, p *packet) {
	switch p.kind {
	case swim:
		n.handleSwim(sender, p.message)
		n.compareDigest(sender, p.digest)
	case stranger:
		n.handleStranger(sender)
	case gone:
		n.declare(sender, detector.Dead)
	case pull:
		n.handlePull(sender, p)
	case page:
		n.handlePage(sender, p)
	case rumors:
		n.handleRumors(p.broadcasts)
	case evict:
		if sender.Name == n.self.Name {
			n.yieldName(sender)
		}
	default:
	}
}

func (n *Node) send(addr string, p *packet) {
	n.effects.Sends = append(n.effects.Sends, Send{addr, p.encode()})
}

func (n *Node) sendTo(to *peer, p *packet) {
	p.from, p.to = n.id, to.id
	n.send(to.Addr, p)
}

// keyed returns a hash that nobody can predict without the secret. It is
// truncated, which rules out length extension.
func (n *Node) keyed(number uint64, id machine.NodeID, text string) uint64 {
	b := append(make([]byte, 0, 96), n.config.Secret[:]...)
	sum := sha256.Sum256(append(append32(binary.BigEndian.AppendUint64(b, number), id), text...))
	return binary.BigEndian.Uint64(sum[:])
}

func (n *Node) random() uint64 {
	n.draws++
	return n.keyed(n.draws, 0, "")
}

func (n *Node) randomBelow(limit int) int { return int(n.random() % uint64(limit)) }

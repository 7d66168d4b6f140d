package exhaustive

import (
	"crypto/sha256"
	"encoding/binary"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// digest is a hash of canonical bytes, from which other hashes are made.
type digest [sha256.Size]byte

// place is the position of one node in the vector of a world, with everything
// that was seen there. Interned values are compared by their canonical bytes,
// so two different values are never treated as one.
type place struct {
	at       int
	id       machine.NodeID
	network  explore.Network
	mayCrash bool

	mu        sync.Mutex
	nodes     map[string]*node
	inboxes   map[string]*inbox
	envelopes dictionary[explore.Envelope]
	requests  dictionary[machine.Request]
	modes     dictionary[mode]
	sites     map[uint64]*site
	list      []*site
	alone     map[uint32]value.Value // by envelope: see space.alone
}

func newPlace(sys *explore.System, at int) *place {
	p := &place{
		at: at, id: sys.Nodes[at], network: sys.Network, mayCrash: sys.MayCrash(sys.Nodes[at]),
		nodes: map[string]*node{}, inboxes: map[string]*inbox{}, sites: map[uint64]*site{},
		alone: map[uint32]value.Value{},
	}
	p.modes.number("", mode{}) // mode 0 allows no requests, no crash and no tick
	return p
}

// dictionary numbers values by their bytes, from 0.
type dictionary[T any] struct {
	numbers map[string]uint32
	values  []T
}

func (d *dictionary[T]) number(key string, value T) uint32 {
	if n, ok := d.numbers[key]; ok {
		return n
	}
	if d.numbers == nil {
		d.numbers = map[string]uint32{}
	}
	n := uint32(len(d.values))
	d.numbers[key] = n
	d.values = append(d.values, value)
	return n
}

// node is one state of a node.
type node struct {
	id     uint32
	node   *explore.Node
	digest digest

	bare     atomic.Pointer[value.Value] // see space.bare
	compared atomic.Bool                 // see space.pieced

	mu       sync.Mutex
	known    bool // whether local is
	local    []*step
	crashes  []*step
	arrivals map[uint32]*step // by envelope, nil if refused
	drops    map[uint32]*step
	ticks    map[uint32]*step // with the key 0
	asks     map[uint32]*step // by request, nil if refused
}

// inbox is one state of the network before a node.
type inbox struct {
	id     uint32
	inbox  explore.Inbox
	digest digest

	sent     atomic.Pointer[[]value.Value] // see space.sentTo
	compared atomic.Bool                   // see space.pieced

	mu     sync.Mutex
	known  bool // whether events is
	events []arrival
	adds   map[uint32]*inbox // by envelope
}

// arrival is an envelope that may be delivered, or dropped, and the inbox
// without it.
type arrival struct {
	envelope uint32
	drop     bool
	after    *inbox
}

// mode is what the environment lets happen at a place.
type mode struct {
	crash, tick bool
	asks        []uint32
}

// intern returns the one node with the bytes of n.
func (p *place) intern(n *explore.Node) *node {
	key := n.AppendTo(nil)
	p.mu.Lock()
	defer p.mu.Unlock()
	if known, ok := p.nodes[string(key)]; ok {
		return known
	}
	added := &node{id: uint32(len(p.nodes)), node: n, digest: sha256.Sum256(key)}
	p.nodes[string(key)] = added
	return added
}

// internInbox returns the one inbox with the bytes of b.
func (p *place) internInbox(b explore.Inbox) *inbox {
	key := b.AppendTo(nil)
	p.mu.Lock()
	defer p.mu.Unlock()
	if known, ok := p.inboxes[string(key)]; ok {
		return known
	}
	added := &inbox{id: uint32(len(p.inboxes)), inbox: b, digest: sha256.Sum256(key)}
	p.inboxes[string(key)] = added
	return added
}

// site returns the one site of n and b.
func (p *place) site(n *node, b *inbox) *site {
	key := uint64(n.id)<<32 | uint64(b.id)
	p.mu.Lock()
	defer p.mu.Unlock()
	if known, ok := p.sites[key]; ok {
		return known
	}
	added := &site{id: uint32(len(p.list)), node: n, inbox: b, hash: siteHash(p.at, n.digest, b.digest)}
	p.sites[key] = added
	p.list = append(p.list, added)
	return added
}

// siteHash depends on the content of the site, not on when it was found.
func siteHash(at int, n, b digest) uint64 {
	buf := binary.AppendUvarint(make([]byte, 0, 2*sha256.Size+binary.MaxVarintLen64), uint64(at))
	return hash(append(append(buf, n[:]...), b[:]...))
}

// hash returns 64 bits of a cryptographic hash: sums of such hashes collide no
// more often than random numbers.
func hash(b []byte) uint64 {
	sum := sha256.Sum256(b)
	return binary.LittleEndian.Uint64(sum[:])
}

// envelope numbers an envelope to this place.
func (p *place) envelope(e explore.Envelope) uint32 {
	key := string(e.AppendTo(nil))
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.envelopes.number(key, e)
}

// mode numbers what an environment lets happen here: its offers to this node,
// whether it may crash, and whether its clock may move.
func (p *place) mode(crash, tick bool, offers []explore.Offer) uint32 {
	p.mu.Lock()
	defer p.mu.Unlock()
	m := mode{crash: crash && p.mayCrash, tick: tick}
	key := []byte{0}
	if m.crash {
		key[0] = 1
	}
	if m.tick {
		key[0] |= 2
	}
	for _, o := range offers {
		if o.Node != p.id {
			continue
		}
		ask := p.request(o.Request)
		m.asks = append(m.asks, ask)
		key = binary.AppendUvarint(key, uint64(ask))
	}
	if !m.crash && !m.tick && len(m.asks) == 0 {
		return 0
	}
	return p.modes.number(string(key), m)
}

// request numbers a request. Concurrent callers must hold p.mu.
func (p *place) request(r machine.Request) uint32 {
	return p.requests.number(string(r.Op.AppendTo(binary.AppendUvarint(nil, uint64(r.ID)))), r)
}

func (p *place) modeOf(number uint32) mode {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.modes.values[number]
}

func (p *place) requestOf(number uint32) machine.Request {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requests.values[number]
}

func (p *place) envelopeOf(number uint32) explore.Envelope {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.envelopes.values[number]
}

// all returns the sites found so far, by their numbers. The slice is never
// written to again.
func (p *place) all() []*site {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.list
}

// add returns b with an envelope in it.
func (p *place) add(b *inbox, envelope uint32) *inbox {
	b.mu.Lock()
	after, ok := b.adds[envelope]
	b.mu.Unlock()
	if ok {
		return after
	}
	after = p.internInbox(b.inbox.Add(p.envelopeOf(envelope)))
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.adds == nil {
		b.adds = map[uint32]*inbox{}
	}
	b.adds[envelope] = after
	return after
}

// awake is a machine that gets no inputs. A node with it is up, so it lists the
// events that its inbox makes possible.
type awake struct{ machine.Machine }

// arrivals returns what may happen to the envelopes in b.
func (p *place) arrivals(b *inbox) []arrival {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.known {
		return b.events
	}
	reader := &explore.Node{ID: p.id, Machine: awake{}}
	for _, e := range reader.Candidates(b.inbox, nil) {
		if e.Kind != explore.Deliver && e.Kind != explore.Drop {
			continue
		}
		rest, _ := b.inbox.Without(e.Envelope)
		b.events = append(b.events, arrival{p.envelope(e.Envelope), e.Kind == explore.Drop, p.internInbox(rest)})
	}
	b.known = true
	return b.events
}

package transporttest

import (
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Net is a simulated network. Links have no faults or delay by default.
type Net struct {
	isLocal bool
	rt      *sched.Scheduler
	mu      sync.Mutex // of everything in this package
	random  *rand.Rand
	hosts   map[string]*Host
	names   map[string]string // to hosts, see Name
	links   map[way]*link
	conns   []*conn        // open at this end; a simulation depends on their order
	changed sched.Notifier // links, hosts, listeners
}

// way is one direction between two hosts.
type way struct{ from, to string }

// link has the properties of a way.
type link struct {
	cut         bool
	dialed      bool          // during this cut
	least, most time.Duration // of delay
	rate        int           // bytes a second, 0 without bound
	busy        time.Time     // until then, at that rate
}

// New returns a network without hosts. The seed determines the delays and how
// reads are fragmented.
func New(seed uint64) *Net {
	return &Net{
		random: rand.New(rand.NewPCG(seed, 0)),
		hosts:  map[string]*Host{}, names: map[string]string{},
		links: map[way]*link{},
	}
}

// NewLocal is like [New], but all addresses count as those of loopback. So a cluster on it
// needs no init: it creates itself once all its initial members run, and are empty.
func NewLocal(seed uint64) *Net {
	n := New(seed)
	n.isLocal = true
	return n
}

// IsLocal reports whether the host's network comes from [NewLocal].
func (h *Host) IsLocal() bool { return h.net.isLocal }

// Simulate makes the network use the main process of Tenet's deterministic
// simulator instead of the Go runtime. It is called before any other method.
//
// Connections then also end in these ways, at random:
//   - Closing with unread data discards written data, and resets the connection.
//   - Writes to an end that is closed succeed until the close has arrived.
//   - [Net.Reset] leaves a connection half-open: one end notices when it writes.
func (n *Net) Simulate(main *sched.Scheduler) { n.rt = main }

// unlucky decides whether one of the cases that Simulate lists happens.
func (n *Net) unlucky() bool { return n.rt != nil && n.random.IntN(2) == 0 }

// Host returns the host of that name, which is made at the first call.
func (n *Net) Host(name string) *Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	h := n.hosts[name]
	if h == nil {
		h = &Host{net: n, name: name, listeners: map[string]*listener{}, sockets: map[string]*Socket{}}
		n.hosts[name] = h
		n.changed.Notify()
	}
	return h
}

// Name lets name refer to a host from now on, like an entry in DNS. Before
// that, the name of a host refers to the host itself.
func (n *Net) Name(name, host string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.names[name] = host
	n.changed.Notify()
}

// Cut partitions one host from another, in that direction only. Data sent
// before or during the partition arrives after [Net.Heal].
func (n *Net) Cut(from, to string) { n.change(from, to, func(l *link) { l.cut = true }) }

// Heal ends a cut in that direction.
func (n *Net) Heal(from, to string) {
	n.change(from, to, func(l *link) { l.cut, l.dialed = false, false })
}

// Blocked reports whether a cut in that direction has held up a dial or dropped a
// datagram, or holds up bytes that would have arrived.
func (n *Net) Blocked(from, to string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.link(way{from, to})
	return l.dialed || l.cut && slices.ContainsFunc(n.conns, func(c *conn) bool {
		return len(c.in.segments) > 0 && c.in.way == way{from, to} && !c.in.lost && c.in.segments[0].at.Before(n.rt.Now())
	})
}

// Connected reports whether there is an intact connection between two hosts.
func (n *Net) Connected(a, b string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.conns, func(c *conn) bool { return !c.in.broken && !c.in.lost && !c.out.unheard && c.between(a, b) })
}

// Isolate partitions a host from all other existing hosts, in both directions.
func (n *Net) Isolate(name string) { n.around(name, n.Cut) }

// Rejoin ends all cuts around a host.
func (n *Net) Rejoin(name string) { n.around(name, n.Heal) }

func (n *Net) around(name string, do func(from, to string)) {
	n.mu.Lock()
	others := make([]string, 0, len(n.hosts))
	for other := range n.hosts {
		if other != name {
			others = append(others, other)
		}
	}
	n.mu.Unlock()
	slices.Sort(others) // so that a simulation repeats
	for _, other := range others {
		do(name, other)
		do(other, name)
	}
}

// Delay sets the range of the latency in one direction. Data stays in order.
func (n *Net) Delay(from, to string, least, most time.Duration) {
	n.change(from, to, func(l *link) { l.least, l.most = least, max(least, most) })
}

// Slow limits the bandwidth in one direction, for all connections together. 0
// means no limit.
func (n *Net) Slow(from, to string, bytesPerSecond int) {
	n.change(from, to, func(l *link) { l.rate = bytesPerSecond })
}

func (n *Net) change(from, to string, do func(*link)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	do(n.link(way{from, to}))
	n.changed.Notify()
	for _, c := range n.conns {
		for _, p := range []*pipe{c.in, c.out} {
			if (len(p.segments) > 0 || p.held > 0) && c.between(from, to) { // no link matters to an empty pipe
				p.acknowledge(n)
				p.changed.Notify()
			}
		}
	}
}

func (n *Net) forget(c *conn) {
	n.conns = slices.DeleteFunc(n.conns, func(other *conn) bool { return other == c })
}

func (n *Net) link(w way) *link {
	l := n.links[w]
	if l == nil {
		l = &link{}
		n.links[w] = l
	}
	return l
}

// Reset breaks all connections between two hosts. Both ends get errors.
func (n *Net) Reset(a, b string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	halfOpen := a != b && n.unlucky()
	for _, c := range n.conns {
		switch {
		case halfOpen && c.out.way == way{a, b}:
			c.vanish()
		case !halfOpen && c.between(a, b):
			c.out.reset()
			c.in.reset()
		}
	}
}

// Crash simulates a power loss. The host's connections and listeners disappear
// without notice to other hosts, and dials block until it listens again. Its
// programs get errors, and the test should stop them.
func (n *Net) Crash(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	h := n.hosts[name]
	if h == nil {
		return
	}
	h.down = true
	for _, c := range n.conns {
		if c.out.from == name {
			c.vanish()
		}
	}
	for _, port := range slices.Sorted(maps.Keys(h.listeners)) {
		h.listeners[port].end()
	}
	for _, port := range slices.Sorted(maps.Keys(h.sockets)) {
		h.sockets[port].end()
	}
	n.changed.Notify()
}

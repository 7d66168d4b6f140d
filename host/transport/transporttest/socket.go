package transporttest

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// socketBuffer is how many datagrams may be in flight to a socket, or unread.
const socketBuffer = 1024

// Socket is a port for datagrams, and a gossip.Socket. As with UDP, a cut link or
// a full buffer drops datagrams, and delays reorder them. [Net.Slow] has no effect.
type Socket struct {
	host    *Host
	port    string
	queue   []datagram // by arrival
	closed  bool
	changed sched.Notifier
	process *sched.Scheduler

	sent, received func(peer string, datagram []byte)
}

type datagram struct {
	segment
	source string
}

// ListenDatagrams is like Listen, for datagrams.
func (h *Host) ListenDatagrams(at string) (*Socket, error) {
	_, port, err := net.SplitHostPort(at)
	if err != nil {
		return nil, failed("listen", nil, address(at), err)
	}
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	if port == "0" {
		port = h.freePort()
	}
	if h.sockets[port] != nil {
		return nil, failed("listen", nil, address(at), ErrInUse)
	}
	h.sockets[port], h.down = &Socket{host: h, port: port}, false
	return h.sockets[port], nil
}

// Simulate gives the socket to a process of Tenet's simulator, which sees each
// datagram that it sends or receives. One in 50 is then lost, and one duplicated.
func (s *Socket) Simulate(process *sched.Scheduler, sent, received func(peer string, datagram []byte)) {
	s.process, s.sent, s.received = process, sent, received
}

// Scheduler returns the argument of Simulate, or nil.
func (s *Socket) Scheduler() *sched.Scheduler { return s.process }

// Addr returns "host:port".
func (s *Socket) Addr() string { return net.JoinHostPort(s.host.name, s.port) }

// Resolve looks up the host of a "host:port". See [Net.Name].
func (s *Socket) Resolve(_ context.Context, addr string) ([]string, error) {
	name, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	n := s.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	target := cmp.Or(n.names[name], name)
	if n.hosts[target] == nil {
		return nil, fmt.Errorf("%w: %q", ErrNoSuchHost, name)
	}
	return []string{net.JoinHostPort(target, port)}, nil
}

// route returns the host that a datagram reaches, or nil.
func (s *Socket) route(addr string) (to *Host, port string) {
	n := s.host.net
	name, port, err := net.SplitHostPort(addr)
	if to = n.hosts[name]; err != nil || to == nil || to.down || s.closed {
		return nil, ""
	}
	if l := n.link(way{s.host.name, name}); l.cut {
		l.dialed = true
		return nil, ""
	}
	return to, port
}

// Send sends a datagram to a resolved address. Its loss is not an error.
func (s *Socket) Send(addr string, b []byte) error {
	if s.sent != nil {
		s.sent(addr, b)
	}
	n := s.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	if to, port := s.route(addr); to != nil && to.sockets[port] != nil {
		for range s.copies() {
			at := n.rt.Now().Add(n.delay(n.link(way{s.host.name, to.name})))
			to.sockets[port].put(datagram{segment{slices.Clone(b), at}, s.Addr()})
		}
	}
	return nil
}

// copies returns how often a datagram arrives.
func (s *Socket) copies() int {
	if s.process != nil {
		switch s.host.net.random.IntN(50) {
		case 0:
			return 0
		case 1:
			return 2
		}
	}
	return 1
}

func (s *Socket) put(d datagram) {
	if len(s.queue) == socketBuffer {
		return
	}
	at := len(s.queue)
	for at > 0 && s.queue[at-1].at.After(d.at) {
		at--
	}
	s.queue = slices.Insert(s.queue, at, d)
	s.changed.Notify()
}

// Receive waits for a datagram.
func (s *Socket) Receive(b []byte) (size int, source string, err error) {
	n := s.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for !s.closed {
		var until time.Time
		if len(s.queue) > 0 {
			first := s.queue[0]
			if until = first.at; !until.After(n.rt.Now()) {
				s.queue = s.queue[1:]
				if s.received != nil {
					s.received(first.source, first.bytes)
				}
				return copy(b, first.bytes), first.source, nil
			}
		}
		s.changed.Wait(n.rt, &n.mu, until)
	}
	return 0, "", failed("read", nil, address(s.Addr()), net.ErrClosed)
}

// Refuses reports at once whether a host is up, is connected in both directions,
// and has no socket at the port.
func (s *Socket) Refuses(_ context.Context, addr string) bool {
	n := s.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	to, port := s.route(addr)
	return to != nil && to.sockets[port] == nil && !n.link(way{to.name, s.host.name}).cut
}

// Close frees the port. It may be called more than once.
func (s *Socket) Close() error {
	s.host.net.mu.Lock()
	defer s.host.net.mu.Unlock()
	if !s.closed {
		s.end()
	}
	return nil
}

func (s *Socket) end() {
	s.closed, s.queue = true, nil
	delete(s.host.sockets, s.port)
	s.changed.Notify()
}

package transporttest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Host is a machine on the network, and a transport.Network.
type Host struct {
	net       *Net
	name      string
	listeners map[string]*listener // by port
	sockets   map[string]*Socket   // by port
	lastPort  int
	down      bool // since Crash
}

// The errors of connecting and listening, wrapped in a net.OpError.
var (
	ErrNoSuchHost = errors.New("no such host")
	ErrRefused    = error(syscall.ECONNREFUSED)
	ErrReset      = error(syscall.ECONNRESET)
	ErrInUse      = errors.New("address already in use")
)

// address is "host:port".
type address string

func (a address) Network() string { return "transporttest" }
func (a address) String() string  { return string(a) }

func failed(op string, local, remote net.Addr, err error) error {
	return &net.OpError{Op: op, Net: "transporttest", Source: local, Addr: remote, Err: err}
}

// Listen listens on a port, and ignores the host in the address. Port 0 selects
// a free port.
func (h *Host) Listen(at string) (net.Listener, error) {
	_, port, err := net.SplitHostPort(at)
	if err != nil {
		return nil, failed("listen", nil, address(at), err)
	}
	n := h.net
	n.mu.Lock()
	defer n.mu.Unlock()
	if port == "0" {
		port = h.freePort()
	}
	full := address(net.JoinHostPort(h.name, port))
	if h.listeners[port] != nil {
		return nil, failed("listen", nil, full, ErrInUse)
	}
	l := &listener{host: h, port: port, address: full}
	h.listeners[port] = l
	h.down = false
	n.changed.Notify()
	return l, nil
}

// freePort returns a port that was never given before.
func (h *Host) freePort() string {
	for {
		h.lastPort++
		if port := strconv.Itoa(40_000 + h.lastPort); h.listeners[port] == nil {
			return port
		}
	}
}

// Dial connects to "host:port". It waits while a link is cut, or the other host
// is down, until ctx ends.
func (h *Host) Dial(ctx context.Context, to string) (net.Conn, error) {
	name, port, err := net.SplitHostPort(to)
	if err != nil {
		return nil, failed("dial", nil, address(to), err)
	}
	n := h.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		target := name
		if other, ok := n.names[name]; ok {
			target = other
		}
		there := n.hosts[target]
		if there == nil {
			return nil, failed("dial", nil, address(to), fmt.Errorf("%w: %q", ErrNoSuchHost, target))
		}
		out, back := n.link(way{h.name, target}), n.link(way{target, h.name})
		if !there.down {
			out.dialed, back.dialed = out.cut, back.cut
		}
		var until time.Duration
		if !there.down && !out.cut && !back.cut {
			until = n.delay(out) + n.delay(back)
			if until == 0 {
				return n.join(h, there, port, to)
			}
		}
		arrived, err := n.travel(ctx, until)
		if err != nil {
			return nil, failed("dial", nil, address(to), err)
		}
		if arrived && !there.down {
			return n.join(h, there, port, to)
		}
	}
}

// travel waits for d or, if that is 0, until the network changes. The lock is
// released meanwhile.
func (n *Net) travel(ctx context.Context, d time.Duration) (arrived bool, err error) {
	changed := n.changed.Next(n.rt)
	n.mu.Unlock()
	defer n.mu.Lock()
	var after <-chan time.Time
	if d > 0 {
		timer := n.rt.NewTimer(d)
		defer timer.Stop()
		after, changed = timer.C, nil
	}
	select {
	case <-sched.Case(n.rt, changed):
		return false, nil
	case <-sched.Case(n.rt, after):
		return true, nil
	case <-sched.Wait(n.rt, ctx.Done()):
		return false, ctx.Err()
	}
}

// join makes a connection to a listener, if there is one.
func (n *Net) join(from, to *Host, port, asked string) (net.Conn, error) {
	l := to.listeners[port]
	if l == nil {
		return nil, failed("dial", nil, address(asked), ErrRefused)
	}
	local := address(net.JoinHostPort(from.name, from.freePort()))
	there, back := newPipe(way{from.name, to.name}), newPipe(way{to.name, from.name})
	near := &conn{net: n, in: back, out: there, local: local, remote: l.address, unaware: n.unlucky()}
	far := &conn{net: n, in: there, out: back, local: l.address, remote: local, unaware: n.unlucky()}
	n.conns = append(n.conns, near, far)
	l.waiting = append(l.waiting, far)
	l.changed.Notify()
	return near, nil
}

// listener takes connections at a port.
type listener struct {
	host    *Host
	port    string
	address address
	waiting []*conn
	closed  bool
	changed sched.Notifier
}

func (l *listener) Addr() net.Addr { return l.address }

func (l *listener) Accept() (net.Conn, error) {
	n := l.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	for !l.closed {
		if len(l.waiting) > 0 {
			c := l.waiting[0]
			l.waiting = l.waiting[1:]
			return c, nil
		}
		l.changed.Wait(n.rt, &n.mu, time.Time{})
	}
	return nil, failed("accept", nil, l.address, net.ErrClosed)
}

func (l *listener) Close() error {
	l.host.net.mu.Lock()
	defer l.host.net.mu.Unlock()
	if l.closed {
		return failed("close", nil, l.address, net.ErrClosed)
	}
	l.end()
	return nil
}

// end resets the connections that were not accepted.
func (l *listener) end() {
	l.closed = true
	delete(l.host.listeners, l.port)
	for _, c := range l.waiting {
		l.host.net.forget(c)
		c.in.reset()
		c.out.reset()
	}
	l.waiting = nil
	l.changed.Notify()
}

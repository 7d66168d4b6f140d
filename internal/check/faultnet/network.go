// Package faultnet connects processes through loopback TCP proxies that hold
// back or delay their traffic.
package faultnet

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Clients is the ID of all endpoints that are not nodes.
const Clients machine.NodeID = 0

// Route is a direction between two endpoints.
type Route struct{ From, To machine.NodeID }

// Between returns the routes from a to b and back.
func Between(a, b machine.NodeID) []Route { return []Route{{a, b}, {b, a}} }

// Network is a set of proxies. Bytes from a to b obey the faults of that route,
// no matter which of the two has dialed.
type Network struct {
	closed             chan struct{}
	accepting, serving sync.WaitGroup

	mu      sync.Mutex
	proxies []net.Listener
	links   map[Route]*link
	conns   map[net.Conn]struct{}
}

// link is what happens to bytes on a route.
type link struct {
	mu    sync.Mutex
	open  chan struct{} // closed while bytes pass
	delay time.Duration // of each piece of at most pieceBytes
	held  atomic.Int64  // pieces that wait for the end of a cut
}

const pieceBytes = 16 << 10

// New returns a network without proxies.
func New() *Network {
	return &Network{closed: make(chan struct{}), links: map[Route]*link{}, conns: map[net.Conn]struct{}{}}
}

// Proxy starts a proxy to a node, and returns its address. For each connection,
// target returns the node's address, or "" if it is down, and source identifies
// the endpoint that has dialed.
func (n *Network) Proxy(to machine.NodeID, target func() string, source func(net.Conn) machine.NodeID) (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.proxies = append(n.proxies, l)
	n.accepting.Go(func() {
		for {
			near, err := l.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err != nil {
				time.Sleep(10 * time.Millisecond) // descriptors may have run out
				continue
			}
			far, err := net.Dial("tcp", target())
			if err != nil {
				_ = near.Close() // the node does not listen
				continue
			}
			release := n.track(near, far)
			n.serving.Go(func() {
				defer release()
				n.join(Route{source(near), to}, near, far)
			})
		}
	})
	return l.Addr().String(), nil
}

// track registers connections for Reset, until release closes them.
func (n *Network) track(conns ...net.Conn) (release func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range conns {
		n.conns[c] = struct{}{}
	}
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, c := range conns {
			_ = c.Close()
			delete(n.conns, c)
		}
	}
}

func (n *Network) link(r Route) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.links[r] == nil {
		n.links[r] = &link{open: make(chan struct{})}
		close(n.links[r].open)
	}
	return n.links[r]
}

// join copies bytes in both directions until both have ended.
func (n *Network) join(r Route, near, far net.Conn) {
	var back sync.WaitGroup
	back.Go(func() { n.carry(n.link(Route{r.To, r.From}), far, near) })
	n.carry(n.link(r), near, far)
	back.Wait()
}

// carry copies the bytes of one direction. The end of the stream is held back
// and delayed like the bytes.
func (n *Network) carry(l *link, from, to net.Conn) {
	b := make([]byte, pieceBytes)
	for {
		size, err := from.Read(b)
		if !l.pass(n.closed) {
			return
		}
		if size > 0 {
			_, err = to.Write(b[:size])
		}
		switch {
		case errors.Is(err, io.EOF):
			_ = to.(*net.TCPConn).CloseWrite() // a response may still follow
			return
		case err != nil:
			_ = to.Close()
			return
		}
	}
}

// pass waits as long as the link requires. It returns false if the network is
// closed before that.
func (l *link) pass(closed <-chan struct{}) bool {
	l.mu.Lock()
	delay := l.delay
	l.mu.Unlock()
	if delay > 0 {
		select {
		case <-time.After(delay):
		case <-closed:
			return false
		}
	}
	l.mu.Lock()
	open := l.open
	l.mu.Unlock()
	select {
	case <-open:
		return true
	default:
	}
	l.held.Add(1)
	defer l.held.Add(-1)
	select {
	case <-open:
		return true
	case <-closed:
		return false
	}
}

// Cut holds back all bytes on the routes until heal is called.
func (n *Network) Cut(routes ...Route) (heal func()) {
	again := make(chan struct{})
	for _, r := range routes {
		l := n.link(r)
		l.mu.Lock()
		l.open = again
		l.mu.Unlock()
	}
	return func() { close(again) }
}

// Holding reports whether a cut is holding back traffic on a route.
func (n *Network) Holding(r Route) bool { return n.link(r).held.Load() > 0 }

// Slow delays all bytes on a route until heal is called.
func (n *Network) Slow(r Route, delay time.Duration) (heal func()) {
	set := func(d time.Duration) {
		l := n.link(r)
		l.mu.Lock()
		defer l.mu.Unlock()
		l.delay = d
	}
	set(delay)
	return func() { set(0) }
}

// Reset ends all connections.
func (n *Network) Reset() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.conns {
		_ = c.Close()
	}
}

// Close stops the proxies. No other call may be in progress or follow.
func (n *Network) Close() error {
	var errs []error
	close(n.closed)
	for _, l := range n.proxies {
		errs = append(errs, l.Close())
	}
	n.accepting.Wait()
	n.Reset()
	n.serving.Wait()
	return errors.Join(errs...)
}

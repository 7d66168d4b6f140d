package group

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Limits on the connections that a node accepts. One more closes the oldest, so
// connections that died silently lock no one out.
const (
	maxHandshakes  = 512 // of one IP address
	maxPeerConns   = 16  // of one node
	maxClientConns = 2 * maxSessions
)

// peerNetwork is the host's network. The host trusts the node ID that a peer
// claims, and stores the ID of the peer's data directory under it. So the host
// gets only connections from authenticated nodes, behind a transport.Guard.
type peerNetwork struct {
	*endpoint
	// serve serves a client's connection. Those never reach the host.
	serve func(client int, conn net.Conn)
}

// Scheduler is for sched.Of.
func (p peerNetwork) Scheduler() *sched.Scheduler { return p.rt }

// guard admits the two channels of group 0, and so no control message of the
// host and no part of a blob. closed is called when the connection is closed.
func guard(conn net.Conn, id machine.NodeID, closed func()) net.Conn {
	return transport.Guard(&peerConn{conn, closed}, id, format.MaxMessage, 2)
}

// Dial implements transport.Network.
func (p peerNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	id := machine.NodeID(slices.Index(p.addresses, address) + 1) // the host has only these addresses
	conn, err := p.dial(ctx, id)
	if err != nil {
		return nil, err
	}
	return guard(conn, id, func() {}), nil
}

// Listen implements transport.Network.
func (p peerNetwork) Listen(address string) (net.Listener, error) {
	inner, err := p.network.Listen(address)
	if err != nil {
		return nil, err
	}
	l := &listener{Listener: inner, peerNetwork: p, conns: map[string][]net.Conn{}}
	l.running.Go(p.rt, l.run)
	return l, nil
}

type listener struct {
	net.Listener
	peerNetwork
	running sched.WaitGroup

	mu      sync.Mutex
	changed sched.Notifier
	closed  bool
	peers   []net.Conn // for Accept
	// conns are the raw connections, oldest first, by "ip " + address,
	// "client " + key or "node " + key.
	conns map[string][]net.Conn
}

func (l *listener) run() {
	for {
		raw, err := l.Listener.Accept()
		switch {
		case err == nil:
			l.running.Go(l.rt, func() { l.welcome(raw) })
		case errors.Is(err, net.ErrClosed):
			return
		default: // perhaps there are too many open files
			l.rt.Sleep(50 * time.Millisecond)
		}
	}
}

func (l *listener) welcome(raw net.Conn) {
	ip, _, _ := net.SplitHostPort(raw.RemoteAddr().String())
	l.add("ip "+ip, raw, maxHandshakes)
	conn, key, err := l.handshake(raw, false)
	l.remove("ip "+ip, raw)
	if node := indexOf(l.keys.Nodes, key); err == nil && node >= 0 {
		l.add("node "+string(key), raw, maxPeerConns)
		l.mu.Lock()
		defer l.mu.Unlock()
		l.peers = append(l.peers, guard(conn, machine.NodeID(node+1), func() { l.remove("node "+string(key), raw) }))
		l.changed.Notify()
		return
	}
	defer raw.Close()
	if client := indexOf(l.keys.Clients, key); err == nil && client >= 0 {
		l.add("client "+string(key), raw, maxClientConns)
		defer l.remove("client "+string(key), raw)
		l.serve(client, conn)
	}
}

func (l *listener) add(owner string, raw net.Conn, limit int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	conns := append(l.conns[owner], raw) //nolint:gocritic // it is stored below
	if l.closed {
		raw.Close()
	} else if len(conns) > limit {
		conns[0].Close()
		conns = conns[1:]
	}
	l.conns[owner] = conns
}

func (l *listener) remove(owner string, raw net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns[owner] = slices.DeleteFunc(l.conns[owner], func(c net.Conn) bool { return c == raw }); len(l.conns[owner]) == 0 {
		delete(l.conns, owner)
	}
}

// Accept returns the next connection of a node.
func (l *listener) Accept() (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for ; !l.closed; l.changed.Wait(l.rt, &l.mu, time.Time{}) {
		if len(l.peers) > 0 {
			conn := l.peers[0]
			l.peers = l.peers[1:]
			return conn, nil
		}
	}
	return nil, net.ErrClosed
}

// Close closes all connections. The node has stopped, so nothing is drained.
func (l *listener) Close() error {
	l.mu.Lock()
	l.closed = true
	l.changed.Notify()
	for _, owner := range slices.Sorted(maps.Keys(l.conns)) {
		for _, raw := range l.conns[owner] {
			raw.Close()
		}
	}
	l.mu.Unlock()
	err := l.Listener.Close()
	l.running.Wait(l.rt)
	return err
}

package server

import (
	"context"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
)

// connLimit bounds the accepted connections of all ports together. Client ports
// reach it first, so that health probes and peers can still connect.
type connLimit struct {
	max            int64
	logger         *slog.Logger
	open, rejected atomic.Int64
	warned         atomic.Int64 // the minute of the last warning
}

func (c *connLimit) forPeers(l net.Listener) net.Listener { return limitedListener{l, c, c.max} }

func (c *connLimit) forClients(p clientPort) net.Listener {
	reserved := min(64, c.max/2)
	if p.serves == OnlyMetrics {
		reserved -= reserved / 4
	}
	return limitedListener{p.Listener, c, c.max - reserved}
}

// limitedListener closes new connections while max are open on all ports.
type limitedListener struct {
	net.Listener
	all *connLimit
	max int64
}

func (l limitedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		counted := &limitedConn{Conn: conn, all: l.all}
		if l.all.open.Add(1) <= l.max {
			return counted, nil
		}
		l.all.rejected.Add(1)
		_ = counted.Close() // nothing was written
		if minute := time.Now().Unix() / 60; l.all.warned.Swap(minute) != minute {
			l.all.logger.Warn("rejecting connections to keep file descriptors for storage: raise the limit of open files (ulimit -n)",
				"address", l.Addr().String(), "connections", l.max)
		}
	}
}

type limitedConn struct {
	net.Conn
	all    *connLimit
	closed sync.Once
}

func (c *limitedConn) Close() error {
	defer c.closed.Do(func() { c.all.open.Add(-1) })
	return c.Conn.Close()
}

// traffic counts the bytes of a set of connections.
type traffic struct{ received, sent atomic.Uint64 }

type meteredConn struct {
	net.Conn
	*traffic
}

func (c meteredConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.received.Add(uint64(n))
	return n, err
}

func (c meteredConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.sent.Add(uint64(n))
	return n, err
}

type meteredListener struct {
	net.Listener
	traffic *traffic
}

func (l meteredListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return meteredConn{conn, l.traffic}, nil
}

// peerNetwork limits and meters the node's connections.
type peerNetwork struct {
	inner   transport.Network
	limit   *connLimit
	traffic *traffic
}

func (n peerNetwork) Listen(address string) (net.Listener, error) {
	l, err := n.inner.Listen(address)
	if err != nil {
		return nil, err
	}
	return meteredListener{n.limit.forPeers(l), n.traffic}, nil
}

func (n peerNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := n.inner.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	if chosen, is := conn.(peertls.Conn); is { // the transport must see its credentials
		chosen.Conn = meteredConn{chosen.Conn, n.traffic}
		return chosen, nil
	}
	return meteredConn{conn, n.traffic}, nil
}

// Scheduler returns the scheduler of a simulated network, or nil.
func (n peerNetwork) Scheduler() *sched.Scheduler { return sched.Of(n.inner) }

// LookupHost resolves the seeds of a named node.
func (n peerNetwork) LookupHost(ctx context.Context, host string) ([]string, error) {
	if dns, is := n.inner.(interface {
		LookupHost(context.Context, string) ([]string, error)
	}); is {
		return dns.LookupHost(ctx, host)
	}
	if n.inner == transport.TCP {
		return net.DefaultResolver.LookupHost(ctx, host)
	}
	return []string{host}, nil
}

// IsLocal passes on that the network of a test counts as loopback.
func (n peerNetwork) IsLocal() bool { return creation.IsSimulatedLoopback(n.inner) }

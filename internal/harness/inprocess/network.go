package inprocess

import (
	"context"
	"io"
	"net"
	"sync"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/firewall"
)

// network is that of one process, whose goroutines go on after it is killed.
type network struct {
	transport.Network
	host     string
	firewall *firewall.Firewall

	mu      sync.Mutex
	sockets []io.Closer
	closed  bool
}

// IsLocal lets the nodes create their cluster themselves.
func (*network) IsLocal() bool { return true }

// close closes all sockets, also those that are opened later.
func (n *network) close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, s := range n.sockets {
		_ = s.Close() // most are closed already
	}
	n.sockets, n.closed = nil, true
}

func (n *network) Listen(address string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed { // the port belongs to the next process
		return nil, net.ErrClosed
	}
	l, err := n.Network.Listen(address)
	if err != nil {
		return nil, err
	}
	n.sockets = append(n.sockets, l)
	return listener{l, n}, nil
}

func (n *network) ListenDatagrams(address string) (*transporttest.Socket, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return nil, net.ErrClosed
	}
	s, err := n.Network.(*transporttest.Host).ListenDatagrams(address)
	if err == nil {
		n.sockets = append(n.sockets, s)
	}
	return s, err
}

func (n *network) Dial(ctx context.Context, address string) (net.Conn, error) {
	return n.own(n.firewall.Dial(ctx, nil, n.host, n.Network, address))
}

func (n *network) own(c net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		c.Close()
		return nil, net.ErrClosed
	}
	n.sockets = append(n.sockets, c)
	return c, nil
}

type listener struct {
	net.Listener
	n *network
}

func (l listener) Accept() (net.Conn, error) { return l.n.own(l.Listener.Accept()) }

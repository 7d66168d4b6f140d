package hashicorp

import (
	"context"
	"net"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/host/transport"
)

// dialTimeout is passed to StreamLayer.Dial if the caller has no deadline.
const dialTimeout = 10 * time.Second

// streamNetwork is a raft.StreamLayer as a transport.Network.
type streamNetwork struct {
	// Network provides Listen. A server listens again for each node that it starts,
	// but a StreamLayer cannot be opened again.
	transport.Network
	layer *closableLayer
}

func newStreamNetwork(layer raft.StreamLayer) *streamNetwork {
	closable := &closableLayer{StreamLayer: layer}
	node, others := transport.Share(closable)
	others.Close() // all connections of the layer are for the node
	return &streamNetwork{Network: node, layer: closable}
}

// Dial returns when ctx ends, although StreamLayer.Dial cannot be interrupted.
func (n *streamNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	timeout := dialTimeout
	if deadline, ok := ctx.Deadline(); ok {
		// The layer gives up first, because only its error shows that DNS is slow.
		timeout = max(time.Until(deadline)*19/20, time.Millisecond) // 0 would mean no limit
	}
	type dialed struct {
		conn net.Conn
		err  error
	}
	result := make(chan dialed)
	go func() {
		conn, err := n.layer.Dial(raft.ServerAddress(address), timeout)
		select {
		case result <- dialed{conn, err}:
		case <-ctx.Done():
			if err == nil {
				conn.Close()
			}
		}
	}()
	select {
	case d := <-result:
		return d.conn, d.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// closableLayer reports net.ErrClosed after Close, which ends the loop that accepts.
// A layer behind a multiplexer usually has an error of its own.
type closableLayer struct {
	raft.StreamLayer
	closed atomic.Bool
}

func (l *closableLayer) Accept() (net.Conn, error) {
	conn, err := l.StreamLayer.Accept()
	if !l.closed.Load() {
		return conn, err
	}
	if err == nil { // the layer's Close does nothing
		conn.Close()
	}
	return nil, net.ErrClosed
}

func (l *closableLayer) Close() error {
	l.closed.Store(true)
	return l.StreamLayer.Close()
}

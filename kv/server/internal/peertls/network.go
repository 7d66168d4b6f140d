// Package peertls dials each peer with or without TLS, as its peer URL requires.
// That lets a cluster move between http and https one member at a time.
//
// A member that listens with TLS dials a peer that is known as https only with TLS.
// In all other cases the list may be outdated, so the other scheme is tried too. That
// weakens nothing: one peer port without TLS already gives full access to the cluster.
// The listener is not affected: it has either TLS or none.
//
// A member that does not listen as it is listed logs a warning. If it listens
// with https, it dials only with TLS once it has caught up. If it listens with
// http, it accepts plaintext.
package peertls

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"

	"github.com/tenet-go/tenet/host/transport"
)

// Network is the peer network of a member. It is safe for concurrent use.
type Network struct {
	transport.Network
	secure bool
	addTLS func(net.Conn) net.Conn

	mu   sync.Mutex
	list List
	// onlyTLS means that the plaintext peers in list are not trusted.
	onlyTLS bool
	// nextTLS says, for peers that have rejected a scheme, whether to try TLS next.
	nextTLS map[string]bool

	// stored is the content of the file. Only the caller of Store uses it.
	stored *List
}

// New returns the network of a member. secure means that the member listens with
// TLS. addTLS makes a dialed connection use TLS. It is nil if the member has no
// credentials, and so can only dial in plaintext.
func New(inner transport.Network, secure bool, addTLS func(net.Conn) net.Conn) *Network {
	return &Network{Network: inner, secure: secure, addTLS: addTLS, nextTLS: map[string]bool{}}
}

// Conn is a dialed connection that chooses its credentials: see
// [transport.Network]. A nil TLS means plaintext.
type Conn struct {
	net.Conn
	TLS *transport.TLS
}

// DialTLS returns the credentials for the transport's handshake.
func (c Conn) DialTLS() *transport.TLS { return c.TLS }

// Dial implements [transport.Network].
func (n *Network) Dial(ctx context.Context, address string) (net.Conn, error) {
	raw, err := n.Network.Dial(ctx, address)
	if err != nil || n.addTLS == nil {
		return raw, err
	}
	required, tries := n.usesTLS(address)
	if required {
		return n.addTLS(raw), nil
	}
	raw = &watchedConn{Conn: raw, rejected: func() { n.setNext(address, !tries) }}
	if tries {
		return n.addTLS(raw), nil
	}
	return Conn{Conn: raw}, nil
}

// usesTLS reports whether a peer must be dialed with TLS and, if not, whether this
// attempt tries TLS.
func (n *Network) usesTLS(address string) (required, tries bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	secure := n.expectsTLS(address)
	tries, rejected := n.nextTLS[address]
	if !rejected {
		tries = secure
	}
	return secure && n.secure || n.onlyTLS, tries
}

// expectsTLS reports whether a peer is listed as https. One that is not listed is
// taken to listen like this member. The caller holds mu.
func (n *Network) expectsTLS(address string) bool {
	secure, known := n.list.Peers[address]
	if !known {
		return n.secure
	}
	return secure
}

// Scheme returns the scheme that is expected of a peer: http or https.
func (n *Network) Scheme(address string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.onlyTLS || n.expectsTLS(address) {
		return "https"
	}
	return "http"
}

func (n *Network) setNext(address string, tls bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.nextTLS[address] = tls
}

// watchedConn calls rejected if the other end hangs up before its first byte. A
// peer port does that if it expects TLS and gets plaintext, or the reverse.
type watchedConn struct {
	net.Conn
	rejected func()
	first    sync.Once
}

func (c *watchedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.first.Do(func() {
		endedHere := errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, net.ErrClosed)
		if n == 0 && err != nil && !endedHere {
			c.rejected()
		}
	})
	return n, err
}

package transport

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"time"
)

// maxSniffed bounds what is read of a connection before it is passed on. The first
// message of a TLS client has about 2 KiB.
const maxSniffed = 16 << 10

// Share divides the connections of one listener between a node and another
// server, such as one for HTTP or gRPC. Use node as the Network in the node's
// configuration, and let the other server accept from others. Each can stop
// without the other. Close listener after both have stopped.
//
// The first bytes of a connection decide where it goes, so peers, clients and
// tools need no setting. Each side does its own TLS, or none. A TLS connection
// goes to the node if it offers only TLS 1.3, and names neither a server (SNI) nor
// a protocol (ALPN). Browsers, curl and gRPC always name a protocol. Any other
// client of the other server must differ in one of these three points.
//
// A slow connection delays no other. If its first bytes take more than 5 s, it
// goes to the other server. A connection that is not accepted within a further
// 5 s is closed.
//
// The node dials with [TCP], and ignores its own listen address.
func Share(listener net.Listener) (node Network, others net.Listener) {
	p := &sharedPort{listener: listener}
	var end context.CancelFunc
	p.open, end = context.WithCancel(context.Background())
	p.others = p.newBranch()
	go func() {
		defer end()
		p.accept()
	}()
	return p, p.others
}

// sharedPort is the Network that Share returns.
type sharedPort struct {
	listener net.Listener
	// open ends when listener is closed.
	open   context.Context
	others *branch

	mu   sync.Mutex
	node *branch // nil before the first Listen
}

// Listen can be called again after its listener is closed, as for a restart.
func (p *sharedPort) Listen(string) (net.Listener, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.open.Err() != nil {
		return nil, net.ErrClosed
	}
	if p.node != nil && p.node.open.Err() == nil {
		return nil, errors.New("another node uses the shared port")
	}
	p.node = p.newBranch()
	return p.node, nil
}

func (*sharedPort) Dial(ctx context.Context, address string) (net.Conn, error) {
	return TCP.Dial(ctx, address)
}

// accept takes connections until the listener is closed.
func (p *sharedPort) accept() {
	for {
		conn, err := p.listener.Accept()
		switch {
		case err == nil:
			go p.route(conn)
		case errors.Is(err, net.ErrClosed):
			return
		default: // perhaps there are too many open files
			time.Sleep(leastBackOff)
		}
	}
}

// route passes a connection to the node or to the other server.
func (p *sharedPort) route(conn net.Conn) {
	stop := context.AfterFunc(p.open, func() { conn.Close() })
	var sniffed bytes.Buffer
	conn.SetReadDeadline(time.Now().Add(handshakeTimeout)) //nolint:errcheck // reading fails too then
	forNode := isForNode(conn, io.TeeReader(io.LimitReader(conn, maxSniffed), &sniffed))
	conn.SetReadDeadline(time.Time{}) //nolint:errcheck // as above
	stop()

	to := p.others
	if forNode {
		p.mu.Lock()
		to = p.node
		p.mu.Unlock()
	}
	if to == nil || !to.deliver(&rewoundConn{Conn: conn, unread: sniffed.Bytes()}) {
		conn.Close()
	}
}

// isForNode reports whether conn, which it reads through r, is from a node or from Dial.
func isForNode(conn net.Conn, r io.Reader) bool {
	const handshakeRecord = "\x16"
	in := bufio.NewReader(r)
	for _, prefix := range []string{magic, tlsProbe} {
		found, err := beginsWith(in, prefix)
		if found || err != nil {
			return found
		}
	}
	isTLS, _ := beginsWith(in, handshakeRecord) // that byte has arrived
	return isTLS && isNodeClientHello(readOnlyConn{Conn: conn, in: in})
}

// beginsWith consumes nothing, and waits for no byte after one that differs.
func beginsWith(in *bufio.Reader, prefix string) (bool, error) {
	for i := range len(prefix) {
		head, err := in.Peek(i + 1)
		if err != nil || head[i] != prefix[i] {
			return false, err
		}
	}
	return true, nil
}

// isNodeClientHello reports whether a TLS handshake begins like those of TLS.client.
// A protocol name of our own would be clearer, but release 7 sends none.
func isNodeClientHello(conn readOnlyConn) bool {
	matches := false
	inspect := func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		unnamed := hello.ServerName == "" && len(hello.SupportedProtos) == 0
		offersOlder := slices.ContainsFunc(hello.SupportedVersions, func(v uint16) bool { return v < tls.VersionTLS13 })
		matches = unnamed && !offersOlder
		return nil, errors.ErrUnsupported
	}
	_ = tls.Server(conn, &tls.Config{GetConfigForClient: inspect}).Handshake() // inspect makes it fail
	return matches
}

// readOnlyConn lets package tls parse a message without responding to it.
type readOnlyConn struct {
	net.Conn
	in io.Reader
}

func (c readOnlyConn) Read(b []byte) (int, error) { return c.in.Read(b) }
func (readOnlyConn) Write([]byte) (int, error)    { return 0, errors.ErrUnsupported }
func (readOnlyConn) Close() error                 { return nil }

// rewoundConn is a connection whose first bytes can be read again.
type rewoundConn struct {
	net.Conn

	mu     sync.Mutex
	unread []byte
}

func (c *rewoundConn) Read(b []byte) (int, error) {
	c.mu.Lock()
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	c.mu.Unlock()
	if n > 0 {
		return n, nil
	}
	return c.Conn.Read(b)
}

// CloseWrite is for package net/http, which uses it so that a client gets a last response.
func (c *rewoundConn) CloseWrite() error {
	if end, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return end.CloseWrite()
	}
	return errors.ErrUnsupported
}

// branch is the listener of one side of a sharedPort.
type branch struct {
	addr  net.Addr
	conns chan net.Conn
	// open ends when the branch or the port is closed.
	open  context.Context
	close context.CancelFunc
}

func (p *sharedPort) newBranch() *branch {
	b := &branch{addr: p.listener.Addr(), conns: make(chan net.Conn)}
	b.open, b.close = context.WithCancel(p.open)
	return b
}

// deliver reports whether Accept has taken conn.
func (b *branch) deliver(conn net.Conn) bool {
	timer := time.NewTimer(handshakeTimeout)
	defer timer.Stop()
	select {
	case b.conns <- conn:
		return true
	case <-timer.C:
	case <-b.open.Done():
	}
	return false
}

func (b *branch) Accept() (net.Conn, error) {
	select {
	case conn := <-b.conns:
		return conn, nil
	case <-b.open.Done():
		return nil, net.ErrClosed
	}
}

func (b *branch) Close() error {
	b.close()
	return nil
}

func (b *branch) Addr() net.Addr { return b.addr }

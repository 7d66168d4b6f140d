package server

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/consent"
	"github.com/tenet-go/tenet/internal/creation"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// Port is an address at which a server accepts clients.
//
// A connection carries either gRPC or HTTP. Plaintext HTTP/2 is taken as gRPC.
// If a TLS client offers both HTTP versions, its first request decides; after 1
// s without a request, it gets gRPC.
type Port struct {
	// URL is http://HOST:PORT or unix://PATH for plaintext, and https://HOST:PORT
	// or unixs://PATH for Config.TLS. Plaintext clients have no certificate, so
	// Config.TLS.CA does not restrict them.
	URL string
	// Serves selects the protocols. The zero value means all.
	Serves Protocols
}

// Protocols selects what a [Port] serves.
type Protocols uint8

const (
	// AllProtocols is gRPC and HTTP.
	AllProtocols Protocols = iota
	// OnlyGRPC is gRPC without HTTP.
	OnlyGRPC
	// OnlyHTTP is the JSON gateway, the health checks and the metrics.
	OnlyHTTP
	// OnlyMetrics is the health checks and the metrics.
	OnlyMetrics
)

// handshakeTimeout bounds a client's TLS handshake and first bytes.
const handshakeTimeout = 5 * time.Second

// clientPort is an open Port.
type clientPort struct {
	net.Listener
	secure bool
	serves Protocols
}

// listen opens the client ports, and sets c.Listener to the first. After an
// error, the caller closes the returned ports.
func (c *Config) listen() (ports []clientPort, err error) {
	secure := c.TLS != (TLS{})
	if c.Listener == nil && c.Listen != "" {
		if c.Listener, err = net.Listen("tcp", c.Listen); err != nil {
			return nil, err
		}
	}
	if c.Listener != nil {
		ports = append(ports, clientPort{c.Listener, secure, AllProtocols})
	}
	if c.Listener != nil && !secure && !c.Node.Insecure {
		const secureWay = "give the client port certificates (flags --client-cert, --client-key and --client-ca)"
		if err := consent.CheckBound(c.Listener.Addr(), secureWay); err != nil {
			return ports, err
		}
	}
	for _, p := range c.Ports {
		u, err := url.Parse(p.URL)
		if err != nil {
			return ports, err
		}
		port, network := clientPort{secure: u.Scheme == "https" || u.Scheme == "unixs", serves: p.Serves}, "tcp"
		switch {
		case u.Scheme == "unix" || u.Scheme == "unixs":
			network = "unix"
		case u.Scheme != "http" && u.Scheme != "https" || u.Port() == "" || u.Path != "":
			return ports, fmt.Errorf("the URL is %q, expected http://HOST:PORT, https://HOST:PORT or unix://PATH", p.URL)
		}
		if port.secure && !secure {
			return ports, fmt.Errorf("%s needs a certificate and its key", p.URL)
		}
		if network == "unix" {
			removeStaleSocket(u.Host + u.Path)
		}
		if port.Listener, err = net.Listen(network, u.Host+u.Path); err != nil {
			return ports, err
		}
		ports = append(ports, port)
	}
	if len(ports) > 0 { // otherwise the node has no ID, which replicated.Start reports
		c.Listener = ports[0].Listener
	}
	return ports, nil
}

// removeStaleSocket removes the socket that a killed server has left behind.
func removeStaleSocket(path string) {
	if info, err := os.Lstat(path); err != nil || info.Mode().Type() != os.ModeSocket {
		return
	}
	if conn, err := net.Dial("unix", path); err == nil {
		conn.Close()
	} else if errors.Is(err, syscall.ECONNREFUSED) {
		_ = os.Remove(path) // Listen reports that it is still there
	}
}

func (s *Server) acceptAll(ports []clientPort) {
	for _, p := range ports {
		s.background.Go(func() { s.accept(p) })
	}
}

// accept routes the connections of a port until the server stops.
func (s *Server) accept(p clientPort) {
	defer p.Close()
	defer context.AfterFunc(s.running, func() { p.Close() })()
	for limited := s.conns.forClients(p); ; {
		conn, err := limited.Accept()
		var temporary interface{ Temporary() bool }
		switch {
		case err == nil:
			s.background.Go(func() { s.route(conn, p) })
		case s.running.Err() != nil:
			return
		case errors.As(err, &temporary) && temporary.Temporary(): // such as too many open files
			s.config.Node.Logger.Warn("cannot accept a client connection", "error", err)
			s.pause(time.Second)
		default:
			s.fail(fmt.Errorf("kv server: accept clients: %w", err))
			return
		}
	}
}

// route passes a connection to the gRPC server or to the HTTP server. Neither
// then pays for the other.
func (s *Server) route(raw net.Conn, p clientPort) {
	keep := context.AfterFunc(s.running, func() { raw.Close() })
	conn, err := s.greet(raw, p)
	keep()
	switch isGRPC := err == nil && conn.isGRPC; {
	case isGRPC && (p.serves == AllProtocols || p.serves == OnlyGRPC):
		conn.Conn = meteredConn{conn.Conn, &s.metrics.clients}
		s.grpcConns.hand(conn)
	case err == nil && !isGRPC && p.serves != OnlyGRPC:
		s.httpConns.hand(conn)
	default:
		raw.Close()
	}
}

// greet does the TLS handshake, if any, and reads the first bytes.
func (s *Server) greet(raw net.Conn, p clientPort) (*clientConn, error) {
	conn := &clientConn{Conn: raw, remote: raw.RemoteAddr(), serves: p.serves, peeked: make([]byte, len("PRI "))}
	if err := raw.SetDeadline(time.Now().Add(handshakeTimeout)); err != nil {
		return nil, err
	}
	ambiguous := false // gRPC clients offer only h2, but proxies offer what HTTP clients do
	if p.secure {
		secure := tls.Server(raw, &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			protocols := []string{"h2", "http/1.1"}
			switch p.serves {
			case AllProtocols:
				ambiguous = slices.Contains(hello.SupportedProtos, "http/1.1")
			case OnlyGRPC:
				protocols = protocols[:1]
			default:
				protocols = protocols[1:]
			}
			return s.keyring.forClients(protocols).GetConfigForClient(hello)
		}})
		if err := s.handshakes.run(secure, s.config.Node.Logger); err != nil {
			if !errors.Is(err, io.EOF) && s.running.Err() == nil { // not a TCP probe
				s.config.Node.Logger.Warn("rejected a client connection", "from", conn.remote, "error", err)
			}
			return nil, err
		}
		conn.Conn = secure
		conn.identity = credentials.TLSInfo{State: secure.ConnectionState(), CommonAuthInfo: credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity}}
	}
	if _, err := io.ReadFull(conn.Conn, conn.peeked); err != nil {
		return nil, err
	}
	if conn.isGRPC = string(conn.peeked) == "PRI "; conn.isGRPC && ambiguous {
		if err := raw.SetDeadline(time.Now().Add(firstRequestTimeout)); err != nil {
			return nil, err
		}
		conn.isGRPC = !conn.beginsWithHTTP()
	}
	return conn, raw.SetDeadline(time.Time{})
}

// firstRequestTimeout is how long the server waits for the first request of an
// HTTP/2 connection. gRPC clients send none before the server has spoken.
const firstRequestTimeout = time.Second

// beginsWithHTTP peeks at an HTTP/2 connection, and reports whether its first
// request is one without gRPC's content type.
func (c *clientConn) beginsWithHTTP() bool {
	const limit = 64 << 10
	seen := bytes.NewBuffer(c.peeked)
	defer func() { c.peeked = seen.Bytes() }()
	in := io.TeeReader(io.LimitReader(c.Conn, limit), seen)
	_, err := io.CopyN(io.Discard, in, int64(len(http2.ClientPreface)-seen.Len()))
	frames := http2.NewFramer(nil, in)
	frames.SetMaxReadFrameSize(limit)
	frames.ReadMetaHeaders, frames.MaxHeaderListSize = hpack.NewDecoder(4096, nil), limit
	for err == nil {
		var frame http2.Frame
		frame, err = frames.ReadFrame()
		if headers, is := frame.(*http2.MetaHeadersFrame); is && err == nil {
			return !slices.ContainsFunc(headers.Fields, func(f hpack.HeaderField) bool {
				return f.Name == "content-type" && strings.HasPrefix(f.Value, "application/grpc")
			})
		}
	}
	return false
}

// clientConn is a client connection after its handshake.
type clientConn struct {
	net.Conn
	peeked   []byte
	remote   net.Addr
	identity credentials.AuthInfo // nil for plaintext
	serves   Protocols
	isGRPC   bool
}

func (c *clientConn) RemoteAddr() net.Addr { return c.remote }

func (c *clientConn) Read(b []byte) (int, error) {
	if len(c.peeked) == 0 {
		return c.Conn.Read(b)
	}
	n := copy(b, c.peeked)
	c.peeked = c.peeked[n:]
	return n, nil
}

// greeted passes the result of the handshake to gRPC.
type greeted struct {
	credentials.TransportCredentials
}

func (greeted) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	if identity := conn.(*connection).Conn.(*clientConn).identity; identity != nil {
		return conn, identity, nil
	}
	return insecure.NewCredentials().ServerHandshake(conn)
}

// handoff is a listener for connections that are already accepted.
type handoff struct {
	addr   net.Addr
	conns  chan *clientConn
	closed chan struct{}
	once   sync.Once
}

func newHandoff(addr net.Addr) *handoff {
	return &handoff{addr: addr, conns: make(chan *clientConn), closed: make(chan struct{})}
}

// hand passes conn to Accept, or closes it.
func (h *handoff) hand(conn *clientConn) {
	select {
	case h.conns <- conn:
	case <-h.closed:
		conn.Close()
	}
}

func (h *handoff) Accept() (net.Conn, error) {
	select {
	case conn := <-h.conns:
		return conn, nil
	case <-h.closed:
		return nil, net.ErrClosed
	}
}

func (h *handoff) Addr() net.Addr { return h.addr }

func (h *handoff) Close() error {
	h.once.Do(func() { close(h.closed) })
	return nil
}

// areLocal reports whether no other machine can reach the ports for clients.
func areLocal(peers transport.Network, ports []clientPort) bool {
	var addresses []string
	for _, p := range ports {
		if address, isTCP := p.Addr().(*net.TCPAddr); isTCP {
			addresses = append(addresses, address.String())
		}
	}
	return creation.IsLocal(peers, addresses...)
}

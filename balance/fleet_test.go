package balance

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// fleet is a set of real HTTP servers on pipes, for tests in virtual time.
type fleet struct {
	t    *testing.T
	base *http.Transport

	mu        sync.Mutex
	listeners map[string]*pipeListener
	dials     int
	received  []string
}

func withFleet(t *testing.T, test func(*testing.T, *fleet)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{t: t, listeners: map[string]*pipeListener{}}
		f.base = &http.Transport{DialContext: f.dial}
		// A server that has got a broken body sleeps for 500 ms before it closes the connection,
		// and no goroutine may outlive the test. This cleanup runs after those of the servers.
		t.Cleanup(func() { synctest.Sleep(time.Second) })
		defer f.base.CloseIdleConnections()
		test(t, f)
	})
}

// start runs a server. It records each request's body before it calls handle.
func (f *fleet) start(name string, handle http.HandlerFunc) *http.Server {
	return f.startRaw(name, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		f.mu.Lock()
		f.received = append(f.received, string(body))
		f.mu.Unlock()
		handle(w, r)
	})
}

func (f *fleet) startRaw(name string, handle http.HandlerFunc) *http.Server {
	listener := &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
	f.mu.Lock()
	f.listeners[name+":80"] = listener
	f.mu.Unlock()
	server := &http.Server{Handler: handle, Protocols: new(http.Protocols)}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	go func() { _ = server.Serve(listener) }()
	f.t.Cleanup(func() { require.NoError(f.t, server.Close()) })
	return server
}

// bodies returns the bodies of the requests that the servers have received.
func (f *fleet) bodies() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.received)
}

func (f *fleet) useHTTP2() {
	f.base.Protocols = new(http.Protocols)
	f.base.Protocols.SetUnencryptedHTTP2(true)
}

func (f *fleet) dial(_ context.Context, _, address string) (net.Conn, error) {
	f.mu.Lock()
	f.dials++
	listener := f.listeners[address]
	f.mu.Unlock()
	if listener != nil {
		near, far := net.Pipe()
		select {
		case listener.conns <- far:
			return near, nil
		case <-listener.closed:
		}
	}
	return nil, &net.OpError{Op: "dial", Net: "pipe", Err: syscall.ECONNREFUSED}
}

// transport balances over the named servers. Under LeastRequests, the first one
// is heavier, and so gets the first request.
func (f *fleet) transport(c Config, names ...string) *Transport {
	backends := Backends(names...)
	if c.Policy == LeastRequests {
		backends[0].Weight = 2
	}
	return &Transport{Pool: newPool(f.t, backends, c), Base: f.base}
}

func responds(code int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(code)
		fmt.Fprint(w, "x")
	}
}

// statusOf sends one request, and returns its status, or 0 after an error.
func statusOf(t *testing.T, transport http.RoundTripper, method string, body io.Reader) int {
	req, err := http.NewRequestWithContext(t.Context(), method, "http://service.invalid/", body)
	if err != nil {
		panic(err)
	}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return 0
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	if _, err := io.Copy(io.Discard, resp.Body); err != nil {
		return 0
	}
	return resp.StatusCode
}

type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (*pipeListener) Addr() net.Addr { return &net.UnixAddr{Net: "pipe"} }

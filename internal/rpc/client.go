package rpc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
)

// maxIdle is how long a client keeps a connection without calls.
const maxIdle = 30 * time.Second

var (
	// ErrNotSent means that no handler has got the request, or ever will.
	ErrNotSent = errors.New("the request was not sent")
	// ErrBusy means that the server is at its limit of requests in progress. It
	// comes with ErrNotSent.
	ErrBusy = errors.New("the server has too many requests in progress")
	// ErrNotServed means that the node has accepted the connection and closed it,
	// as it does for a kind that it does not serve. It comes with ErrNotSent.
	ErrNotServed = errors.New("the node does not serve")
	// ErrClosed means that the client was closed.
	ErrClosed = outcome.Closed("rpc: closed")
)

// RemoteError is the text of a handler's error, up to 64 KiB.
type RemoteError string

func (e RemoteError) Error() string { return string(e) }

// Config configures a client.
type Config struct {
	// Cluster is the cluster name, by default "tenet". Kind is that of Serve.
	Cluster, Kind string
	// TLS is nil for plaintext, and Network for TCP.
	TLS     *transport.TLS
	Network transport.Network
	// Dial, unless it is nil, opens the connections in place of Cluster and TLS. See
	// pinning.Guard.Dial.
	Dial func(ctx context.Context, address, kind string) (net.Conn, error)
}

// Client calls any number of servers. It is safe for concurrent use.
type Client struct {
	rt         *sched.Scheduler
	config     Config
	ctx        context.Context
	cancel     context.CancelFunc
	background sched.WaitGroup

	mu    sync.Mutex
	links map[string]*link
	last  uint64 // call ID
}

// link is the client's end of a connection.
type link struct {
	// ready is closed once stream or err is set.
	ready chan struct{}
	*stream
	err error
	// opened is when the connection was made, and handshake how long that took.
	opened    time.Time
	handshake time.Duration

	// Client.mu guards these. idle is the time since the last call has ended.
	calls map[uint64]chan frame
	idle  time.Duration
	// retired means that later calls use another connection. See Redial.
	retired bool
}

// NewClient returns a client, which connects to a server at its first call.
func NewClient(c Config) *Client {
	c.Cluster = cmp.Or(c.Cluster, "tenet")
	if c.Dial == nil {
		c.Dial = func(ctx context.Context, address, kind string) (net.Conn, error) {
			return transport.Dial(ctx, c.Network, address, c.Cluster, kind, c.TLS)
		}
	}
	client := &Client{rt: sched.Of(c.Network), config: c, links: map[string]*link{}}
	client.ctx, client.cancel = context.WithCancel(context.Background())
	return client
}

// Call sends a request to the server at address, and returns the response. It
// does not keep request. The error is a [RemoteError] if the handler has failed.
// After any other error that does not match [ErrNotSent], the handler may have
// run, or may still be running.
func (c *Client) Call(ctx context.Context, address string, request []byte) ([]byte, error) {
	notSent := func(err error) ([]byte, error) {
		return nil, fmt.Errorf("rpc: call %s: %w: %w", address, ErrNotSent, err)
	}
	if len(request) > MaxRequest {
		return notSent(fmt.Errorf("it has %d bytes, expected at most %d", len(request), MaxRequest))
	}
	response := make(chan frame, 1)
	l, id := c.begin(address, response)
	if l == nil {
		return notSent(ErrClosed)
	}
	late := false
	defer func() {
		if !late { // run takes a late call, or drops its link
			c.take(l, id)
		}
	}()
	select {
	case <-sched.Case(c.rt, l.ready):
	case <-sched.Wait(c.rt, ctx.Done()):
		return notSent(ctx.Err())
	}
	if l.err != nil {
		return notSent(c.closedOr(l.err))
	}
	if err := l.send(ctx, outgoing{frame: frame{tagRequest, id, request}, deadline: deadline.Of(ctx)}); err != nil {
		return notSent(c.closedOr(err))
	}
	body, err := c.await(ctx, address, l, response)
	if cause := ctx.Err(); cause == nil || !errors.Is(err, cause) {
		return body, err
	}
	if late = l.arriving.Load() == id; late {
		resume := func(ctx context.Context) ([]byte, error) { return c.await(ctx, address, l, response) }
		return nil, &LateError{error: err, Await: resume}
	}
	l.signal(tagCancel, id)
	return nil, err
}

// LateError means that a call's context has ended while its response was arriving. The
// rest arrives in any case, so a caller that would retry can Await it instead.
type LateError struct {
	error
	Await func(context.Context) ([]byte, error)
}

// Unwrap returns the error of the context.
func (e *LateError) Unwrap() error { return e.error }

// await waits for the response to a request that was sent.
func (c *Client) await(ctx context.Context, address string, l *link, response chan frame) ([]byte, error) {
	var f frame
	select {
	case f = <-sched.Case(c.rt, response):
	case <-sched.Case(c.rt, l.ctx.Done()):
		select {
		case f = <-response:
		default:
			return nil, fmt.Errorf("rpc: call %s: %w", address, c.closedOr(l.lost()))
		}
	case <-sched.Wait(c.rt, ctx.Done()):
		return nil, fmt.Errorf("rpc: call %s: %w", address, ctx.Err())
	}
	switch f.tag {
	case tagBusy:
		return nil, fmt.Errorf("rpc: call %s: %w: %w", address, ErrNotSent, ErrBusy)
	case tagError:
		return nil, RemoteError(f.body)
	}
	return f.body, nil
}

func (c *Client) closedOr(err error) error {
	if c.ctx.Err() != nil {
		return ErrClosed
	}
	return err
}

// begin registers a call. The link is nil if the client is closed.
func (c *Client) begin(address string, response chan frame) (*link, uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() != nil {
		return nil, 0
	}
	l := c.links[address]
	if l == nil {
		l = &link{ready: make(chan struct{}), calls: map[uint64]chan frame{}}
		c.links[address] = l
		c.background.Go(c.rt, func() { c.run(address, l) })
	}
	c.last++
	l.calls[c.last], l.idle = response, 0
	return l, c.last
}

// take ends a call, and returns its channel if it had not ended.
func (c *Client) take(l *link, id uint64) chan frame {
	c.mu.Lock()
	defer c.mu.Unlock()
	response := l.calls[id]
	delete(l.calls, id)
	return response
}

// drop makes later calls use a new connection. With onlyIdle, it counts one
// keep-alive interval, and drops l only once that has been idle for maxIdle, or is
// retired and has no calls.
func (c *Client) drop(address string, l *link, onlyIdle bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if l.retired {
		return len(l.calls) == 0
	}
	if len(l.calls) == 0 {
		l.idle += keepAlive
	}
	if onlyIdle && l.idle < maxIdle || c.links[address] != l {
		return false
	}
	delete(c.links, address)
	return true
}

// run connects, and delivers responses until the connection ends.
func (c *Client) run(address string, l *link) {
	begun := c.rt.Now()
	if l.stream, l.err = c.connect(address); l.err != nil {
		c.drop(address, l, false)
		close(l.ready)
		return
	}
	l.opened = c.rt.Now()
	l.handshake = l.opened.Sub(begun)
	close(l.ready)
	defer l.conn.Close()
	c.background.Go(c.rt, func() {
		l.write(func() {
			if c.drop(address, l, true) {
				l.end(nil)
			}
		})
	})
	for {
		f, err := l.read(MaxResponse)
		if err == nil && f.tag != tagAlive && (f.tag < tagResponse || f.tag > tagBusy) {
			err = fmt.Errorf("unknown message kind %d", f.tag)
		}
		if err != nil {
			c.drop(address, l, false)
			l.end(err)
			return
		}
		if response := c.take(l, f.id); response != nil && f.tag != tagAlive {
			response <- f
		}
	}
}

// connect waits for the server's first frame, because a host completes the
// handshake even for a kind that it does not serve.
func (c *Client) connect(address string) (*stream, error) {
	conn, err := c.config.Dial(c.ctx, address, c.config.Kind)
	if err != nil {
		return nil, err
	}
	s := newStream(c.ctx, c.rt, conn)
	f, err := s.read(0)
	if err == nil && f.tag != tagAlive {
		err = fmt.Errorf("unknown message kind %d", f.tag)
	}
	if err != nil {
		s.end(err)
		if errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("%w %q", ErrNotServed, c.config.Kind)
		}
		return nil, fmt.Errorf("the node does not serve %q: %w", c.config.Kind, err)
	}
	return s, nil
}

// Close ends all calls and connections.
func (c *Client) Close() {
	c.mu.Lock()
	c.cancel()
	c.mu.Unlock()
	c.background.Wait(c.rt)
}

package rpc

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// maxCalls bounds the handlers of one connection.
	maxCalls = 1 << 14
	// maxServing bounds the memory of a server's requests in progress, each of
	// which counts with callOverhead more than its bytes.
	maxServing   = 256 << 20
	callOverhead = 4 << 10
)

// Handler executes a request, in a goroutine of its own. It may keep request.
// ctx ends when the caller cancels or disconnects, or the server closes.
type Handler func(ctx context.Context, request []byte) ([]byte, error)

// Server serves one kind of connection on a host.
type Server struct {
	rt      *sched.Scheduler
	host    *host.Host
	kind    string
	handle  Handler
	ctx     context.Context
	cancel  context.CancelFunc
	serving atomic.Int64 // bytes
	limit   int64        // of serving

	mu          sync.Mutex // orders Close and new connections
	connections sched.WaitGroup
}

// Serve calls handle for the requests of clients with this Config.Kind.
func Serve(h *host.Host, kind string, handle Handler) *Server {
	return ServeLimited(h, kind, handle, maxServing)
}

// ServeLimited is Serve with another limit on the bytes of requests in progress.
func ServeLimited(h *host.Host, kind string, handle Handler, limit int64) *Server {
	s := &Server{rt: h.Scheduler(), host: h, kind: kind, handle: handle, limit: limit}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	h.Serve(kind, s.serve)
	return s
}

// Close closes all connections, and waits for the handlers to return.
func (s *Server) Close() {
	s.mu.Lock()
	if s.ctx.Err() == nil {
		s.host.Serve(s.kind, nil)
	}
	s.cancel()
	s.mu.Unlock()
	s.connections.Wait(s.rt)
}

// caller is the server's end of a connection.
type caller struct {
	*stream
	host *host.Host

	calling sync.Mutex
	calls   map[uint64]context.CancelFunc
}

type callerKey struct{}

// RequireNode returns an error unless the caller of a handler has the
// certificate of a node. Without TLS, or with NoRoles, it refuses nobody.
func RequireNode(ctx context.Context) error {
	c, ok := ctx.Value(callerKey{}).(*caller)
	if !ok {
		return errNoCaller
	}
	return c.host.TLS().RequireNode(c.conn, c.host.Identity().Cluster)
}

// RequireAdmin is like RequireNode, for the certificate of an administrator.
func RequireAdmin(ctx context.Context) error {
	c, ok := ctx.Value(callerKey{}).(*caller)
	if !ok {
		return errNoCaller
	}
	return c.host.TLS().RequireAdmin(c.conn, c.host.Identity().Cluster)
}

var errNoCaller = errors.New("rpc: the context is not that of a handler")

func (s *Server) serve(conn net.Conn) {
	defer conn.Close()
	s.mu.Lock()
	if s.ctx.Err() != nil {
		s.mu.Unlock()
		return
	}
	s.connections.Add(s.rt, 1)
	s.mu.Unlock()
	defer s.connections.Done(s.rt)

	c := &caller{stream: newStream(s.ctx, s.rt, conn), host: s.host, calls: map[uint64]context.CancelFunc{}}
	s.rt.Track("RPC calls without a handler", c.ctx.Done(), func() int { return max(len(c.calls)-int(s.serving.Load()/callOverhead), 0) })
	var running sched.WaitGroup
	defer running.Wait(s.rt)
	defer c.end(nil)
	c.signal(tagAlive, 0)
	running.Go(s.rt, func() { c.write(func() {}) })
	ctx := context.WithValue(c.ctx, callerKey{}, c)
	var nextExpiry time.Time
	for {
		f, err := c.read(MaxRequest)
		if err != nil {
			return
		}
		expiry := nextExpiry
		nextExpiry = time.Time{}
		c.calling.Lock()
		cancel, calls := c.calls[f.id], len(c.calls)
		c.calling.Unlock()
		switch size := int64(len(f.body) + callOverhead); {
		case f.tag == tagAlive:
			nextExpiry = deadline.Expiry(s.rt.Now(), deadline.Microseconds(f.id))
		case f.tag == tagCancel:
			if cancel != nil {
				cancel()
			}
		case f.tag != tagRequest || cancel != nil:
			return
		case s.serving.Add(size) > s.limit || calls >= maxCalls:
			s.serving.Add(-size)
			_ = c.send(ctx, outgoing{frame: frame{tag: tagBusy, id: f.id}}) // reading fails too then
		default:
			ctx, cancel := context.WithCancel(ctx)
			c.calling.Lock()
			c.calls[f.id] = cancel
			c.calling.Unlock()
			running.Go(s.rt, func() {
				defer s.serving.Add(-size)
				defer cancel()
				_ = c.send(ctx, outgoing{frame: s.execute(ctx, f), expiry: expiry}) // after an error, no caller waits for it
				c.calling.Lock()
				defer c.calling.Unlock()
				delete(c.calls, f.id)
			})
		}
	}
}

// execute returns the response to a request.
func (s *Server) execute(ctx context.Context, request frame) frame {
	response, err := s.handle(ctx, request.body)
	if err == nil && len(response) > MaxResponse {
		err = fmt.Errorf("rpc: the response has %d bytes, expected at most %d", len(response), MaxResponse)
	}
	if err != nil {
		text := err.Error()
		return frame{tagError, request.id, []byte(text[:min(len(text), pieceSize)])}
	}
	return frame{tagResponse, request.id, response}
}

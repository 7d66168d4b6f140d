// Package serve is a node's side of its clients' connections. A [Server] reads
// requests and bounds their number and memory, and a [Handler] executes them.
package serve

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/longpoll"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/heartbeat"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm"
)

const (
	// MaxServing bounds the memory of the requests in progress on all connections,
	// at 256 MiB. Further requests are rejected as not applied.
	MaxServing = message.MaxRequest + requestOverhead
	// requestOverhead is the memory of a request besides its bytes.
	requestOverhead = 8 << 10
	// batchedOverhead is that of each further entry of a batch.
	batchedOverhead = 512

	// maxRequests limits the concurrent requests of one connection. At the limit
	// the node stops reading, so a client that never reads responses cannot exhaust
	// its memory.
	maxRequests = 4096
	// MaxResults is how many results of queries one connection has in memory.
	MaxResults = 32
	// maxLongPolls limits the long polls on all connections. They do not count as
	// requests in progress, so they cannot crowd out the commands that they wait for.
	maxLongPolls = 1 << 14
)

// Config connects a Server to its node.
type Config struct {
	Life   *lifecycle.Life
	Logger *slog.Logger
	// Handle is Handler.Handle.
	Handle func(connected context.Context, c *Conn, request any)
	// Heartbeats is heartbeat.Sender.Run.
	Heartbeats func(connected context.Context, conn *frame.Conn, paused *atomic.Bool, queries *heartbeat.Queries)
	// Refuses returns an error if clients are no longer served. It may be nil.
	Refuses func() error
	// LongPoll is nil unless the application has long polls.
	LongPoll longpoll.Handler
}

// Server has what the connections of one node share. It is safe for concurrent use.
type Server struct {
	// Receiving is the memory of partly received requests.
	Receiving *frame.Budget
	// Serving counts the bytes of the requests in progress.
	Serving atomic.Int64

	rt        *sched.Scheduler
	config    Config
	longPolls atomic.Int64
}

// Conn is the connection of one client.
type Conn struct {
	raw    net.Conn
	frames *frame.Conn
	// requests has a value for each request in progress, and results for each result
	// of a query that is not written yet.
	requests, results chan struct{}
	// running has the queries that the application is running.
	running *heartbeat.Queries
	// paused means that the client needs no heartbeats.
	paused     atomic.Bool
	roundTrip  roundTrip
	goroutines sched.WaitGroup
	// refuses is Config.Refuses.
	refuses func() error
}

// isRefused reports whether the connection must end. The client gets the reason when it connects again.
func (c *Conn) isRefused() bool { return c.refuses != nil && c.refuses() != nil }

// NewServer returns a Server without connections.
func NewServer(rt *sched.Scheduler, c Config) *Server {
	return &Server{rt: rt, config: c, Receiving: frame.NewBudget(rt, c.Life.Running().Done())}
}

// Track tells a simulation what an idle Server must have given back.
func (s *Server) Track() {
	stopped := s.config.Life.Stopped()
	s.rt.Track("bytes of requests in progress", stopped, func() int { return int(s.Serving.Load()) })
	s.Receiving.Track(stopped)
}

// Serve serves one client until it disconnects or the node stops. The heartbeats
// report the leader so that the client can switch to it, but a client that stays is
// served too. version is that of the transport's handshake.
func (s *Server) Serve(conn net.Conn, version uint16) {
	defer conn.Close()
	life := s.config.Life
	if !life.BeginTask() {
		return
	}
	defer life.EndTask()

	c := s.newConn(conn, version)
	connected, disconnect := context.WithCancel(context.Background())
	defer life.Attend(func() { c.goroutines.Wait(s.rt) })
	defer disconnect() // before the wait, because it ends those goroutines
	c.goroutines.Go(s.rt, func() { s.config.Heartbeats(connected, c.frames, &c.paused, c.running) })
	stop := s.rt.OnDone(life.Running(), c.frames.Close)
	defer stop()

	if err := s.readRequests(connected, c); err != nil {
		s.config.Logger.Warn("closing a client connection after an invalid message",
			"from", conn.RemoteAddr(), "error", err)
	}
}

func (s *Server) newConn(conn net.Conn, version uint16) *Conn {
	frames := frame.New(conn)
	frames.Version = version
	frames.MaxRead = message.MaxRequest
	frames.Budget = s.Receiving
	// A client may be idle for any time. But one that stalls within a message, in
	// either direction, holds memory.
	frames.MayIdle = true
	frames.ReadTimeout = message.MaxSilence
	frames.WriteTimeout = message.MaxSilence
	return &Conn{
		raw:       conn,
		frames:    frames,
		requests:  make(chan struct{}, maxRequests),
		results:   make(chan struct{}, MaxResults),
		running:   heartbeat.NewQueries(),
		roundTrip: roundTrip{connected: s.rt.Now()},
		refuses:   s.config.Refuses,
	}
}

// readRequests returns nil when the connection is gone, and an error for a message
// that the node cannot accept.
func (s *Server) readRequests(connected context.Context, c *Conn) error {
	connected, abandon := context.WithCancel(connected)
	defer abandon()
	var expiry time.Time // of the next query
	for {
		b, err := c.frames.Read()
		if errors.Is(err, frame.ErrTooLarge) || errors.Is(err, frame.ErrNoMemory) {
			return err
		}
		if err != nil {
			return nil
		}
		if c.isRefused() {
			return nil
		}
		m, err := message.Decode(b)
		if err != nil {
			return err
		}
		switch next := m.(type) {
		case message.PauseHellos:
			// Any message ends the pause.
			c.paused.Store(true)
			_ = c.frames.Idle() // reading fails too then
			c.paused.Store(false)
			continue
		case message.Abandoned:
			// The requests end as if the client had disconnected. The heartbeats
			// continue, and a query that is running still responds.
			abandon()
			continue
		case message.Ping:
			c.roundTrip.returned(s.rt.Now(), next)
			continue
		case message.Remaining:
			expiry = deadline.Expiry(s.rt.Now(), time.Duration(next))
			continue
		case message.Notification:
			continue // such as ResumeHellos, which has ended the pause by arriving
		case message.Query:
			next.Expiry = expiry
			m = next
		}
		expiry = time.Time{}
		if wait := s.admitLongPoll(m); wait != nil {
			c.goroutines.Go(s.rt, func() { s.serveLongPoll(connected, c, m.(message.Query), wait) })
			continue
		}
		s.start(connected, c, m, len(b))
	}
}

// start handles a request of that size in its own goroutine, or rejects it. It blocks
// while the connection has too many requests.
func (s *Server) start(connected context.Context, c *Conn, m any, size int) {
	count := requestsIn(m)
	for range count {
		sched.Acquire(s.rt, c.requests) // until an earlier request has ended
	}
	memory := int64(size + requestOverhead + (count-1)*batchedOverhead)
	serving := s.Serving.Add(memory)
	release := func() {
		s.Serving.Add(-memory)
		for range count {
			<-sched.Wait(s.rt, c.requests)
		}
	}
	if serving > int64(s.rt.Scale(MaxServing)) {
		release()
		s.rt.Sleep(backoff.Pause) // this slows down a client that sends without waiting
		c.frames.Post(connected, rejection(m))
		return
	}
	s.rt.Observe(sched.Serving, int(serving))
	c.goroutines.Go(s.rt, func() {
		defer release()
		s.config.Handle(connected, c, m)
	})
}

// requestsIn returns for how many requests a message counts.
func requestsIn(m any) int {
	if batch, ok := m.(message.ForwardBatch); ok {
		return len(batch.Entries)
	}
	return 1
}

// rejection returns the response that a request was not applied.
func rejection(m any) machine.Data {
	response := message.Response{Outcome: notApplied}
	switch m := m.(type) {
	case message.ForwardBatch:
		return respondToAll(m, notApplied)
	case message.Forward:
		response.ID = m.ID
	case message.Query:
		response.ID = m.ID
	case message.Edit:
		response.ID = m.ID
	}
	return response
}

func respondToAll(m message.ForwardBatch, o rsm.Outcome) message.ResponseBatch {
	return message.ResponseBatch{ID: m.ID, Outcomes: slices.Repeat([]rsm.Outcome{o}, len(m.Entries))}
}

// admitLongPoll returns the wait of a long poll, which the caller must pass to
// serveLongPoll. It returns nil for any other message, and at the limit.
func (s *Server) admitLongPoll(m any) longpoll.Wait {
	q, isQuery := m.(message.Query)
	if !isQuery || s.config.LongPoll == nil {
		return nil
	}
	wait := s.config.LongPoll(q.Text)
	if wait == nil {
		return nil
	}
	polls := s.longPolls.Add(1)
	if polls > int64(s.rt.Scale(maxLongPolls)) {
		s.longPolls.Add(-1)
		return nil
	}
	return wait
}

func (s *Server) serveLongPoll(connected context.Context, c *Conn, q message.Query, wait longpoll.Wait) {
	defer s.longPolls.Add(-1)
	// After an error, the application gets the poll itself, and rejects it.
	if text, err := wait(connected); err == nil {
		q.Text = text
	}
	s.config.Handle(connected, c, q)
}

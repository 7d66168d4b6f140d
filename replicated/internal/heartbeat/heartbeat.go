// Package heartbeat keeps a client informed about the leader, the members and the
// identity of its cluster.
package heartbeat

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/frame"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/peers"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A client that has paused the heartbeats gets one in pausedIntervals, which fails if
// the client is gone.
const pausedIntervals = 60

// Config connects a Sender to its node.
type Config struct {
	Views  *view.Tracker
	Peers  peers.Host
	Limits rsm.Limits
	Origin string
	// Traces means that the node has a Tracer.
	Traces bool
	// Stalled reports whether the disk or the application keeps the node from
	// serving. Its view may then be frozen.
	Stalled func() bool
	// DiskStalled reports whether the disk does, which no query is to blame for.
	DiskStalled func() bool
	// RunLength, unless it is nil, is as in session.Config.
	RunLength func() int
}

// Sender sends the heartbeats of one node. It is safe for concurrent use.
type Sender struct {
	rt     *sched.Scheduler
	config Config
}

// New returns a Sender.
func New(rt *sched.Scheduler, c Config) *Sender { return &Sender{rt: rt, config: c} }

// client is what one client has been sent.
type client struct {
	conn      *frame.Conn
	hello     message.Hello
	members   replog.Membership // of hello
	queries   *Queries
	running   message.Running
	runLength message.RunLength
}

// Run sends heartbeats to one client until ctx ends: at once after a change, and
// otherwise in each message.HelloInterval unless paused is set. It closes the
// connection after a failure, and after reporting that the node was removed.
func (s *Sender) Run(ctx context.Context, conn *frame.Conn, paused *atomic.Bool, queries *Queries) {
	ticker := s.rt.NewTicker(message.HelloInterval)
	defer ticker.Stop()
	c := &client{conn: conn, queries: queries, hello: message.Hello{Limits: s.config.Limits, Origin: s.config.Origin}}
	due := true
	ticks := 0
	for first := true; ; first = false {
		v := s.config.Views.Current()
		if !s.update(ctx, c, v, due) {
			conn.Close() // the client tries another node
			return
		}
		if first { // after the hello, which clients expect first
			for _, a := range message.Announcements(conn.Version, s.config.Traces) {
				conn.Post(ctx, a)
			}
		}
		select {
		case <-sched.Case(s.rt, v.Changed()):
			due = false
		case <-sched.Case(s.rt, queries.begun):
			due = false
		case <-sched.Case(s.rt, ticker.C):
			ticks++
			due = !paused.Load() || ticks%pausedIntervals == 0
		case <-sched.Wait(s.rt, ctx.Done()):
			return
		}
	}
}

// update sends what is due or has changed. It reports whether the connection goes on.
func (s *Sender) update(ctx context.Context, c *client, v *view.View, due bool) bool {
	leader := s.leaderAddress(v)
	if !v.Equal(c.members) {
		s.setMembers(c, v)
		due = true
	}
	// A new leader is sent at once. The loss of one waits for the next heartbeat.
	newLeader := leader != "" && leader != c.hello.Leader
	sendsHello := due || newLeader
	if sendsHello {
		c.hello.Leader = leader
	}
	s.sendRunning(ctx, c) // before the hello that makes the client leave
	if sendsHello {
		if _, err := c.conn.Write(ctx, c.hello); err != nil {
			return false
		}
		if v.Removed {
			return false
		}
	}
	s.sendRunLength(ctx, c)
	return true
}

// leaderAddress returns "" if the node is stalled or cannot forward, which makes
// clients look for another node.
func (s *Sender) leaderAddress(v *view.View) string {
	if s.config.Stalled() || peers.CannotSendTo(s.config.Peers, v.Leader) {
		return ""
	}
	return s.config.Peers.AddressOf(v.Leader)
}

func (s *Sender) setMembers(c *client, v *view.View) {
	c.members = v.Membership
	c.hello.Members = forClients(peers.Locate(s.config.Peers, v.Members))
	c.hello.Removed = v.Removed
	c.hello.Version = v.Version
	if v.Changing {
		c.hello.Version = 0 // the change may be taken back
	}
}

// sendRunning reports the running queries while the hello names no leader.
func (s *Sender) sendRunning(ctx context.Context, c *client) {
	if c.hello.Leader != "" {
		c.queries.unwatch()
		return
	}
	running := c.queries.watch()
	if len(running) > 0 && s.config.DiskStalled() {
		running = nil // they may be waiting for the disk
	}
	if slices.Equal(running, c.running) {
		return
	}
	c.running = running
	c.conn.Post(ctx, running)
}

func (s *Sender) sendRunLength(ctx context.Context, c *client) {
	if s.config.RunLength == nil {
		return
	}
	if length := message.RunLength(s.config.RunLength()); length != c.runLength {
		c.runLength = length
		c.conn.Post(ctx, length)
	}
}

// forClients returns at most replog.MostMembers members. That is enough to find the
// leader, and bounds a message that each client gets every second. It leaves out
// learners, and overwrites members.
func forClients(members []replog.Member) []replog.Member {
	excess := len(members) - replog.MostMembers
	return slices.DeleteFunc(members, func(m replog.Member) bool {
		if m.Kind != replog.Learner || excess <= 0 {
			return false
		}
		excess--
		return true
	})
}

package serve

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/membership"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/propose"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/replicated/internal/tracing"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
)

var (
	notApplied = rsm.Outcome{Kind: rsm.NotApplied}
	malformed  = rsm.Outcome{Kind: rsm.Malformed}
)

// HandlerConfig connects a Handler to its node.
type HandlerConfig struct {
	Views  *view.Tracker
	Tracer tracing.Tracer
	// Timeout bounds a request, so that abandoned ones do not accumulate. A client
	// that still waits retries. It does not bound a command that a leader has.
	Timeout time.Duration

	// Proposer takes single entries. Send takes batches, and refuses them if it
	// would have to wait.
	Proposer *propose.Proposer
	Send     func(*proposal.Batch)
	// Require serves a rsm.RequireVersion.
	Require func(ctx context.Context, version uint64) rsm.Outcome
	// Observe adds a write to the node's statistics.
	Observe func(begun time.Time, readOnly bool, err error)
	// Ended is called at the end of each request for which its client has a timeout.
	// begun is earlier than the request's arrival by the round-trip time to that client.
	Ended func(begun time.Time, timeout time.Duration, readOnly, succeeded bool)

	// Read performs a linearizable read.
	Read func(ctx context.Context, f func()) error
	// Look calls f while the local state may be read.
	Look func(f func()) error
	// Query runs a query, within Look. It is nil if the application has none.
	Query func(text string) (string, error)

	Edit membership.Editor
	// RequireAdmin returns an error unless the client is an administrator.
	RequireAdmin func(net.Conn) error
}

// Handler executes the requests of clients. It is safe for concurrent use.
type Handler struct {
	rt     *sched.Scheduler
	config HandlerConfig
}

// NewHandler returns a Handler.
func NewHandler(rt *sched.Scheduler, c HandlerConfig) *Handler { return &Handler{rt: rt, config: c} }

// Handle executes a request and responds. It ignores other messages. connected ends
// with the connection, or when the client abandons its requests.
func (h *Handler) Handle(connected context.Context, c *Conn, request any) {
	limited, cancel := h.rt.WithTimeout(connected, h.config.Timeout)
	defer cancel()
	switch m := request.(type) {
	case message.Forward:
		received := h.rt.Now()
		o := h.forward(connected, limited, m)
		h.ended(c, received, m.Timeout, false, o)
		c.respond(m.Respond(received, proposal.ToClient.Bound(o)))
	case message.ForwardBatch:
		h.forwardBatch(connected, c, m)
	case message.Query:
		h.query(connected, limited, c, m)
	case message.Edit:
		o := h.edit(limited, c, m)
		c.respond(message.Response{ID: m.ID, Outcome: o})
	}
}

// respond takes no context, because the end of one would close the connection. The
// write has a timeout of its own.
func (c *Conn) respond(r machine.Data) {
	// The state that admitted the request may have been behind the one that has served it.
	if c.isRefused() {
		c.frames.Close()
		return
	}
	c.frames.Post(context.Background(), r)
}

// forward proposes a client's entry. Only the wait for a leader is limited: once the
// leader has the entry, a retry would add a second copy.
func (h *Handler) forward(connected, limited context.Context, m message.Forward) rsm.Outcome {
	begun := h.rt.Now()
	trace := h.config.Tracer.Resume(connected, m.Span, tracing.Serve)
	if trace.Context != nil {
		connected = trace.Context
	}
	o := notApplied
	if v, err := h.config.Views.AwaitLeader(limited); err == nil {
		priority := proposal.Priority{Deadline: m.Deadline(begun), Urgent: proposal.IsFence(m.Entry)}
		o = h.propose(connected, v, m.Entry, priority)
	}
	trace.Finish(o)
	h.observe(begun, m.Entry, o)
	return o
}

func (h *Handler) propose(ctx context.Context, v *view.View, entry string, p proposal.Priority) rsm.Outcome {
	e, err := proposal.Decode(entry)
	if err != nil {
		return malformed
	}
	if required, ok := e.(rsm.RequireVersion); ok {
		return h.config.Require(ctx, required.Version)
	}
	// The entry gets the time of this node. Otherwise one client whose clock is ahead
	// would make the sessions of all others expire.
	entry, _ = proposal.WithTime(e, session.Now(h.rt)) // all other kinds have a time
	// The client needs only the outcome: it knows its own limits.
	o, _ := h.config.Proposer.ProposeIn(ctx, v, entry, p, nil)
	return o
}

// restampAll gives the entries of a batch the time of this node, in place. It reports
// whether all are commands or runs. Any other entry could pass for one of the node's own.
func restampAll(entries []string, now uint64) bool {
	for i, entry := range entries {
		e, _ := proposal.Decode(entry) // nil if it is malformed
		switch e.(type) {
		case rsm.Command, shared.Entry:
			entries[i], _ = proposal.WithTime(e, now)
		default:
			return false
		}
	}
	return true
}

// forwardBatch proposes a client's commands, and sends their outcomes as they come.
// Without a leader they are refused: the client then retries each in a request that
// waits.
func (h *Handler) forwardBatch(connected context.Context, c *Conn, m message.ForwardBatch) {
	begun := h.rt.Now()
	valid := restampAll(m.Entries, session.Now(h.rt))
	if !valid {
		c.frames.Post(connected, respondToAll(m, malformed))
		return
	}

	// The outcomes arrive in goroutines that must not block, and that reuse the
	// slice. There is at most one response for each entry.
	responses := make(chan message.ResponseBatch, len(m.Entries))
	batch := m.Batch(begun, func(r message.ResponseBatch) {
		r.Outcomes = slices.Clone(r.Outcomes)
		responses <- r
	})
	h.config.Send(batch)

	for pending := len(m.Entries); pending > 0; {
		select {
		case r := <-sched.Case(h.rt, responses):
			pending -= len(r.Outcomes)
			entries := m.Entries[r.ID-m.ID:]
			timeouts := m.Timeouts[r.ID-m.ID:]
			for i, o := range r.Outcomes {
				h.observe(begun, entries[i], o)
				h.ended(c, begun, timeouts[i], false, o)
			}
			c.respond(m.Respond(begun, r.Bound(proposal.ToClient)))
		case <-sched.Wait(h.rt, connected.Done()):
			// Nobody waits for the commands that are still queued at the gate.
			for i := range m.Entries {
				batch.Withdraw(i)
			}
			return
		}
	}
}

// observe counts a write for each command of an entry. A step by which a client opens,
// checks or replaces its session is neither a write nor a failure.
func (h *Handler) observe(begun time.Time, entry string, o rsm.Outcome) {
	switch o.Kind {
	case rsm.Registered, rsm.Crowded, rsm.Freed, rsm.Expired:
	default:
		err := o.Err()
		for range shared.Count(entry) {
			h.config.Observe(begun, false, err)
		}
	}
}

// ended reports how long a request has taken for its client. Unlike observe, it includes
// the steps that open a session, because a client without one sends nothing else.
func (h *Handler) ended(c *Conn, received time.Time, timeout time.Duration, readOnly bool, o rsm.Outcome) {
	if timeout <= 0 {
		return
	}
	begun := received.Add(-time.Duration(c.roundTrip.last.Load()))
	h.config.Ended(begun, timeout, readOnly, o.Kind == rsm.Applied)
	if c.roundTrip.due(received) {
		c.respond(c.roundTrip.ping(h.rt.Now()))
	}
}

func (h *Handler) query(connected, limited context.Context, c *Conn, m message.Query) {
	if v := h.config.Views.Current(); v.Witness {
		_ = h.config.Views.Pause(limited, v) // the connection is closed in any case
		c.frames.Close()                     // the client tries another node
		return
	}
	received := h.rt.Now()
	// The slot is taken after the wait for the log, so that any number of queries can
	// share that wait. A write ends when the client stops reading, which frees a slot.
	err := h.config.Read(limited, func() {})
	sched.Acquire(h.rt, c.results)
	defer func() { <-sched.Wait(h.rt, c.results) }()

	var o rsm.Outcome
	switch {
	case h.config.Query == nil:
		o = malformed
	case err != nil || connected.Err() != nil || deadline.Passed(m.Expiry, h.rt.Now()):
		o = notApplied
	default:
		o = h.runQuery(connected, c, m)
	}
	if !m.Expiry.IsZero() {
		h.ended(c, received, deadline.Until(received, m.Expiry), true, o)
	}
	c.respond(m.Respond(o))
}

func (h *Handler) runQuery(connected context.Context, c *Conn, m message.Query) rsm.Outcome {
	o := notApplied
	// After an error, the function was not called.
	_ = h.config.Look(func() {
		if connected.Err() != nil {
			return // the client has moved on while the query waited for the state
		}
		c.running.Begin(m.ID)
		defer c.running.End(m.ID)
		o = queryOutcome(h.config.Query(m.Text))
	})
	return o
}

func queryOutcome(result string, err error) rsm.Outcome {
	if p, panicked := errors.AsType[*callback.Panic](err); panicked {
		// This is the one failure that a client does not retry.
		return rsm.Outcome{Kind: rsm.Malformed, Result: p.Error()}
	}
	if err != nil {
		return notApplied
	}
	o := proposal.ToClient.Bound(rsm.Outcome{Kind: rsm.Applied, Result: result})
	if proposal.IsTooLarge(o) {
		o.Kind = rsm.Malformed // as above
	}
	return o
}

// edit lets every client list the members, and administrators change them.
func (h *Handler) edit(ctx context.Context, c *Conn, e message.Edit) rsm.Outcome {
	if e.Verb != message.ListMembers {
		if err := h.config.RequireAdmin(c.raw); err != nil {
			return membership.Refusal(membership.Invalidf("%v", err))
		}
	}
	o, _ := h.config.Edit(ctx, e) // the client retries
	return o
}

package remote

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/link"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

// A cluster that restarts with empty data directories reuses session IDs for other
// clients. So a client's sequence numbers start after a random base, which the
// session's first entry acknowledges. Before the client uses its session on a new
// connection, it checks that the cluster has this acknowledgment.

// randomBase returns a base above session.MaxOutstanding, so that twice the base is
// too far ahead to be applied, and far below the marks of a leader's term.
func randomBase(rt *sched.Scheduler) uint64 { return rt.Rand().Uint64()>>8 | 1<<48 }

// Session returns the client's session. It makes the first connection, unless there
// has been one.
func (c *Client) Session(ctx context.Context) (*session.Batcher, error) {
	if s := c.session.Load(); s != nil {
		return s, nil
	}
	if _, err := c.Finder.Connected(ctx); err != nil {
		return nil, err
	}
	return c.session.Load(), nil
}

// open is finder.Config.Opened.
func (c *Client) open(limits rsm.Limits) error {
	// With a higher limit, the entry that marks the session would be applied as a
	// command.
	if limits.Outstanding > session.MaxOutstanding {
		return fmt.Errorf("replicated: the cluster's Limits.Outstanding is %d, and clients need at most %d: "+
			"restore a backup with other limits", limits.Outstanding, uint64(session.MaxOutstanding))
	}
	s := session.New(c.rt, session.Config{
		Limits:    limits,
		Base:      c.base,
		Propose:   c.propose,
		Send:      c.send,
		RunLength: func() int { return c.Finder.Current().RunLength() },
		Traced:    c.tracer.Records,
		Closed:    c.Finder.Context().Done(),
		Doubts:    c.doubts,
	})
	s.Track()
	c.session.Store(s)
	return nil
}

// send is session.Config.Send. The commands of a refused batch continue alone, in
// propose.
func (c *Client) send(id uint64, b *proposal.Batch) {
	l := c.Finder.Current()
	switch {
	case l.Session.Load() != id:
		b.Refuse() // the session must be checked first
	case l.InLongWrite():
		b.Refuse() // a command that waits alone, and times out there, is not applied
	case c.Finder.Context().Err() != nil:
		b.Refuse()
	default:
		l.Send(b)
	}
}

// propose is session.Config.Propose.
func (c *Client) propose(ctx context.Context, entry string, priority proposal.Priority) (rsm.Outcome, error) {
	e, err := proposal.Decode(entry)
	if err != nil {
		return rsm.Outcome{Kind: rsm.Malformed}, err
	}
	l, err := c.Finder.Connected(ctx)
	if err != nil {
		return notApplied, err
	}
	var id uint64
	switch e := e.(type) {
	case rsm.Command:
		id = e.Session
	case proposal.Reference:
		id = e.Session
	case shared.Entry:
		id = e.Session
	default:
		return c.register(ctx, l, entry, priority.Deadline)
	}
	if valid, o, err := c.checkSession(ctx, l, id); !valid {
		return o, err
	}
	return c.ProposeAt(ctx, l, entry, priority.Deadline)
}

// ProposeAt makes one attempt to propose an entry through a connection. until is the
// deadline for admission control, and for the result.
func (c *Client) ProposeAt(
	ctx context.Context, l *link.Link, entry string, until time.Time,
) (rsm.Outcome, error) {
	return l.Call(ctx, func(id machine.RequestID) machine.Data {
		return message.Forward{
			ID:      id,
			Entry:   entry,
			Timeout: deadline.Remaining(c.rt.Now(), until),
			Span:    c.tracer.EncodeFor(ctx, entry),
		}
	})
}

// register opens a session, and acknowledges the base in it.
func (c *Client) register(
	ctx context.Context, l *link.Link, entry string, deadline time.Time,
) (rsm.Outcome, error) {
	registered, err := c.ProposeAt(ctx, l, entry, deadline)
	if err != nil || registered.Kind != rsm.Registered {
		return registered, err
	}
	// The command is too far ahead to be applied. It has no deadline, because a
	// rejection would waste the session.
	mark := rsm.Command{Session: registered.Session, Seq: 2 * c.base, Acknowledged: c.base}
	o, err := c.ProposeAt(ctx, l, proposal.Encode(mark), time.Time{})
	if err != nil || o.Kind != rsm.Crowded {
		return rsm.Outcome{Kind: rsm.Unknown}, err // another session is registered
	}
	l.Session.Store(registered.Session)
	return registered, nil
}

// checkSession reports whether a session is valid on a connection. If not, it returns
// the outcome for the session's command: Expired if the session is unknown or belongs
// to another client, and NotApplied if the check has failed.
func (c *Client) checkSession(ctx context.Context, l *link.Link, id uint64) (valid bool, _ rsm.Outcome, _ error) {
	if l.Session.Load() == id {
		return true, rsm.Outcome{}, nil
	}
	select {
	case sched.Slot(c.rt, l.CheckingSession) <- struct{}{}:
	case <-sched.Wait(c.rt, ctx.Done()):
		return false, notApplied, ctx.Err()
	}
	defer func() { <-sched.Wait(c.rt, l.CheckingSession) }()
	if l.Session.Load() == id { // another goroutine has checked it meanwhile
		return true, rsm.Outcome{}, nil
	}

	// In the client's own session, the base is acknowledged, so its result is freed.
	o, err := c.ProposeAt(ctx, l, proposal.Encode(rsm.Command{Session: id, Seq: c.base}), time.Time{})
	switch {
	case err != nil:
		return false, notApplied, err
	case o.Kind == rsm.Freed:
		l.Session.Store(id)
		return true, rsm.Outcome{}, nil
	case o.Kind == rsm.Crowded || o.Kind == rsm.Expired:
		return false, rsm.Outcome{Kind: rsm.Expired}, nil
	}
	return false, notApplied, nil
}

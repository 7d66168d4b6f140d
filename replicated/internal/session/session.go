// Package session is the caller's side of package replicated's command path. A
// [Session] applies a command exactly once, however often it has to be proposed. A
// [Batcher] in front of it lets concurrent commands share their first attempt, or even
// their log entry. A [Stream] applies the commands of one caller in order.
//
// The deadline for load shedding is an argument. A context only cancels a call, or
// marks it as the renewal of a lease.
package session

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

var markExpired = sched.NewMark("replicated: a session has expired")

var notApplied = rsm.Outcome{Kind: rsm.NotApplied}

// Config connects a Session to a log.
type Config struct {
	Limits rsm.Limits
	// Base is added to all sequence numbers in the log.
	Base uint64
	// Propose waits for a leader, and makes one attempt to propose an entry. An error
	// means that the context has ended or the owner is closed, and the outcome is
	// then what is known about this attempt.
	Propose func(ctx context.Context, entry string, p proposal.Priority) (rsm.Outcome, error)
	// Send begins one attempt for commands of a session. Where Propose would wait for
	// a leader or fail, it refuses the batch.
	Send func(session uint64, b *proposal.Batch)
	// RunLength, unless it is nil, returns how many commands may share a log entry. It
	// returns 0 if the log must get no shared entries at all.
	RunLength func() int
	// Traced, unless it is nil, reports whether the context of a command must reach
	// Propose.
	Traced func(context.Context) bool
	// Closed is closed when the owner has stopped.
	Closed <-chan struct{}
	// Doubts gets the commands that reads must wait for. If it is nil, the Session has
	// one of its own.
	Doubts *Doubts
}

// Session numbers and retries the commands of a node, a remote client or a term. It
// registers when it is first used, and again when it has expired. It is safe for
// concurrent use.
type Session struct {
	rt     *sched.Scheduler
	config Config

	mu     sync.Mutex
	client *registration // nil before the first command
	// registering has a value while no goroutine registers.
	registering chan struct{}
	// answered is closed when a command or a fence completes while others wait for that.
	answered chan struct{}
}

// command is the state of one command of the session, which may stand for several of
// the application.
type command struct {
	data string
	// parts is nil unless the entry is a shared one. It then replaces data.
	parts []string
	// client is nil while the command has no sequence number.
	client *registration
	seq    uint64
	// acknowledges is the acknowledgment in the last attempt.
	acknowledges uint64
	// known combines the outcomes of the attempts with that number.
	known rsm.Outcome
	// lost means that one of them has ended without an outcome.
	lost bool
	// tooLarge is not nil if the command was applied, but its result cannot be sent.
	tooLarge error
	// doubt is nil unless a caller has left without an outcome, or the Doubt makes the
	// further attempts.
	doubt *Doubt
}

func newSession(rt *sched.Scheduler, c Config) *Session {
	if c.Doubts == nil {
		c.Doubts = NewDoubts(rt, c.Propose)
	}
	s := &Session{rt: rt, config: c, registering: make(chan struct{}, 1)}
	s.registering <- struct{}{}
	return s
}

// Now returns the time in the unit of Limits.Idle.
func Now(rt *sched.Scheduler) uint64 { return uint64(rt.Now().UnixMilli()) }

// GaveUp returns the error for a command whose last known outcome was of this kind
// when the context ended or the node stopped.
func GaveUp(known rsm.Kind, cause error) error {
	if known != rsm.Unknown && known != rsm.Expired {
		return fmt.Errorf("replicated: %w; it has had no effect", outcome.NotApplied(cause))
	}
	return fmt.Errorf("replicated: %w; it may have taken effect, or may yet", outcome.Unknown(cause))
}

// appliedButTooLarge returns the error for an outcome that proposal.IsTooLarge. Of the two
// errors that a command may have, only ErrUnknown keeps a caller from retrying.
func appliedButTooLarge(o rsm.Outcome) error {
	return fmt.Errorf("replicated: the command was applied, but its result cannot be sent: %w", outcome.Unknown(proposal.TooLargeError(o)))
}

// DoUrgent applies a command by itself. It bypasses the session's gate, and that of
// the leader if this node leads.
func (s *Session) DoUrgent(ctx context.Context, data string) (string, error) {
	return s.apply(ctx, &command{data: data}, proposal.Priority{Urgent: true})
}

// apply completes a command, which may have had an attempt.
func (s *Session) apply(ctx context.Context, c *command, p proposal.Priority) (string, error) {
	var sent upload
	var whileFull backoff.Delay
	for {
		if err := s.begin(ctx, c, p); err != nil {
			return "", err
		}
		err := s.attempts(ctx, c, p, &sent)
		s.leave(ctx, c)
		switch {
		case err != nil && c.doubt != nil:
			return "", c.doubt.part(0).GaveUp(err)
		case err != nil:
			return "", GaveUp(c.known.Kind, err)
		case c.tooLarge != nil:
			return "", c.tooLarge
		case proposal.IsLogFull(c.known):
			// A call without a deadline waits for room without its number. That could take
			// hours, and the session's later commands would wait for a number meanwhile.
			if err := whileFull.Wait(ctx, s.rt, s.config.Closed); err != nil {
				return "", GaveUp(rsm.NotApplied, c.explain(err))
			}
		case c.known.Kind == rsm.Applied:
			return c.known.Result, nil
		case c.known.Kind != rsm.NotApplied:
			return "", c.known.Err()
		} // the session has expired, and the command was not applied: try again in another session
	}
}

// attempts proposes a command until it is applied or rejected, or its session has ended.
func (s *Session) attempts(ctx context.Context, c *command, p proposal.Priority, sent *upload) error {
	for retry := (backoff.Delay{}); ; {
		s.mu.Lock()
		e, ok := c.client.attempt(c, Now(s.rt))
		s.mu.Unlock()
		if !ok {
			return nil
		}
		outcome, err := s.config.Propose(ctx, sent.encode(s.rebase(e)), p)
		if _, inFlight := stillInFlight(outcome, err); inFlight {
			s.mu.Lock()
			s.doubt(ctx, c, true)
			s.mu.Unlock()
			s.afterAttempt(outcome, err, c.doubt.settle)
			return err
		}
		s.mu.Lock()
		over := s.settle(c, sent.settle(outcome))
		s.mu.Unlock()
		if err != nil || c.known.Kind == rsm.Applied || over {
			return c.explain(err)
		}
		if err := c.rejection(p.Deadline); err != nil || proposal.IsLogFull(c.known) {
			return err
		}
		if err := retry.Wait(ctx, s.rt, s.config.Closed); err != nil {
			return err
		}
		if outcome.Kind == rsm.Unknown && len(e.Data) >= proposal.Large {
			switch expired, err := s.awaitLog(ctx, e.Session, p.Urgent); {
			case err != nil:
				return err
			case expired:
				c.known = rsm.Outcome{Kind: rsm.Expired, Session: e.Session, Seq: c.seq}
				return nil
			}
		}
	}
}

// rejection returns the leader's rejection if it is final. known is the last
// attempt's outcome only if no attempt is in doubt. Otherwise only another attempt
// can determine whether the command was applied.
func (c *command) rejection(deadline time.Time) error {
	if deadline.IsZero() {
		return nil
	}
	return proposal.Rejection(c.known)
}

// explain adds the shortage for which the last attempt was refused to an error, if any.
func (c *command) explain(err error) error {
	if err == nil || !proposal.IsLogFull(c.known) {
		return err
	}
	return fmt.Errorf("%w; %w", err, proposal.Rejection(c.known))
}

// maxRun returns Config.RunLength, or 0. mu is not held, because that takes other locks.
func (s *Session) maxRun() int {
	if s.config.RunLength == nil {
		return 0
	}
	return s.config.RunLength()
}

// encode returns the entry for an attempt. parts is as in command, and follows is as in
// shared.Entry, but without the base.
func (s *Session) encode(e rsm.Command, parts []string, follows uint64) string {
	e = s.rebase(e)
	if parts == nil {
		return proposal.Encode(e)
	}
	if follows != 0 {
		follows += s.config.Base
	}
	return shared.Entry{Command: e, Follows: follows}.Encode(parts)
}

func (s *Session) rebase(e rsm.Command) rsm.Command {
	e.Seq += s.config.Base
	e.Acknowledged += s.config.Base
	return e
}

// settle records the outcome of an attempt, and reports whether the command's
// session has ended. mu is held.
func (s *Session) settle(c *command, o rsm.Outcome) (over bool) {
	if o.Seq != 0 {
		o.Seq -= s.config.Base
	}
	if proposal.IsTooLarge(o) {
		c.tooLarge = appliedButTooLarge(o)
		o = rsm.Outcome{Kind: rsm.Applied}
	}
	c.client.observe(c.acknowledges, o)
	// A session never acknowledges a command that waits. So Freed means that the
	// leader has reclaimed its results, or that its ID is another client's.
	if o.Kind == rsm.Freed {
		o.Kind = rsm.Expired
	}
	c.known = c.client.Settle(c.seq, o)
	c.lost = c.known.Kind == rsm.Unknown || c.known.Kind == rsm.Expired
	if over = c.client.Over(); over {
		s.rt.Reach(markExpired)
	}
	return over
}

// leave ends the attempts of a command, of which none is in flight unless c.doubt is set.
func (s *Session) leave(ctx context.Context, c *command) {
	if c.lost && c.doubt == nil {
		s.mu.Lock()
		s.doubt(ctx, c, false)
		s.mu.Unlock()
	}
	s.giveUp(c)
}

// giveUp releases the number of a command.
func (s *Session) giveUp(c *command) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.release(c)
}

// release is giveUp with mu held. The command need not have a number.
func (s *Session) release(c *command) {
	if c.client == nil {
		return
	}
	c.client.GiveUp(c.seq)
	c.client = nil
	s.madeRoom()
}

// changed returns a channel that the next call of madeRoom closes. mu is held.
func (s *Session) changed() <-chan struct{} {
	if s.answered == nil {
		s.answered = make(chan struct{})
	}
	return s.answered
}

// await waits for a result of changed.
func (s *Session) await(ctx context.Context, changed <-chan struct{}) error {
	select {
	case <-sched.Case(s.rt, changed):
		return nil
	case <-sched.Wait(s.rt, ctx.Done()):
		return ctx.Err()
	}
}

// madeRoom wakes the commands that wait in begin, and those who wait for a command in
// doubt. mu is held.
func (s *Session) madeRoom() {
	if s.answered != nil {
		close(s.answered)
		s.answered = nil
	}
}

// open reports whether there is a session that is not known to have ended. mu is held.
func (s *Session) open() bool { return s.client != nil && !s.client.Over() }

// number gives a command its number, unless there is no session, or no room in it.
// mu is held.
func (s *Session) number(c *command) bool {
	if !s.open() {
		return false
	}
	seq, err := s.client.Begin(c.data)
	if errors.Is(err, rsm.ErrOutstanding) { // an open session has no other error
		return false
	}
	c.client, c.seq, c.known = s.client, seq, notApplied
	return true
}

// begin waits until a command has a number.
func (s *Session) begin(ctx context.Context, c *command, p proposal.Priority) error {
	for c.client == nil {
		if err := s.Register(ctx, p); err != nil {
			return err
		}
		if room := s.numberOrRoom(c); room != nil {
			if err := s.await(ctx, room); err != nil {
				return GaveUp(rsm.NotApplied, err)
			}
		}
	}
	return nil
}

// numberOrRoom tries to number a command. If the session is full, it returns a
// channel that is closed when another command completes.
func (s *Session) numberOrRoom(c *command) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.number(c) || !s.open() {
		return nil
	}
	return s.changed()
}

func (s *Session) registered() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.open()
}

// Register opens a session, unless there is one.
func (s *Session) Register(ctx context.Context, p proposal.Priority) error {
	if s.registered() {
		return nil
	}
	select {
	case <-sched.Case(s.rt, s.registering):
	case <-sched.Wait(s.rt, ctx.Done()):
		return GaveUp(rsm.NotApplied, ctx.Err())
	}
	defer func() { s.registering <- struct{}{} }()
	if s.registered() { // by another goroutine
		return nil
	}
	for retry := (backoff.Delay{}); ; {
		outcome, err := s.config.Propose(ctx, string(rsm.Register{Now: Now(s.rt)}.AppendTo(nil)), p)
		switch {
		case outcome.Kind == rsm.Registered:
			s.mu.Lock()
			s.client = s.newRegistration(outcome.Session)
			s.mu.Unlock()
			return nil
		case err != nil:
		case proposal.Rejection(outcome) != nil && !p.Deadline.IsZero():
			err = proposal.Rejection(outcome)
		default:
			err = retry.Wait(ctx, s.rt, s.config.Closed)
		}
		if err != nil {
			return GaveUp(rsm.NotApplied, err) // a session without commands has no effect
		}
	}
}

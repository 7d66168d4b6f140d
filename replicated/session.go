package replicated

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// session ensures that commands are applied exactly once, however often they
// have to be proposed. Each node and each remote client has one. It registers
// when it is first used, and again when it has expired.
type session struct {
	rt     *sched.Scheduler
	limits rsm.Limits
	// propose makes one attempt to propose an entry. An error means that the
	// context has ended or the caller is closed, and the outcome is then what
	// is known about this attempt.
	propose   proposer
	admission *admission.Controller
	// closed is closed when the node or client has stopped.
	closed <-chan struct{}

	mu     sync.Mutex
	client *rsm.Client // nil before the first command
	// registering has a value while no goroutine registers.
	registering chan struct{}
	// answered is closed when a command completes while others wait for room.
	answered chan struct{}
}

// proposer is the type of Node.propose.
type proposer func(ctx context.Context, entry []byte, deadline time.Time) (rsm.Outcome, error)

func newSession(rt *sched.Scheduler, limits rsm.Limits, propose proposer) *session {
	s := &session{rt: rt, limits: limits, propose: propose, registering: make(chan struct{}, 1)}
	// Further commands would wait in begin, out of order and until their deadlines.
	s.admission = admission.New(rt, admission.Config{MaxCommands: limits.Outstanding, Rejection: markOverloaded})
	s.registering <- struct{}{}
	return s
}

// now returns the time in the unit of Limits.Idle.
func now(rt *sched.Scheduler) uint64 { return uint64(rt.Now().UnixMilli()) }

// do applies a command, and returns its result.
func (s *session) do(ctx context.Context, command string) (string, error) {
	if len(command) > MaxCommand {
		return "", fmt.Errorf("replicated: %w: the command has %d bytes, expected at most %d", ErrNotApplied, len(command), MaxCommand)
	}
	// The gate comes before the command has a number or an attempt, so a command
	// that it rejects is certainly not applied.
	permit, err := s.admission.Enter(ctx, len(command))
	if err != nil {
		return "", gaveUp(rsm.Outcome{Kind: rsm.NotApplied}, err)
	}
	result, err := s.apply(ctx, command)
	if attempt, ok := errors.AsType[abandonedError](err); ok {
		s.rt.Go(func() {
			<-sched.Wait(s.rt, attempt.ended)
			s.admission.Leave(permit, true)
		})
	} else {
		s.admission.Leave(permit, err == nil)
	}
	return result, err
}

// apply applies a command that was admitted.
func (s *session) apply(ctx context.Context, command string) (string, error) {
	var sent upload
	for {
		client, seq, err := s.begin(ctx, command)
		if err != nil {
			return "", err
		}
		known, err := s.attempts(ctx, client, seq, &sent)
		switch {
		case err != nil:
			return "", gaveUp(known, err)
		case known.Kind == rsm.Applied:
			return known.Result, nil
		case known.Kind != rsm.NotApplied:
			return "", known.Err()
		} // the session has expired, and the command was not applied: try again in another session
	}
}

// attempts proposes a command until its outcome is known. It returns NotApplied
// without an error if the session has ended and another one may be used.
func (s *session) attempts(ctx context.Context, client *rsm.Client, seq uint64, sent *upload) (known rsm.Outcome, err error) {
	defer s.finish(client, seq)
	known.Kind = rsm.NotApplied
	deadline, _ := ctx.Deadline()
	var retry backoff
	for {
		s.mu.Lock()
		e, ok := client.Attempt(seq, now(s.rt))
		s.mu.Unlock()
		if !ok {
			return known, nil
		}
		outcome, err := s.propose(ctx, sent.encode(e), deadline)
		s.mu.Lock()
		known = client.Settle(seq, reclaimed(sent.settle(outcome)))
		over := client.Over()
		s.mu.Unlock()
		if over {
			s.rt.Reach(markExpired)
		}
		if err != nil || known.Kind == rsm.Applied || over {
			return known, err
		}
		// known is the last attempt's outcome only if no attempt is in doubt.
		// Otherwise only another attempt can determine whether the command was
		// applied.
		if known == overloaded && !deadline.IsZero() {
			return known, ErrOverloaded
		}
		if err := retry.wait(ctx, s.rt, s.closed); err != nil {
			return known, err
		}
		if outcome.Kind == rsm.Unknown && len(e.Data) >= largeCommand {
			switch expired, err := s.awaitLog(ctx, e.Session); {
			case err != nil:
				return known, err
			case expired:
				return rsm.Outcome{Kind: rsm.Expired, Session: e.Session, Seq: seq}, nil
			}
		}
	}
}

// encode encodes a command with one allocation.
func encode(c rsm.Command) []byte {
	return c.AppendTo(make([]byte, 0, len(c.Data)+1+5*binary.MaxVarintLen64))
}

// finish makes room for another command.
func (s *session) finish(client *rsm.Client, seq uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	client.GiveUp(seq)
	if s.answered != nil {
		close(s.answered)
		s.answered = nil
	}
}

// begin gives a command its number in a session that has not ended.
func (s *session) begin(ctx context.Context, command string) (*rsm.Client, uint64, error) {
	for {
		s.mu.Lock()
		client := s.client
		if client == nil || client.Over() {
			s.mu.Unlock()
			if err := s.register(ctx); err != nil {
				return nil, 0, err
			}
			continue
		}
		seq, err := client.Begin(command)
		if err == nil {
			s.mu.Unlock()
			return client, seq, nil
		}
		room := s.room()
		s.mu.Unlock()
		if !errors.Is(err, rsm.ErrOutstanding) {
			return nil, 0, err
		}
		select {
		case <-sched.Case(s.rt, room):
		case <-sched.Wait(s.rt, ctx.Done()):
			return nil, 0, gaveUp(rsm.Outcome{Kind: rsm.NotApplied}, ctx.Err())
		}
	}
}

// room returns a channel that is closed when a command completes.
func (s *session) room() chan struct{} {
	if s.answered == nil {
		s.answered = make(chan struct{})
	}
	return s.answered
}

// register opens a session, unless another goroutine has done so meanwhile.
func (s *session) register(ctx context.Context) error {
	select {
	case <-sched.Case(s.rt, s.registering):
	case <-sched.Wait(s.rt, ctx.Done()):
		return gaveUp(rsm.Outcome{Kind: rsm.NotApplied}, ctx.Err())
	}
	defer func() { s.registering <- struct{}{} }()
	s.mu.Lock()
	done := s.client != nil && !s.client.Over()
	s.mu.Unlock()
	if done {
		return nil
	}
	deadline, _ := ctx.Deadline()
	for retry := (backoff{}); ; {
		outcome, err := s.propose(ctx, rsm.Register{Now: now(s.rt)}.AppendTo(nil), deadline)
		switch {
		case outcome.Kind == rsm.Registered:
			s.mu.Lock()
			s.client = rsm.NewClient(outcome.Session, s.limits)
			s.mu.Unlock()
			return nil
		case err != nil:
		case outcome == overloaded && !deadline.IsZero():
			err = ErrOverloaded
		default:
			err = retry.wait(ctx, s.rt, s.closed)
		}
		if err != nil {
			return gaveUp(rsm.Outcome{Kind: rsm.NotApplied}, err) // a session without commands has no effect
		}
	}
}

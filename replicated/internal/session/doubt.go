package session

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// ErrForgotten is replicated.ErrForgotten.
var ErrForgotten = errors.New("the cluster no longer knows whether the command was applied: read the affected state")

// Doubt is a command whose caller has left without an outcome. The session has given
// up its number, so it takes no room there. Only its error and an attempt in flight
// refer to it, and nothing is proposed for it unless Wait is called.
type Doubt struct {
	registration *registration
	seq          uint64

	// The mutex of the Session guards the other fields.
	data string
	// counted means that reads wait for the command.
	counted bool
	// inFlight means that the outcome of an attempt is still to come. lost means that
	// an attempt has ended without one.
	inFlight, lost bool
	// final is nil until the command's outcome is known, or can never be.
	final *rsm.Outcome
}

// doubtError is an error from which DoubtOf gets the command.
type doubtError struct {
	error
	doubt *Doubt
}

func (e *doubtError) Unwrap() error { return e.error }

// DoubtOf returns the command that err leaves in doubt, or nil.
func DoubtOf(err error) *Doubt {
	e, ok := errors.AsType[*doubtError](err)
	if !ok || !errors.Is(err, rsm.ErrUnknown) || outcome.IsStep(err) {
		return nil
	}
	return e.doubt
}

// GaveUp returns the error for a caller that has stopped waiting for d, which may be nil.
func (d *Doubt) GaveUp(cause error) error {
	err := GaveUp(rsm.Unknown, cause)
	if d == nil {
		return err
	}
	return &doubtError{error: err, doubt: d}
}

// Scheduler returns that of the command's session.
func (d *Doubt) Scheduler() *sched.Scheduler { return d.registration.owner.rt }

// isBackground reports whether a call is a service's own, as in outcome.Background.
func isBackground(ctx context.Context) bool {
	return outcome.IsBackground(ctx) || deadline.IsRenewal(ctx) || tick.FromKeeper(ctx)
}

// doubt records that the caller of a numbered command leaves. mu is held.
func (s *Session) doubt(ctx context.Context, c *command, inFlight bool) {
	c.doubt = &Doubt{registration: c.client, seq: c.seq, data: c.data, inFlight: inFlight, lost: c.lost}
	if !isBackground(ctx) {
		c.client.add(c.doubt)
	}
}

// afterAttempt passes the outcome of an attempt to settle, with mu held. It takes the
// results of Config.Propose, and does not wait if the attempt is still in flight.
func (s *Session) afterAttempt(o rsm.Outcome, err error, settle func(rsm.Outcome)) {
	end := func(o rsm.Outcome) {
		s.mu.Lock()
		defer s.mu.Unlock()
		settle(o)
		s.madeRoom()
	}
	attempt, inFlight := stillInFlight(o, err)
	if !inFlight {
		end(o)
		return
	}
	s.rt.Go(func() {
		<-sched.Wait(s.rt, attempt.Ended)
		end(*attempt.Outcome)
	})
}

// stillInFlight takes the results of Config.Propose. With another outcome than Unknown,
// what is in flight is not the entry, but a client's check of its session.
func stillInFlight(o rsm.Outcome, err error) (_ proposal.InFlightError, ok bool) {
	attempt, ok := errors.AsType[proposal.InFlightError](err)
	return attempt, ok && o.Kind == rsm.Unknown
}

// settle takes the outcome of the attempt in flight. mu is held.
func (d *Doubt) settle(o rsm.Outcome) {
	d.inFlight = false
	d.registration.observe(0, o)
	switch {
	case o.Kind == rsm.Applied || proposal.IsTooLarge(o):
		d.end(o)
	case o.Kind == rsm.Unknown:
		d.lost = true
	case !d.lost:
		d.end(notApplied) // no attempt has had an effect
	case o.Kind == rsm.Freed || o.Kind == rsm.Expired:
		d.end(o)
	}
}

// end records the final outcome. mu is held.
func (d *Doubt) end(o rsm.Outcome) {
	d.final = &o
	d.data = ""
	d.registration.remove(d)
}

// Wait returns what Do would have returned. If the response is lost, it proposes the
// command again under the same number, which the log applies at most once, and never
// after a fence. It is safe for concurrent use.
func (d *Doubt) Wait(ctx context.Context) (string, error) {
	s := d.registration.owner
	defer d.protect()()
	var retry backoff.Delay
	for {
		final, e, changed := d.next()
		var err error
		switch {
		case final != nil:
			return finalResult(*final)
		case changed != nil:
			err = s.await(ctx, changed)
		default:
			err = d.propose(ctx, e, &retry)
		}
		if err != nil {
			return "", d.GaveUp(err)
		}
	}
}

// protect keeps further entries from acknowledging the command, until release is called.
func (d *Doubt) protect() (release func()) {
	r := d.registration
	s := r.owner
	s.mu.Lock()
	defer s.mu.Unlock()
	if d.final != nil || d.seq <= r.closed {
		return func() {}
	}
	at, _ := slices.BinarySearch(r.awaited, d.seq)
	r.awaited = slices.Insert(r.awaited, at, d.seq)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		at, _ := slices.BinarySearch(r.awaited, d.seq)
		r.awaited = slices.Delete(r.awaited, at, at+1)
		s.madeRoom() // a fence may now pass this number
	}
}

// next returns the final outcome, or else a channel to wait for, or else an entry that
// the caller must propose.
func (d *Doubt) next() (final *rsm.Outcome, _ rsm.Command, changed <-chan struct{}) {
	r := d.registration
	s := r.owner
	s.mu.Lock()
	defer s.mu.Unlock()
	if d.final == nil && !d.inFlight && d.seq <= r.closed {
		d.end(rsm.Outcome{Kind: rsm.Freed}) // as the log would respond
	}
	if d.final != nil {
		return d.final, rsm.Command{}, nil
	}
	if d.inFlight {
		return nil, rsm.Command{}, s.changed()
	}
	d.inFlight = true
	// This is the least that makes room for the command. More could free the results of
	// earlier commands in doubt.
	acknowledged := r.spareAwaited(d.seq - min(d.seq, s.config.Limits.Outstanding))
	return nil, rsm.Command{Session: r.Session(), Seq: d.seq, Acknowledged: acknowledged, Now: Now(s.rt), Data: d.data}, nil
}

// propose makes the attempt that next has returned.
func (d *Doubt) propose(ctx context.Context, e rsm.Command, retry *backoff.Delay) error {
	s := d.registration.owner
	err := retry.Wait(ctx, s.rt, s.config.Closed)
	if err == nil && len(e.Data) >= proposal.Large {
		_, err = s.awaitLog(ctx, e.Session, false) // so that a node can strip the data
	}
	o := notApplied
	if err == nil {
		o, err = s.config.Propose(ctx, proposal.Encode(s.rebase(e)), proposal.Priority{Deadline: deadline.Of(ctx)})
	}
	s.afterAttempt(o, err, d.settle)
	return err
}

func finalResult(o rsm.Outcome) (string, error) {
	switch {
	case o.Kind == rsm.Applied:
		return o.Result, nil
	case proposal.IsTooLarge(o):
		return "", appliedButTooLarge(o)
	case o.Kind == rsm.NotApplied:
		return "", GaveUp(rsm.NotApplied, errors.New("the command was dropped after its caller had left"))
	}
	return "", fmt.Errorf("replicated: %w", outcome.Unknown(ErrForgotten))
}

package session

import (
	"context"
	"errors"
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
// refer to it, and nothing is proposed for it unless a caller waits for it.
//
// The callers of a shared entry have one Doubt. They retry through it, because any of
// them may leave at any time, while the others still wait.
type Doubt struct {
	registration *registration
	seq          uint64

	// isShared means that the entry is a shared one.
	isShared bool
	// retry belongs to the caller that has set inFlight.
	retry backoff.Relay

	// The mutex of the Session guards the other fields.
	data  string
	parts []string
	// counted means that reads wait for the command.
	counted bool
	// inFlight means that the outcome of an attempt is still to come. lost means that
	// an attempt has ended without one.
	inFlight, lost bool
	// final is nil until the command's outcome is known, or can never be.
	final *rsm.Outcome
}

// isBackground reports whether a call is a service's own, as in outcome.Background.
func isBackground(ctx context.Context) bool {
	return outcome.IsBackground(ctx) || deadline.IsRenewal(ctx) || tick.FromKeeper(ctx)
}

// newDoubt gives a numbered command a Doubt, unless it has one. mu is held.
func (c *command) newDoubt(inFlight bool) *Doubt {
	if c.doubt == nil {
		c.doubt = &Doubt{
			registration: c.client,
			seq:          c.seq,
			isShared:     c.parts != nil,
			data:         c.data,
			parts:        c.parts,
			inFlight:     inFlight,
			lost:         c.lost,
		}
	}
	return c.doubt
}

// doubt records that a caller of a numbered command leaves. mu is held.
func (s *Session) doubt(ctx context.Context, c *command, inFlight bool) {
	c.newDoubt(inFlight).holdReads(ctx)
}

// holdReads makes reads wait for the command, because a caller leaves. mu is held.
func (d *Doubt) holdReads(ctx context.Context) {
	if d.final == nil && !d.counted && !isBackground(ctx) {
		d.registration.add(d)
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
	d.parts = nil
	d.registration.remove(d)
}

// wait returns the final outcome. If the response is lost, it proposes the command again
// under the same number, which the log applies at most once, and never after a fence. It
// is safe for concurrent use. The caller has called protect.
func (d *Doubt) wait(ctx context.Context) (rsm.Outcome, error) {
	for {
		final, attempt, changed := d.next()
		var err error
		switch {
		case final != nil:
			return *final, nil
		case changed != nil:
			err = d.registration.owner.await(ctx, changed)
		default:
			err = d.propose(ctx, attempt)
		}
		if err != nil {
			return rsm.Outcome{Kind: rsm.Unknown}, err
		}
	}
}

// protect keeps further entries from acknowledging the command, until release is called.
// mu is held for protect, but not for release.
func (d *Doubt) protect() (release func()) {
	r := d.registration
	s := r.owner
	if d.seq <= r.closed {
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

// attempt is an entry that is yet to be encoded.
type attempt struct {
	rsm.Command
	parts []string
}

// next returns the final outcome, or else a channel to wait for, or else an attempt that
// the caller must propose.
func (d *Doubt) next() (final *rsm.Outcome, _ attempt, changed <-chan struct{}) {
	r := d.registration
	s := r.owner
	s.mu.Lock()
	defer s.mu.Unlock()
	if d.final == nil && !d.inFlight && d.seq <= r.closed {
		d.end(rsm.Outcome{Kind: rsm.Freed}) // as the log would respond
	}
	if d.final != nil {
		return d.final, attempt{}, nil
	}
	if d.inFlight {
		return nil, attempt{}, s.changed()
	}
	d.inFlight = true
	// This is the least that makes room for the command. More could free the results of
	// earlier commands in doubt.
	acknowledged := r.spareAwaited(d.seq - min(d.seq, s.config.Limits.Outstanding))
	e := rsm.Command{Session: r.Session(), Seq: d.seq, Acknowledged: acknowledged, Now: Now(s.rt), Data: d.data}
	return nil, attempt{Command: e, parts: d.parts}, nil
}

// propose makes the attempt that next has returned.
func (d *Doubt) propose(ctx context.Context, a attempt) error {
	s := d.registration.owner
	err := d.retry.Wait(ctx, s.rt, s.config.Closed)
	if err == nil && len(a.Data) >= proposal.Large {
		_, err = s.awaitLog(ctx, a.Session, false) // so that a node can strip the data
	}
	o := notApplied
	if err == nil {
		o, err = s.config.Propose(ctx, s.encode(a.Command, a.parts, 0), proposal.Priority{Deadline: deadline.Of(ctx)})
	}
	s.afterAttempt(o, err, d.settle)
	return err
}

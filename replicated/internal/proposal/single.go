package proposal

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// Single is a batch of one entry, for whose outcome a goroutine waits.
type Single struct {
	Batch
	outcome rsm.Outcome
	done    chan struct{}
}

// NewSingle returns a Single that is yet to be sent.
func NewSingle(entry string, deadline time.Time, o Options) *Single {
	s := &Single{Batch: Batch{Entries: []string{entry}, Deadlines: []time.Time{deadline}, Options: o}, done: make(chan struct{})}
	s.Receive = func(_ int, outcomes []rsm.Outcome) {
		s.outcome = outcomes[0]
		close(s.done)
	}
	return s
}

// Wait returns the outcome. If ctx ends first, the entry is withdrawn if possible.
// Otherwise the error is an InFlightError.
func (s *Single) Wait(ctx context.Context, rt *sched.Scheduler) (rsm.Outcome, error) {
	select {
	case <-sched.Case(rt, s.done):
		return s.outcome, nil
	case <-sched.Wait(rt, ctx.Done()):
	}
	if s.Withdraw(0) {
		return rsm.Outcome{Kind: rsm.NotApplied}, ctx.Err()
	}
	return rsm.Outcome{Kind: rsm.Unknown}, InFlightError{Cause: ctx.Err(), Ended: s.done, Outcome: &s.outcome}
}

// InFlightError is the error of a context that ended while an attempt was in
// flight. The attempt takes resources until Ended is closed.
type InFlightError struct {
	Cause error
	Ended <-chan struct{}
	// Outcome may be read once Ended is closed.
	Outcome *rsm.Outcome
}

func (e InFlightError) Error() string { return e.Cause.Error() }
func (e InFlightError) Unwrap() error { return e.Cause }

package session

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

var markFetched = sched.NewMark("replicated: a result of a shared entry is fetched by itself")

// Part is one caller's command within a Doubt.
type Part struct {
	doubt *Doubt
	// position is 0 unless the entry is a shared one.
	position int
}

func (d *Doubt) part(position int) *Part { return &Part{doubt: d, position: position} }

// doubtError is an error from which DoubtOf gets the command.
type doubtError struct {
	error
	part *Part
}

func (e *doubtError) Unwrap() error { return e.error }

// DoubtOf returns the command that err leaves in doubt, or nil.
func DoubtOf(err error) *Part {
	e, ok := errors.AsType[*doubtError](err)
	if !ok || !errors.Is(err, rsm.ErrUnknown) || outcome.IsStep(err) {
		return nil
	}
	return e.part
}

// GaveUp returns the error for a caller that has stopped waiting for p, which may be nil.
func (p *Part) GaveUp(cause error) error {
	err := GaveUp(rsm.Unknown, cause)
	if p == nil {
		return err
	}
	return &doubtError{error: err, part: p}
}

// Scheduler returns that of the command's session.
func (p *Part) Scheduler() *sched.Scheduler { return p.doubt.registration.owner.rt }

// Wait returns what Do would have returned. It proposes the command again if the
// response is lost. It is safe for concurrent use.
func (p *Part) Wait(ctx context.Context) (string, error) {
	s := p.doubt.registration.owner
	s.mu.Lock()
	release := p.doubt.protect()
	s.mu.Unlock()
	defer release()
	return p.wait(ctx)
}

// wait is Wait for a Doubt that is protected.
func (p *Part) wait(ctx context.Context) (string, error) {
	o, err := p.doubt.wait(ctx)
	if err == nil {
		o, err = p.within(ctx, o)
	}
	if err != nil {
		return "", p.GaveUp(err)
	}
	return finalResult(o)
}

// within returns the outcome of this command, given the final one of its entry.
func (p *Part) within(ctx context.Context, entry rsm.Outcome) (rsm.Outcome, error) {
	switch {
	case !p.doubt.isShared:
		return entry, nil
	case proposal.IsTooLarge(entry):
		return p.fetch(ctx)
	case entry.Kind != rsm.Applied:
		return entry, nil
	}
	var scratch [shared.MaxCommands]string
	results, _ := shared.Split(scratch[:0], entry.Result)
	if p.position >= len(results) {
		return rsm.Outcome{Kind: rsm.Unknown}, errResultMissing
	}
	entry.Result = results[p.position]
	return entry, nil
}

// errResultMissing needs a faulty node, or a session ID that another cluster has reused.
var errResultMissing = errors.New("the response lacks the result of the command")

// fetch requests one result of an applied entry, whose results do not fit into one
// message. A command must not fail because its neighbors have large results.
func (p *Part) fetch(ctx context.Context) (rsm.Outcome, error) {
	r := p.doubt.registration
	s := r.owner
	s.rt.Reach(markFetched)
	var retry backoff.Delay
	for {
		command := s.rebase(rsm.Command{Session: r.Session(), Seq: p.doubt.seq, Now: Now(s.rt)})
		request := shared.Entry{Command: command, Part: uint64(p.position) + 1}
		o, err := s.config.Propose(ctx, request.Encode(nil), proposal.Priority{})
		if o.Kind == rsm.Applied || o.Kind == rsm.Freed || o.Kind == rsm.Expired || proposal.IsTooLarge(o) {
			return o, nil
		}
		if err == nil {
			err = retry.Wait(ctx, s.rt, s.config.Closed)
		}
		if err != nil {
			return o, err
		}
	}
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

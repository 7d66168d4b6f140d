package client

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/lock"
)

// Held is a lock that is held. Its methods may be called by several goroutines
// at once.
type Held struct {
	session  *session
	number   uint64
	grant    lock.Grant
	ctx      heldContext
	released atomic.Bool
}

// newHeld returns a lock that the session was granted for a request that was made
// with ctx, unless the session is over by now.
func newHeld(ctx context.Context, s *session, number uint64, g lock.Grant) (*Held, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	h := &Held{session: s, number: number, grant: g, ctx: heldContext{session: s}}
	h.ctx.Context, h.ctx.cancel = context.WithCancelCause(joined{s.ctx, lock.WithToken(ctx, g.Token)})
	return h, nil
}

// joined is a context that has the values of another one.
type joined struct {
	context.Context
	values context.Context
}

func (j joined) Value(key any) any {
	if v := j.Context.Value(key); v != nil { // what package context needs
		return v
	}
	return j.values.Value(key)
}

// heldContext is the context of a lock that is held.
type heldContext struct {
	context.Context
	session *session
	cancel  context.CancelCauseFunc
}

// Err implements context.Context.
func (c heldContext) Err() error {
	_ = c.session.check() // ends this context too
	return c.Context.Err()
}

// Done implements context.Context.
func (c heldContext) Done() <-chan struct{} {
	_ = c.session.check()
	return c.Context.Done()
}

// Token returns the fencing token. Give it to whatever the lock protects: see
// lock.Guard.
func (h *Held) Token() lock.Token { return h.grant.Token }

// Permit returns the number of the permit that a holder of a semaphore has, from
// 0. Two holders never have the same one, so that each permit can have a guard.
func (h *Held) Permit() int { return int(h.grant.Permit) }

// Context returns a context that ends when the lock is no longer held, before
// anybody else can hold it. It has the values of the context that Lock was given,
// but does not end with it. context.Cause says why it has ended: ErrLost,
// ErrExpired or ErrReleased.
//
// Err and Done read the clock, so that a process that has paused finds out at
// the first look, also if its timers are late. Contexts that are derived from
// this one rely on timers.
func (h *Held) Context() context.Context { return h.ctx }

// Unlock releases the lock. The context ends first. An error means that others
// may have to wait: Unlock is then tried again in the background, until the
// session ends. Or it is ErrLost, ErrExpired or ErrReleased, if the lock was no
// longer held.
//
// If ctx ends before the lock is released, or has ended already, Unlock goes on for
// up to 2 s. So a process that shuts down may defer it with the context that has
// told it to.
func (h *Held) Unlock(ctx context.Context) error {
	if err := h.unlock(ctx); err != nil {
		return fmt.Errorf("lock: unlock: %w", err)
	}
	return nil
}

func (h *Held) unlock(ctx context.Context) error {
	s := h.session
	if h.ctx.Err() != nil {
		return context.Cause(h.ctx)
	}
	if !h.released.CompareAndSwap(false, true) {
		return ErrReleased
	}
	h.ctx.cancel(ErrReleased)
	a, err := s.giveBack(ctx, lock.Release{Session: s.id, Request: h.number})
	if err != nil {
		s.owe(h.number)
		return fmt.Errorf("it may still be taken: %w", outcome.Unknown(err)) // retried in the background
	}
	s.leave()
	if a.Outcome == lock.Gone {
		return ErrExpired
	}
	return nil
}

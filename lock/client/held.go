package client

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/lock"
)

// Held is an acquired lock. It is safe for concurrent use.
type Held struct {
	session  *session
	name     string
	number   uint64
	grant    lock.Grant
	ctx      heldContext
	released atomic.Bool
	ran      atomic.Bool // Run was called
	// work is that of Run, or noWork if Unlock was called first.
	work atomic.Pointer[workContext]
}

// newHeld returns the lock granted to a request made with ctx, or an error if
// the session has already ended.
func newHeld(ctx context.Context, s *session, number uint64, g lock.Grant) (*Held, error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	h := &Held{session: s, number: number, grant: g, ctx: heldContext{session: s}}
	h.ctx.Context, h.ctx.cancel = context.WithCancelCause(joined{s.ctx, lock.WithToken(ctx, g.Token)})
	if !s.holders.add(h) {
		h.ctx.cancel(ErrReleased)
		return nil, ErrReleased // the end of the session releases it
	}
	s.count(&s.holding, 1)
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

// Token returns the fencing token. Pass it to the protected resource; see
// [lock.Guard].
func (h *Held) Token() lock.Token { return h.grant.Token }

// Permit returns the index of the semaphore permit, counted from 0. Concurrent
// holders have different permits, so each permit can have its own guard.
func (h *Held) Permit() int { return int(h.grant.Permit) }

// Context returns a context that is canceled when the lock is released or lost, and
// when [Locks.Close] asks for the release of a lock outside [Held.Run].
// The cancellation happens before another client can acquire the lock. The
// context carries the values of the context passed to Lock, but not its
// cancellation. context.Cause returns ErrLost, ErrExpired or ErrReleased.
//
// The context's Err and Done methods read the clock, so a process that was
// paused notices the loss before its timers fire. Contexts derived from it
// notice the loss only when the timers fire.
func (h *Held) Context() context.Context { return h.ctx }

// Remaining returns how long the lock stays held if no further renewal succeeds,
// or 0 if it is no longer held. Work that takes time to stop can use it to stop
// before [Held.Context] is canceled.
func (h *Held) Remaining() time.Duration {
	s := h.session
	if h.released.Load() || s.check() != nil {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(s.lease.Until-s.clock.now(), 0)
}

// Unlock cancels the lock's context and then releases the lock. If the lock was
// no longer held, Unlock returns ErrLost, ErrExpired or ErrReleased. After any
// other error the lock may still block other clients, and the release is
// retried in the background until the session ends.
//
// Unlock keeps trying for up to 2 s after ctx is done, so it can be deferred
// with a context that is canceled at shutdown.
//
// While the function of [Held.Run] is running, Unlock instead cancels the context that Run has
// passed to it, and waits for Run's release, which tries for 2 s. Until then the lock is held,
// so [Held.Context] is live. Unlock gives up after 10 s, or 2 s after ctx is done, and the lock
// stays held until that function returns. So the function itself should return, and not call Unlock.
func (h *Held) Unlock(ctx context.Context) error {
	h.work.CompareAndSwap(nil, noWork)
	if w := h.work.Load(); w != noWork && !w.returned.Load() {
		return w.stop(ctx)
	}
	return h.release(ctx)
}

// release is Unlock without regard to Run.
func (h *Held) release(ctx context.Context) error {
	if err := h.unlock(ctx); err != nil {
		return fmt.Errorf("lock: unlock: %w", err)
	}
	return nil
}

var errAbandoned = errors.New("the client was closed before this call, so the lock blocks others until its TTL expires")

func (h *Held) unlock(ctx context.Context) error {
	s := h.session
	// The lock's own context does not show whether it is held, since Close ends it early.
	if s.check() != nil {
		if s.abandoned.Load() && !h.released.Load() {
			return errAbandoned
		}
		return context.Cause(h.ctx)
	}
	if !h.released.CompareAndSwap(false, true) {
		return ErrReleased
	}
	defer s.holders.remove(h)
	h.ctx.cancel(ErrReleased)
	s.count(&s.holding, -1)
	c, done := s.call(ctx)
	defer done()
	a, err := s.giveBack(c, lock.Release{Session: s.id, Request: h.number})
	if err != nil {
		s.owe(debt{number: h.number, used: true})
		return fmt.Errorf("the lock may still be held: %w", outcome.Unknown(c.cause(err))) // retried in the background
	}
	s.leave()
	if a.Outcome == lock.Gone {
		return ErrExpired
	}
	return nil
}

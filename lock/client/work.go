package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

// Run calls work, and releases the lock when work has returned or panicked. Until
// then the lock is renewed, and [Locks.Close] waits instead of releasing it. So at
// a shutdown, the next holder starts only after this one has cleaned up.
//
// The context of work carries the fencing token. It ends when ctx does, when the
// lock is lost, or when Unlock or Close is called. context.Cause then returns the cause
// of ctx, that of [Held.Context], ErrReleased or ErrClosed. If one of these has happened
// already, Run does not call work.
//
// Run returns the errors of work and of [Held.Unlock], joined. So the error matches
// ErrLost or ErrExpired if the lock was lost before work returned. An ErrUnknown
// from Unlock concerns only the release, and is no reason to repeat the work.
//
// Run can be called once for each Held. work must not wait for Close. To end the
// work early, cancel ctx, or call [Held.Unlock].
func (h *Held) Run(ctx context.Context, work func(ctx context.Context) error) (err error) {
	if !h.ran.CompareAndSwap(false, true) {
		return errors.New("lock: Run was called twice for one Held: acquire the lock again")
	}
	s := h.session
	inner, cancel := context.WithCancelCause(lock.WithToken(ctx, h.Token()))
	defer cancel(nil)
	w := &workContext{Context: inner, cancel: cancel, held: h, ended: make(chan struct{})}
	if !h.work.CompareAndSwap(nil, w) {
		cancel(cmp.Or(context.Cause(h.ctx), ErrReleased)) // Unlock may not have ended that context yet
	}

	// The work ends after its release. Otherwise Close would end the session first, and
	// the release would fail.
	s.works.begin(w)
	defer s.works.end(w)
	// This follows begin, so that the cause after Close is always ErrClosed, and not the release.
	defer s.rt.OnDone(h.ctx, w.check)()
	defer func() {
		w.returned.Store(true)
		// With this context, Close also limits a release that gets no response.
		w.releaseErr = h.release(inner)
		close(w.ended)
		if w.releaseErr != nil {
			err = errors.Join(err, w.releaseErr)
		}
	}()
	if w.Err() != nil {
		return fmt.Errorf("lock: the work was not started: %w", context.Cause(w))
	}
	return work(w)
}

// workContext is the context of one function of Run. Like that of the lock, it reads
// the clock, so that a process that was paused notices the loss at once.
type workContext struct {
	context.Context
	cancel context.CancelCauseFunc
	held   *Held
	// returned means that the function has ended, and only the release is left.
	returned atomic.Bool
	// ended is closed after the release, whose result is releaseErr.
	ended      chan struct{}
	releaseErr error
}

// noWork keeps Run from starting a function after Unlock.
var noWork = new(workContext)

// stopTimeout limits the wait of Unlock, which the function itself may have called.
const stopTimeout = 10 * time.Second

// stop is Held.Unlock while the function runs.
func (w *workContext) stop(ctx context.Context) error {
	w.cancel(ErrReleased)
	rt := w.held.session.rt
	limited, cancel := rt.WithTimeout(ctx, stopTimeout)
	defer cancel()
	hasEnded := w.endsWithin(limited)
	if !hasEnded && ctx.Err() != nil {
		// A deferred Unlock often has a context that is done.
		grace, cancel := rt.WithTimeout(context.Background(), patience)
		defer cancel()
		hasEnded = w.endsWithin(grace)
	}
	if !hasEnded {
		return fmt.Errorf("lock: unlock: the lock stays held until the function of Run returns: %w", outcome.Unknown(limited.Err()))
	}
	return w.releaseErr
}

func (w *workContext) endsWithin(ctx context.Context) bool {
	rt := w.held.session.rt
	select {
	case <-sched.Case(rt, w.ended):
		return true
	case <-sched.Wait(rt, ctx.Done()):
		return false
	}
}

// Err implements context.Context.
func (w *workContext) Err() error {
	w.check()
	return w.Context.Err()
}

// Done implements context.Context.
func (w *workContext) Done() <-chan struct{} {
	w.check()
	return w.Context.Done()
}

func (w *workContext) check() {
	if w.held.ctx.Err() != nil {
		w.cancel(context.Cause(w.held.ctx))
	}
}

// works has the calls of Run that are in progress in one client. There is at most one
// for each lock that the client has acquired. It is safe for concurrent use.
type works struct {
	mu sync.Mutex
	// running is a slice, so that a simulation cancels them in a fixed order.
	running []*workContext
	// stopping means that no further work may start.
	stopping bool
	// ended is nil unless stop has found work. It is closed when that has ended.
	ended chan struct{}
}

// begin adds a work, or cancels it if the client is closing.
func (all *works) begin(w *workContext) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.stopping {
		w.cancel(ErrClosed)
		return
	}
	all.running = append(all.running, w)
}

func (all *works) end(w *workContext) {
	all.mu.Lock()
	defer all.mu.Unlock()
	i := slices.Index(all.running, w)
	if i < 0 {
		return // begin has refused it
	}
	all.running = slices.Delete(all.running, i, i+1)
	if all.stopping && len(all.running) == 0 {
		close(all.ended)
	}
}

// stop refuses further work, and returns the work in progress. Unless there is none,
// the channel is closed when all of it has ended.
func (all *works) stop() ([]*workContext, <-chan struct{}) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.stopping = true
	if all.ended == nil && len(all.running) > 0 {
		all.ended = make(chan struct{})
	}
	return slices.Clone(all.running), all.ended
}

// StopWork is for Tenet's own services, which give the work more time than the release.
// It is the first step of [Locks.Close]: it cancels the work under all locks, and waits
// until that has ended or ctx does. If it has, StopWork also waits for the releases.
func (l *Locks) StopWork(ctx context.Context, _ private.Key) {
	l.mu.Lock()
	l.shut()
	l.mu.Unlock()

	running, ended := l.works.stop()
	held := l.stillHeld()
	if len(running) == 0 && len(held) == 0 {
		return
	}
	// The sessions go on for now, so the waiting requests need their own end. A work
	// may be blocked in one of them, and none should get a lock that a work releases.
	for _, s := range l.openSessions() {
		s.failWaiting()
	}
	for _, w := range running {
		w.cancel(ErrClosed)
	}
	for _, h := range held {
		if w := h.work.Load(); w == nil || w == noWork {
			h.ctx.cancel(ErrReleased)
		}
	}

	if len(running) > 0 {
		select {
		case <-sched.Case(l.rt, ended):
		case <-sched.Wait(l.rt, ctx.Done()):
		}
	}
	if slices.ContainsFunc(running, func(w *workContext) bool { return !w.returned.Load() }) {
		return
	}
	if len(running) > 0 {
		// A release ends within 2 s of its cancellation. It is no reason to keep the other locks.
		<-sched.Wait(l.rt, ended)
	}
	l.awaitUnlocks(ctx)
}

// awaitUnlocks waits for the locks outside Run. The caller of Close may itself hold one,
// so there is a limit even if ctx has none.
func (l *Locks) awaitUnlocks(ctx context.Context) {
	limit := stopTimeout
	if end, hasDeadline := ctx.Deadline(); hasDeadline {
		limit = l.rt.Until(end) / 5 * 4 // the rest is for the shutdown of a node
	}
	if ctx.Err() != nil { // as it often is for a deferred Close
		ctx = context.Background()
		limit = patience
	}
	ctx, cancel := l.rt.WithTimeout(ctx, limit)
	defer cancel()
	for _, s := range l.openSessions() {
		s.awaitReleases(ctx)
	}
}

func (l *Locks) openSessions() []*session {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.sessions)
}

// stillHeld refuses further locks, and returns those that the client holds.
func (l *Locks) stillHeld() (held []*Held) {
	for _, s := range l.openSessions() {
		held = append(held, s.stillHeld()...)
	}
	return held
}

// failWaiting fails the calls in progress as close would, but keeps the session.
func (s *session) failWaiting() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failCalls(ErrReleased)
	s.calls, s.failCalls = context.WithCancelCause(s.ctx)
}

// closeAfterWork leaves the sessions open for work that has outlasted the context of
// Close, and returns the error of that Close.
func (l *Locks) closeAfterWork(ctx context.Context, running []*workContext, ended <-chan struct{}) error {
	l.rt.Go(func() {
		<-sched.Wait(l.rt, ended)
		_ = l.closeSessions(ctx) // after an error, the TTL frees the locks
	})
	return fmt.Errorf("the work under %.100q has not ended, so the client's locks stay held "+
		"until it does or their TTL expires: make it return when its context ends, "+
		"or allow more time for the shutdown: %w", running[0].held.name, ctx.Err())
}

package leadership

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Work runs the functions of Node.Lead, so that a node can keep its leadership until they
// have returned. It is safe for concurrent use.
type Work struct {
	rt *sched.Scheduler
	// cause ends the context of a function that is suspended.
	cause error

	mu sync.Mutex
	// running is a slice, so that a simulation cancels them in a fixed order.
	running []*call
	// idle is nil unless someone waits for the running functions.
	idle    chan struct{}
	stopped bool
	pause   pause
}

// A call is one call of a function.
type call struct {
	cancel      context.CancelCauseFunc
	isSuspended bool
}

// A pause keeps the functions of a term from starting.
type pause struct {
	term   uint64
	length time.Duration
	until  time.Time
}

// NewWork returns a Work without functions.
func NewWork(rt *sched.Scheduler, cause error) *Work { return &Work{rt: rt, cause: cause} }

// Run calls f, unless Stop was called. If f is suspended, Run passes an unexpected error to
// interrupted. It then calls f again, if ctx outlasts the pause.
func (w *Work) Run(ctx context.Context, term uint64, f func(context.Context) error, interrupted func(error)) error {
	for ctx.Err() == nil && w.awaitEndOfPause(ctx, term) {
		isSuspended, err := w.call(ctx, term, f)
		if !isSuspended {
			return err
		}
		if err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, w.cause) {
			interrupted(err)
		}
	}
	return nil
}

// awaitEndOfPause returns false if ctx ends first.
func (w *Work) awaitEndOfPause(ctx context.Context, term uint64) bool {
	w.mu.Lock()
	left := w.leftOfPause(term)
	w.mu.Unlock()
	if left <= 0 {
		return true
	}
	timer := w.rt.NewTimer(left)
	defer timer.Stop()
	select {
	case <-sched.Case(w.rt, timer.C):
		return true
	case <-sched.Wait(w.rt, ctx.Done()):
		return false
	}
}

// leftOfPause needs w.mu. A pause also covers earlier terms, whose contexts may not have ended yet.
func (w *Work) leftOfPause(term uint64) time.Duration {
	if w.pause.length == 0 || w.pause.term < term {
		return 0
	}
	return w.rt.Until(w.pause.until)
}

// call calls f once, unless a pause has begun or Stop was called. It reports a pause as a
// suspension, so that Run waits for its end.
func (w *Work) call(ctx context.Context, term uint64, f func(context.Context) error) (isSuspended bool, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	c := &call{cancel: cancel}

	w.mu.Lock()
	if w.stopped {
		w.mu.Unlock()
		return false, nil
	}
	if w.leftOfPause(term) > 0 {
		w.mu.Unlock()
		return true, nil
	}
	w.running = append(w.running, c)
	w.mu.Unlock()

	// The result isSuspended is set here, since the call must also end after a panic.
	defer func() { isSuspended = w.end(c) }()
	err = f(ctx)
	return isSuspended, err
}

// end removes a call, and reports whether it was suspended.
func (w *Work) end(c *call) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running = slices.DeleteFunc(w.running, func(other *call) bool { return other == c })
	if c.isSuspended {
		// The change of leader can only begin now, however long the function has taken.
		w.pause.until = w.rt.Now().Add(w.pause.length)
	}
	if len(w.running) == 0 && w.idle != nil {
		close(w.idle)
		w.idle = nil
	}
	return c.isSuspended
}

// Suspend cancels the running functions, and starts none of this term for a while after they
// have returned. It returns a channel that is closed when they have, or nil if there are none.
func (w *Work) Suspend(term uint64, length time.Duration) <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pause = pause{term: term, length: length, until: w.rt.Now().Add(length)}
	for _, c := range w.running {
		c.isSuspended = true
		c.cancel(w.cause)
	}
	return w.whenIdle()
}

// Stop refuses further functions. It returns a channel like Suspend.
func (w *Work) Stop() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
	return w.whenIdle()
}

// whenIdle needs w.mu.
func (w *Work) whenIdle() <-chan struct{} {
	if len(w.running) > 0 && w.idle == nil {
		w.idle = make(chan struct{})
	}
	return w.idle
}

// Package lifecycle records whether a host runs or why it has stopped, and runs its
// background tasks until then.
package lifecycle

import (
	"context"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
)

// ErrClosed is host.ErrClosed.
var ErrClosed = outcome.Closed("host: closed")

// Lifecycle is safe for concurrent use.
type Lifecycle struct {
	rt        *sched.Scheduler
	onFailure func(error)
	tasks     sched.WaitGroup

	mu      sync.Mutex
	waiting bool // Wait was called

	stopping sync.Once
	err      error // is set before done is closed
	done     chan struct{}
	ctx      context.Context
	cancel   context.CancelFunc
}

// New returns the Lifecycle of a running host. onFailure is called if the host stops
// for another reason than ErrClosed, before Done is closed.
func New(rt *sched.Scheduler, onFailure func(error)) *Lifecycle {
	ctx, cancel := context.WithCancel(context.Background())
	return &Lifecycle{rt: rt, onFailure: onFailure, done: make(chan struct{}), ctx: ctx, cancel: cancel}
}

// Stop stops the host. Only the first call has an effect.
func (l *Lifecycle) Stop(cause error) {
	l.stopping.Do(func() {
		l.err = cause
		if !isClose(cause) {
			l.onFailure(cause)
		}
		close(l.done)
		l.cancel()
	})
}

// Done returns a channel that is closed when the host has stopped.
func (l *Lifecycle) Done() <-chan struct{} { return l.done }

// Context returns a context that is canceled when the host has stopped.
func (l *Lifecycle) Context() context.Context { return l.ctx }

// Err returns why the host has stopped, or nil while it runs.
func (l *Lifecycle) Err() error {
	select {
	case <-l.done:
		return l.err
	default:
		return nil
	}
}

// Failure is Err, but returns nil if the host was merely closed.
func (l *Lifecycle) Failure() error {
	err := l.Err()
	if isClose(err) {
		return nil
	}
	return err
}

// isClose reports whether Host.Close has stopped the host. errors.Is would also match
// a failure whose cause is the ErrClosed of another service.
func isClose(err error) bool {
	return err == ErrClosed //nolint:errorlint // see above
}

// Sleep waits for d, and reports false if the host stops first.
func (l *Lifecycle) Sleep(d time.Duration) bool {
	timer := l.rt.NewTimer(d)
	defer timer.Stop()
	select {
	case <-sched.Case(l.rt, l.done):
		return false
	case <-sched.Wait(l.rt, timer.C):
		return true
	}
}

// Trigger requests runs of a background task. Pending requests are merged.
type Trigger chan struct{}

// NewTrigger returns a Trigger without a pending request.
func NewTrigger() Trigger { return make(Trigger, 1) }

// Request requests a run. It never blocks.
func (t Trigger) Request() {
	select {
	case t <- struct{}{}:
	default:
	}
}

// OnRequest starts a goroutine that runs task for the requests of a trigger until the
// host stops. It pauses after each run, which limits their rate.
func (l *Lifecycle) OnRequest(trigger Trigger, pause time.Duration, task func()) {
	l.tasks.Go(l.rt, func() {
		for {
			select {
			case <-sched.Case(l.rt, l.done):
				return
			case <-sched.Wait(l.rt, trigger):
			}
			task()
			if !l.Sleep(pause) {
				return
			}
		}
	})
}

// Go starts a task that ends when the host stops.
func (l *Lifecycle) Go(task func()) { l.tasks.Go(l.rt, task) }

// Every starts a goroutine that runs task after each interval until the host stops.
func (l *Lifecycle) Every(interval time.Duration, task func()) {
	l.tasks.Go(l.rt, func() {
		for l.Sleep(interval) {
			task()
		}
	})
}

// Hold calls task, unless Wait has begun. It may be called at any time.
func (l *Lifecycle) Hold(task func()) {
	l.mu.Lock()
	if l.waiting {
		l.mu.Unlock()
		return
	}
	l.tasks.Add(l.rt, 1)
	l.mu.Unlock()
	defer l.tasks.Done(l.rt)
	task()
}

// Wait waits for the tasks of Go, OnRequest, Every and Hold. Call it after Stop.
func (l *Lifecycle) Wait() {
	l.mu.Lock()
	l.waiting = true
	l.mu.Unlock()
	l.tasks.Wait(l.rt)
}

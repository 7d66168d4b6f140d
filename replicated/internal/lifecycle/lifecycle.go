// Package lifecycle tracks whether a node runs, and counts the calls and goroutines
// that its Close waits for.
//
// A node passes through three states. It is open until Close is called. It then
// still runs, to drain its calls and transfer leadership. It has stopped when its
// machine gets no more inputs, which a failure or a removal can also cause while the
// node is open.
package lifecycle

import (
	"context"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
)

// ErrClosed is replicated.ErrClosed.
var ErrClosed = outcome.Closed("replicated: closed")

// Config connects a Life to its node.
type Config struct {
	// Stopped is closed when the node has stopped.
	Stopped <-chan struct{}
	// Cause returns why. It is called only after that.
	Cause func() error
	// Grace is how long Attend waits after that.
	Grace time.Duration
}

// Life is the state of one node. It is safe for concurrent use.
type Life struct {
	rt     *sched.Scheduler
	config Config

	open, running       context.Context
	endOpen, endRunning context.CancelFunc

	calls sched.WaitGroup
	tasks sched.WaitGroup

	mu      sync.Mutex
	closing bool
	leaving bool // see WhileLeaving
}

// New returns the Life of a node that is open.
func New(rt *sched.Scheduler, c Config) *Life {
	l := &Life{rt: rt, config: c}
	l.open, l.endOpen = context.WithCancel(context.Background())
	l.running, l.endRunning = context.WithCancel(context.Background())
	return l
}

// Open returns a context that ends with BeginClose.
func (l *Life) Open() context.Context { return l.open }

// Running returns a context that ends with EndRunning, soon after the node has
// stopped.
func (l *Life) Running() context.Context { return l.running }

// EndRunning ends the context of Running.
func (l *Life) EndRunning() { l.endRunning() }

// Stopped returns a channel that is closed when the node has stopped.
func (l *Life) Stopped() <-chan struct{} { return l.config.Stopped }

// Err returns why the node has stopped, or nil while it runs.
func (l *Life) Err() error {
	select {
	case <-l.config.Stopped:
		return l.config.Cause()
	default:
		return nil
	}
}

// Sleep waits for d. It returns false if the node stops first.
func (l *Life) Sleep(d time.Duration) bool {
	select {
	case <-sched.Case(l.rt, l.rt.After(d)):
		return true
	case <-sched.Wait(l.rt, l.config.Stopped):
		return false
	}
}

// BeginCall counts a call that Close drains while the node still runs. Unless it
// returns ErrClosed, the caller must call EndCall.
func (l *Life) BeginCall() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closing {
		return ErrClosed
	}
	l.calls.Add(l.rt, 1)
	return nil
}

// EndCall ends what BeginCall has begun.
func (l *Life) EndCall() { l.calls.Done(l.rt) }

// Go runs f as a task: work that ends by itself when the node stops, and that Close
// waits for after that. Go is for startup and for other tasks. Elsewhere Close may
// be past its wait, so use BeginTask.
func (l *Life) Go(f func()) { l.tasks.Go(l.rt, f) }

// Attend runs f as a task, and waits until it returns, or until the node has been
// stopped for Config.Grace. The caller is a task.
//
// It is for the handler of a connection, in which the application may block. The host
// keeps its data directory locked until all handlers have returned.
func (l *Life) Attend(f func()) {
	returned := make(chan struct{})
	l.Go(func() {
		defer close(returned)
		f()
	})
	select {
	case <-sched.Case(l.rt, returned):
		return
	case <-sched.Wait(l.rt, l.config.Stopped):
	}
	grace := l.rt.NewTimer(l.config.Grace)
	defer grace.Stop()
	select {
	case <-sched.Case(l.rt, returned):
	case <-sched.Wait(l.rt, grace.C):
	}
}

// Tasks returns the counter of the tasks, for a part that needs nothing else of a
// Life. The rules of Go apply.
func (l *Life) Tasks() *sched.WaitGroup { return &l.tasks }

// BeginTask counts a task, unless the node is closing. If it returns true, the
// caller must call EndTask.
func (l *Life) BeginTask() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closing {
		return false
	}
	l.tasks.Add(l.rt, 1)
	return true
}

// BeginEdit is BeginTask for a membership edit, which is also allowed during
// WhileLeaving. A node can be elected while it leaves, and must then execute its own
// demotion.
func (l *Life) BeginEdit() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closing && !l.leaving {
		return false
	}
	l.tasks.Add(l.rt, 1)
	return true
}

// EndTask ends what BeginTask or BeginEdit has begun.
func (l *Life) EndTask() { l.tasks.Done(l.rt) }

// WhileLeaving calls leave, in which a closing node gives up its vote.
func (l *Life) WhileLeaving(leave func()) {
	l.setLeaving(true)
	defer l.setLeaving(false)
	leave()
}

func (l *Life) setLeaving(leaving bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leaving = leaving
}

// BeginClose rejects further calls and tasks. It reports whether it was the first to
// do so.
func (l *Life) BeginClose() (first bool) {
	l.mu.Lock()
	first = !l.closing
	l.closing = true
	l.mu.Unlock()
	if first {
		l.endOpen()
	}
	return first
}

// CallsEnded returns a channel that is closed when no call is in progress.
func (l *Life) CallsEnded() <-chan struct{} { return l.whenZero(&l.calls) }

// TasksEnded returns a channel that is closed when no task is in progress.
func (l *Life) TasksEnded() <-chan struct{} { return l.whenZero(&l.tasks) }

func (l *Life) whenZero(count *sched.WaitGroup) <-chan struct{} {
	zero := make(chan struct{})
	l.rt.Go(func() {
		count.Wait(l.rt)
		close(zero)
	})
	return zero
}

package session

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// Batcher queues the commands of concurrent callers. One goroutine, the sender, admits
// all that are queued, divides them into runs, and proposes those. Their outcomes wake the
// callers in one pass. Anything else is rare, such as a registration or a retry: the
// command then continues alone, in the Session. A Batcher is safe for concurrent use.
//
// The queue needs no limit, because it has only commands whose callers are blocked.
type Batcher struct {
	*Session // whose mu also guards the queue and the stages of the calls
	// Gate bounds what the session has on the links to the leader. It comes before a
	// command has a number, so a command that it rejects is certainly not applied.
	Gate *admission.Controller

	queue   []*call
	sending bool // the sender runs
	// waking counts the callers that have their results, but have not run yet.
	waking atomic.Int64
	// callers is not global, because a channel must stay in its synctest bubble.
	callers sync.Pool
}

// stage is where a call is. Whoever moves a call to detached must complete it.
type stage uint8

const (
	queued   stage = iota // for the sender
	gated                 // waits for a permit, and is then queued again
	sent                  // in a batch
	detached              // from the Batcher: it has ended, or continues alone
)

// call is one command of a caller.
type call struct {
	data   string
	caller *caller
	stage  stage
	permit admission.Permit
	// dequeue takes the call out of the gate's queue.
	dequeue func() bool
	// run has the call at this position, once it is sent.
	run      *run
	position int

	result string
	err    error
}

func (c *call) admitted() bool { return c.permit != admission.Permit{} }

// caller is a goroutine in Do or DoAll.
type caller struct {
	ctx      context.Context
	deadline time.Time
	traced   bool
	calls    []call
	group    admission.Group
	// pending counts the calls that have not completed. The last one fills done.
	pending atomic.Int64
	done    chan struct{}
	// retained means that a gate or a batch may refer to a call that has completed.
	retained bool
}

func newCaller(calls int) *caller {
	return &caller{calls: make([]call, calls), done: make(chan struct{}, 1)}
}

// New returns a Batcher with a Session of its own.
func New(rt *sched.Scheduler, c Config) *Batcher {
	return &Batcher{
		Session: newSession(rt, c),
		// Further commands would wait in begin, out of order and until their deadlines.
		Gate:    admission.New(rt, admission.Config{SlowStart: true, MaxCommands: c.Limits.Outstanding, Rejection: proposal.MarkOverloaded}),
		callers: sync.Pool{New: func() any { return newCaller(1) }},
	}
}

// Do applies a command, and returns its result. A gate may reject the command if it
// would miss deadline, unless that is zero.
func (b *Batcher) Do(ctx context.Context, deadline time.Time, command string) (string, error) {
	w := b.callers.Get().(*caller)
	c := &w.calls[0]
	c.data = command
	b.serve(ctx, deadline, w)
	result, err := c.result, c.err
	if !w.retained {
		*c, w.ctx = call{}, nil
		b.callers.Put(w)
	}
	return result, err
}

// DoAll applies commands like concurrent calls of Do, and then reports each result.
func (b *Batcher) DoAll(
	ctx context.Context, deadline time.Time, commands []string, report func(i int, result string, err error),
) {
	w := newCaller(len(commands))
	for i, command := range commands {
		w.calls[i].data = command
	}
	b.serve(ctx, deadline, w)
	for i := range w.calls {
		report(i, w.calls[i].result, w.calls[i].err)
	}
}

// serve returns when all calls of a caller have completed.
func (b *Batcher) serve(ctx context.Context, deadline time.Time, w *caller) {
	w.ctx = ctx
	w.deadline = deadline
	w.traced = b.config.Traced != nil && b.config.Traced(ctx)
	if !b.enqueue(w) {
		return
	}
	select {
	case <-sched.Case(b.rt, w.done):
	case <-sched.Wait(b.rt, ctx.Done()):
		b.cancel(w)
		<-sched.Wait(b.rt, w.done)
	}
	if b.waking.Add(-1) == 0 {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.startSender()
	}
}

// enqueue queues the valid calls of a caller, and reports whether there are any.
func (b *Batcher) enqueue(w *caller) bool {
	ended, pending := w.ctx.Err(), int64(0)
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range w.calls {
		switch c := &w.calls[i]; {
		case len(c.data) > proposal.MaxCommand:
			c.stage, c.err = detached, errTooLong(c.data)
		case ended != nil:
			c.stage, c.err = detached, GaveUp(rsm.NotApplied, ended)
		default:
			c.caller, b.queue = w, append(b.queue, c)
			pending++
		}
	}
	w.pending.Store(pending)
	b.startSender()
	return pending > 0
}

// errTooLong returns the error for a command above proposal.MaxCommand.
func errTooLong(command string) error {
	return fmt.Errorf("replicated: %w: the command has %d bytes, expected at most %d",
		rsm.ErrNotApplied, len(command), proposal.MaxCommand)
}

// complete wakes the callers that have waited only for these calls, which must not be
// used afterwards. It overwrites calls.
func (b *Batcher) complete(calls ...*call) {
	last := calls[:0] // of each caller
	for _, c := range calls {
		if c.caller.pending.Add(-1) == 0 {
			last = append(last, c)
		}
	}
	b.waking.Add(int64(len(last)))
	for _, c := range last {
		c.caller.done <- struct{}{}
	}
}

// cancel ends the calls of a caller whose context has ended. Those that continue
// alone see that themselves.
func (b *Batcher) cancel(w *caller) {
	stages := make([]stage, len(w.calls))
	b.mu.Lock()
	w.retained = true
	b.queue = slices.DeleteFunc(b.queue, func(c *call) bool { return c.caller == w })
	for i := range w.calls {
		c := &w.calls[i]
		stages[i] = c.stage
		c.stage = detached
		if stages[i] == sent { // with the lock, because the outcome may arrive at any time
			b.desert(w.ctx, c.run)
		}
	}
	b.mu.Unlock()
	for i, stage := range slices.Backward(stages) { // so that a freed permit admits none of them
		if c := &w.calls[i]; stage != detached {
			c.err = b.withdraw(c, stage, w.ctx.Err())
			b.complete(c)
		}
	}
}

// withdraw releases what a canceled call has taken up to a stage, and returns its error.
func (b *Batcher) withdraw(c *call, at stage, cause error) error {
	switch {
	case at == sent: // the permit is in use until the batch has the outcome
		if !b.withdrawRun(c.run) {
			return c.run.doubt.part(c.position).GaveUp(cause)
		}
	case at == gated:
		if c.dequeue != nil {
			c.dequeue()
		}
		cause = fmt.Errorf("earlier commands have not completed: %w", cause)
	case c.admitted():
		b.Gate.Leave(c.permit, false)
	}
	return GaveUp(rsm.NotApplied, cause)
}

// Track tells a simulation what an idle Batcher must have given back.
func (b *Batcher) Track() {
	closed := b.config.Closed
	b.Gate.Track("a session", closed)
	b.rt.Track("commands that wait for a batch", closed, func() int { return len(b.queue) })
	b.rt.Track("callers that hold back a batch", closed, func() int { return int(b.waking.Load()) })
	b.rt.Track("unacknowledged commands of a session", closed, func() int {
		if b.client == nil {
			return 0
		}
		return len(b.client.Waiting()) + len(b.client.awaited)
	})
}

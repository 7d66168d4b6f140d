package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/internal/drain"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Runner tracks the requests of one group: it allocates their IDs, limits how
// many are pending, and matches responses to callers. Every error that it
// returns matches exactly one of:
//
//   - machine.ErrNotApplied: the request was never submitted, was refused, or
//     is ReadOnly.
//   - machine.ErrUnknown: the request was submitted, and its caller gave up, its
//     deadline passed, or the group stopped before the response.
//
// A Runner is an Application that ignores everything but responses. Embed it,
// and override the methods that you need. It is safe for concurrent use.
type Runner struct {
	rt    *sched.Scheduler
	group *Group
	slots chan struct{} // has one value for each pending request
	drain *drain.Counter

	mu sync.Mutex
	// last starts at a random value, so that a response to an earlier
	// incarnation of the node matches no request of this one.
	last    machine.RequestID
	pending map[machine.RequestID]*Call
}

// NewRunner returns a runner that allows at most limit pending requests. A
// limit below 1 is treated as 1. A request to the machine is pending until the
// machine responds, even if its caller has given up, so the limit also holds
// while the disk stalls.
func NewRunner(g *Group, limit int) *Runner {
	rt := sched.Of(g.host)
	r := &Runner{
		rt:      rt,
		group:   g,
		slots:   make(chan struct{}, max(limit, 1)),
		drain:   drain.New(rt),
		last:    machine.RequestID(rt.Rand().Uint64() >> 1),
		pending: map[machine.RequestID]*Call{},
	}
	r.trackResources()
	return r
}

// trackResources tells a simulation what an idle runner must have given back.
func (r *Runner) trackResources() {
	stopped := r.group.Stopped()
	r.rt.Untracked(r.slots) // a group that has stopped frees none
	r.rt.Track("slots of a runner", stopped, func() int { return len(r.slots) })
	r.rt.Track("pending requests of a runner", stopped, func() int { return len(r.pending) })
	r.rt.Track("callers of a runner", stopped, r.drain.Callers)
}

// Request describes a request. It needs either Op or Send.
type Request struct {
	// Op is submitted to the machine.
	Op machine.Op
	// Send submits the request in another way, such as to another node. Pass
	// the response to Runner.Reply or Runner.Reject.
	Send func(machine.RequestID)
	// ReadOnly marks a request that changes no state. If it gets no response,
	// the error matches machine.ErrNotApplied, never machine.ErrUnknown.
	ReadOnly bool
	// Deadline, if not zero, lets Runner.Expire cancel the request.
	Deadline time.Time
	// Interrupt, when closed, ends the wait for the response with
	// ErrInterrupted.
	Interrupt <-chan struct{}
	// Cancel, if not nil, is submitted under the request's ID when the request
	// is canceled. The machine may refuse it.
	Cancel machine.Op
	// Done, if not nil, is called once when the request ends, before waiters
	// return. It must not block. If the group stops, Done might never be
	// called.
	Done func(machine.Result, error)
}

// ErrInterrupted means that Request.Interrupt was closed.
var ErrInterrupted = errors.New("interrupted")

// RefusedError reports why the machine refused a request. It is used only if
// the machine has a method Check(machine.Op) error that returns a reason.
type RefusedError struct{ Reason error }

func (e RefusedError) Error() string { return e.Reason.Error() }

// Unwrap returns the reason.
func (e RefusedError) Unwrap() error { return e.Reason }

// Call is a request that was submitted.
type Call struct {
	runner  *Runner
	id      machine.RequestID
	request Request
	// deadline is that of the context of Runner.Do, or zero.
	deadline time.Time
	ended    bool          // guarded by runner.mu
	done     chan struct{} // closed when result and err are set
	result   machine.Result
	err      error
}

// Do submits a request and returns its response. If the limit of pending
// requests is reached, Do first waits for another request to end. If Do stops
// waiting for the response, it cancels the request.
func (r *Runner) Do(ctx context.Context, q Request) (_ machine.Result, err error) {
	begun := r.rt.Now()
	defer func() { r.group.host.Observe(begun, q.ReadOnly, err) }()
	entered := r.hasEntered(ctx)
	if err := r.checkOpen(entered); err != nil {
		return nil, outcome.NotApplied(err)
	}
	if err := r.awaitCluster(ctx, q.Deadline); err != nil {
		return nil, outcome.NotApplied(err)
	}
	r.drain.Enter()
	defer r.drain.Leave()
	if err := r.acquire(ctx, q.Deadline); err != nil {
		return nil, outcome.NotApplied(err)
	}
	deadline, _ := ctx.Deadline()
	c, err := r.submit(q, deadline, entered)
	if err != nil {
		return nil, err
	}
	if why := c.await(ctx); why != nil {
		c.cancel(why)
		<-sched.Wait(r.rt, c.done)
	}
	return c.result, c.err
}

// awaitCluster keeps a request from an empty node's machine, so that its outcome is known.
func (r *Runner) awaitCluster(ctx context.Context, deadline time.Time) error {
	if !r.group.host.lobby.IsWaiting() {
		return nil
	}
	if !deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = r.rt.WithTimeout(ctx, r.rt.Until(deadline))
		defer cancel()
	}
	return r.group.AwaitCluster(ctx)
}

// Start submits a request without blocking, and fails if the limit of pending
// requests is reached. After an error, Request.Done is not called.
func (r *Runner) Start(q Request) (*Call, error) { return r.start(q, false) }

// StartEntered is for Tenet's own services. It is Start, but accepts a context of
// [Runner.Enter] during Shutdown.
func (r *Runner) StartEntered(ctx context.Context, _ private.Key, q Request) (*Call, error) {
	return r.start(q, r.hasEntered(ctx))
}

func (r *Runner) start(q Request, entered bool) (*Call, error) {
	if !r.tryAcquire() {
		return nil, outcome.NotApplied(r.full())
	}
	return r.submit(q, time.Time{}, entered)
}

// Post submits a request whose response is ignored. It is not tracked, so the
// limit does not apply.
func (r *Runner) Post(op machine.Op) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last++
	r.group.Request(r.last, op)
}

// Pending is for Tenet's own services. It returns a request that is pending. Its
// Deadline is that of its caller, if that is earlier.
func (r *Runner) Pending(_ private.Key, id machine.RequestID) (q Request, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.pending[id]
	if c == nil {
		return Request{}, false
	}
	q = c.request
	if !c.deadline.IsZero() && (q.Deadline.IsZero() || c.deadline.Before(q.Deadline)) {
		q.Deadline = c.deadline
	}
	return q, true
}

func (r *Runner) full() error {
	return fmt.Errorf("too many pending requests (the limit is %d)", cap(r.slots))
}

func (r *Runner) tryAcquire() bool {
	select {
	case r.slots <- struct{}{}:
		return true
	default:
		return false
	}
}

// release frees a slot that is held, so it never blocks.
func (r *Runner) release() {
	select {
	case <-r.slots:
	default:
	}
}

// acquire waits for a slot.
func (r *Runner) acquire(ctx context.Context, deadline time.Time) error {
	if ctx.Err() != nil {
		return outcome.ContextErr(ctx)
	}
	if r.tryAcquire() {
		return nil
	}
	var late <-chan time.Time
	if !deadline.IsZero() {
		late = r.rt.After(r.rt.Until(deadline))
	}
	select {
	case sched.Slot(r.rt, r.slots) <- struct{}{}:
		return nil
	case <-sched.Case(r.rt, r.group.Stopped()):
		return r.group.Err()
	case <-sched.Case(r.rt, ctx.Done()):
		return fmt.Errorf("%w: %w", r.full(), outcome.ContextErr(ctx))
	case <-sched.Wait(r.rt, late):
		return r.full()
	}
}

// submit submits a request that holds a slot.
func (r *Runner) submit(q Request, deadline time.Time, entered bool) (*Call, error) {
	r.mu.Lock()
	r.last++
	c := &Call{runner: r, id: r.last, request: q, deadline: deadline, done: make(chan struct{})}
	// The lock keeps Request.Cancel from overtaking the request.
	submitted := r.checkOpen(entered) == nil
	if submitted && q.Op != nil {
		submitted = r.group.Request(c.id, q.Op)
	}
	if submitted {
		r.pending[c.id] = c
	}
	r.mu.Unlock()
	if !submitted {
		r.release()
		return nil, outcome.NotApplied(r.checkOpen(entered))
	}
	if q.Op == nil {
		q.Send(c.id)
	}
	return c, nil
}

// Wait returns the response. Several goroutines may wait for one call, and the
// request continues if they give up.
func (c *Call) Wait(ctx context.Context) (_ machine.Result, err error) {
	begun := c.runner.rt.Now()
	defer func() { c.runner.group.host.Observe(begun, c.request.ReadOnly, err) }()
	c.runner.drain.Enter()
	defer c.runner.drain.Leave()
	if why := c.await(ctx); why != nil {
		return nil, c.unanswered(why)
	}
	return c.result, c.err
}

// await returns nil when the call has ended, or why it stopped waiting.
func (c *Call) await(ctx context.Context) (why error) {
	rt := c.runner.rt
	select {
	case <-sched.Case(rt, c.done):
		return nil
	case <-sched.Case(rt, c.request.Interrupt):
		why = ErrInterrupted
	case <-sched.Case(rt, ctx.Done()):
		why = outcome.ContextErr(ctx)
	case <-sched.Wait(rt, c.runner.group.Stopped()):
		why = c.runner.group.Err()
	}
	select {
	case <-c.done: // both were ready
		return nil
	default:
		return why
	}
}

// unanswered classifies a request that was submitted and has no response.
func (c *Call) unanswered(why error) error {
	why = c.runner.group.host.explainWait(why)
	if c.request.ReadOnly {
		return outcome.NotApplied(why)
	}
	return outcome.Unknown(why)
}

// cancel ends a call without a response. Another node may never respond, so
// only a request to the machine keeps its slot.
func (c *Call) cancel(why error) {
	if c.runner.end(c.id, c.request.Op == nil, nil, c.unanswered(why)) && c.request.Cancel != nil {
		c.runner.group.Request(c.id, c.request.Cancel)
	}
}

// end ends a call and reports true, unless it has ended before.
func (r *Runner) end(id machine.RequestID, free bool, result machine.Result, err error) bool {
	r.mu.Lock()
	c := r.pending[id]
	first := c != nil && !c.ended
	if c != nil {
		if c.ended = true; free {
			delete(r.pending, id)
			r.release()
		}
	}
	r.mu.Unlock()
	if first {
		if c.result, c.err = result, err; c.request.Done != nil {
			c.request.Done(result, err)
		}
		close(c.done)
	}
	return first
}

// Expire cancels the requests whose Deadline has passed, and reports the
// argument why as the cause. Call it periodically, which costs less than a
// timer for each request.
func (r *Runner) Expire(why error) {
	var overdue []*Call
	now := r.rt.Now()
	r.mu.Lock()
	for _, c := range r.pending {
		if deadline := c.request.Deadline; !c.ended && !deadline.IsZero() && !deadline.After(now) {
			overdue = append(overdue, c)
		}
	}
	r.mu.Unlock()
	slices.SortFunc(overdue, func(a, b *Call) int { return cmp.Compare(a.id, b.id) })
	for _, c := range overdue {
		c.cancel(why)
	}
}

// Reply implements Application. It ignores an ID that is not pending.
func (r *Runner) Reply(id machine.RequestID, result machine.Result) { r.end(id, true, result, nil) }

// Reject ends a request that has had no effect and will have none.
func (r *Runner) Reject(id machine.RequestID, why error) {
	r.end(id, true, nil, outcome.NotApplied(why))
}

// Refused implements Application. A stopping group refuses even the requests
// that its machine would accept.
func (r *Runner) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	r.mu.Lock()
	c := r.pending[id]
	r.mu.Unlock()
	if c == nil || c.request.Cancel != nil && reflect.TypeOf(op) == reflect.TypeOf(c.request.Cancel) {
		return // a refused Cancel implies nothing about the request
	}
	why := cmp.Or(r.group.Err(), errRefused)
	if m, explains := m.(interface{ Check(machine.Op) error }); explains {
		if reason := m.Check(op); reason != nil {
			why = RefusedError{reason}
		}
	}
	r.Reject(id, why)
}

var errRefused = errors.New("the machine refused the request")

// Apply implements Application, and does nothing.
func (*Runner) Apply(machine.Command) {}

// Tell implements Application, and does nothing.
func (*Runner) Tell(machine.NodeID, []byte) {}

// Stepped implements Application, and does nothing.
func (*Runner) Stepped(machine.Machine) {}

package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Driver is the cluster of a run, as its workload sees it.
type Driver interface {
	// Elapsed returns the exact time since the start, for histories.
	Elapsed() time.Duration
	Logf(format string, args ...any)
	// Fail ends the run with a violation, at the caller's next wait.
	Fail(promise Promise, property, message string)
	// Members returns the IDs of the members that hold data, in order. Serving
	// leaves out those that a lasting fault keeps from serving.
	Members() []machine.NodeID
	Serving() []machine.NodeID
	// Client returns the client in a node, or nil if the node is down.
	Client(machine.NodeID) *Client
	// Calm reports whether the driver waits for the clients to finish, or for
	// the service to settle. Background work should then make no change.
	Calm() bool
}

// Run is one run of a workload. Its thread is the driver's, which no fault hits.
// Only that thread may call the methods that wait.
type Run struct {
	Thread
	Settings
	Driver
	// Patience is how long Eventually waits.
	Patience time.Duration
	// WorkTime is added to the timeout of At, for a node's own work. A shorter election
	// timeout does not speed that up. It is 0 in a simulation, where work takes no time.
	WorkTime time.Duration
	// Outage, unless it is nil, kills a node, calls during, and restarts the node.
	// It is for Check. Package contract has scenarios for that instead.
	Outage func(id machine.NodeID, during func())
	// Long says that faults last for minutes or more. Named says that the cluster
	// changes its members by itself, and that node IDs are random and may change.
	Long, Named bool
}

// RecoveryBound is how long a service may take for anything once the faults are
// over. It includes the transport's fixed timeouts and backoffs.
const RecoveryBound = 90 * time.Second

// ErrKilled means that a process has ended before a call in it.
var ErrKilled = errors.New("the process has ended")

// Failf reports a result that the service's model forbids.
func (r *Run) Failf(property, format string, args ...any) {
	r.Fail(Consistent, property, fmt.Sprintf(format, args...))
}

// NotApplied reports whether err says that its call has had no effect. It is a
// violation unless an error is exactly one of ErrNotApplied and ErrUnknown.
func (r *Run) NotApplied(call string, err error) bool {
	no := errors.Is(err, machine.ErrNotApplied)
	if err != nil && no == errors.Is(err, machine.ErrUnknown) {
		r.Failf(APIContract, "the error of %s must be either ErrNotApplied or ErrUnknown: %v", call, err)
	}
	return no
}

// ReadOnly returns the error of a read, which must be an ErrNotApplied.
func (r *Run) ReadOnly(call string, err error) error {
	if err != nil && !errors.Is(err, ErrNoResponse) && !r.NotApplied(call, err) {
		r.Failf(APIContract, "the error of %s must be ErrNotApplied: %v", call, err)
	}
	return err
}

// In calls f in the process of a client, and waits for it. It returns ErrKilled if
// c is nil or ends first.
func (r *Run) In(c *Client, timeout time.Duration, f Call) error {
	if c == nil {
		return ErrKilled
	}
	err, returned := ErrKilled, false
	waiting, done := r.WithTimeout(context.Background(), timeout+RecoveryBound)
	defer done()
	c.Go(func() {
		ctx, cancel := c.WithTimeout(context.Background(), timeout)
		defer cancel()
		err, returned = f(ctx, c), true
		done()
	})
	if r.Await(waiting.Done(), c.Ended); !returned && !c.Killed() {
		r.Fail(OnTime, DeadlinesHold, fmt.Sprintf("a call at %s with a timeout of %v has not returned %v later", c.Name, timeout, RecoveryBound))
	}
	return err
}

// Delegate runs f in the driver's thread, so that a client's task can call other
// nodes. If ctx ends first, f goes on.
func (r *Run) Delegate(ctx context.Context, c *Client, f func() error) error {
	var result error
	done := false
	r.Go(func() { result, done = f(), true })
	for ; !done; c.Sleep(10 * time.Millisecond) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return result
}

// At calls f in the process of a node, and waits for it.
func (r *Run) At(id machine.NodeID, f Call) error {
	if err := r.In(r.Client(id), 10*r.Election()+r.WorkTime, f); err != nil {
		return fmt.Errorf("node %d: %w", id, err)
	}
	return nil
}

// Everywhere calls f at each serving node in turn, and returns the first error.
func (r *Run) Everywhere(f Call) error {
	for _, id := range r.Serving() {
		if err := r.At(id, f); err != nil {
			return err
		}
	}
	return nil
}

// Within retries check until it returns nil, or returns its last error after bound.
func (r *Run) Within(bound time.Duration, check func() error) error {
	for begun := r.Elapsed(); ; r.Sleep(max(50*time.Millisecond, (r.Elapsed()-begun)/20)) {
		if err := check(); err == nil || r.Elapsed()-begun > bound {
			return err
		}
	}
}

// Eventually is Within for a check that must pass. It returns only then.
func (r *Run) Eventually(check func() error) {
	if err := r.Within(r.Patience, check); err != nil {
		r.Failf(Liveness, "after %v without a new fault: %v", r.Patience, err)
		r.Await(nil, nil)
	}
}

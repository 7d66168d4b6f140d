package view

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/rsm/replog"
)

// These are the errors of the same names in package replicated.
var (
	ErrRemoved = errors.New("removed from the cluster")
	ErrWitness = errors.New("replicated: this node is a witness and has no data: use another node")
)

// RemovedError returns the error of a node that was removed.
func RemovedError(id machine.NodeID) error {
	return fmt.Errorf("replicated: node %d was %w; "+
		"to reuse this machine, join with a new node ID and a new data directory", id, ErrRemoved)
}

// Config connects a Tracker to its node.
type Config struct {
	Self machine.NodeID
	// Members are those of the first view. They are needed only for a log with fixed
	// members, whose machine reports none.
	Members []replog.Member
	Life    *lifecycle.Life
	// AwaitServing, unless it is nil, returns when the node may serve calls.
	AwaitServing func(context.Context) error
	// Explain, unless it is nil, adds to an error why no leader is known, if none is.
	Explain func(error) error
}

// Tracker has the current View, and lets goroutines wait for another. It is safe for
// concurrent use.
type Tracker struct {
	rt      *sched.Scheduler
	config  Config
	current atomic.Pointer[View]
}

// NewTracker returns a Tracker that knows no leader.
func NewTracker(rt *sched.Scheduler, c Config) *Tracker {
	first := &View{Self: c.Self, Version: 1, changed: make(chan struct{})}
	first.Members = c.Members
	t := &Tracker{rt: rt, config: c}
	t.current.Store(first)
	return t
}

// Current returns the latest view, which the caller must not modify.
func (t *Tracker) Current() *View { return t.current.Load() }

// Publish replaces the current view, wakes the goroutines that wait for that, and
// returns the copy of v that they see. Only the group's goroutine calls it.
func (t *Tracker) Publish(v View) *View {
	v.changed = make(chan struct{})
	old := t.current.Swap(&v)
	close(old.changed)
	return &v
}

// AwaitServing returns when the node may serve calls.
func (t *Tracker) AwaitServing(ctx context.Context) error {
	if t.config.AwaitServing == nil {
		return nil
	}
	return t.config.AwaitServing(ctx)
}

// Explain adds to the error of a call why no leader is known, if none is.
func (t *Tracker) Explain(err error) error {
	if t.config.Explain == nil {
		return err
	}
	return t.config.Explain(err)
}

// AwaitLeader waits until the node may serve calls and knows a leader, and returns
// that view.
func (t *Tracker) AwaitLeader(ctx context.Context) (*View, error) {
	if err := t.AwaitServing(ctx); err != nil {
		return nil, err
	}
	return t.AwaitLeaderUngated(ctx)
}

// AwaitLeaderUngated waits only for a view that has a leader. It is for the work that
// AwaitServing waits for.
func (t *Tracker) AwaitLeaderUngated(ctx context.Context) (*View, error) {
	for {
		v := t.Current()
		if v.Removed {
			return nil, RemovedError(v.Self)
		}
		if v.Leader != 0 {
			return v, nil
		}
		select {
		case <-sched.Case(t.rt, v.Changed()):
		case <-sched.Case(t.rt, ctx.Done()):
			return nil, t.Explain(ctx.Err())
		case <-sched.Wait(t.rt, t.config.Life.Stopped()):
			return nil, t.config.Life.Err()
		}
	}
}

// AwaitChange waits until v is replaced. It returns false if ctx ends or the node
// stops first.
func (t *Tracker) AwaitChange(ctx context.Context, v *View) bool {
	select {
	case <-sched.Case(t.rt, v.Changed()):
		return true
	case <-sched.Case(t.rt, ctx.Done()):
	case <-sched.Wait(t.rt, t.config.Life.Stopped()):
	}
	return false
}

// Pause waits until it makes sense to retry a request that was refused in v: for a
// moment, or until v is replaced.
func (t *Tracker) Pause(ctx context.Context, v *View) error {
	timer := t.rt.NewTimer(backoff.Pause)
	defer timer.Stop()
	select {
	case <-sched.Case(t.rt, v.Changed()):
	case <-sched.Case(t.rt, timer.C):
	case <-sched.Case(t.rt, ctx.Done()):
		return ctx.Err()
	case <-sched.Wait(t.rt, t.config.Life.Stopped()):
		return t.config.Life.Err()
	}
	return nil
}

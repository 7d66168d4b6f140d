package group

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
)

// A coordinator admits calls, not transactions. So a client that is idle between
// two calls holds no slot, and a participant that is slow or down delays only the
// transactions that need it.

// gate limits the calls in flight to as many as complete with a short queue.
type gate struct {
	rt         *sched.Scheduler
	controller *admission.Controller
}

// gates is the admission control for one participant. Each Enlist passes all. The
// first of a transaction passes first before that, and keeps that slot meanwhile. So
// new transactions are rejected rather than those that have already cost work.
type gates struct {
	first, all gate
	rejected   atomic.Pointer[time.Time] // when a call was last rejected
}

// overloadMemory is how long a participant counts as overloaded after a rejection.
const overloadMemory = time.Second

func (n *Node) newGate() gate {
	controller := admission.New(n.rt, admission.Config{Patient: true})
	controller.Track("a coordinator", n.group.Stopped())
	return gate{n.rt, controller}
}

// do makes a call once it is admitted.
func (g gate) do(ctx context.Context, bytes int, call func() error) error {
	permit, err := g.controller.Enter(ctx, bytes)
	if err != nil {
		return err
	}
	begun := g.rt.Now()
	err = call()
	overdue := errors.Is(ctx.Err(), context.DeadlineExceeded) && g.rt.Since(begun) > admission.WindowSlack
	g.controller.Leave(permit, err == nil || overdue)
	return err
}

// do is gate.do for an Enlist, whose context has a deadline.
func (g *gates) do(ctx context.Context, first bool, bytes int, call func() error) (err error) {
	if first {
		err = g.first.do(g.hurry(ctx), bytes, func() error { return g.all.do(ctx, bytes, call) })
	} else {
		err = g.all.do(ctx, bytes, call)
	}
	if errors.Is(err, admission.ErrOverloaded) {
		g.rejected.Store(new(g.all.rt.Now()))
	}
	return err
}

// hurry reserves half of a transaction's time for its later calls, during an overload.
func (g *gates) hurry(ctx context.Context) context.Context {
	rt := g.all.rt
	if last := g.rejected.Load(); last == nil || rt.Since(*last) > overloadMemory {
		return ctx
	}
	deadline, _ := ctx.Deadline()
	return hurried{ctx, deadline.Add(-rt.Until(deadline) / 2)}
}

// hurried makes admission control plan with an earlier deadline.
type hurried struct {
	context.Context
	deadline time.Time
}

func (h hurried) Deadline() (time.Time, bool) { return h.deadline, true }

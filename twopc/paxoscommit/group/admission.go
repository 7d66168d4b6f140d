package group

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
)

// A coordinator admits calls, not transactions. So a client that is idle between
// two calls holds no slot, and a participant that is slow or down delays no Enlist
// at another one.

const (
	// overloadMemory is how long a participant counts as overloaded after a rejection.
	overloadMemory = time.Second
	// maxSilence is the time without any response after which work may be lost.
	maxSilence = 2 * time.Second
)

// gates is the admission control for one participant. Each Enlist needs a slot of
// calls. The first of a transaction takes a slot of newTxns before that. So new
// transactions are rejected rather than those that have already cost work.
type gates struct {
	rt             *sched.Scheduler
	newTxns, calls *admission.Controller
	// rejected and responded are the times of the last rejection and response.
	rejected, responded atomic.Pointer[time.Time]
}

func (n *Node) newGates() *gates {
	return &gates{rt: n.rt, newTxns: n.newController(), calls: n.newController()}
}

func (n *Node) newController() *admission.Controller {
	controller := admission.New(n.rt, admission.Config{})
	controller.Track("a coordinator", n.group.Stopped())
	return controller
}

// slots is what one Enlist holds at the gates of its participant.
type slots struct {
	gates *gates
	taken []slot
}

type slot struct {
	controller *admission.Controller
	permit     admission.Permit
}

// acquire waits for admission. ctx has a deadline.
func (s *slots) acquire(ctx context.Context, first bool, bytes int) error {
	deadline, _ := ctx.Deadline()
	if first {
		if err := s.take(ctx, s.gates.hurry(deadline), s.gates.newTxns, bytes); err != nil {
			return err
		}
	}
	return s.take(ctx, deadline, s.gates.calls, bytes)
}

func (s *slots) take(ctx context.Context, deadline time.Time, controller *admission.Controller, bytes int) error {
	permit, err := controller.Enter(ctx, deadline, bytes)
	if err == nil {
		s.taken = append(s.taken, slot{controller, permit})
	}
	return err
}

// releaseIfSilent frees the slots early if the participant responds to no call.
// Work is sent only once, so calls that are lost would block it after its return.
func (s *slots) releaseIfSilent() {
	if last := s.gates.responded.Load(); last != nil && s.gates.rt.Since(*last) < maxSilence {
		return
	}
	for _, one := range slices.Backward(s.taken) {
		one.controller.Leave(one.permit, false)
	}
	s.taken = nil
}

// finish frees the slots of a call that has returned err.
func (s *slots) finish(ctx context.Context, err error) {
	expired := err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded)
	for _, one := range slices.Backward(s.taken) {
		if expired {
			one.controller.Expire(one.permit)
		} else {
			one.controller.Leave(one.permit, err == nil)
		}
	}
	if errors.Is(err, admission.ErrOverloaded) {
		s.gates.rejected.Store(new(s.gates.rt.Now()))
	}
}

// hurry reserves half of a transaction's time for its later calls, during an overload.
func (g *gates) hurry(deadline time.Time) time.Time {
	if last := g.rejected.Load(); last == nil || g.rt.Since(*last) > overloadMemory {
		return deadline
	}
	return deadline.Add(-g.rt.Until(deadline) / 2)
}

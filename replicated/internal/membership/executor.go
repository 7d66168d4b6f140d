package membership

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/calls"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/peers"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

var markEditing = sched.NewMark("replicated: a change of the members waits for the leader's loop")

// ExecutorConfig connects an Executor to its node.
type ExecutorConfig struct {
	Life  *lifecycle.Life
	Views *view.Tracker
	Calls *calls.Table
	Peers peers.Host
	Log   replog.Protocol

	// ReadIndex succeeds once a quorum has confirmed the leader.
	ReadIndex func(context.Context) (uint64, error)
	// UpdateView brings Views up to date with the machine.
	UpdateView func(machine.Machine)
	// CatchingUpTo returns the goal of the machine's change while that waits for
	// nodes to catch up, or nil. The leader completes it without another request.
	CatchingUpTo func(machine.Machine) []replog.Member
	// NodeAt returns the ID of the node that runs at an address.
	NodeAt func(ctx context.Context, address string) (machine.NodeID, error)

	// An edit waits for up to QueueTimeout, and then runs for up to RunTimeout. So
	// one that waits for a node does not block the others.
	QueueTimeout, RunTimeout time.Duration
}

// Executor executes edits on the leader, one at a time. It is safe for concurrent use.
type Executor struct {
	rt     *sched.Scheduler
	config ExecutorConfig
	// running has a value while an edit runs.
	running chan struct{}
}

// NewExecutor returns an idle Executor.
func NewExecutor(rt *sched.Scheduler, c ExecutorConfig) *Executor {
	return &Executor{rt: rt, config: c, running: make(chan struct{}, 1)}
}

// Execute makes one attempt at an edit. It replaces a change that still waits for
// nodes to catch up.
func (x *Executor) Execute(ctx context.Context, e message.Edit) rsm.Outcome {
	return x.execute(ctx, request{Edit: e})
}

// ExecuteUnlessChanging is Execute for an edit that must not replace a change in
// progress.
func (x *Executor) ExecuteUnlessChanging(ctx context.Context, e message.Edit) rsm.Outcome {
	return x.execute(ctx, request{Edit: e, yields: true})
}

func (x *Executor) execute(ctx context.Context, r request) rsm.Outcome {
	queued, cancelQueued := x.rt.WithTimeout(ctx, x.config.QueueTimeout)
	defer cancelQueued()
	if err := x.checkWitnesses(queued, r.Members); err != nil {
		return Refusal(err)
	}
	select {
	case sched.Slot(x.rt, x.running) <- struct{}{}:
		defer func() { <-sched.Wait(x.rt, x.running) }()
	case <-sched.Wait(x.rt, queued.Done()):
		return notApplied
	}

	ctx, cancel := x.rt.WithTimeout(ctx, x.config.RunTimeout)
	defer cancel()
	// A deposed leader would use stale members.
	if _, err := x.config.ReadIndex(ctx); err != nil {
		return notApplied
	}
	return x.submit(ctx, r)
}

// checkWitnesses checks that the new witnesses among members are running. A witness
// cannot wait as a learner, so an unreachable one would block later edits.
func (x *Executor) checkWitnesses(ctx context.Context, members []replog.Member) error {
	for _, m := range members {
		_, known := replog.Find(x.config.Views.Current().Members, m.ID)
		if known || m.Kind != replog.Witness {
			continue
		}
		if err := checkAddress(m); err != nil {
			return err
		}
		found, err := x.config.NodeAt(ctx, m.Address)
		if err != nil {
			return err
		}
		if found != m.ID {
			return Invalidf("found node %d at %s, expected node %d", found, m.Address, m.ID)
		}
	}
	return nil
}

// submit plans an edit in the group's goroutine, so that the members cannot change
// between the plan and its request. Then it waits for the outcome.
func (x *Executor) submit(ctx context.Context, r request) rsm.Outcome {
	planned := make(chan rsm.Outcome, 1)
	// earlierGoal gets a value, before planned, if an earlier attempt has begun the
	// same change.
	earlierGoal := make(chan []replog.Member, 1)
	responses := calls.NewFuture()
	id := x.config.Calls.Add(responses)
	defer x.config.Calls.Cancel(id)
	x.config.Calls.Decide(id, func(m machine.Machine) machine.Op {
		x.config.UpdateView(m) // the view lags within a burst of inputs
		p := planner{
			log:        x.config.Log,
			peers:      x.config.Peers,
			view:       x.config.Views.Current(),
			catchingUp: x.config.CatchingUpTo(m),
		}
		op, o := p.plan(r)
		if op == nil && o.Kind == rsm.Unknown {
			earlierGoal <- p.catchingUp
		}
		planned <- o
		return op
	})
	x.rt.Reach(markEditing)

	// Without a request, the plan is the outcome. With one, the plan is Unknown with
	// a reason, and stays the outcome unless the log completes the request in time.
	o := unknown
	for o.Kind == rsm.Unknown {
		select {
		case o = <-sched.Case(x.rt, planned):
			if len(earlierGoal) > 0 {
				return x.awaitGoal(ctx, <-sched.Wait(x.rt, earlierGoal), o)
			}
		case response := <-sched.Case(x.rt, (<-chan calls.Response)(responses)):
			if len(planned) > 0 { // both were ready
				o = <-sched.Wait(x.rt, planned)
			}
			return conclude(r.Verb, o, response)
		case <-sched.Case(x.rt, ctx.Done()):
			return o
		case <-sched.Wait(x.rt, x.config.Life.Stopped()):
			return o
		}
	}
	return o
}

// conclude returns the outcome of an edit whose request the log has responded to.
func conclude(verb message.Verb, planned rsm.Outcome, response calls.Response) rsm.Outcome {
	switch {
	case response.Err != nil:
		return Refusal(response.Err)
	case response.Answer.Outcome != replog.Done:
		return planned
	case verb == message.TransferLeadership:
		return planned // the next attempt confirms that the right node leads
	case planned.Result == correctingAddresses:
		return planned // the next attempt makes the change itself
	}
	return applied
}

// awaitGoal waits for a change that an earlier attempt has begun. It returns pending
// unless the change completes in time.
func (x *Executor) awaitGoal(ctx context.Context, goal []replog.Member, pending rsm.Outcome) rsm.Outcome {
	views := x.config.Views
	v := views.Current()
	for v.Changing {
		if !views.AwaitChange(ctx, v) {
			return pending
		}
		v = views.Current()
	}
	if !slices.Equal(v.Members, goal) {
		return pending
	}
	return applied
}

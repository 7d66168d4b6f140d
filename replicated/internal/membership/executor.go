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
	// Notify sends a notification to another node. Delivery is not guaranteed.
	Notify func(to machine.NodeID, m message.Notification)
	// SuspendWork is leadership.Work.Suspend, for as long as a change of leader takes.
	SuspendWork func(term uint64) <-chan struct{}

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

	learners *learners
	waiting  waitingSlot
	// resigning has the edit that waits for the work of this leader.
	resigning resignation
}

// NewExecutor returns an idle Executor.
func NewExecutor(rt *sched.Scheduler, c ExecutorConfig) *Executor {
	return &Executor{
		rt:       rt,
		config:   c,
		running:  make(chan struct{}, 1),
		learners: &learners{rt: rt, config: c, records: map[machine.NodeID]progress{}},
	}
}

// Receive takes the report of a learner. It does not block.
func (x *Executor) Receive(from machine.NodeID, report message.AppliedReport) {
	x.learners.receive(from, report)
}

// Execute makes one attempt at an edit. It replaces a change that still waits for
// nodes to catch up.
func (x *Executor) Execute(ctx context.Context, e message.Edit) rsm.Outcome {
	if e.Version == 0 { // the first attempt of a call
		x.learners.beginCall(e.Members)
	}
	return x.execute(ctx, request{Edit: e})
}

// ExecuteUnlessChanging is Execute for an edit that must not replace a change in
// progress. Its caller makes no second attempt, and the leader does not resume it.
func (x *Executor) ExecuteUnlessChanging(ctx context.Context, e message.Edit) rsm.Outcome {
	r := request{Edit: e, yields: true}
	o := x.execute(ctx, r)
	if o == learnersEligible {
		return x.execute(ctx, r)
	}
	return o
}

func (x *Executor) execute(ctx context.Context, r request) rsm.Outcome {
	// The wait for learners comes after the edit's turn, so that it delays no other edit.
	o, waiting := x.takeTurn(ctx, r)
	if waiting != nil {
		return x.awaitLearners(ctx, waiting)
	}
	if o == workRuns {
		x.awaitResignation(ctx)
	}
	return o
}

// awaitLearners waits for the learners of an edit, for up to RunTimeout.
func (x *Executor) awaitLearners(ctx context.Context, w *waitingEdit) rsm.Outcome {
	ctx, cancel := x.rt.WithTimeout(ctx, x.config.RunTimeout)
	defer cancel()
	if x.learners.await(ctx, w.learners) {
		return learnersEligible
	}
	o := x.learners.outcome(w.learners)
	if isCannotApply(o) {
		x.waiting.drop(w)
	}
	return o
}

// takeTurn runs an edit once no other one does. It returns the edit as a waitingEdit if it
// must wait for learners.
func (x *Executor) takeTurn(ctx context.Context, r request) (rsm.Outcome, *waitingEdit) {
	queued, cancelQueued := x.rt.WithTimeout(ctx, x.config.QueueTimeout)
	defer cancelQueued()
	if err := x.checkWitnesses(queued, r.Members); err != nil {
		return Refusal(err), nil
	}
	select {
	case sched.Slot(x.rt, x.running) <- struct{}{}:
		defer func() { <-sched.Wait(x.rt, x.running) }()
	case <-sched.Wait(x.rt, queued.Done()):
		return notApplied, nil
	}

	ctx, cancel := x.rt.WithTimeout(ctx, x.config.RunTimeout)
	defer cancel()
	// A deposed leader would use stale members.
	committed, err := x.config.ReadIndex(ctx)
	if err != nil {
		return notApplied, nil
	}
	return x.submit(ctx, r, committed)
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

// decision is the plan for an edit, apart from its request.
type decision struct {
	outcome rsm.Outcome
	// earlierGoal is set if an earlier attempt has begun the same change.
	earlierGoal []replog.Member
	// waiting is set if the edit must wait for learners.
	waiting *waitingEdit
}

// submit plans an edit in the group's goroutine, so that the members cannot change
// between the plan and its request. Then it waits for the outcome.
func (x *Executor) submit(ctx context.Context, r request, committed uint64) (rsm.Outcome, *waitingEdit) {
	planned := make(chan decision, 1)
	responses := calls.NewFuture()
	id := x.config.Calls.Add(responses)
	defer x.config.Calls.Cancel(id)
	x.config.Calls.Decide(id, func(m machine.Machine) machine.Op {
		op, d := x.decide(m, r, committed)
		planned <- d
		return op
	})
	x.rt.Reach(markEditing)

	// Without a request, the plan is the outcome. With one, the plan is Unknown with
	// a reason, and stays the outcome unless the log completes the request in time.
	d := decision{outcome: unknown}
	for d.outcome.Kind == rsm.Unknown && d.waiting == nil && d.outcome != workRuns {
		select {
		case d = <-sched.Case(x.rt, planned):
			if d.earlierGoal != nil {
				return x.awaitGoal(ctx, d.earlierGoal, d.outcome), nil
			}
		case response := <-sched.Case(x.rt, (<-chan calls.Response)(responses)):
			if len(planned) > 0 { // both were ready
				d = <-sched.Wait(x.rt, planned)
			}
			return conclude(r.Verb, d.outcome, response), nil
		case <-sched.Case(x.rt, ctx.Done()):
			return d.outcome, nil
		case <-sched.Wait(x.rt, x.config.Life.Stopped()):
			return d.outcome, nil
		}
	}
	return d.outcome, d.waiting
}

// decide plans an edit, and makes it the waiting one if it needs learners that are not
// eligible. It runs in the group's goroutine.
func (x *Executor) decide(m machine.Machine, r request, committed uint64) (machine.Op, decision) {
	x.config.UpdateView(m) // the view lags within a burst of inputs
	if w := r.resumes; w != nil && (w != x.waiting.get() || !x.isCurrent(w)) {
		return nil, decision{outcome: notApplied}
	}
	if r.resigns != nil && !x.resigning.holds(r.resigns) {
		return nil, decision{outcome: notApplied}
	}
	p := planner{
		log:        x.config.Log,
		peers:      x.config.Peers,
		view:       x.config.Views.Current(),
		catchingUp: x.config.CatchingUpTo(m),
		waiting:    x.Waiting(),
		standingOf: x.learners.standingOf,
		check:      m.(replog.Node).Check,
	}
	op, o := p.plan(r)
	if op != nil && p.deposes(r, o) {
		if idle := x.config.SuspendWork(p.view.Term); idle != nil {
			if r.changesMembers() && !r.yields {
				x.setWaiting(nil)
			}
			x.resignWhen(idle, r, p.view.Term)
			return nil, decision{outcome: workRuns}
		}
	}

	d := decision{outcome: o}
	switch {
	case o == learnersBehind:
		d.waiting = &waitingEdit{edit: r.Edit, learners: p.promotedBy(r.Edit), term: p.view.Term}
		x.learners.setTargets(d.waiting.learners, p.view, committed)
	case op == nil && o.Kind == rsm.Unknown:
		d.earlierGoal = p.catchingUp
	}
	// Even an edit that changes nothing replaces the waiting one: that is how Demote
	// cancels a promotion.
	accepted := o.Kind == rsm.Applied || o.Kind == rsm.Unknown
	if accepted && r.changesMembers() && !r.yields {
		x.setWaiting(d.waiting)
	}
	if accepted && r.Verb != message.ListMembers && !r.yields {
		x.resigning.cancel()
	}
	return op, d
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
	case planned.Result == correctingAddresses, planned.Result == addingLearners:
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

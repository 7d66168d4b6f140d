package group

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/syncmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// begin waits for the earlier calls.
func (r *Register[T]) begin(ctx context.Context) error {
	r.app.arbiter.beginCall()
	begun := r.app.rt.Now()
	permit, err := r.calls.Enter(ctx, deadline.Of(ctx), 0)
	if err != nil {
		r.app.arbiter.endCall(false)
		err = fmt.Errorf("group: wait for other requests: %w", outcome.NotApplied(err))
		if overdue := r.updates.Overdue(); overdue != nil {
			err = fmt.Errorf("%w: %w", err, overdue)
		}
		r.host.Observe(begun, false, err)
		return err
	}
	r.permit = permit
	return nil
}

// end ends a call. One that was cut short says nothing about the time of a call.
func (r *Register[T]) end(ctx context.Context) {
	r.app.arbiter.endCall(true)
	r.calls.Leave(r.permit, ctx.Err() == nil)
}

// ask makes a request and waits for its response. An error is ErrUnknown if the
// request may still change the register, and machine.ErrNotApplied otherwise.
//
// The machine serves one request at a time, which is the runner's limit. So a
// request waits for an earlier one whose caller has given up. That is why a Read
// settles an Update of the same node that has returned ErrUnknown.
func (r *Register[T]) ask(ctx context.Context, op machine.Op) (machine.Result, error) {
	reads := op == register.Read{} || op == register.Change{} || op == register.Move{}
	result, err := r.app.request(ctx, host.Request{Op: op, ReadOnly: reads})
	refused, _ := errors.AsType[host.RefusedError](err)
	switch {
	case result == register.Deleted{}:
		err = outcome.NotApplied(ErrDeleted)
	case result == register.Elsewhere{}:
		err = outcome.NotApplied(ErrElsewhere)
	case unusable(refused.Reason) != nil:
		err = outcome.NotApplied(unusable(refused.Reason))
	case err == nil || refused.Reason != nil: // names op already
		return result, err
	case ctx.Err() != nil && !errors.Is(err, ctx.Err()): // it has only the cause
		err = fmt.Errorf("%w: %w", err, ctx.Err())
	}
	return nil, fmt.Errorf("group: %.200v: %w", op, err)
}

// application is the Register as its host sees it.
type application struct {
	*host.Runner
	rt      *sched.Scheduler
	surveys syncmap.Map // the channels of those that wait for reports
	arbiter *arbiter

	id    machine.NodeID
	host  *host.Host
	group *host.Group

	// These belong to the goroutine of the group.
	epoch      uint64 // and membership: what the host was told of
	membership register.Membership
	removed    chan struct{} // if not nil, it is closed when nothing is stored
	durable    chan struct{} // if not nil, it is closed when all records are durable
	nodes      quorum.System
	values     values
	tidying    bool // a sweep of values is planned
}

func newApplication(h *host.Host, g *host.Group, retry time.Duration) *application {
	a := &application{Runner: host.NewRunner(g, 1), rt: sched.Of(h), id: h.Identity().Node, host: h, group: g}
	a.arbiter = &arbiter{rt: a.rt, host: h, group: g, turns: turns{own: claim{node: a.id}, limit: retry}}
	a.values.remember(g.Storage().(*paxos.AcceptorStorage).Vote().Value, false)
	return a
}

// request is Runner.Do in this node's turn.
func (a *application) request(ctx context.Context, q host.Request) (machine.Result, error) {
	_, writes := q.Op.(register.Write)
	_, joins := q.Op.(paxos.Join)
	begun := a.rt.Now()
	if err := a.arbiter.beginRequest(ctx, !writes && !joins); err != nil {
		err = fmt.Errorf("wait for other requests: %w", outcome.NotApplied(err))
		a.host.Observe(begun, q.ReadOnly, err)
		return nil, err
	}
	submitted := false
	q.Done = func(machine.Result, error) { submitted = true }
	result, err := a.Do(ctx, q)
	if !submitted {
		a.arbiter.endRequest(false)
	}
	return result, err
}

// Reply implements host.Application.
func (a *application) Reply(id machine.RequestID, result machine.Result) {
	a.arbiter.endRequest(true)
	a.Runner.Reply(id, result)
}

// Refused implements host.Application.
func (a *application) Refused(id machine.RequestID, op machine.Op, m machine.Machine) {
	a.arbiter.endRequest(false)
	a.Runner.Refused(id, op, m)
}

// Stepped implements host.Application.
func (a *application) Stepped(m machine.Machine) {
	n := m.(*register.Node)
	if n.Epoch() != a.epoch || n.Membership() != a.membership {
		a.connect(n)
	}
	a.nodes = n.Nodes()
	a.arbiter.setNodes(a.nodes)
	a.tidyValues(n)
	if a.removed != nil && !n.Stores() {
		close(a.removed)
		a.removed = nil
	}
	if a.durable != nil && n.Durable() {
		close(a.durable)
		a.durable = nil
	}
}

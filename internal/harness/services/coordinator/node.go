// Package coordinator describes package twopc/coordinator with a replicated log to
// the drivers, for Tenet's own tests. It checks that transactions are atomic, that
// results are true, and that no branch stays prepared.
//
// All nodes share the databases, which are part of the workload. A node gets their
// responses through its events, so it cannot be a real process.
//
// Results must also be true across a restore, and foreign branches must be left
// untouched.
package coordinator

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/operator"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/assumed"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

// Description is the coordinator, with a client in each node.
var Description = &service.Description{
	Name:     "coordinator",
	Settings: []service.Setting{operator.Think, service.Choice("remote-clients", "0")},
	OnLog:    true, Named: true, Membership: service.Agreed, Start: start,
	Repair:   func(p *service.Process) error { return replicated.Repair(p.Config) },
	Mistakes: []func(*service.Process){func(p *service.Process) { p.Config.Application = "other" }},
	New:      func(r *service.Run) *service.Workload { return newWorkload(r).hooks() },
	API:      []any{(*coordinator.Coordinator)(nil), (*coordinator.Tx)(nil)},
	Uncalled: map[string]string{
		"Coordinator.Close":   "it is Shutdown without the wait",
		"Coordinator.Handler": "it is InDoubt and Resolve over HTTP",
	},
}

// System is the coordinator in the simulator.
var System = &sim.System{
	Name: Description.Name, Description: Description,
	Marks: cluster.Marks(), Settings: append(slices.Clone(cluster.Settings), cluster.Operator), Faults: cluster.Faults,
	New: func(world *sim.World) sim.Service { return simulate(world, *Description) },
}

func simulate(world *sim.World, d service.Description) sim.Service {
	var w *workload
	d.New = func(r *service.Run) *service.Workload {
		w = newWorkload(r)
		return w.hooks()
	}
	described := world.Describe(&d)
	return cluster.Of(described, cluster.Application{Groups: 1, Backup: w.beforeBackup, Recovered: w.rewind}).Service()
}

var databases = []string{"a", "b", "c"}

type node struct {
	*coordinator.Coordinator
	process *service.Process
	cpu     chan struct{} // the bottleneck of an overload
	truth   truth
}

func start(p *service.Process) (service.Node, error) { return startWith(resource{process: p}) }

// startWith gives each database a copy of r.
func startWith(r resource) (service.Node, error) {
	p := r.process
	r.truth = truth{tap.ListenerOf(p.Config.Folder, 1)}
	resources := map[string]coordinator.Resource{}
	for _, name := range databases {
		r.name = name
		resources[name] = r
	}
	ctx, cancel := p.Starting()
	defer cancel()
	c, err := coordinator.Open(ctx, coordinator.Config{Resources: resources, Replicated: new(service.NodeConfig(p.Config)), Logger: p.Config.Logger})
	if err != nil {
		return nil, err
	}
	return &node{c, p, make(chan struct{}, 1), r.truth}, nil
}

func (n *node) Groups() []*replicated.Node { return []*replicated.Node{n.Node()} }

func (n *node) Health(ctx context.Context) error { return service.Healthy(n.Coordinator.Health(ctx)) }

// plan describes a transaction.
type plan struct {
	Databases []string
	// Faulty makes the databases slow and unreliable. With Fail, the function fails.
	Faulty, Fail bool
	// EmptyFirst means that the first branch has no changes.
	EmptyFirst bool
}

// begun is the event of a transaction that has enlisted its branches.
type begun struct {
	plan
	id       string
	branches []string
}

// run returns the ID of the transaction, if it has enlisted its branches.
var run = service.NewOp("coordinator.Run", func(ctx context.Context, n *node, p plan) (id string, err error) {
	err = n.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
		sched.Acquire(n.process.Scheduler, n.cpu)
		n.process.Compute()
		<-sched.Wait(n.process.Scheduler, n.cpu)
		event := begun{plan: p, id: tx.ID()}
		for _, name := range p.Databases {
			branch, err := tx.Branch(name)
			if err != nil {
				return err
			}
			event.branches = append(event.branches, branch)
		}
		n.process.Report(event)
		n.truth.note(assumed.Enlisted{Txn: event.id, Branches: event.branches, Resources: p.Databases})
		if id = tx.ID(); p.Fail {
			return errors.New("the function fails")
		}
		return nil
	})
	return id, err
})

// request is the event of a call to a database. The workload fills in the response.
type request struct {
	database, branch string
	to               state // or "" for Recover

	prepared []string
	delay    time.Duration
	err      error
	// readOnly means that the response is of a former primary.
	readOnly bool
}

// emptiness is the event of a call of Unchanged.
type emptiness struct {
	branch string
	empty  bool
}

var (
	errDatabase = errors.New("no response from the database")
	errReadOnly = errors.New("the server is read-only")
)

// truth tells the simulator's checks of the proofs what the client and the databases
// have done. Other drivers have no listener.
type truth struct{ listener tap.Listener }

func (t truth) note(event any) {
	if t.listener != nil {
		t.listener.Note(event)
	}
}

type resource struct {
	process *service.Process
	truth   truth
	name    string
	// trustsAnyServer is an injected bug, which shows that the switchovers matter.
	trustsAnyServer bool
}

func (r resource) call(ctx context.Context, branch string, to state) *request {
	q := &request{database: r.name, branch: branch, to: to, err: errDatabase}
	r.process.Report(q)
	// As in sqltx, only the primary's response counts.
	isRefused := q.readOnly && !r.trustsAnyServer
	if to == "" && !isRefused {
		r.truth.note(assumed.Scanned{Branches: q.prepared})
	}
	if q.delay > 0 {
		delayed, cancel := r.process.WithTimeout(ctx, q.delay)
		defer cancel()
		<-sched.Wait(r.process.Scheduler, delayed.Done())
		q.err = errors.Join(q.err, ctx.Err())
	}
	if isRefused {
		q.err = errReadOnly
	}
	return q
}

func (r resource) Prepare(ctx context.Context, id string) error {
	r.truth.note(assumed.Preparing{Branch: id})
	err := r.call(ctx, id, prepared).err
	if err == nil {
		r.truth.note(assumed.Prepared{Branch: id})
	}
	return err
}

func (r resource) Commit(ctx context.Context, id string) error {
	err := r.call(ctx, id, committed).err
	switch {
	case err == nil:
		r.truth.note(assumed.Committed{Branch: id})
	case errors.Is(err, coordinator.ErrBranchLost):
		r.truth.note(assumed.Lost{Branch: id})
	}
	return err
}

func (r resource) Abort(ctx context.Context, id string) error { return r.call(ctx, id, aborted).err }

func (r resource) Unchanged(_ context.Context, id string) bool {
	q := &emptiness{branch: id}
	r.process.Report(q)
	if q.empty {
		r.truth.note(assumed.Unchanged{Branch: id})
	}
	return q.empty
}

func (r resource) Recover(ctx context.Context) ([]string, error) {
	q := r.call(ctx, "", "")
	return q.prepared, q.err
}

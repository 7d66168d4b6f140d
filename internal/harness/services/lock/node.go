// Package lock describes package lock/client to the drivers, for Tenet's own
// tests. It checks mutual exclusion, that locks are granted in order and with
// growing fencing tokens, and that they end neither early nor late. A model checks
// each command of the log, and in the simulator an audit checks those of each client.
//
// So no request may be leaked, and a dead holder's lock must be taken over.
package lock

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/operator"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/longpoll"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// Description is the lock service, with clients inside and outside the nodes.
var Description = &service.Description{
	Name: "lock",
	Settings: []service.Setting{
		operator.Think,
		service.Tuning("ttl", "2s 2s 4s 10s"),
		service.Tuning("drift-margin", "0 0 0 20"), // the least Config.Drift, in percent
		service.Choice("wrong-clock", "off on"),
	},
	OnLog: true, Named: true, Membership: service.Agreed, Start: start, Dial: dial,
	Repair: func(p *service.Process) error { return replicated.Repair(p.Config) },
	Mistakes: []func(*service.Process){
		func(p *service.Process) { p.Config.Application = "other" },
		func(p *service.Process) {
			p.Config.Limits = replicated.DefaultLimits
			p.Config.Limits.Sessions++
		},
	},
	New:    func(r *service.Run) *service.Workload { return newWorkload(r).hooks() },
	Errors: []error{client.ErrBusy, client.ErrClosed, client.ErrExpired, client.ErrLost, client.ErrReleased},
	Events: []any{applied{}},
	API:    []any{(*client.Locks)(nil), (*client.Held)(nil), (*lock.Guard)(nil)},
	Uncalled: map[string]string{
		"Guard.Do": "it is DoContext without the context through which a simulation passes its scheduler",
	},
}

// System is the lock service in the simulator.
var System = &sim.System{
	Name: Description.Name, Description: Description,
	Marks: cluster.Marks("lock"), Settings: append(slices.Clone(cluster.Settings), cluster.Operator), Faults: cluster.Faults, New: simulate,
}

func simulate(world *sim.World) sim.Service {
	var w *workload
	d := *Description
	d.New = func(r *service.Run) *service.Workload {
		w = newWorkload(r)
		return w.hooks()
	}
	s := cluster.Of(world.Describe(&d), cluster.Application{Groups: 1, Backup: w.beforeBackup}).Service()
	checkNodes := s.Check
	s.Check = func() {
		w.check() // while the sessions of the last operations are open
		checkNodes()
		w.finish()
	}
	return s
}

type node struct {
	*replicated.Node
	*program
}

func start(p *service.Process) (service.Node, error) {
	table := observedTable{client.NewService(), p}
	// The locks of the archive need not outlast a restore.
	table.LongestTTL = archiveTTL
	table.ShortenDelay(private.Key{}, cmp.Or(p.Settings.Duration("ttl"), defaultTTL))
	longpoll.Adopt(table)
	ctx, cancel := p.Starting()
	defer cancel()
	n, err := replicated.Start(ctx, table, service.NodeConfig(p.Config))
	if err != nil {
		return nil, err
	}
	table.At(timing.NewNode(p, n, table.Time)) // the first node gets the tick commands
	return node{n, newProgram(p, table.At(n))}, nil
}

func (n node) Groups() []*replicated.Node       { return []*replicated.Node{n.Node} }
func (n node) Health(ctx context.Context) error { return service.LogHealth(ctx, n.Node) }

func (n node) Shutdown(ctx context.Context) error {
	_ = n.closeClients(ctx) // it needs a quorum: the contract checks that the locks are free if there is one
	return n.Node.Shutdown(ctx)
}

// remote is a program outside the cluster.
type remote struct {
	operator.Connection
	*program
}

func dial(ctx context.Context, p *service.Process) (service.Remote, error) {
	conn, err := operator.Dial(ctx, p)
	if err != nil {
		return nil, err
	}
	return remote{conn, newProgram(p, conn.Client)}, nil
}

func (r remote) Close() error { return errors.Join(r.closeClients(canceled()), r.Client.Close()) }

// canceled returns a context with which Unlock and Close try for 2 s.
func canceled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

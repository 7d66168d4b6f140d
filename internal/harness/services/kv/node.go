// Package kv describes the key-value store to the drivers, for Tenet's own tests:
// package kv/client, with the typed API and kv/discovery. The tests of kv/server
// run the same workload.
//
// Each replica reports the commands that it applies, and the checker executes them
// in a model of its own. That log is the witness of linearizability:
//
//   - All replicas apply the same commands, with the model's results and states.
//   - A call is applied at most once, before it returns, or never if it was refused.
//   - A read has a state that is not older than any response before the read.
//   - Watches and followers get the model's revisions, and in the end all of them.
//
// The checks also cover leases and snapshots.
package kv

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/operator"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

// Description is the key-value store.
var Description = &service.Description{
	Name: "kv", OnLog: true, Named: true, Membership: service.Agreed,
	Settings: []service.Setting{operator.Think},
	Start:    start, Dial: dial, Repair: func(p *service.Process) error { return replicated.Repair(p.Config) },
	Mistakes: []func(*service.Process){func(p *service.Process) {
		p.Config.Limits = replicated.DefaultLimits
		p.Config.Limits.Sessions++
	}},
	New:    func(r *service.Run) *service.Workload { return newWorkload(r).hooks() },
	Errors: append([]error{kv.ErrTwice}, refusals[kv.Compacted:]...),
	Events: []any{applying{}, applied{}, renumbering{}, wrongSnapshot{}},
	API: []any{
		(*client.Store)(nil), (*client.Lease)(nil), (*discovery.Registration)(nil),
		(*kv.Map[balance.Backend])(nil), (*kv.Ref[balance.Backend])(nil),
	},
	Uncalled: map[string]string{
		"Map.In":            "this store runs no transaction functions",
		"Map.Merging":       "strong keys have no concurrent values",
		"Map.LastWriteWins": "strong keys have no concurrent values",
	},
}

// System is the key-value store in the simulator.
var System = &sim.System{
	Name: "kv", Description: Description, Marks: cluster.Marks(), Faults: cluster.Faults, New: simulate,
	Settings: append(slices.Clone(cluster.Settings), cluster.Operator),
}

func simulate(world *sim.World) sim.Service {
	var w *workload
	d := *Description
	d.New = func(r *service.Run) *service.Workload {
		w = newWorkload(r)
		return w.hooks()
	}
	described := world.Describe(&d)
	s := cluster.Of(described, cluster.Application{Groups: 1, Backup: w.beforeBackup}).Service()
	checkCluster := s.Check
	s.Check = func() {
		checkCluster()
		described.Workload.Check()
	}
	s.Finish = described.Workload.Finish
	return s
}

// Store is how a client calls the service. A *client.Store is one.
type Store interface {
	kv.Store
	client.Lessor
	Lease(ctx context.Context, ttl time.Duration) (*client.Lease, error)
}

// Node is what Description.Start returns.
type Node struct {
	service.Node
	Store
	Service *client.Service
	Log     *replicated.Node
}

// Groups implements cluster.Grouped.
func (n Node) Groups() []*replicated.Node { return []*replicated.Node{n.Log} }

// DoBatch is that of the log.
func (n Node) DoBatch(ctx context.Context, commands []string) []replicated.Result[string] {
	return n.Log.DoBatch(ctx, commands)
}

// Scheduler is for package discovery.
func (n Node) Scheduler() *sched.Scheduler { return n.Log.Scheduler() }

func start(p *service.Process) (service.Node, error) {
	s := client.NewService()
	ctx, cancel := p.Starting()
	defer cancel()
	n, err := replicated.Start(ctx, reporter{s, p, &Commands{Process: p}}, service.NodeConfig(p.Config))
	if err != nil {
		return nil, err
	}
	ticking := timing.NewNode(p, n, func() (tick uint64, leases int) {
		s.View(func(state *kv.State) { tick, leases = state.Time() })
		return tick, leases
	})
	return Node{Node: running{n}, Store: client.New(s.At(ticking)), Service: s, Log: n}, nil
}

type running struct{ *replicated.Node }

func (n running) Health(ctx context.Context) error { return service.LogHealth(ctx, n.Node) }

type remote struct {
	Store
	operator.Connection
}

func dial(ctx context.Context, p *service.Process) (service.Remote, error) {
	conn, err := operator.Dial(ctx, p)
	if err != nil {
		return nil, err
	}
	return remote{client.New(conn), conn}, nil
}

// The events. A change is reported before it is made, since a client in the same
// process can see it at once.
type (
	applying struct {
		Place   place
		Command string
		Rules   kv.Rules
	}
	applied struct {
		Place  place
		Result string
	}
	renumbering struct {
		Origin string
		Now    time.Time
	}
)

// place is where a command is in the log. Part counts the commands before it in a
// shared entry.
type place struct {
	Index uint64
	Part  int
}

func (p place) after(o place) bool {
	return p.Index > o.Index || p.Index == o.Index && p.Part > o.Part
}

func (p place) String() string {
	if p.Part == 0 {
		return fmt.Sprint("index ", p.Index)
	}
	return fmt.Sprintf("part %d of index %d", p.Part, p.Index)
}

// Commands reports the commands of one replica.
type Commands struct {
	Process *service.Process
	last    place
}

// Report reports that the replica is about to apply a command.
func (c *Commands) Report(index uint64, command string, rules kv.Rules) {
	if index == c.last.Index {
		c.last.Part++
	} else {
		c.last = place{Index: index}
	}
	c.Process.Report(applying{c.last, command, rules})
}

// ReportResult reports the result of the last command.
func (c *Commands) ReportResult(result string) { c.Process.Report(applied{c.last, result}) }

// ReportRenumber reports that a replica is about to call Renumber.
func ReportRenumber(p *service.Process, origin string, now time.Time) {
	p.Report(renumbering{origin, now})
}

type reporter struct {
	*client.Service
	p        *service.Process
	commands *Commands
}

func (r reporter) Apply(index uint64, command string) string {
	r.p.Compute()
	r.commands.Report(index, command, kv.Rules{})
	checkSnapshot := r.probeSnapshot(command)
	result := r.Service.Apply(index, command)
	checkSnapshot()
	r.commands.ReportResult(result)
	return result
}

func (r reporter) Renumber(origin string, now time.Time) {
	ReportRenumber(r.p, origin, now)
	r.Service.Renumber(origin, now)
}

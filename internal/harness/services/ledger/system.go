// Package ledger simulates any state machine on package replicated, for Tenet's
// own tests. It checks linearizability, exactly-once execution, that "not
// applied" is true, that replicas are equal, and the application's determinism,
// snapshots and invariant.
package ledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// App is an application with its workload. See replicatedtest.Simulation.
type App struct {
	New       func() rsm.StateMachine
	Command   func(*rand.Rand) string
	Invariant func(rsm.StateMachine) error
	State     func(rsm.StateMachine) string
}

// hash returns a hash of the state.
func (a *App) hash(app rsm.StateMachine) uint64 {
	h := fnv.New64a()
	if a.State != nil {
		_, _ = io.WriteString(h, a.State(app))
		return h.Sum64()
	}
	snapshot := app.Snapshot()
	if snapshot == nil {
		panic("the application's Snapshot returns nil, expected an io.WriterTo")
	}
	_, err := snapshot.WriteTo(h)
	if err := errors.Join(err, release(snapshot)); err != nil {
		panic(fmt.Sprintf("the result of the application's Snapshot cannot be written to memory: %v", err))
	}
	return h.Sum64()
}

// Apply applies one command to an application of any kind, and commits it.
func Apply(app rsm.StateMachine, index uint64, command string) string {
	batcher, ok := app.(rsm.Batcher)
	if !ok {
		return app.Apply(index, command)
	}
	batch := []rsm.Call{{Index: index, Command: command}}
	err := batcher.ApplyBatch(batch)
	if p, ok := app.(rsm.Persistent); ok && err == nil {
		err = p.Commit(nil)
	}
	if err != nil {
		panic(fmt.Sprintf("the application fails on the command %.60q: %v", command, err))
	}
	return batch[0].Result
}

// System returns the system that runs an application.
func System(name string, app App) *sim.System {
	return &sim.System{
		Name:  name,
		Marks: cluster.Marks("application"),
		Settings: append(slices.Clone(cluster.Settings), sim.Choice("groups", "1 1 1 1 1 3"),
			sim.Choice("lead", "off off on"), sim.Choice("replace-dead", "0s 0s 0s 0s 500ms 3s"),
			sim.Choice("large", "off off off on"), sim.Choice("load", "none none none none none overload slow-follower slow-link")),
		Faults: append(slices.Clone(cluster.Faults), "slow-apply", "panic", "large-commands"),
		New:    func(w *sim.World) sim.Service { return newRun(w, &app, false) },
	}
}

// run is the state of one run.
type run struct {
	w        *sim.World
	cluster  *cluster.Cluster
	ledgers  []*ledger // by group
	healths  map[machine.NodeID]*health
	onDisk   bool // see OnDisk
	commands int
	largest  int // command, in bytes
	large    int // faults in progress
	// cancels end calls when another one in their process returns, as in an errgroup.
	cancels map[*sim.Process][]context.CancelFunc
}

func newRun(w *sim.World, app *App, onDisk bool) sim.Service {
	r := &run{w: w, onDisk: onDisk, healths: map[machine.NodeID]*health{}, cancels: map[*sim.Process][]context.CancelFunc{}}
	for range w.Int("groups") {
		r.ledgers = append(r.ledgers, newLedger(w, app))
	}
	r.cluster = cluster.New(w, cluster.Application{
		Groups: len(r.ledgers), Serve: r.serve, Remote: r.remote, Read: func(n *cluster.Node) { r.chaseAt(n, 0) },
		New: func(p *sim.Process, group int) rsm.StateMachine {
			return r.store(&replica{l: r.ledgers[group], p: p, app: app.New(), health: r.healthOf(p.Machine.ID), restoredAt: -1, version: r.versionOf(p.Machine)}, group)
		},
		Backup: func() func(uint64) {
			floor := r.ledgers[0].floor
			return func(index uint64) { r.ledgers[0].rollBack(index, floor) }
		},
		Recovered: func(index uint64) { r.ledgers[0].recover(max(index, r.inDatabase()), r.commands) },
		Configure: func(c *replicated.Config) {
			if onDisk {
				c.CommitDelay = w.Duration("commit-delay")
			}
		},
		ReplaceDead: w.Duration("replace-dead"),
	})
	s := r.cluster.Service()
	checkCluster := s.Check
	s.Check = func() {
		checkCluster()
		r.checkLead()
		r.checkSnapshotsGoOn()
		r.check()
		if onDisk {
			w.Eventually(func() error {
				return r.cluster.At(r.cluster.Replicas()[0], func(ctx context.Context, n *cluster.Node) error { return r.verify(ctx, n, 0) })
			})
		}
		if r.load() {
			r.check()
		}
	}
	s.Faults["panic"], s.Faults["apply-error"] = r.panicInApply, r.failInApply
	s.Faults["upgrade"] = r.upgrade
	s.Faults["diverge"] = r.cluster.Diverge(r.diverge)
	s.Faults["slow-apply"] = func(f sim.Fault, m *sim.Machine) bool {
		more, hit := time.Millisecond<<f.Rand().IntN(12), sim.Claim(&r.healthOf(m.ID).applied)
		r.healthOf(m.ID).slowness += more
		w.Sleep(f.For)
		r.healthOf(m.ID).slowness -= more
		return hit()
	}
	s.Faults["large-commands"] = func(f sim.Fault, _ *sim.Machine) bool {
		before := r.commands
		r.large++
		w.Sleep(f.For)
		r.large--
		return r.commands > before
	}
	return s
}

func (r *run) healthOf(id machine.NodeID) *health {
	if r.healths[id] == nil {
		r.healths[id] = &health{}
	}
	return r.healths[id]
}

// panicInApply lets one call of Apply panic. The node must stop, and name the index.
func (r *run) panicInApply(f sim.Fault, m *sim.Machine) bool {
	h, n := r.healthOf(m.ID), r.cluster.Node(m.ID)
	if n == nil || h.panics {
		return false
	}
	defer m.Excuse()()
	before := len(h.panicked)
	h.panics = true
	for end := r.w.Elapsed() + f.For; h.panics && r.w.Elapsed() < end; {
		r.w.Sleep(10 * time.Millisecond)
	}
	h.panics = false
	for len(h.panicked) > before && !h.victim.Killed() {
		r.w.Sleep(10 * time.Millisecond)
	}
	if e, ok := errors.AsType[*replicated.PanicError](n.Groups[0].Err()); ok && !slices.ContainsFunc(h.panicked, func(index uint64) bool {
		return index == e.Index || r.onDisk && index > e.Index // the first of a batch
	}) {
		r.w.Failf(contract, "Apply panics at the log indexes %v, but %s reports %d", h.panicked, n.Name, e.Index)
	}
	return len(h.panicked) > before
}

// serve starts the clients that call a node directly.
func (r *run) serve(n *cluster.Node) {
	r.lead(n)
	n.Work(func(ctx context.Context) error {
		group := n.Rand().IntN(len(r.ledgers))
		if n.Rand().IntN(2) == 0 {
			return r.do(ctx, n.Process, group, r.doOf(n.Process, group, n.Groups[group]))
		}
		err := r.readAt(ctx, n, group)
		if errors.Is(err, replicated.ErrWitness) {
			return r.do(ctx, n.Process, group, n.Groups[group].Do)
		}
		return err
	})
}

func (r *run) readAt(ctx context.Context, n *cluster.Node, group int) error {
	return r.read(n.Process, group, func() (position string, err error) {
		err = n.Groups[group].Read(ctx, func() { position = n.Apps[group].(replicated.Querier).Query("") })
		return position, err
	})
}

func (r *run) remote(p *sim.Process, clients []*replicated.Client) {
	p.Work(func(ctx context.Context) error {
		group := p.Rand().IntN(len(r.ledgers))
		if p.Rand().IntN(2) == 0 {
			return r.do(ctx, p, group, r.doOf(p, group, clients[group]))
		}
		return r.read(p, group, func() (string, error) { return clients[group].Query(ctx, "") })
	})
}

// do sends a new command, and checks the response.
func (r *run) do(ctx context.Context, p *sim.Process, group int, do func(context.Context, string) (string, error)) error {
	padding, limit := 0, p.Scale(replicated.MaxCommand)
	if scaled := limit < replicated.MaxCommand; scaled && (r.large > 0 || r.w.Bool("large") && !r.w.Healing()) {
		padding = p.Rand().IntN(limit)
	} else if r.large > 0 && p.Rand().IntN(4) == 0 {
		padding = p.Rand().IntN(1 << (10 + p.Rand().IntN(10)))
	}
	if !r.w.Healing() && p.Rand().IntN(4) == 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(ctx)
		r.cancels[p] = append(r.cancels[p], cancel)
	}
	err := r.send(ctx, p, group, padding, do)
	for _, cancel := range r.cancels[p] {
		cancel()
	}
	delete(r.cancels, p)
	return err
}

func (r *run) send(ctx context.Context, p *sim.Process, group, padding int, do func(context.Context, string) (string, error)) error {
	r.commands++
	command := wrap(r.commands, padding, r.ledgers[group].app.Command(p.Rand()))
	r.largest = max(r.largest, len(command))
	l, id := r.ledgers[group], r.commands
	r.w.Logf("%s: command %d begins: %.60q", p.Name, id, command[strings.IndexByte(command, '|')+1:])
	result, err := do(ctx, command)
	result, position := strings.TrimSuffix(result[min(padding, len(result)):], wrongSuffix), l.positions[id]
	r.w.Logf("%s: command %d ends: %v", p.Name, id, cmp.Or[any](err, "applied"))
	switch no, unknown := errors.Is(err, replicated.ErrNotApplied), errors.Is(err, replicated.ErrUnknown); {
	case err == nil && position == 0:
		r.w.Failf(exactlyOnce, "command %d succeeds at %s, but no replica has applied it", id, p.Name)
	case err == nil && result != l.entries[position].result:
		r.w.Failf(linearizable, "%v returns %.60q to %s, but its result was %.60q", l.entries[position], result, p.Name, l.entries[position].result)
	case err == nil:
		l.floor = max(l.floor, position)
		r.chase(group)
	case no == unknown:
		r.w.Failf(contract, "an error of Do must be either ErrNotApplied or ErrUnknown: %v", err)
	case errors.Is(err, replicated.ErrClosed) && !errors.Is(err, host.ErrClosed):
		r.w.Failf(contract, "the ErrClosed of one package must be that of all: %v", err)
	case no && position != 0:
		r.w.Failf(notApplied, "%v was applied, but %s is told: %v", l.entries[position], p.Name, err)
	case no:
		l.refused[id] = err
	}
	return err
}

// read checks that a read sees all that had completed when it began.
func (r *run) read(p *sim.Process, group int, query func() (position string, _ error)) error {
	l := r.ledgers[group]
	floor, begun := l.floor, r.w.Elapsed()
	text, err := query()
	if err != nil {
		return err
	}
	position, err := strconv.Atoi(text)
	if err != nil || position < floor {
		r.w.Failf(linearizable, "a stale read at %s: it has seen %s commands, but operations that had seen %d completed before it began at %v", p.Name, text, floor, begun)
	}
	l.floor = max(l.floor, position)
	return nil
}

// check demands that each replica reaches the end of the ledger, with the
// reference's state, and has released its snapshots.
func (r *run) check() {
	for _, id := range r.cluster.Replicas() {
		for group, l := range r.ledgers {
			r.w.Eventually(func() error {
				return r.cluster.At(id, func(ctx context.Context, n *cluster.Node) error {
					err, replica := r.readAt(ctx, n, group), replicaOf(n.Apps[group])
					if replica.compare(); err == nil && (replica.position != len(l.entries)-1 || replica.views != 0) {
						err = fmt.Errorf("%s has applied %d of %d commands, and has %d open snapshots", n.Name, replica.position, len(l.entries)-1, replica.views)
					}
					return errors.Join(err, r.cluster.CheckLogSize(n, r.largest))
				})
			})
		}
	}
}

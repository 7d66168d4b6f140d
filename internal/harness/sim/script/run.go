package script

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/feedback"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Runner runs inputs on one application.
type Runner struct {
	App ledger.App
	// Settings override the header and the defaults. Those of clients and of
	// planned faults have no effect.
	Settings map[string]string
}

// Run runs an input, and returns nil if all checks pass. It reports the abstract
// states and the marks that the run reaches to the fuzzer.
func (rn *Runner) Run(input []byte) *Failure {
	return rn.newRun(decode(input)).failure()
}

// run is the state of one run. Its methods run in the main process.
type run struct {
	*Runner
	*ledger.Scripted
	script   script
	w        *sim.World
	feedback feedback.Run

	cut, down faults
	// leader is the last known one.
	leader machine.NodeID
	victim *sim.Machine
	// calls has those that began since the last awaitCalls.
	calls []context.Context
	cores map[*sim.Process]replog.Node
	// story has a line for each step that has begun.
	story []string
}

func (rn *Runner) newRun(s script) *run {
	return &run{Runner: rn, script: s, cut: faults{}, down: faults{}, leader: 1, cores: map[*sim.Process]replog.Node{}}
}

// settings keep a run short, and let it reach the limits of logs and messages.
var settings = service.Merge(cluster.Settings, features[:], []sim.Setting{
	sim.Choice("limits-divisor", "4096"), sim.Choice("segment-bytes", "4096"), sim.Choice("clients", "0"),
	sim.Choice("election-timeout", "300ms"), sim.Choice("latency", "50us"),
	sim.Choice("think", "20ms"), // writing a snapshot takes up to a quarter of it
})

func (r *run) system() *sim.System {
	return &sim.System{Name: "application", Settings: settings, SkipsProofs: true, New: func(w *sim.World) sim.Service {
		r.w, r.victim, r.Scripted = w, w.Machines[0], ledger.NewScripted(w, &r.App)
		s := r.Service
		s.Script, s.Watch = r.play, r.watch
		return s
	}}
}

func (r *run) plan() sim.Plan {
	p := sim.Plan{Seed: uint64(r.script.header[len(features)]), Settings: map[string]string{}}
	for i, f := range features {
		p.Settings[f.Name] = f.Values[int(r.script.header[i])%len(f.Values)]
	}
	maps.Copy(p.Settings, r.Settings)
	for _, name := range []string{"clients", "remote-clients", "think", "first-start", "density"} {
		delete(p.Settings, name)
	}
	return p
}

func (r *run) play() {
	r.settle()
	for _, s := range r.script.steps {
		r.perform(s)
		r.reportState()
	}
	last := r.commands(step{}, 1)[0]
	r.sayf("end all faults, send %.60q, and compare the replicas", last)
	r.cut.end(r.w.Machines...)
	r.down.end(r.w.Machines...)
	r.w.Eventually(func() error {
		return r.Cluster.At(r.resolve(leader).ID, func(ctx context.Context, n *cluster.Node) error { return r.Do(ctx, n, last) })
	})
	r.Service.Check()
}

// sayf describes the step that begins.
func (r *run) sayf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if i := len(r.story); i < len(r.script.steps) && r.script.steps[i].hurried {
		line += ", without waiting"
	}
	r.story = append(r.story, line)
	r.w.Logf("step %d: %s", len(r.story), line)
}

func (r *run) resolve(t target) *sim.Machine {
	r.leader = cmp.Or(r.Service.Leader(), r.leader)
	switch all := r.w.Machines; {
	case t == victim:
		return r.victim
	case t == leader || len(all) == 1:
		return all[r.leader-1]
	default:
		return all[(int(r.leader)+int(t-follower)%(len(all)-1))%len(all)]
	}
}

func (r *run) name(m *sim.Machine) string {
	switch {
	case r.Cluster.Node(m.ID) == nil:
		return fmt.Sprintf("node%d (down)", m.ID)
	case m.ID == r.leader:
		return fmt.Sprintf("node%d (leader)", m.ID)
	}
	return fmt.Sprint("node", m.ID)
}

func (r *run) healthy() []*sim.Machine {
	return slices.DeleteFunc(r.w.InUse(), func(m *sim.Machine) bool { return r.cut[m] != nil || r.down[m] != nil })
}

// callTime is enough for a call in a healthy cluster, and failoverTime for one
// that needs an election. They pace a run, and no check depends on them.
func (r *run) callTime() time.Duration     { return 20 * (r.w.Duration("latency") + r.w.Duration("sync")) }
func (r *run) failoverTime() time.Duration { return 3 * r.w.Election() }

// call starts f at a node, unless the node is down.
func (r *run) call(m *sim.Machine, f func(context.Context, *cluster.Node) error) {
	n := r.Cluster.Node(m.ID)
	if n == nil {
		return
	}
	ctx, cancel := n.WithTimeout(n.Stopping, r.failoverTime())
	r.calls = append(r.calls, ctx)
	n.Go(func() {
		defer cancel()
		_ = f(ctx, n) // a call may fail during faults, and the ledger checks its error
	})
}

// awaitCalls waits for the latest calls. Those that take longer than limit
// overlap the next steps.
func (r *run) awaitCalls(limit time.Duration) {
	ctx, cancel := r.w.WithTimeout(context.Background(), limit)
	defer cancel()
	for _, call := range r.calls {
		select {
		case <-sched.Case(r.w.Scheduler, call.Done()):
		case <-sched.Wait(r.w.Scheduler, ctx.Done()):
		}
	}
	r.calls = nil
}

// settle waits until the healthy nodes have started. If they are a majority,
// it also waits until they have a leader and have caught up.
func (r *run) settle() {
	healthy := r.healthy()
	starting := func(m *sim.Machine) bool { return r.Cluster.Node(m.ID) == nil }
	for d := r.callTime() / 2; d < r.failoverTime() && slices.ContainsFunc(healthy, starting); d *= 2 {
		r.w.Sleep(d)
	}
	if 2*len(healthy) <= len(r.w.Machines) {
		return
	}
	r.calls = nil // those at faulty nodes would take until their deadlines
	end := r.w.Now().Add(r.failoverTime())
	for _, m := range healthy { // in turn, so that only one read retries during an election
		r.call(m, r.Read)
		r.awaitCalls(r.w.Until(end))
	}
}

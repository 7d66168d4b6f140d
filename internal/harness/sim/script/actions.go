package script

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// action is what a step does. Saved inputs refer to these numbers.
type action byte

const (
	command action = iota
	burst
	read
	snapshot
	catchUp
	isolate
	mute
	reset
	heal
	kill
	stop
	powerOff
	crashBeforeSync
	restart
	reboot
	blackout
	transfer
	demote
	promote
	wait
	actions // their number
)

const (
	// burstCommands share syncs and messages, so they reach a deep state of the
	// application at little cost.
	burstCommands = 12
	// missedCommands is more than the entries that a log keeps before its snapshot.
	missedCommands = 4
)

// perform executes a step. Unless the step is hurried, it waits for its calls,
// or until the cluster has reacted to its fault.
func (r *run) perform(s step) {
	m := r.resolve(s.target)
	name := r.name(m)
	switch s.action {
	case command:
		texts := r.commands(s, 1)
		r.sayf("send %.60q at %s", texts[0], name)
		r.send(m, texts)
	case burst:
		texts := r.commands(s, burstCommands)
		r.sayf("send %.60q concurrently at %s", texts, name)
		r.send(m, texts)
	case read:
		r.sayf("read at %s", name)
		r.call(m, r.Read)
	case snapshot:
		r.sayf("take a snapshot at %s", name)
		r.call(m, compact)
	case transfer:
		r.sayf("transfer leadership to %s", name)
		r.operate((*replicated.Node).Transfer, m)
	case demote:
		r.sayf("make %s a learner", name)
		r.operate((*replicated.Node).Demote, m)
	case promote:
		r.sayf("make %s a voter", name)
		r.operate((*replicated.Node).Promote, m)
	case wait:
		d := r.w.Election() >> (s.content[0] % 12)
		r.sayf("wait for %v", d)
		r.w.Sleep(d)
	default:
		if r.disturb(s, m); !s.hurried {
			r.settle()
		}
	}
	if !s.hurried {
		r.awaitCalls(r.callTime())
	}
}

// disturb executes a step that begins or ends a fault.
func (r *run) disturb(s step, m *sim.Machine) {
	switch name := r.name(m); s.action {
	case catchUp:
		texts := r.commands(s, missedCommands)
		r.sayf("isolate %s, send %.60q, take snapshots at the others, and let it catch up", name, texts)
		r.catchUp(m, texts)
	case isolate:
		r.sayf("isolate %s", name)
		r.begin(r.cut, "isolate", m)
	case mute:
		r.sayf("cut the links from %s, but not those to it", name)
		r.begin(r.cut, "one-way", m)
	case reset:
		r.sayf("reset the connections of %s", name)
		r.w.Reset(m)
	case heal:
		r.sayf("heal the network")
		r.cut.end(r.w.Machines...)
	case kill:
		r.sayf("kill %s", name)
		r.begin(r.down, "kill", m)
	case stop:
		r.sayf("shut down %s", name)
		r.begin(r.down, "stop", m)
	case powerOff:
		r.sayf("cut the power of %s", name)
		r.begin(r.down, "power", m)
	case crashBeforeSync:
		texts := r.commands(s, 1)
		r.sayf("send %.60q, and cut the power of %s before it syncs", texts[0], name)
		m.StallDisk(r.callTime())
		r.send(r.resolve(leader), texts)
		r.w.Sleep(r.callTime() / 2)
		r.begin(r.down, "power", m)
	case restart:
		r.sayf("restart the nodes that are down")
		r.down.end(r.w.Machines...)
	case reboot:
		r.sayf("kill and restart %s", name)
		r.begin(r.down, "kill", m)
		r.down.end(m)
	case blackout:
		r.sayf("cut the power of all nodes, and restart them")
		r.w.Begin("blackout", m)()
		r.down.end(r.w.Machines...)
	default:
		panic(fmt.Sprint("script: unknown action ", s.action))
	}
}

func (r *run) catchUp(m *sim.Machine, texts []string) {
	r.begin(r.cut, "isolate", m)
	r.settle()
	r.send(r.resolve(leader), texts)
	r.awaitCalls(r.callTime())
	for _, other := range r.healthy() {
		r.call(other, compact)
	}
	r.awaitCalls(r.callTime())
	r.w.Reset(m) // or the entries would still arrive
	r.cut.end(m)
}

func (r *run) commands(s step, n int) (texts []string) {
	for _, c := range s.content.series(n) {
		texts = append(texts, r.App.Command(c.rand()))
	}
	return texts
}

// send starts commands in their order, and does not wait for them.
func (r *run) send(m *sim.Machine, texts []string) {
	for i, text := range texts {
		r.call(m, func(ctx context.Context, n *cluster.Node) error {
			n.Sleep(time.Duration(i))
			return r.Do(ctx, n, text)
		})
	}
}

// operate calls a method at the leader, with the node ID of m.
func (r *run) operate(method func(*replicated.Node, context.Context, machine.NodeID) error, m *sim.Machine) {
	r.call(r.resolve(leader), func(ctx context.Context, n *cluster.Node) error { return method(n.Groups[0], ctx, m.ID) })
}

func compact(_ context.Context, n *cluster.Node) error { return n.Groups[0].Compact() }

// faults has the function that ends the fault of each machine that has one.
type faults map[*sim.Machine]func()

func (r *run) begin(f faults, kind string, m *sim.Machine) {
	if r.victim = m; f[m] == nil {
		f[m] = r.w.Begin(kind, m)
	}
}

func (f faults) end(machines ...*sim.Machine) {
	for _, m := range machines {
		if end := f[m]; end != nil {
			delete(f, m)
			end()
		}
	}
}

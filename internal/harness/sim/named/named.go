// Package named simulates named nodes under a supervisor such as Kubernetes, for
// Tenet's own tests. The supervisor only starts, stops, moves and wipes nodes.
// No operator changes the membership.
package named

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// System runs the services that take a replicated.Naming.
var System = &sim.System{
	Name: "named",
	Settings: service.Merge(service.LogSettings, []sim.Setting{
		sim.Choice("nodes", "3 3 3 3 3 1 2 5"), // the founders
		sim.Choice("log", "raft multipaxos"),
		sim.Choice("think", "600ms 2s"),
		sim.Choice("replace-dead", "20s 3s 3s"),
		sim.Choice("restless", "off on on on"),
		sim.Choice("service", "replicated replicated replicated replicated lock lock kv-cluster placement"),
	}),
	Faults: []string{"scale-up", "scale-down", "rollout", "move", "wipe"},
	Marks:  []string{"replicated"},
	New:    newFleet,
}

// fleet is the state of one run.
type fleet struct {
	w *sim.World
	// pods begins with the founders.
	pods     []*pod
	founders []string
	// losses counts the possible voters that have gone for good since the cluster
	// was last settled.
	losses int
	// directories has the ID of the data directory of each node ID.
	directories map[machine.NodeID][16]byte
	workload    workload
}

// workload starts the nodes of one service, and checks their results.
type workload interface {
	start(*sim.Process, replicated.Config) (*node, error)
}

// node is a running node of any service.
type node struct {
	// Node is that of the group whose members are those of the cluster.
	*replicated.Node
	// wait is the service's Wait, and work is one operation of a client. verify must
	// eventually succeed in a settled cluster.
	wait, work, verify func(context.Context) error
}

func newWorkload(w *sim.World) workload {
	factor := 0
	switch w.Setting("service") {
	case "replicated":
		return &commandLog{w: w}
	case "lock":
		return &tokens{w: w, granted: map[lock.Token]bool{}}
	case "placement":
		factor = min(3, w.Int("nodes"))
	}
	w.Quantize(time.Millisecond) // which makes a store much cheaper
	w.DelayIdle(2 * time.Millisecond)
	return &keys{w: w, factor: factor}
}

// run is the main function of a node.
func (f *fleet) run(p *sim.Process) error {
	err := cluster.Closed(f.serve(p, f.podOn(p.Machine)))
	stopped := p.Stopping.Err() != nil && errors.Is(err, context.Canceled)
	if err != nil && !stopped && !sim.DiskError(err) && !errors.Is(err, replicated.ErrRemoved) {
		f.w.Failf("no node stops without a cause", "%s: %v", p.Name, err)
	}
	return err
}

func (f *fleet) serve(p *sim.Process, pod *pod) error {
	c := f.w.LogConfig()
	c.Naming = replicated.Naming{Name: pod.name, Advertise: p.Machine.Address, Seeds: []string{"all:7000"}, Founders: f.founders, Insecure: true}
	c.Logger, c.Folder, c.Network, c.ReplaceDead = p.Logger, p.Folder, withDNS{p.Network, f.w}, f.w.Duration("replace-dead")
	n, err := f.workload.start(p, c)
	if err != nil {
		return err
	}
	id, err := host.ReadIdentity(c.Folder)
	if err != nil {
		return err
	}
	f.checkIdentity(pod, id)
	pod.process, pod.node, pod.identity = p, n, id
	p.Work(n.work)
	return n.wait(p.Stopping)
}

func (f *fleet) checkIdentity(pod *pod, id host.Identity) {
	for _, other := range f.pods {
		if first := other.identity.Nodes; first != nil && !slices.Equal(first, id.Nodes) {
			f.w.Failf("one cluster", "%s starts with the initial members %v, but %s has started with %v", pod.name, id.Nodes, other.name, first)
		}
	}
	if directory, used := f.directories[id.Node]; used && directory != id.Folder {
		f.w.Failf("no vote is forgotten", "%s uses the node ID %d with a second data directory", pod.name, id.Node)
	}
	f.directories[id.Node] = id.Folder
}

func (f *fleet) watch(p *sim.Process, group uint64, _ machine.Durable) sim.Watcher {
	pod := f.podOn(p.Machine)
	return func(_ machine.Input, m machine.Machine, _ *machine.Output) {
		if group == 1 {
			pod.changing = m.(replog.ChangeableNode).Membership().Changing
		}
	}
}

// withDNS resolves any name to the machines in use.
type withDNS struct {
	transport.Network
	w *sim.World
}

func (n withDNS) Scheduler() *sched.Scheduler { return sched.Of(n.Network) }

func (n withDNS) LookupHost(context.Context, string) (hosts []string, _ error) {
	for _, m := range n.w.InUse() {
		name, _, _ := strings.Cut(m.Address, ":")
		hosts = append(hosts, name)
	}
	return hosts, nil
}

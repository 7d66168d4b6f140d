// Package named simulates named nodes under a supervisor such as Kubernetes, for
// Tenet's own tests. The supervisor only starts, stops, moves and wipes nodes.
// No operator changes the membership.
package named

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// System runs package replicated with package roster.
var System = &sim.System{
	Name: "named",
	Settings: service.Merge(service.LogSettings, []sim.Setting{
		sim.Choice("nodes", "3 3 3 3 3 1 2 5"), // the founders
		sim.Choice("log", "raft multipaxos"),
		sim.Choice("think", "600ms 2s"),
		sim.Choice("replace-dead", "20s 3s 3s"),
		sim.Choice("restless", "off on on on"),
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
	// commands are those that any node has applied, in order.
	commands           []string
	sent, acknowledged int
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
	n, err := replicated.Start(p.Stopping, &counter{f: f}, c)
	if err != nil {
		return err
	}
	id, err := host.ReadIdentity(c.Folder)
	if err != nil {
		return err
	}
	f.checkIdentity(pod, id)
	pod.process, pod.node, pod.identity = p, n, id
	p.Work(func(ctx context.Context) error { return f.write(ctx, n) })
	return n.Wait(p.Stopping)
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

func (f *fleet) watch(p *sim.Process, _ uint64, _ machine.Durable) sim.Watcher {
	pod := f.podOn(p.Machine)
	return func(_ machine.Input, m machine.Machine, _ *machine.Output) {
		pod.changing = m.(replog.ChangeableNode).Membership().Changing
	}
}

// write checks that a new command follows all that were acknowledged before.
func (f *fleet) write(ctx context.Context, n *replicated.Node) error {
	f.sent++
	command, before := strconv.Itoa(f.sent), f.acknowledged
	result, err := n.Do(ctx, command)
	if err != nil {
		return err
	}
	position := slices.Index(f.commands, command) + 1
	if position <= before || result != strconv.Itoa(position) {
		f.w.Failf("nothing acknowledged is lost", "command %s is at position %d and returns %s, after position %d was acknowledged", command, position, result, before)
	}
	f.acknowledged = max(f.acknowledged, position)
	return nil
}

// counter counts its commands, and compares them with those of all other replicas.
type counter struct {
	f     *fleet
	count int
}

func (c *counter) Apply(_ uint64, command string) string {
	if c.count == len(c.f.commands) {
		c.f.commands = append(c.f.commands, command)
	}
	if first := c.f.commands[c.count]; first != command {
		c.f.w.Failf("replicas agree", "the commands %s and %s are both at position %d", first, command, c.count+1)
	}
	c.count++
	return strconv.Itoa(c.count)
}

func (c *counter) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(c.count)) }

func (c *counter) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &c.count)
	return err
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

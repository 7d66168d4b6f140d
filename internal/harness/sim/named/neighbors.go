package named

import (
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
)

// Neighbors runs two clusters with the same cluster name and founders. Each has its own
// seed, a name in DNS that is stale after the clusters have exchanged an address.
// The checks of each fleet apply, so no node may stop, or list a pod of the other.
//
// Unlike in the scenario neighbor of package contract, which describes the
// situation, the clusters begin with names, so their node IDs are random. The
// member that moves may then lose its disk.
var Neighbors = &sim.System{
	Name: "neighbors",
	Settings: service.Merge(service.LogSettings, []sim.Setting{
		sim.Choice("nodes", "3 3 3 5"),
		sim.Choice("neighbor-nodes", "3 3 1"),
		sim.Choice("log", "raft multipaxos"),
		sim.Choice("think", "2s"),
		sim.Choice("replace-dead", "20s 3s"),
		sim.Choice("service", "replicated replicated replicated lock lock kv-cluster placement"),
	}),
	Marks: []string{"replicated"},
	New:   newNeighbors,
}

// staleTime lets each node poll its seeds twice.
const staleTime = 12 * time.Second

// neighbors is the state of one run.
type neighbors struct {
	w            *sim.World
	ours, theirs *fleet
}

func newNeighbors(w *sim.World) sim.Service {
	n := &neighbors{w: w, ours: newTenant(w, "ours:7000", w.Machines)}
	var machines []*sim.Machine
	for range w.Int("neighbor-nodes") {
		machines = append(machines, w.AddMachine())
	}
	n.theirs = newTenant(w, "theirs:7000", machines)
	return sim.Service{
		Node: func(p *sim.Process) error { return n.fleetOn(p.Machine).run(p) },
		Watch: func(p *sim.Process, group uint64, durable machine.Durable) sim.Watcher {
			return n.fleetOn(p.Machine).watch(p, group, durable)
		},
		Script: n.run, Grow: n.ours.addPod, State: n.ours.awaitService,
	}
}

// newTenant returns a fleet that has only its founders, and no supervisor.
func newTenant(w *sim.World, seed string, machines []*sim.Machine) *fleet {
	f := &fleet{w: w, seed: seed, era: newEra(len(machines), nil)}
	f.workload = f.newWorkload()
	for _, m := range machines {
		p := new(pod)
		f.renew(p)
		p.place(m)
		f.pods = append(f.pods, p)
	}
	f.setFounders(len(machines))
	f.create()
	return f
}

func (n *neighbors) fleetOn(m *sim.Machine) *fleet {
	if n.ours.podOn(m) != nil {
		return n.ours
	}
	return n.theirs
}

// run is the whole run.
func (n *neighbors) run() {
	w, r := n.w, n.w.Rand()
	n.found()
	ourMover := n.ours.pods[r.IntN(len(n.ours.pods))]
	theirMover := n.theirs.pods[r.IntN(len(n.theirs.pods))]
	n.exchange(ourMover, theirMover)
	w.Sleep(staleTime)
	n.ours.awaitServiceWithout(ourMover)
	n.theirs.awaitServiceWithout(theirMover)

	if r.IntN(2) == 0 {
		n.ours.restartSome()
	} else {
		n.theirs.restartSome()
	}
	w.Sleep(w.Jitter(staleTime))

	w.Logf("supervisor: %s is up to date", n.ours.seed)
	n.ours.outages = nil
	n.ours.awaitServiceAmidCalls()
	if r.IntN(2) == 0 {
		// Only the neighbor's stale DNS leads here. An empty node would join any cluster
		// to which its own seeds lead.
		w.Logf("supervisor: %s of %s restarts on an empty volume", ourMover.name, n.ours.seed)
		n.ours.formerID = ourMover.identity.Node
		ourMover.mount(n.ours.emptyVolume())
		n.ours.awaitServiceAmidCalls()
	}

	w.Logf("supervisor: %s is up to date", n.theirs.seed)
	n.theirs.outages = nil
	n.theirs.awaitService()
	for _, p := range n.theirs.pods {
		p.evict()
	}
	n.ours.awaitService()
	w.CheckEnd()
}

// found lets either cluster be the older one, by a moment or by seconds.
func (n *neighbors) found() {
	younger := []*fleet{n.ours, n.theirs}[n.w.Rand().IntN(2)]
	delay := n.w.Jitter(8 * time.Second >> n.w.Rand().IntN(8))
	for _, p := range younger.pods {
		n.w.AfterFunc(delay, p.machine.Hold())
	}
	n.ours.awaitService()
	n.theirs.awaitService()
}

// exchange restarts their pod on the machine of ours, and ours on theirs or on a new one.
func (n *neighbors) exchange(ours, theirs *pod) {
	for _, f := range []*fleet{n.ours, n.theirs} {
		// A lone node may give way if its only seed leads to another cluster.
		if len(f.pods) > 1 {
			f.outages = []*outage{{symptom: stale, cached: f.hosts()}}
		}
	}
	vacated, destination := ours.machine, theirs.machine
	for _, m := range []*sim.Machine{vacated, destination} {
		defer m.Hold()() //nolint:gocritic // both start when both are placed
		n.ours.halt(m)
	}
	if n.w.Rand().IntN(2) == 0 {
		destination.Retire()
		destination.ReplaceDisk()
		destination = n.w.AddMachine()
	}
	ours.place(destination)
	theirs.place(vacated)
	n.w.Logf("supervisor: their %s moves to %s, and our %s from there to %s", theirs.name, theirs.address, ours.name, ours.address)
}

// halt takes a node down in any way.
func (f *fleet) halt(m *sim.Machine) {
	[]func(){m.Kill, m.PowerOff, m.Stop}[f.w.Rand().IntN(3)]()
}

// restartSome restarts some nodes together, after an outage.
func (f *fleet) restartSome() {
	for _, p := range f.pods[f.w.Rand().IntN(len(f.pods)):] {
		f.w.Logf("supervisor: %s of %s restarts", p.name, f.seed)
		defer p.machine.Hold()() //nolint:gocritic // all start at the end
		f.halt(p.machine)
	}
	f.w.Sleep(f.w.Jitter(staleTime))
}

// awaitServiceAmidCalls is awaitService while the neighbor still calls, which a node
// reports as a problem.
func (f *fleet) awaitServiceAmidCalls() {
	f.w.Eventually(f.settled)
	f.awaitServiceWithout(nil)
}

// awaitServiceWithout demands that the pods which have not moved serve, and know only
// the members of their own cluster.
func (f *fleet) awaitServiceWithout(mover *pod) {
	for _, p := range f.pods {
		if p == mover && len(f.pods) > 1 {
			continue
		}
		f.w.Eventually(func() error {
			if err := f.w.Call(p.process, callTimeout, p.node.work); err != nil {
				return fmt.Errorf("%s of %s: %w", p.name, f.seed, err)
			}
			return nil
		})
		for _, m := range p.node.Members() {
			isPod := slices.ContainsFunc(f.pods, func(own *pod) bool { return own.identity.Node == m.ID })
			if !isPod && m.ID != f.formerID {
				f.w.Failf("no neighbor becomes a member", "%s of %s has the member %v", p.name, f.seed, m)
			}
		}
	}
}

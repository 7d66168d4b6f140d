package named

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// extraPods is how many pods are not founders.
const extraPods = 3

// pod is a name and its volume. It has a new address on each machine.
type pod struct {
	name    string
	volume  *disktest.Disk
	machine *sim.Machine // nil while it is scaled down
	// These are from its last successful start.
	process  *sim.Process
	node     *node
	identity host.Identity
	// changing means that its log is in a membership change.
	changing bool
}

func newFleet(w *sim.World) sim.Service {
	f := &fleet{w: w, workload: newWorkload(w), directories: map[machine.NodeID][16]byte{}}
	for i := range len(w.Machines) + extraPods {
		f.pods = append(f.pods, &pod{name: fmt.Sprint("pod", i), volume: disktest.New(w.Rand().Uint64())})
	}
	for i, m := range w.Machines {
		f.founders = append(f.founders, f.pods[i].name)
		f.pods[i].place(m)
	}
	if w.Bool("restless") {
		w.Go(f.disturb)
	}
	return sim.Service{Node: f.run, Leader: f.leader, Watch: f.watch, Check: f.check, Faults: map[string]func(sim.Fault, *sim.Machine) bool{
		"scale-up": f.scaleUp, "scale-down": f.scaleDown, "rollout": f.rollOut, "move": f.move, "wipe": f.wipe,
	}}
}

func (p *pod) place(m *sim.Machine) {
	p.machine, m.Disk = m, p.volume
	m.Excuse() // fleet.run checks the errors
}

// evict stops a pod gracefully. It returns false if that has begun before.
func (p *pod) evict() bool {
	if p == nil || p.machine == nil || p.machine.Retired() {
		return false
	}
	p.machine.Retire()
	p.machine.Stop()
	p.machine.ReplaceDisk() // later faults of the machine must not hit the volume
	p.machine = nil
	return true
}

func (f *fleet) placed() []*pod {
	return slices.DeleteFunc(slices.Clone(f.pods), func(p *pod) bool { return p.machine == nil })
}

func (f *fleet) podOn(m *sim.Machine) *pod {
	if i := slices.IndexFunc(f.pods, func(p *pod) bool { return p.machine == m }); i >= 0 {
		return f.pods[i]
	}
	return nil
}

func (f *fleet) leader() machine.NodeID {
	for _, p := range f.placed() {
		if p.node != nil && !p.process.Killed() {
			if id, _ := p.node.Leader(); id == p.identity.Node {
				return p.machine.ID
			}
		}
	}
	return 0
}

// disturb adds faults that a plan has too seldom: those during the founding, and
// the supervisor's.
func (f *fleet) disturb() {
	w, r := f.w, f.w.Rand()
	draw := func(kinds string, longest time.Duration) sim.Fault {
		from := strings.Fields(kinds)
		return sim.Fault{Kind: from[r.IntN(len(from))], For: w.Jitter(longest), Seed: uint64(r.Uint32())}
	}
	for range r.IntN(5) {
		w.Sleep(w.Jitter(400 * time.Millisecond))
		w.ArmAt("disk: a file is renamed", draw("power stop disk-error isolate wipe move", time.Second))
	}
	for ; !w.Healing(); w.Sleep(w.Jitter(4 * time.Second)) {
		w.ArmAt("host: bytes are sent", draw("scale-up scale-up scale-down rollout move wipe power isolate", 10*time.Second))
	}
}

func (f *fleet) scaleUp(fault sim.Fault, _ *sim.Machine) (started bool) {
	for _, p := range f.pods[:len(f.pods)-int(fault.Seed%extraPods)] {
		if p.machine == nil {
			p.place(f.w.AddMachine())
			started = true
		}
	}
	return started
}

// scaleDown counts as a loss, because a fault may keep the node from leaving.
func (f *fleet) scaleDown(sim.Fault, *sim.Machine) bool {
	extra := f.placed()[len(f.founders):]
	return len(extra) > 0 && f.allowLoss() && extra[len(extra)-1].evict()
}

func (f *fleet) move(_ sim.Fault, m *sim.Machine) bool {
	p := f.podOn(m)
	if !p.evict() {
		return false
	}
	p.place(f.w.AddMachine())
	return true
}

// rollOut restarts all nodes in turn, and does not wait until they are ready.
func (f *fleet) rollOut(fault sim.Fault, _ *sim.Machine) bool {
	machines := f.w.InUse()
	for _, m := range slices.Backward(machines) {
		m.Stop()
		f.w.Sleep(fault.For / time.Duration(len(machines)))
	}
	return true
}

func (f *fleet) wipe(_ sim.Fault, m *sim.Machine) bool {
	if !f.allowLoss() || m.Retired() {
		return false
	}
	m.PowerOff()
	m.ReplaceDisk()
	p := f.podOn(m)
	p.volume, p.identity = m.Disk, host.Identity{}
	return true
}

// allowLoss counts a loss, unless the losses could be half of the voters. A
// store gets only one: it has three copies, and may be restoring one while it looks
// settled.
func (f *fleet) allowLoss() bool {
	if _, store := f.workload.(*keys); store && f.losses > 0 {
		return false
	}
	if f.losses > 0 && f.settled() == nil {
		f.losses = 0
	}
	if 2*(f.losses+1) >= len(f.founders) {
		return false
	}
	f.losses++
	return true
}

// settled returns nil if all placed pods run, and each knows that exactly they
// are the active members, at their current addresses.
func (f *fleet) settled() error {
	pods, want := f.placed(), map[machine.NodeID]string{}
	for _, p := range pods {
		want[p.identity.Node] = p.machine.Address
	}
	for _, p := range pods {
		if p.process == nil || p.process.Stopping.Err() != nil {
			return fmt.Errorf("%s is not running", p.name)
		}
		if got := f.active(p.node); !maps.Equal(got, want) {
			return fmt.Errorf("%s has the active members %v, expected %v", p.name, got, want)
		}
		if p.changing {
			return fmt.Errorf("%s is in a membership change", p.name)
		}
	}
	return nil
}

// active returns the voters, or all members of a placed store, whose first shard has
// only some of them as voters.
func (f *fleet) active(n *node) map[machine.NodeID]string {
	addresses := map[machine.NodeID]string{}
	for _, m := range n.Members() {
		if m.Kind == replicated.Voter || f.w.Setting("service") == "placement" {
			addresses[m.ID] = m.Address
		}
	}
	return addresses
}

// check waits for the cluster to settle, and then scales it down to its founders.
func (f *fleet) check() {
	f.awaitService()
	for _, p := range slices.Backward(f.placed()[len(f.founders):]) {
		if p.evict(); f.active(p.node)[p.identity.Node] != "" && !errors.Is(p.node.Err(), replicated.ErrRemoved) {
			f.w.Failf("a node leaves before it stops", "%s is still a voter", p.name)
		}
	}
	f.awaitService()
	f.revertScaling()
	f.awaitService()
}

func (f *fleet) awaitService() {
	f.w.Eventually(f.settled)
	for _, p := range f.placed() {
		f.w.Eventually(func() error {
			if err := f.w.Call(p.process, 10*time.Second, p.node.verify); err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
			return nil
		})
	}
}

// revertScaling starts all pods, and stops the new ones at once while they join.
func (f *fleet) revertScaling() {
	w := f.w
	if w.Rand().IntN(8) == 0 {
		w.Await("the nodes that have left are removed", func() bool { return len(f.pods[0].node.Members()) == len(f.founders) })
	}
	f.scaleUp(sim.Fault{}, nil)
	w.Sleep(w.Jitter(time.Second))
	for _, p := range f.pods[len(f.founders):] {
		w.Go(func() { p.evict() })
	}
	w.Await("the new nodes stop", func() bool { return len(f.placed()) == len(f.founders) })
}

package named

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
)

// extraPods is how many pods there are besides the first founders.
const extraPods = 3

// pod is a name and its volume. It has a new address on each machine.
type pod struct {
	name    string
	machine *sim.Machine // nil while it is scaled down
	address string       // of its last machine
	// These are from its last successful start.
	process *sim.Process
	node    *node
	// changing means that its log is in a membership change.
	changing bool
	volume
}

// volume is a disk, and what has happened on it.
type volume struct {
	disk *disktest.Disk
	// identity is from the last successful start.
	identity host.Identity
	// reusesID means that the last process on it was refused for its node ID.
	reusesID bool
	// rolledBack means that it is an old copy, and behind that it has not served since.
	rolledBack, behind bool
}

func (v *volume) hasData() bool { return v.identity.Nodes != nil }

func (f *fleet) emptyVolume() volume { return volume{disk: disktest.New(f.w.Rand().Uint64())} }

// renew gives a pod that is scaled down a new name and an empty volume.
func (f *fleet) renew(p *pod) {
	p.name = fmt.Sprint("pod", f.named)
	f.named++
	p.mount(f.emptyVolume())
}

// mount replaces the volume. A node that runs loses power, and restarts.
func (p *pod) mount(v volume) {
	if p.machine != nil {
		p.machine.PowerOff()
		p.machine.Disk = v.disk
	}
	p.volume = v
}

func (p *pod) place(m *sim.Machine) {
	p.machine, p.address = m, m.Address
	m.Disk = p.disk
	m.Excuse() // fleet.checkStop checks the errors
}

// stays reports whether a pod is placed, and its eviction has not begun.
func (p *pod) stays() bool { return p != nil && p.machine != nil && !p.machine.Retired() }

func (p *pod) running() bool { return p.process != nil && p.process.Stopping.Err() == nil }

// evict stops a pod gracefully. It returns false if that has begun before.
func (p *pod) evict() bool {
	if !p.stays() {
		return false
	}
	p.machine.Retire()
	p.machine.Stop()
	p.machine.ReplaceDisk() // later faults of the machine must not hit the volume
	p.machine = nil
	return true
}

func placed(pods []*pod) []*pod {
	return slices.DeleteFunc(slices.Clone(pods), func(p *pod) bool { return p.machine == nil })
}

func (f *fleet) placed() []*pod { return placed(f.pods) }

// extras returns the placed pods that may be scaled down.
func (f *fleet) extras() []*pod { return placed(f.pods[len(f.founders):]) }

// find returns the first pod that matches, or nil.
func (f *fleet) find(match func(*pod) bool) *pod {
	if i := slices.IndexFunc(f.pods, match); i >= 0 {
		return f.pods[i]
	}
	return nil
}

func (f *fleet) podOn(m *sim.Machine) *pod {
	return f.find(func(p *pod) bool { return p.machine == m })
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

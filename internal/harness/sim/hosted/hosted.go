// Package hosted runs a service that needs only a host under planned faults, for
// Tenet's own tests. Package cluster does that for services on a replicated log.
package hosted

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Faults are those of Service.
var Faults = []string{"corruption", "unmounted"}

// System returns the system of a service that adds no fault of its own.
func System(d *service.Description) *sim.System {
	return &sim.System{
		Name: d.Name, Description: d, Faults: Faults,
		New: func(w *sim.World) sim.Service { return Service(w.Describe(d)) },
	}
}

// Service returns a service with the Faults, to which a system may add.
func Service(s *sim.Described) sim.Service {
	s.World.CreateCluster()
	return WithoutInit(s)
}

// WithoutInit is Service for one that has no init. It must not get the fault "unmounted".
func WithoutInit(s *sim.Described) sim.Service {
	w := s.World
	// Both replace disks, so only one may be in progress.
	changeDisks := Alone(func(f sim.Fault, m *sim.Machine) bool {
		if f.Kind == "unmounted" {
			return w.Unmount(f, w.Machines[:w.Int("nodes")])
		}
		return corruptNode(w, f, m)
	})
	return sim.Service{
		Node: func(p *sim.Process) error { return run(s, p) }, Check: s.Workload.Check, Finish: s.Workload.Finish,
		Faults: map[string]func(sim.Fault, *sim.Machine) bool{"corruption": changeDisks, "unmounted": changeDisks},
	}
}

// run is the main function of a node.
func run(s *sim.Described, p *sim.Process) error {
	config := s.Description.Config(s.World.Settings)
	config.ID, config.Peers, config.Cluster = p.Machine.ID, s.World.Peers(), "tenet"
	config.Logger, config.Folder, config.Network = p.Logger, p.Folder, p.Network
	n, err := s.Description.Start(s.Environment(p, config))
	if err != nil {
		return err
	}
	s.Employ(p, n)
	select {
	case <-sched.Case(p.Scheduler, n.Done()):
		err = n.Err()
	case <-sched.Wait(p.Scheduler, p.Stopping.Done()):
	}
	ctx, cancel := p.WithTimeout(context.Background(), p.Jitter(3*s.World.Election()))
	defer cancel()
	if stopErr := n.Shutdown(ctx); !errors.Is(stopErr, context.DeadlineExceeded) {
		return errors.Join(err, stopErr)
	}
	return err
}

// Alone injects a fault unless it is in progress.
func Alone(inject func(sim.Fault, *sim.Machine) bool) func(sim.Fault, *sim.Machine) bool {
	busy := false
	return func(f sim.Fault, m *sim.Machine) bool {
		if busy {
			return false
		}
		busy = true
		defer func() { busy = false }()
		return inject(f, m)
	}
}

// SomeNodes returns node m and at least least-1 others, in order.
func SomeNodes(w *sim.World, f sim.Fault, m *sim.Machine, least int) (ids []machine.NodeID) {
	r, spare := f.Rand(), len(w.Machines)-least
	for _, other := range w.Machines {
		if other != m && spare > 0 && r.IntN(2) == 0 {
			spare--
		} else {
			ids = append(ids, other.ID)
		}
	}
	return ids
}

// corruptNode corrupts the data directory of a node. If a host opens it, the node
// continues with it, and must have all that it has acknowledged. Otherwise the
// node gets the intact directory back, since these services have no repair.
// That is no old copy: no group has run in between.
func corruptNode(w *sim.World, f sim.Fault, m *sim.Machine) bool {
	if len(w.Machines) == 1 { // may truncate its log: see docs/operate/failures.md
		return false
	}
	r := f.Rand()
	defer m.Hold()()
	[]func(){m.Kill, m.PowerOff, m.Stop}[r.IntN(3)]()
	m.Kill()
	intact, err := corrupt.Read(m.Disk.Folder())
	if err != nil {
		panic(err) // no fault reaches the disk of a node that is down
	}
	faults := intact.Faults(1 + r.IntN(2000))
	if len(faults) == 0 {
		return false
	}
	install := func(image corrupt.Image) {
		m.ReplaceDisk()
		if err := image.Write(m.Disk.Folder()); err != nil {
			panic(err)
		}
	}
	fault := faults[r.IntN(len(faults))]
	install(intact.With(fault))
	err = m.Tool(func(p *sim.Process) error {
		_, err := host.Open(p.HostConfig())
		return err
	})
	w.Logf("corruption at node %d: %s: Open returns: %v", m.ID, fault.Name, err)
	if err != nil {
		install(intact)
	}
	return true
}

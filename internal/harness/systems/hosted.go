package systems

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/corrupt"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// hosted runs a service that needs only a host. T is the service at one node.
type hosted[T any] struct {
	w *sim.World
	// nodes has the latest incarnation of each node.
	nodes map[*sim.Machine]hostedNode[T]
	// busy has the kinds of faults that are in progress, for alone.
	busy map[string]bool
}

type hostedNode[T any] struct {
	process *sim.Process
	api     T
}

func newHosted[T any](w *sim.World) *hosted[T] {
	return &hosted[T]{w: w, nodes: map[*sim.Machine]hostedNode[T]{}, busy: map[string]bool{}}
}

// service returns a service with the fault "corruption". Each node calls start,
// and then its clients call op.
func (s *hosted[T]) service(start func(*sim.Process, *host.Host) (T, error), op func(context.Context, *sim.Process, T) error, check func()) sim.Service {
	node := func(p *sim.Process) error {
		h, err := host.Open(p.HostConfig())
		if err != nil {
			return err
		}
		api, err := start(p, h)
		if err != nil {
			return errors.Join(err, h.Close())
		}
		s.nodes[p.Machine] = hostedNode[T]{p, api}
		p.Work(func(ctx context.Context) error { return op(ctx, p, api) })
		select {
		case <-sched.Case(p.Scheduler, h.Done()):
		case <-sched.Wait(p.Scheduler, p.Stopping.Done()):
		}
		return h.Close()
	}
	return sim.Service{Node: node, Check: check, Faults: map[string]func(sim.Fault, *sim.Machine) bool{"corruption": s.alone(s.corrupt)}}
}

// alone injects a fault unless one of its kind is in progress.
func (s *hosted[T]) alone(inject func(sim.Fault, *sim.Machine) bool) func(sim.Fault, *sim.Machine) bool {
	return func(f sim.Fault, m *sim.Machine) bool {
		if s.busy[f.Kind] {
			return false
		}
		s.busy[f.Kind] = true
		defer delete(s.busy, f.Kind)
		return inject(f, m)
	}
}

// at calls f in the process of a node, from the main process.
func (s *hosted[T]) at(m *sim.Machine, f func(context.Context, T) error) error {
	n := s.nodes[m]
	err := s.w.Call(n.process, 10*s.w.Duration("election-timeout"), func(ctx context.Context) error { return f(ctx, n.api) })
	if err != nil {
		return fmt.Errorf("node %d: %w", m.ID, err)
	}
	return nil
}

// everywhere calls f at each node in turn, and returns the first error.
func (s *hosted[T]) everywhere(f func(context.Context, T) error) error {
	for _, m := range s.w.Machines {
		if err := s.at(m, f); err != nil {
			return err
		}
	}
	return nil
}

// someNodes returns node m and at least least-1 others, in order.
func (s *hosted[T]) someNodes(f sim.Fault, m *sim.Machine, least int) (ids []machine.NodeID) {
	r, spare := f.Rand(), len(s.w.Machines)-least
	for _, other := range s.w.Machines {
		if other != m && spare > 0 && r.IntN(2) == 0 {
			spare--
		} else {
			ids = append(ids, other.ID)
		}
	}
	return ids
}

// corrupt corrupts the data directory of a node. If a host opens it, the node
// continues with it, and must have all that it has acknowledged. Otherwise the
// node gets the intact directory back, since these services have no repair.
// That is no old copy: no group has run in between.
func (s *hosted[T]) corrupt(f sim.Fault, m *sim.Machine) bool {
	if len(s.w.Machines) == 1 { // may truncate its log: see docs/operate/failures.md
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
	s.w.Logf("corruption at node %d: %s: Open returns: %v", m.ID, fault.Name, err)
	if err != nil {
		install(intact)
	}
	return true
}

// notApplied reports whether err says that its call has had no effect. It is a
// violation unless an error is exactly one of ErrNotApplied and ErrUnknown.
func (s *hosted[T]) notApplied(err error) bool {
	no := errors.Is(err, machine.ErrNotApplied)
	if err != nil && no == errors.Is(err, machine.ErrUnknown) {
		s.w.Failf("the error contract", "an error must be either ErrNotApplied or ErrUnknown: %v", err)
	}
	return no
}

// readOnly returns the error of a read, which must be an ErrNotApplied.
func (s *hosted[T]) readOnly(err error) error {
	if err != nil && !s.notApplied(err) {
		s.w.Failf("the error contract", "an error of a read must be ErrNotApplied: %v", err)
	}
	return err
}

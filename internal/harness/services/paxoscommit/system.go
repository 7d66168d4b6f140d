package paxoscommit

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// System is Paxos Commit in the simulator.
var System = &sim.System{
	Name: Description.Name, Description: Description,
	Settings: []sim.Setting{service.Choice("wrong-first-start", "off off off on")},
	Faults:   []string{"corruption", "unmounted", "wrong-setting", "manager-error"},
	New:      newSimulation,
}

// simulation is a run with planned faults.
type simulation struct {
	*sim.Described
	// wrong has the acceptors of a node that is misconfigured.
	wrong map[machine.NodeID][]machine.NodeID
	// acceptors is their number, and facts is shared by the monitors.
	acceptors int
	facts     map[twopc.Txn]*facts
}

func newSimulation(w *sim.World) sim.Service {
	s := &simulation{wrong: map[machine.NodeID][]machine.NodeID{}, acceptors: len(acceptors(w.Settings)), facts: map[twopc.Txn]*facts{}}
	d := *Description
	d.Start = s.start
	s.Described = w.Describe(&d)
	planned := hosted.Service(s.Described)
	planned.Watch = s.watch
	planned.Faults["wrong-setting"] = hosted.Alone(s.misconfigure)
	planned.Faults["manager-error"] = s.failManager
	if w.Bool("wrong-first-start") {
		f, m := sim.Fault{Kind: "wrong-setting", For: 3 * time.Second, Seed: w.Rand().Uint64()}, w.Machines[w.Rand().IntN(len(w.Machines))]
		w.Go(func() { planned.Faults[f.Kind](f, m) })
	}
	return planned
}

func (s *simulation) start(p *service.Process) (service.Node, error) {
	if list := s.wrong[p.Config.ID]; list != nil {
		return start(p, list)
	}
	return Description.Start(p)
}

// misconfigure runs a node with other acceptors for a while. It may refuse to
// start, must decide nothing differently, and must work again after a restart.
func (s *simulation) misconfigure(f sim.Fault, m *sim.Machine) bool {
	list := hosted.SomeNodes(s.World, f, m, 1)
	if slices.Equal(list, acceptors(s.Run.Settings)) {
		return false
	}
	s.World.Logf("operator: start node %d with the acceptors %v", m.ID, list)
	defer m.Excuse()()
	s.wrong[m.ID] = list
	m.Kill()
	s.World.Sleep(f.For)
	delete(s.wrong, m.ID)
	m.Kill()
	return true
}

// failManager makes a manager fail until its node restarts, which must repeat the calls.
// A node must outlast the failure of a database.
func (s *simulation) failManager(f sim.Fault, m *sim.Machine) bool {
	c := s.Run.Client(m.ID)
	if c == nil {
		return false
	}
	failing := &c.Local.(*node).manager.failing
	failing.Store(true)
	if s.Run.Setting("manager") == "database" {
		s.World.Sleep(f.For)
		failing.Store(false)
		return true
	}
	defer m.Excuse()()
	s.World.Sleep(f.For)
	m.Kill()
	return true
}

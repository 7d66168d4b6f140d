package counter

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/machine"
)

// System is the counter in the simulator.
var System = &sim.System{Name: Description.Name, Description: Description, Faults: []string{"corruption", "unmounted", "retire"}, New: simulate}

// simulation is a run under planned faults.
type simulation struct {
	*sim.Described
	work *workload
	// owed has the version of each node's share before its Shutdown, and merged the
	// highest one that another node has had.
	owed, merged map[machine.NodeID]uint64
}

func simulate(w *sim.World) sim.Service {
	s, d := &simulation{owed: map[machine.NodeID]uint64{}, merged: map[machine.NodeID]uint64{}}, *Description
	d.New = func(r *service.Run) *service.Workload {
		s.work = newWorkload(r)
		return s.work.hooks()
	}
	s.Described = w.Describe(&d)
	planned := hosted.Service(s.Described)
	run := planned.Node
	planned.Node = func(p *sim.Process) error {
		err := run(p)
		if err == nil {
			s.checkHandover(p.Machine.ID)
		}
		return err
	}
	planned.Faults["retire"], planned.Watch = hosted.Alone(s.retire), steps.Watch(w, s.watch)
	planned.Impaired = func(id machine.NodeID) bool { return s.work.heirs[id] != 0 } // it has retired
	return planned
}

// checkHandover checks that a Shutdown has left the node's updates with a peer, or has warned.
func (s *simulation) checkHandover(id machine.NodeID) {
	c := s.Run.Client(id)
	if c != nil && len(s.World.Machines) > 1 && !c.Local.(*node).log.Warned() && s.merged[id] < s.owed[id] {
		s.Run.Fail(service.Graceful, "Shutdown hands over or warns", fmt.Sprintf("node %d has stopped at version %d, and its peers have only %d", id, s.owed[id], s.merged[id]))
	}
}

// retire retires a node, which keeps running. Its heir may retire before it has taken over.
func (s *simulation) retire(f sim.Fault, m *sim.Machine) bool {
	heirs := slices.DeleteFunc(s.work.active(), func(id machine.NodeID) bool { return id == m.ID })
	if s.work.heirs[m.ID] != 0 || len(heirs) == 0 {
		return false
	}
	s.work.heirs[m.ID] = heirs[f.Rand().IntN(len(heirs))]
	s.World.Retry(fmt.Sprint("retire node ", m.ID), func() error {
		return s.Run.At(m.ID, func(ctx context.Context, c *service.Client) error {
			if _, err := retire.Call(ctx, c, s.work.heirs[m.ID]); err == nil {
				return nil
			}
			return takenOver(ctx, c) // ErrRetired does not mean that an earlier call is durable
		})
	})
	return true
}

// watch checks that a node exposes only durable versions of its share, and keeps gossiping.
func (s *simulation) watch(n *steps.Node) steps.Rules {
	disk := n.Durable.(*counter.Storage)
	return func(in machine.Input, m machine.Machine, out *machine.Output) (err error) {
		if fire, is := in.(machine.Fire); is {
			err = n.Needs(fire.Timer, "gossip")
		}
		for _, reply := range out.Replies {
			if reply.After < out.Seq {
				err = fmt.Errorf("it acknowledges %v before that is durable", out.Records)
			}
		}
		for _, share := range m.(*counter.Node).Shares() {
			if id := share.Replica.Node; id != n.ID {
				s.merged[id] = max(s.merged[id], share.Version)
				continue
			}
			if n.Process.Stopping.Err() == nil {
				s.owed[n.ID] = share.Version
			}
			err = cmp.Or(err, checkDurable(share, disk))
		}
		if _, handed := m.(*counter.Node).Retired(); handed {
			s.owed[n.ID] = 0
		}
		return err
	}
}

func checkDurable(share counter.Share, disk *counter.Storage) error {
	for _, stored := range disk.Shares() {
		if stored.Replica == share.Replica && stored.Version < share.Version {
			return fmt.Errorf("it exposes the share %v, but only version %d is durable", share, stored.Version)
		}
	}
	return nil
}

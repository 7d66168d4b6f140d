package register

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// System is the register in the simulator. The fault "move" takes the steady register
// to some of the nodes, and back.
var System = &sim.System{
	Name: Description.Name, Description: Description, Faults: []string{"corruption", "unmounted", "move"},
	New: func(w *sim.World) sim.Service {
		s := w.Describe(Description)
		planned := hosted.Service(s)
		planned.Faults["move"] = hosted.Alone(func(f sim.Fault, m *sim.Machine) bool {
			moveSteady(s, m, hosted.SomeNodes(w, f, m, 1))
			w.Sleep(f.For)
			moveSteady(s, m, s.Run.Members())
			return true
		})
		planned.Watch = steps.Watch(w, newRules)
		return planned
	},
}

func moveSteady(s *sim.Described, at *sim.Machine, to []machine.NodeID) {
	members := replicated.Peers{}
	for _, id := range to {
		members[id] = s.World.Peers()[id]
	}
	s.World.Retry(fmt.Sprint("move to ", to), func() error {
		return s.Run.At(at.ID, func(ctx context.Context, c *service.Client) error { return s.Workload.Change(ctx, c, members) })
	})
}

package store

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// The static stores in the simulator. A node of kv/cluster that was repaired must
// not start, so it gets no corruption.
var (
	ShardSystem   = staticSystem(ShardDescription, "transfer", "corruption", "wrong-setting")
	ClusterSystem = staticSystem(ClusterDescription, "transfer", "members", "wrong-setting")
)

func staticSystem(d *service.Description, faults ...string) *sim.System {
	return &sim.System{
		Name: d.Name, Description: d, Marks: cluster.Marks("shard"), Settings: cluster.Settings, Faults: faults,
		New: func(w *sim.World) sim.Service {
			described, app := w.Describe(d), cluster.Application{Groups: w.Int("shards")}
			if slices.Contains(faults, "members") {
				app.Change = changeOf(described)
			}
			s := cluster.Of(described, app).Service()
			check := s.Check
			s.Check = func() {
				check()
				described.Check()
			}
			return s
		},
	}
}

// changeOf returns the Change of a cluster.Application.
func changeOf(s *sim.Described) func(context.Context, *cluster.Node, []replicated.Member) error {
	return func(ctx context.Context, n *cluster.Node, members []replicated.Member) error {
		peers := replicated.Peers{}
		for _, m := range members {
			peers[m.ID] = m.Address
		}
		return s.Workload.Change(ctx, n.Client(n.Local), peers)
	}
}

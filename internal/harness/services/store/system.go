package store

import (
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// ShardSystem is package kv/shard/client in the simulator.
var ShardSystem = &sim.System{
	Name: ShardDescription.Name, Description: ShardDescription, Marks: cluster.Marks("shard"),
	Settings: cluster.Settings, Faults: []string{"transfer", "corruption", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		described := w.Describe(ShardDescription)
		return checking(cluster.Of(described, cluster.Application{Groups: w.Int("shards")}), described)
	},
}

// ClusterSystem is a static kv/cluster in the simulator. A node that was repaired
// must not start, so there is no corruption.
var ClusterSystem = &sim.System{
	Name: ClusterDescription.Name, Description: ClusterDescription, Marks: cluster.Marks("shard"),
	Settings: append(slices.Clone(cluster.Settings), reshuffle), Faults: []string{"transfer", "members", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		described := w.Describe(ClusterDescription)
		s := checking(cluster.Of(described, cluster.Application{Groups: w.Int("shards"), Change: changeOf(described)}), described)
		planReshuffle(w)
		return s
	},
}

// checking returns the service of a cluster, with the workload's checks after its own.
func checking(c *cluster.Cluster, described *sim.Described) sim.Service {
	s := c.Service()
	check := s.Check
	s.Check = func() {
		check()
		described.Check()
	}
	return s
}

// reshuffle begins a run with membership changes, which few plans have. Nodes
// that leave are then often partitioned at some step of their removal.
var reshuffle = sim.Choice("reshuffle", "off off on")

func planReshuffle(w *sim.World) {
	if w.Bool("reshuffle") {
		w.ArmAt("replicated: a node becomes the leader", sim.Fault{Kind: "members", Seed: uint64(w.Rand().Uint32())})
	}
}

// changeOf returns the Change of a cluster.Application.
func changeOf(s *sim.Described) func(context.Context, *cluster.Node, []replicated.Member) error {
	return func(ctx context.Context, n *cluster.Node, members []replicated.Member) error {
		peers := replicated.Peers{}
		for _, m := range members {
			peers[m.ID] = m.Address
		}
		isolateLeaving(s, peers)
		return s.Workload.Change(ctx, n.Client(n.Local), peers)
	}
}

func isolateLeaving(s *sim.Described, staying replicated.Peers) {
	w := s.World
	for _, id := range s.Members() {
		if !w.Bool("reshuffle") || staying[id] != "" {
			continue
		}
		w.AfterFunc(w.Jitter(4*time.Second>>w.Rand().IntN(4)), func() {
			if at := slices.Index(w.InUse(), w.Machines[id-1]); at >= 0 {
				w.ArmAt("", sim.Fault{Kind: "isolate", Node: machine.NodeID(at + 1), For: w.Jitter(10 * time.Second), Seed: uint64(w.Rand().Uint32())})
			}
		})
	}
}

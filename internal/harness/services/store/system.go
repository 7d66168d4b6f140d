package store

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// ShardSystem is package kv/shard/client in the simulator.
var ShardSystem = &sim.System{
	Name: ShardDescription.Name, Description: ShardDescription, Marks: cluster.Marks("shard"), Coarse: longScenarios,
	Settings: plannedSettings, Faults: []string{"transfer", "corruption", "unmounted", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		described, work := variant{}.simulate(w, *ShardDescription, ShardDescription.Start)
		return checking(w, cluster.Of(described, cluster.Application{Groups: w.Int("shards")}), work)
	},
}

// ClusterSystem is a static kv/cluster in the simulator. A node that was repaired
// must not start, so there is no corruption.
var ClusterSystem = &sim.System{
	Name: ClusterDescription.Name, Description: ClusterDescription, Marks: cluster.Marks("shard"), Coarse: longScenarios,
	Favored:  []string{"restore", "restore", "restore", "operators"},
	Settings: append(slices.Clone(plannedSettings), reshuffle, sim.Choice("sloppy", "off off on")),
	Faults:   []string{"transfer", "members", "unmounted", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		v := variant{mixed: true, sloppy: w.Bool("sloppy")}
		described, work := v.simulate(w, *ClusterDescription, v.start)
		s := checking(w, cluster.Of(described, cluster.Application{Groups: w.Int("shards"), Change: changeOf(described, work)}), work)
		planReshuffle(w)
		return s
	},
}

// longScenarios can last for minutes, and have time bounds of seconds.
var longScenarios = strings.Fields("turmoil lasting-faults wrong-disk scale-up deaths dead-holder churn operators addresses neighbor named-neighbor")

// plannedSettings are those that only planned faults obey.
var plannedSettings = append(slices.Clone(cluster.Settings),
	sim.Choice("mishaps", "off on on"),
	sim.Choice("quantum", "0s 1ms 1ms 1ms"), // coarse time makes a run much cheaper
)

// simulate returns the workload of a run with planned faults.
func (v variant) simulate(w *sim.World, d service.Description, start func(*service.Process) (service.Node, error)) (described *sim.Described, work *workload) {
	d.Start, d.New = start, func(r *service.Run) *service.Workload {
		work = newWorkload(r, v)
		return work.hooks()
	}
	described = w.Describe(&d)
	work.mishaps.active = func() bool { return w.Bool("mishaps") && !w.Healing() }
	w.Quantize(w.Duration("quantum"))
	w.DelayIdle(2 * w.Duration("quantum"))
	return described, work
}

// checking returns the service of a static store, with the workload's checks and drills after its own.
func checking(w *sim.World, c *cluster.Cluster, work *workload) sim.Service {
	s := c.Service()
	check := s.Check
	s.Check = func() {
		check()
		if !work.mixed { // where they cost least
			work.drillTransactions()
		}
		work.check()
		if ids := work.Members(); work.mixed && len(ids) >= 3 && (work.sloppy || w.Rand().IntN(4) == 0) {
			work.backUpWithout(w.Machines[pick(work.Run, ids...)-1])
		}
		work.finish()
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
func changeOf(s *sim.Described, work *workload) func(context.Context, *cluster.Node, []replicated.Member) error {
	return func(ctx context.Context, n *cluster.Node, members []replicated.Member) error {
		peers := replicated.Peers{}
		for _, m := range members {
			peers[m.ID] = m.Address
		}
		isolateLeaving(s, peers)
		err := s.Workload.Change(ctx, n.Client(n.Local), peers)
		for _, id := range s.Members() {
			if err == nil && peers[id] == "" {
				work.audit.checkDrained(id)
			}
		}
		return err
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

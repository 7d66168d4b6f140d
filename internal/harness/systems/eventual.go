package systems

import (
	"context"
	"fmt"
	"math/big"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/kv/ring"
)

// Eventual is package kv/eventual/group. It checks convergence without a lost
// write, also while the ring changes. With majorities, a read must also reflect
// all that was acknowledged or read before it began.
var Eventual = &sim.System{
	Name: "eventual",
	Settings: []sim.Setting{
		sim.Choice("quorums", "majority majority majority sloppy one sloppy-one"), sim.Choice("replicas", "3 3 3 1 2 5"), sim.Choice("partitions", "8 1 32"),
	},
	Faults: []string{"corruption", "members"},
	New: func(w *sim.World) sim.Service {
		r, election, quorums := &siblingRun{hosted: newHosted[kv.Weak](w)}, w.Duration("election-timeout"), w.Setting("quorums")
		c := group.Config{
			Replicas: min(w.Int("replicas"), len(w.Machines)), Partitions: w.Int("partitions"), Sloppy: quorums == "sloppy" || quorums == "sloppy-one",
			Interval: election, Heartbeat: election / 3, Timeout: 2 * election,
		}
		if quorums == "one" || quorums == "sloppy-one" {
			c.ReadQuorum, c.WriteQuorum = 1, 1
		}
		var shared big.Int
		s := r.service(func(p *sim.Process, h *host.Host) (kv.Weak, error) {
			c.Logger = p.Logger
			return group.Start(h, c)
		}, func(ctx context.Context, p *sim.Process, store kv.Weak) error {
			if quorums == "majority" {
				return r.operate(ctx, p, store, &shared)
			}
			return r.operate(ctx, p, store, new(big.Int))
		}, r.check)
		// The ring shrinks and grows again. The nodes outside keep their clients.
		s.Faults["members"] = r.alone(func(f sim.Fault, m *sim.Machine) bool {
			for _, least := range []int{c.Replicas, len(w.Machines)} {
				var nodes []ring.Node
				for _, id := range r.someNodes(f, m, least) {
					nodes = append(nodes, ring.Node{ID: id})
				}
				w.Retry(fmt.Sprint("change the ring to ", nodes), func() error {
					return r.at(m, func(ctx context.Context, store kv.Weak) error { return store.(*group.Store).Change(ctx, nodes) })
				})
				w.Sleep(f.For / 2)
			}
			return len(w.Machines) > c.Replicas
		})
		return s
	},
}

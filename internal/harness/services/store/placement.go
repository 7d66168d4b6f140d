package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// PlacementSystem is the placed store in the simulator. Under planned faults, its
// shards split, merge and move all the time, and its replication factor changes.
var PlacementSystem = &sim.System{
	Name: PlacementDescription.Name, Description: PlacementDescription, Marks: cluster.Marks("shard"), Coarse: longScenarios,
	Favored: []string{sim.PlannedFaults}, // only they have mishaps
	Settings: service.Merge(plannedSettings, []sim.Setting{
		sim.Choice("remote-clients", "0 1"),
		sim.Choice("limits-divisor", "1 1024 4096 4096"), // so that a copy has several chunks
		sim.Choice("factor", "3 3 3 3 1 2"),
		sim.Choice("static", "off off off on"), // at first
		sim.Choice("dead-after", "5m 2s"),
		sim.Choice("rearrange", "3s 3s 1s 1h"), // at most, between two manual handoffs
		sim.Choice("abort", "off on"),
		sim.Choice("handoffs", "0 12 12"), // after the faults
		reshuffle,
	}),
	Faults: []string{"transfer", "members", "wrong-setting", "death", "factor", "region", "all-but-one"},
	New:    func(w *sim.World) sim.Service { return newPlacedRun(w).service() },
}

type placedRun struct {
	w         *sim.World
	c         *cluster.Cluster
	described *sim.Described
	work      *workload
	// variant is what nodes start with, and lowest the least that its factor has been.
	variant
	lowest int
}

func newPlacedRun(w *sim.World) *placedRun {
	final := variant{mixed: true, factor: w.Int("factor")}
	r := &placedRun{w: w, variant: final, lowest: final.factor}
	if w.Bool("static") {
		r.factor = 0
	}
	r.described, r.work = final.simulate(w, *PlacementDescription, func(p *service.Process) (service.Node, error) {
		if r.mixed && r.factor > 0 {
			p.Config.ReplaceDead = w.Duration("dead-after")
		}
		return r.start(p)
	})
	r.c = cluster.Of(r.described, cluster.Application{
		Groups: 1, Change: changeOf(r.described, r.work), MinMembers: func() int { return r.work.factor },
		Placed: func(n *cluster.Node) []*replicated.Node { return shardsOf(n).Nodes() },
	})
	return r
}

func shardsOf(n *cluster.Node) *client.Store { return n.Local.(*handle).shards }

func (r *placedRun) region(id machine.NodeID) string { return regionOf(r.w.Settings, id) }

func (r *placedRun) service() sim.Service {
	w, s := r.w, r.c.Service()
	s.Faults["death"] = r.c.Alone(r.destroy)
	s.Faults["factor"] = r.c.Alone(func(f sim.Fault, _ *sim.Machine) bool { return r.setFactor(1 + int(f.Seed%5)) })
	s.Faults["region"] = func(f sim.Fault, m *sim.Machine) bool {
		defer r.powerOff(r.region(m.ID))()
		w.Sleep(f.For)
		return true
	}
	s.Faults["all-but-one"] = func(f sim.Fault, m *sim.Machine) bool {
		defer r.powerOffIf(func(other *sim.Machine) bool { return other != m })()
		w.Sleep(f.For)
		return len(w.InUse()) > 1
	}
	planReshuffle(w)
	if w.Bool("abort") {
		w.Go(r.abort)
	}
	if r.factor == 0 {
		w.AfterFunc(w.Jitter(5*time.Second), func() { r.setFactor(w.Int("factor")) })
	}
	w.Go(func() {
		for w.Sleep(w.Jitter(w.Duration("rearrange"))); !w.Healing(); w.Sleep(w.Jitter(w.Duration("rearrange"))) {
			w.Go(func() { w.Logf("operator: rearrange: %v", r.rearrange()) })
		}
	})
	check := s.Check
	s.Check = func() {
		r.exercise()
		w.Eventually(r.settled)
		w.Eventually(r.work.wellPlaced)
		r.drill()
		check()
		r.work.check()
		r.work.finish()
	}
	return s
}

// setFactor restarts the nodes with a replication factor, one after the other.
func (r *placedRun) setFactor(factor int) bool {
	r.w.Logf("operator: set the factor to %d", factor)
	r.factor, r.work.factor, r.lowest = factor, factor, min(r.lowest, factor)
	for _, m := range r.w.InUse() {
		m.Stop()
		r.w.Sleep(r.w.Jitter(r.w.Duration("election-timeout")))
	}
	return true
}

// abort starts a handoff. When a source is frozen, all nodes except its leader
// lose power until a step has timed out. That node's Abort then competes with the
// next leader's copy. The plan's faults are rarely long enough for that.
func (r *placedRun) abort() {
	w := r.w
	if w.Sleep(time.Second + w.Jitter(4*time.Second)); w.Healing() {
		return
	}
	step := 5*w.Duration("election-timeout") + 2*w.Duration("txn-timeout")
	w.ArmAt("shard: a source is frozen", sim.Fault{Kind: "all-but-one", For: step + w.Jitter(step/2), Seed: uint64(w.Rand().Uint32())})
	w.Logf("operator: rearrange: %v", r.rearrange())
}

// powerOff takes a region down until release is called.
func (r *placedRun) powerOff(region string) (release func()) {
	return r.powerOffIf(func(m *sim.Machine) bool { return r.region(m.ID) == region })
}

func (r *placedRun) powerOffIf(chosen func(*sim.Machine) bool) (release func()) {
	var held []func()
	for _, m := range r.w.InUse() {
		if chosen(m) {
			held = append(held, m.Hold())
			m.PowerOff()
		}
	}
	return func() {
		for _, release := range held {
			release()
		}
	}
}

// destroy ends a node for good, if each shard has three replicas. The store warns
// when it removes the node, which tells the workload.
func (r *placedRun) destroy(f sim.Fault, m *sim.Machine) bool {
	return r.lowest >= 3 && r.c.Destroy(f, m)
}

// exercise rearranges the shards after the faults, amid which few handoffs finish.
// Mishaps go on meanwhile, and some writes take until their shards are gone.
func (r *placedRun) exercise() {
	w := r.work
	if w.Int("handoffs") == 0 {
		return
	}
	long := 12*w.Election() + w.Jitter(4*w.Election())
	delays := []mishap{{request: long}, {response: long}, {response: long, err: errLost}}
	defer w.straggle(pick(w.Run, delays...), w.appendAcross)()
	defer w.straggle(pick(w.Run, delays...), w.registers[0].put)()
	end := w.Elapsed() + 12*w.Election()
	w.mishaps.active = func() bool { return w.Bool("mishaps") && w.Elapsed() < end }
	for left := w.Int("handoffs"); left > 0 && w.Elapsed() < end; left-- {
		if w.Rand().IntN(2) == 0 {
			w.Logf("operator: rearrange: %v", r.rearrange())
			continue
		}
		w.Go(func() {
			w.Logf("a call amid handoffs: %v", w.At(pick(w.Run, r.c.Replicas()...), pick(w.Run, w.lease, w.visit, w.copyOnce)))
		})
		w.Logf("operator: rearrange amid calls: %v", w.At(pick(w.Run, r.c.Replicas()...), func(ctx context.Context, c *service.Client) error {
			return beside(ctx, c, w.handOff, w.operate, w.operate) //nolint:gocritic // a repeated choice is more likely
		}))
	}
	w.mishaps.active = nil
}

// drill needs a settled store in which some shards are remote.
func (r *placedRun) drill() {
	w := r.work
	if len(w.running()) <= w.factor {
		return
	}
	if id := leader(w.Client(w.running()[0])); id != 0 && w.factor >= 3 && w.Duration("dead-after") > time.Minute {
		w.rebootPlacer(r.w.Machines[id-1])
	}
	if w.LogConfig().Quiet && w.Election() >= time.Second && w.Rand().IntN(2) == 0 { // so that waiting is cheap
		w.Eventually(w.readSlowly)
	}
}

// rearrange tries one split, merge or move.
func (r *placedRun) rearrange() error {
	return r.work.At(pick(r.work.Run, r.c.Replicas()...), r.work.rearrange)
}

// settled is that of the workload, and also looks at the disks.
func (r *placedRun) settled() error {
	if err := r.work.settled(); err != nil {
		return err
	}
	for _, id := range r.work.running() {
		if err := onlySnapshotsOf(shardsOn(r.work.newest, id), r.w.Machines[id-1]); err != nil {
			return err
		}
	}
	return nil
}

// onlySnapshotsOf returns an error if a disk has a snapshot of any other shard.
func onlySnapshotsOf(shards []int, m *sim.Machine) error {
	root := m.Disk.Folder()
	names, err := root.Subs()
	for _, name := range names {
		var group int
		if n, _ := fmt.Sscanf(name, "blobs-%d", &group); n == 0 || group > shard.MaxNumber || slices.Contains(shards, group-1) {
			continue
		}
		dir, err := root.Sub(name)
		if err != nil {
			return err
		}
		if files, err := dir.Names(); err != nil || len(files) > 0 {
			return fmt.Errorf("node %d has the files %q of the destroyed shard %d (%v)", m.ID, files, group-1, err) //nolint:errorlint // it may be nil
		}
	}
	return err
}

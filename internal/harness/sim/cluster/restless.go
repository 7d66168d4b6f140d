package cluster

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Operator is a further setting for a system that has the faults "members" and
// "corruption". Few plans have those, and they come one at a time. With the value
// restless, they follow each other throughout the run, and a second one often hits
// before the first is over.
var Operator = sim.Choice("operator", "planned planned planned planned restless")

func (c *Cluster) restless() bool { return c.w.Settings["operator"] == "restless" && !c.w.Healing() }

// keepBusy injects faults of the operator until the healing.
func (c *Cluster) keepBusy() {
	w, kinds := c.w, []string{"members", "corruption"}
	for w.Sleep(w.Election()); c.restless(); w.Sleep(w.Jitter(2 * w.Election())) {
		w.ArmAt("", sim.Fault{
			Kind: kinds[w.Rand().IntN(len(kinds))], For: w.Jitter(w.Election()),
			Node: machine.NodeID(w.Rand().IntN(len(c.members) + 1)), Seed: uint64(w.Rand().Uint32()),
		})
	}
}

// secondFault waits for a random moment of a task, and returns the corruption for it.
func (c *Cluster) secondFault() sim.Fault {
	c.w.Sleep(c.w.Jitter(2 * time.Second >> c.w.Rand().IntN(6)))
	return sim.Fault{For: c.w.Jitter(c.w.Election()), Seed: uint64(c.w.Rand().Uint32())}
}

// interruptCatchUp may let a node fall behind. If it then receives a snapshot, it loses
// its log while it installs that, and is repaired.
func (c *Cluster) interruptCatchUp(m *sim.Machine) (interrupted bool) {
	if !c.restless() || !c.scaled() || c.w.Rand().IntN(3) == 0 {
		return false
	}
	c.fallBehind(m, time.Second+c.w.Jitter(3*time.Second), func() bool {
		interrupted = c.hasSnapshot(m)
		return interrupted
	})
	if interrupted {
		c.w.Sleep(c.w.Jitter(50*time.Millisecond + 10*c.w.Duration("sync")))
		c.repair(m)
	}
	return interrupted
}

// interruptRepair may corrupt a node again that has just been repaired, or repeat the
// repair as an impatient operator does.
func (c *Cluster) interruptRepair(m *sim.Machine) {
	for c.restless() && c.w.Rand().IntN(3) > 0 {
		if f := c.secondFault(); f.Seed%2 == 0 {
			c.damage(f, m, 0)
			return
		}
		c.repair(m)
	}
}

// corruptMeanwhile may corrupt and repair one of the candidates beside the caller's
// task. wait returns when that node is back.
func (c *Cluster) corruptMeanwhile(candidates []replicated.Member) (wait func()) {
	var repair sched.WaitGroup
	if r := c.w.Rand(); c.restless() && len(candidates) > 0 && c.app.Change == nil && r.IntN(2) == 0 {
		m := c.w.Machines[candidates[r.IntN(len(candidates))].ID-1]
		repair.Go(c.w.Scheduler, func() { c.corruptAndRepair(c.secondFault(), m) })
	}
	return func() { repair.Wait(c.w.Scheduler) }
}

// expendableBeside returns the members of which one may lose its log together with m.
func (c *Cluster) expendableBeside(m *sim.Machine) []replicated.Member {
	if c.count(replicated.Voter) < 5 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.members), func(other replicated.Member) bool { return other.ID == m.ID })
}

// expendableDuring returns the members of which one may lose its log while the members
// change to after.
func (c *Cluster) expendableDuring(after []replicated.Member) []replicated.Member {
	if !c.Repairable() || len(voters(after)) < 3 || slices.ContainsFunc(after, func(m replicated.Member) bool { return m.Kind == replicated.Witness }) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.members), func(m replicated.Member) bool { return !slices.Contains(after, m) })
}

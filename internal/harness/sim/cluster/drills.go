package cluster

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
)

// Drill takes a random node of a healthy, idle cluster through procedures whose
// preconditions planned faults seldom meet. No later command hides their outcome.
func (c *Cluster) Drill() {
	if c.drillsLog() {
		c.drillElections()
	}
	if !c.Repairable() || c.app.ReplaceDead > 0 {
		return
	}
	r := c.w.Rand()
	m := c.w.Machines[c.members[r.IntN(len(c.members))].ID-1]
	others := slices.DeleteFunc(c.Replicas(), func(id machine.NodeID) bool { return id == m.ID })
	if c.scaled() { // or else the log keeps too many entries
		c.drillCatchUp(m, others)
	} else {
		c.drillLastWrite(m)
	}
	switch f := (sim.Fault{For: c.w.Election(), Seed: r.Uint64()}); r.IntN(4) {
	case 0:
		c.drillRecover(m, c.w.Machines[others[0]-1])
	case 1:
		c.runWrongNode(f, m)
	case 2:
		c.corruptAndRepair(f, m)
	}
	c.awaitReady(c.Replicas()...)
}

// drillsLog reports whether the run also drills the replication protocol. That of a
// user's application, which lacks the setting Operator, does not: it would take
// longer, and tiny messages could not transfer a large state in time.
func (c *Cluster) drillsLog() bool { return c.app.Write != nil && c.w.Settings[Operator.Name] != "" }

func (c *Cluster) write(at machine.NodeID, padding int) {
	c.w.Eventually(func() error {
		return c.At(at, func(ctx context.Context, n *Node) error { return c.app.Write(ctx, n, padding) })
	})
}

// drillCatchUp lets a node return when the others have compacted their logs. It may
// lose power while it receives or installs their snapshot.
func (c *Cluster) drillCatchUp(m *sim.Machine, others []machine.NodeID) {
	w := c.w
	w.Logf("drill: node %d needs a snapshot", m.ID)
	inParts := c.drillsLog() && w.Rand().IntN(2) == 0
	if inParts {
		c.compact(m.ID) // so that the transfer replaces a snapshot
	}
	release := m.Hold()
	m.Kill()
	for range w.Scale(trailing) + 2 {
		c.write(others[0], 0)
	}
	if inParts { // a snapshot has the last result of each session, and a part has 16 MiB
		c.write(others[0], w.Scale(20*mib))
		c.write(others[1], w.Scale(20*mib))
	}
	c.awaitReady(others...)
	c.compact(others...)
	release()
	if inParts {
		c.fallBehind(m, 0, func() bool { return c.receiving[m.ID] })
		w.Sleep(w.Jitter(4*w.Duration("sync") + 2*w.Duration("latency")))
		m.PowerOff()
	}
	if w.Rand().IntN(3) > 0 {
		c.fallBehind(m, 0, func() bool { return c.hasSnapshot(m) })
		w.Sleep(w.Jitter(8 * w.Duration("sync")))
		m.PowerOff()
	}
	c.awaitReady(m.ID)
}

func (c *Cluster) compact(ids ...machine.NodeID) {
	for _, id := range ids {
		c.w.Eventually(func() error { return c.At(id, func(_ context.Context, n *Node) error { return n.Groups[0].Compact() }) })
	}
}

// hasSnapshot reports whether the last part of a snapshot has arrived since fallBehind.
func (c *Cluster) hasSnapshot(m *sim.Machine) bool {
	partly, some := c.receiving[m.ID]
	return some && !partly
}

// drillLastWrite kills a node after a command of any size, and corrupts the end of
// copies of its log.
func (c *Cluster) drillLastWrite(m *sim.Machine) {
	c.write(m.ID, c.w.Rand().IntN(32<<10))
	release := m.Hold()
	m.Kill()
	image := must(corrupt.Read(m.Disk.Folder()))
	c.checkCopies(m, image, lastSectors(m, image.Faults(2000)), 0)
	release()
	c.awaitReady(m.ID)
}

// drillRecover demands that Recover refuses an operator's mistakes, on a copy of a disk.
func (c *Cluster) drillRecover(m, other *sim.Machine) {
	defer m.Hold()()
	m.Kill()
	own := m.Disk
	defer func() { m.Disk = own }()
	c.Copy(m)
	if c.runRecover(m, []*disktest.Disk{c.foreign(other)}) {
		c.w.Failf(refused, "Recover has accepted the data directory of another cluster")
	}
	c.repair(m)
	if c.runRecover(m, nil) {
		c.w.Failf(refused, "Recover has accepted a node whose repair has not finished")
	}
}

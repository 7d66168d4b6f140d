package cluster

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// checkOutage takes one node of an idle cluster down, in a third of the runs. While
// faults heal, a node that returns can hide that the others would not have gone on
// without it, and a later command that a restarted node would not have served reads.
func (c *Cluster) checkOutage() {
	w := c.w
	if w.Rand().IntN(3) > 0 || c.count(replicated.Voter) < 3 || c.count(replicated.Witness) > 0 {
		return
	}
	w.Sleep(w.Jitter(5 * w.Duration("election-timeout")))
	id := c.members[w.Rand().IntN(len(c.members))].ID
	if leader := c.leader(); leader != 0 && w.Rand().IntN(2) == 0 {
		id = leader
	}
	m := w.Machines[id-1]
	w.Logf("outage of node %d", id)
	release := m.Hold()
	[]func(){m.Kill, m.PowerOff}[w.Rand().IntN(2)]()
	c.awaitReady(slices.DeleteFunc(c.Replicas(), func(other machine.NodeID) bool { return other == id })...)
	release()
	c.awaitReady(id)
}

func (c *Cluster) awaitReady(ids ...machine.NodeID) {
	for _, id := range ids {
		c.w.Eventually(func() error { return c.At(id, ready) })
	}
}

package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// drillElections leads an idle cluster into the elections that the rules of the logs
// are about. Few runs have a recovery strategy, so each of those gets more of them.
func (c *Cluster) drillElections() {
	witnesses := c.count(replicated.Witness)
	if c.count(replicated.Voter)+witnesses < 3 || c.app.ReplaceDead > 0 && c.consensus() {
		return
	}
	if witnesses > 0 { // the cluster may have to wait for a deposed leader
		c.drillPartition()
		return
	}
	r, drills := c.w.Rand(), 10
	if c.consensus() {
		drills = 3
	}
	if r.IntN(4) == 0 {
		c.drillPartition()
	}
	for range drills {
		if r.IntN(5) < 2 {
			c.drillRivals()
		} else {
			c.drillTransfer()
		}
	}
	c.awaitCalm()
}

// awaitCalm waits until all members are connected and ready, and returns their leader.
func (c *Cluster) awaitCalm() (leader machine.NodeID) {
	for _, m := range c.members {
		c.w.Await("all members are connected", func() bool { return c.allConnectedTo(c.w.Machines[m.ID-1]) })
	}
	c.awaitReady(c.Replicas()...)
	return c.awaitLeader(0)
}

func (c *Cluster) awaitLeader(except machine.NodeID) machine.NodeID {
	c.w.Await("a leader is elected", func() bool { return c.leader() != 0 && c.leader() != except })
	return c.leader()
}

// voterExcept returns a random voter other than those given.
func (c *Cluster) voterExcept(ids ...machine.NodeID) machine.NodeID {
	others := slices.DeleteFunc(slices.Clone(c.members), func(m replicated.Member) bool { return m.Kind != replicated.Voter || slices.Contains(ids, m.ID) })
	return others[c.w.Rand().IntN(len(others))].ID
}

// roundTrips returns a random time of up to two commits.
func (c *Cluster) roundTrips() time.Duration {
	return c.w.Jitter(4 * (c.w.Duration("latency") + c.w.Duration("sync")))
}

func hostOf(id machine.NodeID) string { return fmt.Sprint("node", id) }

func (c *Cluster) isolate(id machine.NodeID) (heal func()) {
	return c.w.Cut(func(from, to string) bool { return from == hostOf(id) || to == hostOf(id) })
}

func (c *Cluster) separate(a, b machine.NodeID) (heal func()) {
	return c.w.Cut(func(from, to string) bool {
		return from == hostOf(a) && to == hostOf(b) || from == hostOf(b) && to == hostOf(a)
	})
}

// attempt starts calls at a node. They may fail, and end within an election timeout.
func (c *Cluster) attempt(calls *sched.WaitGroup, at machine.NodeID, count int, f func(context.Context, *Node) error) {
	n := c.Node(at)
	if n == nil {
		return
	}
	for range count {
		calls.Go(c.w.Scheduler, func() {
			_ = c.w.Call(n.Process, c.w.Election(), func(ctx context.Context) error { return f(ctx, n) })
		})
	}
}

func (c *Cluster) smallWrite(ctx context.Context, n *Node) error {
	return c.app.Write(ctx, n, c.w.Rand().IntN(600))
}

func transferTo(id machine.NodeID) func(context.Context, *Node) error {
	return func(ctx context.Context, n *Node) error { return n.Groups[0].Transfer(ctx, id) }
}

// drillPartition partitions a follower while the log grows. The
// leader must go on, and the follower must catch up with no restart or election.
func (c *Cluster) drillPartition() {
	w := c.w
	c.awaitCalm()
	w.Sleep(w.Election() + w.Jitter(2*w.Election())) // a group may go quiet
	leader := c.awaitCalm()
	follower := c.voterExcept(leader)
	_, term := c.Node(leader).Groups[0].Leader()
	w.Logf("drill: node %d is partitioned from its leader", follower)
	var heal func()
	if w.Rand().IntN(2) == 0 {
		heal = c.isolate(follower)
	} else {
		heal = c.separate(follower, leader)
	}
	for range 4 {
		c.write(leader, 0)
		w.Sleep(w.Jitter(2 * w.Election()))
	}
	heal()
	c.awaitCalm()
	if w.Setting("log") == "chain" { // which needs a view without the follower
		return
	}
	if id, now := c.Node(leader).Groups[0].Leader(); now != term {
		w.Failf("elections have a cause", "node %d has led term %d, but after a partition of node %d alone, node %d leads term %d", leader, term, follower, id, now)
	}
}

// drillRivals leaves a deposed leader with a long log of an old term. That log
// takes part in the election after the next, before any leader has repaired it.
func (c *Cluster) drillRivals() {
	var calls sched.WaitGroup
	w, old := c.w, c.awaitCalm()
	w.Logf("drill: node %d is deposed with uncommitted entries", old)
	c.write(old, 0) // so that it has a session
	rejoin := c.isolate(old)
	c.attempt(&calls, old, 12, c.smallWrite)
	c.awaitReady(c.voterExcept(old))
	next := c.awaitLeader(old)
	c.write(next, 0)
	heal := c.separate(old, next)
	rejoin()
	w.Sleep(w.Election() + w.Jitter(w.Election()))
	w.Machines[next-1].StallDisk(w.Election() / 2) // so that the other votes come first
	c.attempt(&calls, next, 2, c.smallWrite)
	w.Sleep(c.roundTrips())
	c.attempt(&calls, next, 1, transferTo(c.voterExcept(old, next)))
	calls.Wait(w.Scheduler)
	heal()
}

// drillTransfer transfers leadership amid writes, reads and a short fault. Unlike
// an election after a timeout, this one meets leases and writes in flight.
func (c *Cluster) drillTransfer() {
	var calls sched.WaitGroup
	w, leader := c.w, c.awaitCalm()
	target := c.voterExcept(leader)
	third, writes, heal := c.voterExcept(leader, target), 4, func() {}
	w.Logf("drill: node %d hands over to node %d", leader, target)
	c.write(leader, 0)
	switch choice := w.Rand().IntN(6); {
	case choice == 0, choice == 1 && c.consensus(): // the target knows the leader's lease only from its disk
		w.Sleep(c.roundTrips())
		w.Machines[target-1].Kill()
		w.Await("a node restarts", func() bool { return c.Node(target) != nil })
		writes = 0
	case choice == 2:
		heal = c.separate(leader, c.voterExcept(leader))
	default:
		stall := w.Election()/2 + w.Jitter(w.Election())
		w.Machines[third-1].StallDisk(stall)
		calls.Go(w.Scheduler, func() { w.Sleep(stall) })
	}
	c.attempt(&calls, leader, writes, c.smallWrite)
	w.Sleep(c.roundTrips())
	c.attempt(&calls, leader, 1, transferTo(target))
	for i := range 8 {
		w.Sleep(w.Jitter(w.Election() >> (7 - i)))
		c.attempt(&calls, c.voterExcept(), 1, ready)
	}
	calls.Wait(w.Scheduler)
	heal()
}

package faulttest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/faultnet"
	"github.com/tenet-go/tenet/linearizability/page"
	"github.com/tenet-go/tenet/machine"
)

// Fault is a kind of fault. It affects a server with all its child processes.
type Fault string

const (
	// Kill sends SIGKILL to a node, and later restarts it in its directory.
	Kill Fault = "kill"
	// KillAll kills all nodes at once.
	KillAll Fault = "kill all"
	// Pause suspends a node with SIGSTOP.
	Pause Fault = "pause"
	// Partition holds back the traffic between a node and all others, which must
	// use [Node.ProxyPort]. Clients still reach every node.
	Partition Fault = "partition"
)

var allFaults = []Fault{Kill, KillAll, Pause, Partition}

// outage is a planned fault.
type outage struct {
	fault  Fault
	node   int // an index
	length time.Duration
}

// schedule derives the faults from the seed. Repeats of a fault visit the nodes
// in turn.
func schedule(c Config) []outage {
	random := rand.New(rand.NewPCG(c.Seed, 0))
	next := map[Fault]int{}
	for _, f := range allFaults {
		next[f] = random.IntN(c.Nodes)
	}
	var plan []outage
	for _, i := range random.Perm(len(c.Faults)) {
		f := c.Faults[i]
		plan = append(plan, outage{f, next[f] % c.Nodes, c.Outage - time.Duration(random.Int64N(int64(c.Outage)))/2})
		next[f]++
	}
	return plan
}

// inject injects a fault, and returns when it has healed.
func (r *run) inject(ctx context.Context, o outage) {
	n := r.nodes[o.node]
	targets := []*Node{n}
	start := r.recorder.elapsed()
	var heal func()
	switch o.fault {
	case Kill:
		heal = kill(targets)
	case KillAll:
		targets = r.nodes
		heal = kill(targets)
	case Pause:
		p := n.process.Load()
		p.Pause()
		heal = p.Resume
	case Partition:
		heal = r.isolate(ctx, n)
	}
	sleep(ctx, o.length)
	heal()
	end := r.recorder.elapsed()
	for _, n := range targets {
		r.recorder.logf("node %d: end of %s, which began at %.3f s", n.ID, o.fault, start.Seconds())
		r.injected = append(r.injected, page.Fault{Name: string(o.fault), Node: n.ID, Start: start, End: end})
	}
}

func kill(nodes []*Node) (restart func()) {
	for _, n := range nodes {
		n.process.Load().Pause() // so that no node sees another one die
	}
	for _, n := range nodes {
		n.process.Swap(nil).Kill()
	}
	return func() {
		for _, n := range nodes {
			n.start()
		}
	}
}

// isolate partitions a node from its peers. Healing waits until the partition has
// held back some traffic.
func (r *run) isolate(ctx context.Context, n *Node) (heal func()) {
	if !slices.ContainsFunc(r.nodes, (*Node).hasProxy) {
		r.abort(errors.New("a Partition without proxies: use Node.ProxyPort in the addresses of peers"))
	}
	if err := n.process.Load().Identifiable(); err != nil {
		r.abort(fmt.Errorf("a Partition cannot work on this system: %w", err))
	}
	var routes []faultnet.Route
	for _, peer := range r.nodes {
		if peer != n {
			routes = append(routes, faultnet.Between(machine.NodeID(n.ID), machine.NodeID(peer.ID))...)
		}
	}
	reconnect := r.network.Cut(routes...)
	return func() {
		if r.timesOut(ctx, func() bool { return slices.ContainsFunc(routes, r.network.Holding) }) {
			r.abort(fmt.Errorf("the partition of node %d held back no traffic for %v: peers must advertise and dial only Node.ProxyPort", n.ID, r.Recovery))
		}
		reconnect()
	}
}

package faulttest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/faultnet"
	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/machine"
)

// injection is a fault that has begun.
type injection struct {
	outage
	targets []*Node
	// hitLeader is set if Options.Leader named the target just before the fault.
	hitLeader bool
	// heal is nil for a fault without a duration.
	heal func()
	// From start to end, the fault is fully in effect.
	start, end time.Duration
	// canReact is set if enough nodes were left to expect a reaction.
	canReact bool
	// outOfTime is set if a budget has shortened the wait for a reaction.
	outOfTime bool
	// reaction is the time from start until the system had reacted, or 0.
	reaction time.Duration
}

// injectFaults is paced by the clients' progress, so that a slow machine makes a
// run longer, but does not leave it with fewer faults.
func (r *run) injectFaults(ctx context.Context) {
	r.awaitProgress(ctx, 1)
	plan := schedule(r.settings)
	if r.Leader != nil && len(plan) > 0 {
		// Later, a Leader that does not work would look like a system without failover.
		r.awaitLeader(ctx)
	}
	for len(plan) > 0 && ctx.Err() == nil {
		injected := r.injectGroup(ctx, plan[:min(len(plan), r.Overlap)])
		plan = plan[injected:]
		r.awaitProgress(ctx, injected)
	}
}

// injectGroup begins faults one after another, and then heals them together. It
// stops before a fault whose target is not available, and returns how many faults
// it has injected.
func (r *run) injectGroup(ctx context.Context, plan []outage) int {
	var group []*injection
	healthy := slices.Clone(r.nodes)
	for _, o := range plan {
		f := r.aim(ctx, o, healthy)
		if f == nil || ctx.Err() != nil {
			break
		}
		if err := r.begin(ctx, f); err != nil {
			r.abort(err)
			break
		}
		group = append(group, f)
		if f.heal == nil {
			continue
		}
		alone := len(healthy) == r.Nodes
		healthy = slices.DeleteFunc(healthy, func(n *Node) bool { return slices.Contains(f.targets, n) })
		r.hold(ctx, f, healthy)
		// Beside other faults, no peer may be left that could send anything.
		if f.kind == Partition && alone {
			r.awaitHeldTraffic(ctx, f.targets[0])
		}
	}
	r.healTogether(group)
	r.requireRunning()
	r.injected = append(r.injected, group...)
	return len(group)
}

// aim chooses the targets of a fault. It returns nil unless all are healthy.
func (r *run) aim(ctx context.Context, o outage, healthy []*Node) *injection {
	noFaultActive := len(healthy) == r.Nodes
	var leader *Node
	if o.atLeader && noFaultActive {
		leader = r.awaitLeader(ctx)
	} else if r.Leader != nil {
		leader, _ = r.findLeader(ctx, healthy) // there may be none
	}

	target := r.nodes[o.node]
	if o.atLeader {
		target = leader
	}
	switch {
	case o.kind == KillAll && noFaultActive:
		return &injection{outage: o, targets: r.nodes}
	case o.kind != KillAll && slices.Contains(healthy, target):
		return &injection{outage: o, targets: []*Node{target}, hitLeader: target == leader}
	}
	return nil
}

// begin puts a fault into effect.
func (r *run) begin(ctx context.Context, f *injection) (err error) {
	n := f.targets[0]
	switch f.kind {
	case Kill, KillAll:
		f.heal = kill(f.targets)
	case Pause:
		f.heal, err = pause(n)
	case Partition:
		f.heal, err = r.isolate(n)
	default:
		f.heal, err = r.beginCustom(ctx, f.kind, n)
	}
	if err != nil {
		return err
	}
	f.start = r.recorder.elapsed()
	f.end = f.start
	for _, n := range f.targets {
		r.recorder.logf("node %d: start of %s", n.ID, f.kind)
	}
	return nil
}

func (r *run) healTogether(group []*injection) {
	end := r.recorder.elapsed()
	for _, f := range group {
		if f.heal == nil {
			continue
		}
		f.end = end
		f.heal()
		for _, n := range f.targets {
			r.recorder.logf("node %d: end of %s, which began at %.3f s", n.ID, f.kind, f.start.Seconds())
		}
	}
}

// requireRunning aborts the run if a custom fault has left a server down. Clients
// that turn to other nodes would not notice.
func (r *run) requireRunning() {
	if r.Command == nil {
		return
	}
	for _, n := range r.nodes {
		if _, err := n.running(); err != nil {
			r.abort(err)
		}
	}
}

// kill kills those of the nodes that are running.
func kill(nodes []*Node) (restart func()) {
	var running []*Node
	for _, n := range nodes {
		if p := n.process.Load(); p != nil {
			p.Pause() // so that no node sees another one die
			running = append(running, n)
		}
	}
	for _, n := range running {
		n.stopWith((*proctree.Process).Kill)
		n.reservePorts()
	}
	return func() {
		for _, n := range running {
			n.start()
		}
	}
}

func pause(n *Node) (resume func(), err error) {
	p, err := n.running()
	if err != nil {
		return nil, err
	}
	p.Pause()
	return p.Resume, nil
}

// isolate partitions a node from its peers.
func (r *run) isolate(n *Node) (reconnect func(), err error) {
	if !slices.ContainsFunc(r.nodes, (*Node).hasProxy) {
		return nil, errors.New("a Partition without proxies: use Node.ProxyPort in the addresses of peers")
	}
	p, err := n.running()
	if err != nil {
		return nil, err
	}
	if err := p.Identifiable(); err != nil {
		return nil, fmt.Errorf("a Partition cannot work on this system: %w", err)
	}
	// A message of unknown origin waits too. If it crossed the partition, it could
	// act as a heartbeat, and prevent the failover.
	routes := n.routes()
	for _, to := range r.nodes {
		routes = append(routes, faultnet.Route{From: r.unidentified(), To: machine.NodeID(to.ID)})
	}
	return r.network.Cut(routes...), nil
}

// awaitHeldTraffic aborts the run unless the partition of n holds back traffic.
func (r *run) awaitHeldTraffic(ctx context.Context, n *Node) {
	if r.timesOut(ctx, func() bool { return slices.ContainsFunc(n.routes(), r.network.Holding) }) {
		r.abort(fmt.Errorf("the partition of node %d held back no traffic for %v: peers must advertise and dial only Node.ProxyPort", n.ID, r.Recovery))
	}
}

// routes returns both directions between a node and each of its peers.
func (n *Node) routes() (routes []faultnet.Route) {
	for _, peer := range n.Cluster {
		if peer != n {
			routes = append(routes, faultnet.Between(machine.NodeID(n.ID), machine.NodeID(peer.ID))...)
		}
	}
	return routes
}

func (r *run) beginCustom(ctx context.Context, kind Fault, n *Node) (heal func(), err error) {
	undo, err := callHook(ctx, r, r.Recovery, func(ctx context.Context) (func(context.Context) error, error) {
		return r.CustomFaults[kind](ctx, n)
	})
	if err != nil {
		return nil, fmt.Errorf("inject %q on node %d: %w", kind, n.ID, err)
	}
	if undo == nil {
		return nil, nil
	}
	return func() {
		// The fault may have changed something that outlives an aborted run.
		_, err := callHook(context.WithoutCancel(ctx), r, r.Recovery, func(ctx context.Context) (struct{}, error) {
			return struct{}{}, undo(ctx)
		})
		if err != nil {
			r.unhealed = errors.Join(r.unhealed, fmt.Errorf("heal %q on node %d: %w", kind, n.ID, err))
			r.abort(errors.New("a fault has not healed"))
		}
	}, nil
}

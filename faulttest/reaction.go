package faulttest

import (
	"context"
	"slices"
	"time"
)

// stepsAfterReaction is how many operations the clients of a deposed node get.
// About half of all operations are reads, so it is rare that none of these is one.
const stepsAfterReaction = 8

// hold returns when a fault has lasted long enough. healthy are the nodes that no
// active fault has hit.
func (r *run) hold(ctx context.Context, f *injection, healthy []*Node) {
	// Half is enough, because a standby may take over from its only primary.
	f.canReact = 2*len(healthy) >= r.Nodes

	limit := r.waitLimit()
	f.outOfTime = limit < r.Failover
	if limit == 0 { // Outage is set, or a budget is used up
		fixed, cancel := context.WithTimeout(ctx, f.length)
		defer cancel()
		r.awaitReaction(fixed, f, healthy) // only for the report
		<-fixed.Done()
		return
	}

	defer func() { r.spend(max(0, r.recorder.elapsed()-f.start-f.length)) }()
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r.awaitReaction(limited, f, healthy)

	// Stale reads and lost writes happen only from now on.
	enough := r.stepsOn(f.targets) + stepsAfterReaction
	sleep(ctx, f.length)
	if f.reaction > 0 && !f.stopsTarget() {
		// The target's clients may have spent all that time in a single call.
		poll(limited, tick, func() bool { return r.stepsOn(f.targets) >= enough })
	}
}

// awaitReaction sets f.reaction, unless ctx ends first.
func (r *run) awaitReaction(ctx context.Context, f *injection, healthy []*Node) {
	if f.canReact && poll(ctx, hookInterval, func() bool { return r.hasReacted(ctx, f, healthy) }) {
		f.reaction = r.recorder.elapsed() - f.start
	}
}

// hasReacted reports whether there is evidence that the healthy nodes accept
// writes without the target.
func (r *run) hasReacted(ctx context.Context, f *injection, healthy []*Node) bool {
	wrote := func(c *client) bool { return time.Duration(c.lastWrite.Load()) > f.start }
	if !slices.ContainsFunc(r.clientsOf(healthy), wrote) {
		return false
	}
	if f.stopsTarget() {
		return true
	}
	// The target still runs, and any client may have sent its write there.
	if r.Leader != nil {
		leader, _ := r.findLeader(ctx, healthy) // there may be none yet
		return leader != nil
	}
	failed := func(c *client) bool { return time.Duration(c.lastFailure.Load()) > f.start }
	return slices.ContainsFunc(r.clientsOf(f.targets), failed)
}

// stopsTarget reports whether the target certainly serves no request.
func (f *injection) stopsTarget() bool {
	return f.kind == Kill || f.kind == KillAll || f.kind == Pause
}

func (r *run) clientsOf(nodes []*Node) (clients []*client) {
	for _, c := range r.clients {
		if slices.Contains(nodes, c.node) {
			clients = append(clients, c)
		}
	}
	return clients
}

// stepsOn returns how many steps the clients of the nodes have finished.
func (r *run) stepsOn(nodes []*Node) (steps int64) {
	for _, c := range r.clientsOf(nodes) {
		steps += c.steps.Load()
	}
	return steps
}

package roster

import (
	"context"
	"slices"
	"time"
)

// leaderlessTime is how long a leaving node waits for a leader. When a whole
// cluster stops, its last nodes have none.
const leaderlessTime = 3 * time.Second

// Leave waits until the cluster no longer depends on this node. A node stays if
// the cluster would be below its founding size without it, and see Roster.stays.
// If the change does not complete before ctx ends, Leave logs a warning, and the
// node counts as failed once it stops.
func (r *Roster) Leave(ctx context.Context, service Service) {
	if r == nil || r.stays(service.View()) {
		return
	}
	r.mu.Lock()
	r.leaving = true
	step := Step{Retire: r.stored.ID}
	r.mu.Unlock()
	r.hurry()
	wasActive := false
	for led := r.rt.Now(); ; r.sleep(ctx, minInterval/5, nil) {
		v := service.View()
		step.Floor = r.floor(v)
		own, _ := v.member(step.Retire)
		if v.Leader != 0 || v.Joining && r.othersServe() {
			led = r.rt.Now()
		}
		wasActive = wasActive || own.Active
		done := v.Joining && !wasActive || !v.Changing && (!own.Active || !step.Allowed(v.Members)) || r.stays(v)
		switch {
		case v.Removed || done && (wasActive || r.released()):
			return
		case ctx.Err() != nil || stopped(service) || r.rt.Since(led) >= leaderlessTime:
			r.config.Logger.Warn("the node stops before it has left the cluster, so the others count it as failed", "leader", v.Leader)
			return
		}
	}
}

// stays reports whether this node is a founder that keeps its place. It anticipates
// situation.outlivesFounder.
func (r *Roster) stays(v View) bool {
	if !slices.Contains(r.config.Founders, r.config.Name) {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	own, _ := v.member(r.stored.ID)
	founders, others := v.staying(r.last.cards)
	if !v.canDemote(own) || others < r.floor(v) {
		return true
	}
	// Founders may stop at once. Each announces that before it looks at the others,
	// so at least one of them sees that it is the last.
	return r.last.leaving && founders > 0
}

// released reports whether all members that respond have released this node.
// Until then, its admission may be in flight.
func (r *Roster) released() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.last.leaving && !slices.ContainsFunc(r.last.cards, func(c card) bool {
		return c.Cluster.Equal(r.stored.Cluster) && !c.Joining && !slices.Contains(c.Released, r.stored.ID)
	})
}

// othersServe reports whether a member knows a leader, and so could admit this node.
func (r *Roster) othersServe() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.last.cards, func(c card) bool { return c.Cluster.Equal(r.stored.Cluster) && c.Quorum })
}

func stopped(service Service) bool {
	select {
	case <-service.Done():
		return true
	default:
		return false
	}
}

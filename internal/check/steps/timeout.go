package steps

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
)

// This file lets time pass. Timers have no durations, so time is counted in
// timeouts: a timeout is long enough for every timer that is not restarted.

// ticksPerTimeout is how many units the clocks advance in a timeout.
const ticksPerTimeout = 2

// wait lets up to four timeouts pass. Faults stay as they are.
func (r *run) wait(s Step) {
	r.drain()
	for i := range 1 + s.Variant%4 {
		r.timeout(s.Node + i)
	}
}

// timeout fires each timer that was pending at its start, unless the node restarts
// it first. Messages are faster than timers. The node at place first begins.
func (r *run) timeout(first int) {
	for place := range r.hosts {
		r.hosts[place].due = slices.Clone(r.node(place).Timers)
	}
	for range ticksPerTimeout {
		r.tickAll()
	}
	// A leader's timers are the shortest: its heartbeats restart those of the
	// followers. A follower forgets a silent leader before any node campaigns.
	r.fireDue(first, func(n *explore.Node, _ string) bool { return r.leads(n) })
	r.fireDue(first, func(_ *explore.Node, timer string) bool { return timer == r.target.LeaderTimer })
	r.fireDue(first, func(*explore.Node, string) bool { return true })
}

func (r *run) tickAll() {
	for place := range r.hosts {
		r.do(place, explore.Event{Kind: explore.Tick})
	}
}

// fireDue fires the selected timers that are due, and delivers until quiet after each.
func (r *run) fireDue(first int, selects func(n *explore.Node, timer string) bool) {
	for i := range r.hosts {
		place := (first + i) % len(r.hosts)
		if r.isLost(place) {
			continue // the others would not notice
		}
		for _, timer := range r.node(place).Timers {
			due := slices.Contains(r.hosts[place].due, timer) && selects(r.node(place), timer.String())
			if due && r.do(place, explore.Event{Kind: explore.Fire, Timer: timer}) != nil {
				r.drain()
			}
		}
	}
}

// noteTimers notes that the timers which a step has fired or set are no longer due.
func (h *host) noteTimers(step *explore.Step) {
	if step.Event.Kind == explore.Fire {
		h.due = without(h.due, step.Event.Timer)
	}
	for _, change := range step.Timers {
		h.due = without(h.due, change.Timer)
	}
}

func without[T comparable](list []T, x T) []T {
	return slices.DeleteFunc(list, func(y T) bool { return x == y })
}

// drain delivers until quiet, in an order that does not depend on the leader.
func (r *run) drain() { r.until(len(r.hosts)-r.leader, never) }

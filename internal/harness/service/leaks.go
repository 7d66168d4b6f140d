package service

import (
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// NoLeaks is the property that Leaked checks.
const NoLeaks = "an idle node gives everything back"

// leakPoll is short, and does not back off, because a resource may be free only
// briefly: the ticks of a lease keep a log with tiny segments writing summaries.
const leakPoll = 10 * time.Millisecond

// Leaked returns an error if an idle member never frees one of its resources (see
// sched.Resource). Background work takes some now and then, so each must be free at
// some moment, and not all at once. It finds nothing outside the simulator.
func (r *Run) Leaked() error {
	for _, id := range r.Members() {
		c := r.Client(id)
		if c == nil {
			continue
		}
		taken := c.Scheduler.Resources()
		for begun := r.Elapsed(); ; r.Sleep(leakPoll) {
			taken = slices.DeleteFunc(taken, func(one sched.Resource) bool { return c.Killed() || one.InUse() == 0 })
			if len(taken) == 0 {
				break
			}
			if r.Elapsed()-begun > r.Patience {
				return fmt.Errorf("%s has been idle for %v, and still has %s: %d", c.Name, r.Patience, taken[0].Name, taken[0].InUse())
			}
		}
	}
	return nil
}

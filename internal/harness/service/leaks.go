package service

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/sched"
)

// NoLeaks is the property that Leaked checks.
const NoLeaks = "an idle node gives everything back"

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
		err := r.Within(r.Patience, func() error {
			taken = slices.DeleteFunc(taken, func(one sched.Resource) bool { return c.Killed() || one.InUse() == 0 })
			if len(taken) > 0 {
				return fmt.Errorf("%s has been idle for %v, and still has %s: %d", c.Name, r.Patience, taken[0].Name, taken[0].InUse())
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

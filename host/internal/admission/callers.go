package admission

import (
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/internal/survey"
)

// callerLifetime is how long a node counts as a caller after its last attempt. It spans
// three of the longest pauses between attempts.
const callerLifetime = 9 * time.Second

// call is a node's last attempt to connect.
type call struct {
	from survey.Target
	at   time.Time
}

// callers are the nodes that have called this one, and may belong to another cluster.
// Each survey includes them. The zero value has none.
type callers struct {
	mu  sync.Mutex
	all []call
}

// add records a call, unless there are too many callers.
func (c *callers) add(latest call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.all, func(earlier call) bool { return sameTarget(earlier.from, latest.from) })
	switch {
	case i < 0 && len(c.all) < maxTargets:
		c.all = append(c.all, latest)
	case i >= 0 && latest.at.After(c.all[i].at):
		c.all[i] = latest
	}
}

// take returns the recent callers. Only those that are added again stay.
func (c *callers) take(now time.Time) []call {
	c.mu.Lock()
	defer c.mu.Unlock()
	recent := slices.DeleteFunc(c.all, func(earlier call) bool { return now.Sub(earlier.at) > callerLifetime })
	c.all = nil
	return recent
}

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

// callers are the nodes that have called this one, and may belong to another cluster.
// Each survey includes them. The zero value has none.
type callers struct {
	mu sync.Mutex
	// The Description of a caller is the one that it has left, or nil.
	all []survey.Response
}

// add records a call, unless there are too many callers.
func (c *callers) add(call survey.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.all, func(r survey.Response) bool { return sameTarget(r.Target, call.Target) })
	switch {
	case i < 0 && len(c.all) < maxTargets:
		c.all = append(c.all, call)
	case i >= 0 && (call.Description != nil || c.all[i].Description == nil):
		c.all[i] = call
	}
}

// take returns the recent callers. Only those that are added again stay.
func (c *callers) take(now time.Time) []survey.Response {
	c.mu.Lock()
	defer c.mu.Unlock()
	recent := slices.DeleteFunc(c.all, func(r survey.Response) bool { return now.Sub(r.Received) > callerLifetime })
	c.all = nil
	return recent
}

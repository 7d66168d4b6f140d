package guard

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/rsm"
)

// Overdue is how long a call may take before it is reported, if nothing waits for it.
const Overdue = time.Minute

// calls counts the running calls of one kind. A call takes no lock and reads no clock,
// because each command makes one.
//
// Instead, the calls form two generations. New calls join the young one. When sample
// finds the old one empty, it swaps them and notes the time. So every call of the old
// generation has been running at least since that time.
type calls struct {
	running [2]atomic.Int32
	young   atomic.Uint32
	// moved means that a WriteTo or Restore has transferred data since the last sample.
	moved atomic.Bool

	swapped, logged time.Time
}

// Call is a running call.
type Call struct{ generation *atomic.Int32 }

// Enter records the beginning of a call.
func (g *Guard) Enter(k Kind) Call {
	c := &g.calls[k]
	generation := &c.running[c.young.Load()]
	generation.Add(1)
	return Call{generation}
}

// Leave records the end of the call.
func (c Call) Leave() { c.generation.Add(-1) }

func (c *calls) count() int32 { return c.running[0].Load() + c.running[1].Load() }

// sample returns for how long the oldest call is known to have made no progress.
func (c *calls) sample(now time.Time) time.Duration {
	old := 1 - c.young.Load()
	if c.running[old].Load() == 0 {
		c.young.Store(old)
		c.swapped = now
	}
	if c.moved.Swap(false) {
		c.swapped = now
	}
	return now.Sub(c.swapped)
}

// blocked is a kind with a call that has been running for at least age.
type blocked struct {
	kind Kind
	age  time.Duration
}

// sample returns the kinds with a call of at least that age.
func (g *Guard) sample(atLeast time.Duration) (all []blocked) {
	now := g.rt.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	for k := range kinds {
		age := g.calls[k].sample(now)
		if age >= atLeast && g.calls[k].count() > g.waitingForNode(k) {
			all = append(all, blocked{k, age})
		}
	}
	return all
}

// waitingForNode returns how many calls of a kind are within the node's own I/O.
func (g *Guard) waitingForNode(k Kind) int32 {
	switch k {
	case WriteTo:
		return g.calls[snapshotWrite].count()
	case Restore:
		return g.calls[snapshotRead].count()
	default:
		return 0
	}
}

// Blocked describes the calls that have not returned for at least that long, one
// sentence for each kind. The age of a call counts from the first use of Blocked, Log or
// Unfinished after its beginning.
func (g *Guard) Blocked(atLeast time.Duration) (problems []string) {
	for _, b := range g.sample(atLeast) {
		problems = append(problems, g.describe(b))
	}
	return problems
}

// Log logs what Blocked would return, each kind at most once in callback.LogInterval.
func (g *Guard) Log(atLeast time.Duration) {
	for _, b := range g.sample(atLeast) {
		if g.isLogDue(b.kind) {
			g.config.Logger.Warn("a call is blocked", "group", g.config.GroupID, "problem", g.describe(b))
		}
	}
}

func (g *Guard) isLogDue(k Kind) bool {
	now := g.rt.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	c := &g.calls[k]
	if !c.logged.IsZero() && now.Sub(c.logged) < callback.LogInterval {
		return false
	}
	c.logged = now
	return true
}

// Unfinished describes the calls that a node may be waiting for when it closes. They
// can be young: an application that is slow makes one call after the other.
func (g *Guard) Unfinished() (problems []string) {
	for _, b := range g.sample(0) {
		if b.kind != Lead {
			problems = append(problems, g.describe(b))
		}
	}
	return problems
}

func (g *Guard) describe(b blocked) string {
	state := "is still running"
	if b.age >= time.Millisecond {
		state = fmt.Sprintf("has not returned for %v", b.age-b.age%time.Millisecond)
	}
	switch b.kind {
	case snapshotWrite:
		return "a write of a snapshot " + state + ", probably because the disk is stalled, or the receiver of a backup"
	case snapshotRead:
		return "a read of a snapshot " + state + ", probably because the disk is stalled"
	default:
		return "the application's " + names[b.kind] + " " + state + g.remark(b.kind)
	}
}

// remark returns what else an operator should know about a blocked call.
func (g *Guard) remark(k Kind) string {
	_, persistent := g.config.App.(rsm.Persistent)
	_, concurrent := g.config.App.(rsm.ConcurrentReader)
	switch {
	case k == Lead:
		return " after the end of its context"
	case (k == Query || k == Read) && !concurrent:
		return ", and holds up all commands on this node"
	case persistent && k != Tracer:
		// The node cannot see what a database waits for.
		return " (its database may be waiting because the disk is stalled)"
	default:
		return ""
	}
}

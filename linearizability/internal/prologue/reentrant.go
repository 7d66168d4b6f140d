package prologue

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// reentrantHolders returns, for each process that may come first, each number of
// acquisitions that its releases may need.
func (o *object) reentrantHolders() []Prologue {
	var all []Prologue
	offered := map[int64]bool{}
	for _, c := range o.early(func(call) bool { return true }) {
		if c.Status != history.OK || offered[c.Process] {
			continue
		}
		offered[c.Process] = true
		for holds := o.unmatchedReleases(c.Process); holds > 0 && len(all) <= limit; holds-- {
			all = append(all, o.heldBy(c, holds))
		}
	}
	return all
}

// unmatchedReleases returns a number of earlier acquisitions that suffices for the
// releases of a process, in every order.
func (o *object) unmatchedReleases(process int64) int64 {
	var acquired, released []event
	for _, c := range o.calls {
		switch {
		case c.Status != history.OK || c.Process != process:
		case o.acquires(c):
			acquired = append(acquired, event{c.Return, 1})
		default:
			released = append(released, event{c.Call, 1})
		}
	}
	var enough int64
	given, taken := newTally(released), newTally(acquired)
	for _, e := range released {
		enough = max(enough, given.until(e.time)-taken.before(e.time))
	}
	return enough
}

// heldBy returns the prologue in which the client of c acquires the lock a number of times.
func (o *object) heldBy(c call, holds int64) Prologue {
	p := o.prologue(fmt.Sprintf("is held by %s at the start, with a count of %d", c.Who(), holds))
	for i := range holds {
		op := o.operation("acquire", history.Nil, i, i)
		op.Process = c.Process
		op.Terms = c.clientTerms()
		p.ops = append(p.ops, op)
	}
	return p
}

// clientTerms returns the terms for another operation of the client of c.
func (c call) clientTerms() *history.Terms {
	if c.Terms == nil {
		return nil
	}
	return &history.Terms{Client: c.Terms.Client}
}

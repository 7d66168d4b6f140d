package check

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/tla/internal/paged"
)

// A search that is not complete has a partial graph: the states that were
// expanded, and the steps between them. Each of its paths is also a path of the
// whole graph, with the same labels, because ENABLED is evaluated on the state
// and not read from the recorded steps. So a counterexample in it is real. The
// absence of one means nothing.

// partialDelay is how many times larger than a partial graph the search must have
// grown before that graph is checked. The graphs double, so together they have at
// most 2/partialDelay of all states, and cost a quarter of the final check.
// Without the delay they could cost twice as much as the final check.
const partialDelay = 8

// partialAbove is the number of distinct states from which partial graphs are
// checked. A smaller model ends soon anyway, and then a violation of safety, which
// has the simpler counterexample, is found first. Tests lower it.
var partialAbove int64 = 1 << 12

// partialGrace is how long the check of the partial graph may delay an interrupt.
// Tests lower it.
var partialGrace = 10 * time.Second

// unfinishedWarning is the warning that the last check was cut short.
const unfinishedWarning = "The check of liveness on the states found so far was interrupted too."

// doublings has the sizes of the partial graphs to check. Each of these graphs
// consists of whole levels, so its verdict does not depend on the workers.
type doublings struct {
	Last    uint64   // the greatest size so far
	Waiting []uint64 // the sizes that were not checked yet, in ascending order
}

// grow notes the size of the graph at the end of a level.
func (d *doublings) grow(size uint64) {
	if size > 0 && size >= 2*d.Last {
		d.Last = size
		d.Waiting = append(d.Waiting, size)
	}
}

// due returns how many of the waiting sizes may be checked by a search that has
// found this many states.
func (d *doublings) due(distinct int64) (n int) {
	for n < len(d.Waiting) && d.Waiting[n]*partialDelay <= uint64(distinct) {
		n++
	}
	return n
}

// checkDoubled checks a partial graph if a level has ended and a check is due. A
// violation ends the search. No worker may run.
func (s *search) checkDoubled(ctx context.Context) {
	if s.graph == nil || s.o.LivenessAtEnd || s.stopped.Load() || s.graph.failure.Load() != nil {
		return
	}
	if s.frontier.current.len() > 0 || s.queue() == 0 {
		return // the level goes on, or the final check follows
	}
	d := &s.graph.doublings
	d.grow(s.graph.Len())
	due := d.due(s.distinct())
	if due == 0 || s.distinct() < partialAbove {
		return
	}
	// The largest graph contains the others. The search still holds its own
	// memory, so the table of links gets a part of its budget.
	violation, err := s.graph.findViolation(ctx, d.Waiting[due-1], s.budget.links/partialDelay)
	switch {
	case err != nil:
		s.fail(err)
	case violation != nil:
		s.violation = violation
		s.end("", false)
	case ctx.Err() != nil:
		// The sizes stay in the checkpoint, so that a resumed search repeats this
		// check before it expands a state.
		s.useDisk(ctx)
	default:
		d.Waiting = d.Waiting[due:]
	}
}

// checkUnfinished checks all that was recorded by a search that an interrupt or a
// limit has ended. It changes the result if it finds a violation.
func (s *search) checkUnfinished(ctx context.Context, r *Result) error {
	if s.graph.Len() == 0 || s.keeper != nil && s.keeper.unread {
		return nil // an interrupted recovery leaves half a graph
	}
	if f := s.graph.failure.Load(); f != nil {
		// It is not the verdict yet: a resumed search may find a violation of safety.
		r.Warnings = append(r.Warnings, fmt.Sprintf("Liveness cannot be checked: %v", f.err))
		return nil
	}
	if ctx.Err() != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), partialGrace)
		defer cancel()
	}
	s.giveMemoryToGraph()
	violation, err := s.graph.findViolation(ctx, s.graph.Len(), s.budget.links)
	switch {
	case err != nil:
		return err
	case violation != nil:
		r.adopt(violation)
	case ctx.Err() != nil:
		r.Warnings = append(r.Warnings, unfinishedWarning)
	}
	return nil
}

// findViolation returns a violation within the first nodes, or nil. It leaves a
// property that cannot be decided to the final check.
func (g *stateGraph) findViolation(ctx context.Context, nodes uint64, memory int64) (_ *Result, err error) {
	defer paged.Catch(&err)
	defer g.Visited.Store(0) // or the progress would show this check for the rest of the search
	g.link(ctx, nodes, memory)
	if ctx.Err() != nil {
		return nil, nil // not all steps are linked
	}
	var r Result
	if err := g.judge(ctx, &r); err != nil || r.Verdict != TemporalViolated {
		return nil, err
	}
	return &r, nil
}

// adopt copies the verdict and the counterexample of a partial graph.
func (r *Result) adopt(v *Result) {
	r.Verdict, r.Property, r.File, r.Span = v.Verdict, v.Property, v.File, v.Span
	r.Trace, r.Loop = v.Trace, v.Loop
}

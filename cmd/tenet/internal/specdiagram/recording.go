package specdiagram

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/trace"
)

// maxRecorded is how many steps before a rejection are drawn.
const maxRecorded = 200

// StatesOfRejection is how many of a behavior's last states OfRejection needs.
const StatesOfRejection = maxRecorded + 1

// OfRejection returns the diagram of a rejected trace or recording: the end of
// the longest behavior that fits, and the events that cannot follow. A
// recording has a lane for each process. It returns nil if there is no failure,
// or no behavior.
func OfRejection(title string, p *eval.Program, r *trace.Result) *diagram.Diagram {
	if r.Failure == nil || len(r.Behavior) == 0 {
		return nil
	}
	d := &diagram.Diagram{Title: title, Verdict: diagram.Violated, Reason: "The spec does not allow the trace.", Excerpt: r.Failure.Error()}
	if name := r.Failure.Invariant; name != "" {
		d.Reason = "The trace violates the invariant " + name + "."
	}
	lane := func(process string) int {
		if process != "" && !slices.Contains(d.Lanes, process) {
			d.Lanes = append(d.Lanes, process)
		}
		return slices.Index(d.Lanes, process) // NoLane for ""
	}
	first := max(0, len(r.Behavior)-1-maxRecorded)
	l := &layout{program: p}
	for i, s := range r.Behavior[first:] {
		l.trace = append(l.trace, check.Step{State: s.State})
		step := diagram.Step{Label: strconv.Itoa(first + i), Lane: lane(s.Process), Action: s.Call(), States: l.describe(s.State)}
		if first+i == 0 {
			step.Action = cmp.Or(step.Action, "Initial state")
		}
		if i > 0 {
			step.Detail = l.changes(i)
		}
		d.Steps = append(d.Steps, step)
		for _, after := range s.After {
			if after >= first {
				d.Arrows = append(d.Arrows, diagram.Arrow{
					From: d.Steps[after-first].Lane, To: step.Lane, Sent: after - first, Ended: i, Fate: diagram.Delivered, Label: "happens before",
				})
			}
		}
	}
	for _, b := range r.Failure.Blocked {
		d.Steps = append(d.Steps, diagram.Step{Lane: lane(b.Process), Kind: diagram.Rejected, Action: b.Event, Detail: fmt.Sprintf("not allowed: %s:%d", b.File, b.Line)})
	}
	if f := r.Failure; len(f.Blocked) == 0 {
		d.Steps = append(d.Steps, diagram.Step{
			Lane: diagram.NoLane, Kind: diagram.Rejected, Action: cmp.Or(f.Action, "Event"), Detail: fmt.Sprint("not allowed: line ", f.Line),
		})
	} else if len(f.Blocked) > 1 {
		d.Ending = fmt.Sprintf("The last %d events are alternatives: the spec allows none of them next.", len(f.Blocked))
	}
	if first > 0 {
		d.Notes = append(d.Notes, fmt.Sprintf("Only the last %d of %d steps are shown.", maxRecorded, len(r.Behavior)-1))
	}
	if len(d.Arrows) > 0 {
		d.Notes = append(d.Notes, "The arrows are the order of the vector clocks, which includes indirect messages.")
	}
	return d
}

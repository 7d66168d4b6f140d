package faulttest

import (
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/page"
)

// FaultReport describes what one fault has tested.
type FaultReport struct {
	// Fault is the kind of fault, without [AtLeader].
	Fault Fault
	// Nodes has the IDs of the targets.
	Nodes []int
	// Leader is true if [Options.Leader] named the target just before the fault.
	Leader bool
	// Start counts from the start of the servers. Length is 0 for a custom fault
	// that needs no healing.
	Start, Length time.Duration
	// Called counts the operations that began during the fault, and Succeeded those
	// of them that also succeeded before its end.
	Called, Succeeded int
	// Reaction is how long the system took to react, as [Options.Failover] defines
	// it. It is 0 if no reaction was seen.
	Reaction time.Duration
	// Warning, unless it is empty, says what the fault has left untested.
	Warning string
}

// String returns a line about the fault, and a second one for a warning.
func (f FaultReport) String() string {
	var text strings.Builder
	if len(f.Nodes) == 1 {
		fmt.Fprintf(&text, "%s, node %d", f.Fault, f.Nodes[0])
	} else {
		fmt.Fprintf(&text, "%s, nodes %v", f.Fault, f.Nodes)
	}
	if f.Leader {
		text.WriteString(" (the leader)")
	}
	fmt.Fprintf(&text, ", at %.1f s", f.Start.Seconds())
	if f.Length > 0 {
		fmt.Fprintf(&text, " for %.1f s: %d of %d operations succeeded", f.Length.Seconds(), f.Succeeded, f.Called)
	}
	if f.Reaction > 0 {
		fmt.Fprintf(&text, "; writes without the node after %.1f s", f.Reaction.Seconds())
	}
	if f.Warning != "" {
		text.WriteString("\n  warning: " + f.Warning)
	}
	return text.String()
}

func (r *run) reportFaults(h *history.History) []FaultReport {
	var reports []FaultReport
	for _, f := range r.injected {
		report := FaultReport{Fault: f.kind, Leader: f.hitLeader, Start: f.start, Length: f.end - f.start, Reaction: f.reaction}
		for _, n := range f.targets {
			report.Nodes = append(report.Nodes, n.ID)
		}
		if f.heal != nil {
			report.Called, report.Succeeded = f.count(h)
			report.Warning = r.warning(f, report.Succeeded)
		}
		reports = append(reports, report)
	}
	return reports
}

func (f *injection) count(h *history.History) (called, succeeded int) {
	for i := range h.Operations {
		op := &h.Operations[i]
		if op.CallTime <= int64(f.start) || op.CallTime >= int64(f.end) {
			continue
		}
		called++
		if op.Status == history.OK && op.ReturnTime < int64(f.end) {
			succeeded++
		}
	}
	return called, succeeded
}

func (r *run) warning(f *injection, succeeded int) string {
	var remedy string
	switch {
	case !f.canReact: // a longer fault would not help
	case r.Outage > 0:
		remedy = ": to test a failover, raise Outage, or leave it 0"
	case f.outOfTime:
		remedy = ": the time for waiting is used up, so raise the test's timeout, or set Failover"
	case r.Leader == nil && !f.stopsTarget() && succeeded > 0:
		remedy = ": raise Failover if the system needs longer, or set Leader to recognize a follower"
	default:
		remedy = ": raise Failover if the system needs longer"
	}
	switch {
	case succeeded == 0:
		return "no operation succeeded during this fault, so it tested only the recovery" + remedy
	case f.canReact && f.reaction == 0:
		return "nothing shows that the other nodes took over during this fault" + remedy
	}
	return ""
}

// pageFaults returns the faults as the page draws them.
func (r *run) pageFaults() (faults []page.Fault) {
	for _, f := range r.injected {
		for _, n := range f.targets {
			faults = append(faults, page.Fault{Name: string(f.kind), Node: n.ID, Start: f.start, End: f.end})
		}
	}
	return faults
}

// Package rundiagram draws runs of an explore.System.
package rundiagram

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/machine"
)

// Lane returns the name of a node's lane.
func Lane(id machine.NodeID) string { return fmt.Sprint("node ", id) }

// OfViolation returns the diagram of a violation.
func OfViolation(system *explore.System, v *explore.Violation) *diagram.Diagram {
	d := OfRun(system, &v.Run)
	why, rest, _ := strings.Cut(fmt.Sprint(v.Why), "\n")
	d.Verdict, d.Reason, d.Excerpt = diagram.Violated, fmt.Sprintf("The property %q is violated: %s", v.Property, why), rest
	switch {
	case v.Kind != explore.Eventually:
	case v.Loop < 0 || v.Loop >= len(v.Run.Transitions):
		d.Ending = "The run ends here, and the property does not hold."
	default:
		d.Loop, d.Ending = v.Loop+1, fmt.Sprintf("The run repeats from step %d, forever.", v.Loop+1)
	}
	return d
}

// OfReplay returns the diagram of a replayed schedule that names a property.
// A schedule does not store the loop of a liveness violation, so OfReplay
// looks for the longest loop at its end in which the property never holds.
func OfReplay(system *explore.System, r *schedule.Replayed, property string) *diagram.Diagram {
	if r.Violation != nil {
		return OfViolation(system, r.Violation)
	}
	d := OfRun(system, &r.Run)
	d.Verdict, d.Reason = diagram.NoViolation, "The schedule was replayed without a safety violation."
	if n := len(r.Departures); n > 0 {
		d.Notes = append(d.Notes, fmt.Sprintf("Events of the schedule that were skipped or triggered another action: %d.", n))
	}
	at := slices.IndexFunc(system.Properties, func(p explore.Property) bool { return p.Name == property && p.Kind == explore.Eventually })
	if at < 0 || system.Properties[at].Holds(r.Run.Last()) == nil {
		return d
	}
	d.Verdict = diagram.Unchecked
	d.Reason += fmt.Sprintf(" The liveness property %q does not hold at its end; a replay does not check fairness.", property)
	for i := len(r.Run.Transitions) - 1; i >= 0; i-- {
		before := (&explore.Run{Initial: r.Run.Initial, Transitions: r.Run.Transitions[:i]}).Last()
		if system.Properties[at].Holds(before) == nil {
			break
		}
		if before.Same(r.Run.Last()) {
			d.Loop, d.Ending = i+1, fmt.Sprintf("The run can repeat from step %d, forever.", i+1)
		}
	}
	return d
}

var kinds = map[explore.EventKind]diagram.Kind{explore.Crash: diagram.Crash, explore.Recover: diagram.Start, explore.Ask: diagram.Client}

// OfRun returns the diagram of a run that was not checked.
func OfRun(system *explore.System, run *explore.Run) *diagram.Diagram {
	d := &diagram.Diagram{Title: system.Name, Verdict: diagram.Unchecked, Facts: []diagram.Fact{
		{Name: "events", Value: strconv.Itoa(len(run.Transitions))}, {Name: "network", Value: system.Network.String()},
	}}
	// Only an ordered network says which of two equal messages arrives.
	messages := diagram.Messages{Newest: system.Network != explore.Ordered}
	send := func(step int, e explore.Envelope) {
		if to := system.Place(e.To); to >= 0 {
			messages.Send(string(e.AppendTo(nil)), step, system.Place(e.From), to, fmt.Sprint(e.Message))
		}
	}
	first := diagram.Step{Label: "0", Lane: diagram.NoLane, Action: "Initial state"}
	for i, n := range run.Initial.Nodes {
		d.Lanes, first.States = append(d.Lanes, Lane(n.ID)), append(first.States, state(n))
		for j := range run.Initial.Inboxes[i].Len() {
			send(0, run.Initial.Inboxes[i].At(j))
		}
	}
	first.States = append(first.States, clients(run.Initial)...)
	d.Steps = append(d.Steps, first)
	for i, t := range run.Transitions {
		e := t.Event
		step := diagram.Step{
			Label: strconv.Itoa(i + 1), Lane: system.Place(e.Node), Kind: kinds[e.Kind], Action: string(t.Action), Detail: e.String(),
			Effects: effects(system, t.Step), States: append(clients(t.World), state(t.After)),
		}
		if step.Kind == "" && len(t.Replies) > 0 {
			step.Kind = diagram.Client
		}
		if e.Kind == explore.Deliver {
			step.Detail = fmt.Sprint(e.Envelope.Message) // the arrow shows the nodes
			messages.End(string(e.Envelope.AppendTo(nil)), i+1, diagram.Delivered)
		} else if e.Kind == explore.Drop {
			messages.End(string(e.Envelope.AppendTo(nil)), i+1, diagram.Lost)
		}
		for _, sent := range t.Sends {
			send(i+1, sent)
		}
		d.Steps = append(d.Steps, step)
	}
	d.Arrows = messages.Arrows
	return d
}

func state(n *explore.Node) diagram.State {
	lines := schedule.Describe(n)
	for _, batch := range n.Unsynced {
		for _, r := range batch.Records {
			lines = append(lines, fmt.Sprintf("not yet durable: %v", r))
		}
		for _, s := range batch.Sends {
			lines = append(lines, fmt.Sprintf("waits for the disk: %v to %d", s.Message, s.To))
		}
	}
	if n.Clock.Unit > 0 {
		lines = append(lines, fmt.Sprintf("clock: %v", n.Clock.Now))
	}
	return diagram.State{Name: Lane(n.ID), Lines: lines}
}

// clients returns the state of the client model, if it can describe itself.
func clients(w *explore.World) []diagram.State {
	if g, ok := w.Ghost.(schedule.Describer); ok {
		return []diagram.State{{Name: "clients", Lines: g.Describe()}}
	}
	return nil
}

// effects returns what a step does besides its arrows and its change of state.
func effects(system *explore.System, s *explore.Step) (lines []string) {
	for _, e := range s.Sends {
		if system.Place(e.To) < 0 {
			lines = append(lines, fmt.Sprintf("sends %v to %d, which is not a node", e.Message, e.To))
		}
	}
	for _, r := range s.Replies {
		lines = append(lines, fmt.Sprintf("replies %v to request %d", r.Result, r.ID))
	}
	for _, a := range s.Applies {
		lines = append(lines, fmt.Sprintf("applies %v", a.Command))
	}
	return lines
}

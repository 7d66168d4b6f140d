// Package specdiagram draws the counterexamples of TLA+ specs. A spec does not
// declare its nodes and messages, so they are inferred from the values in the
// trace. The page names the variables that were used.
//
//   - Messages are records in a variable that is a set or a bag. They have a
//     sender (from, src, source, sender or msource) and a receiver (to, dst,
//     dest, destination, receiver or mdest). Messages in sequences, and
//     broadcasts without a receiver, get no arrows.
//   - Lanes are the senders and receivers, and the domain that most variables
//     share, if it contains one of them. Without messages, two variables must
//     share the domain, or it must have model values.
//   - A message is delivered in a step that changes the receiver's variables or
//     sends a new message from the receiver, if the step removes the message or
//     is impossible without it. So specs that never remove messages from a set
//     get arrows too. For a bag, only removal counts.
//   - A message that another step removes is drawn as lost, or as "received or
//     lost" if that step also changes a variable that belongs to no lane.
//   - Crashes are ordinary steps.
package specdiagram

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Of returns the diagram of a result that has a trace.
func Of(title string, m *tla.Model, r *check.Result) *diagram.Diagram {
	d := &diagram.Diagram{Title: title, Verdict: diagram.Violated, Facts: []diagram.Fact{{Name: "states", Value: strconv.Itoa(len(r.Trace))}}}
	explain(d, m, r)
	l := infer(m.Program, r.Trace)
	d.Lanes = l.lanes
	var before []diagram.State
	for i, s := range r.Trace {
		step := diagram.Step{Label: strconv.Itoa(i + 1), Lane: diagram.NoLane, Action: cmp.Or(s.Action, "Initial state")}
		states := l.describe(s.State)
		var active []int // lanes whose variables change, or that send
		for part, state := range states {
			if i == 0 || !slices.Equal(state.Lines, before[part].Lines) {
				if step.States = append(step.States, state); part < len(l.lanes) {
					active = append(active, part)
				}
			}
		}
		if active = l.connect(i, active); i > 0 {
			if step.Detail = l.changes(i); len(active) == 1 {
				step.Lane = active[0]
			}
		}
		d.Steps, before = append(d.Steps, step), states
	}
	d.Arrows = l.messages.Arrows
	d.Notes = append(d.Notes, l.notes()...)
	return d
}

// explain says what is violated, and quotes the formula.
func explain(d *diagram.Diagram, m *tla.Model, r *check.Result) {
	file, span, what := r.File, r.Span, "formula"
	switch n := len(r.Trace); {
	case r.Err != nil:
		d.Reason, d.Excerpt = "The evaluation failed.", r.Err.Error()
		if r.Verdict == check.SpecFailed || r.Verdict == check.InvariantFailed {
			d.Verdict = diagram.Unchecked
		}
	case r.Verdict == check.Deadlock:
		d.Reason = "Deadlock: no action is enabled in the last state."
	case r.Verdict == check.TemporalViolated:
		d.Reason, d.Ending = fmt.Sprintf("The temporal property %s is violated.", r.Property), "The behavior stays in this state forever."
		if r.Loop > 0 && r.Loop < n {
			d.Loop, d.Ending = r.Loop, fmt.Sprintf("State %d is state %d: steps %d to %[1]d repeat forever.", n, r.Loop, r.Loop+1)
		}
	default:
		d.Reason = fmt.Sprintf("%s is violated.", cmp.Or(r.Property, "A property"))
		e := m.Program.Evaluator(eval.Host{})
		for _, p := range slices.Concat(m.Program.Invariants, m.Program.StateProperties) {
			if p.Name != r.Property || !p.IsSteady() {
				continue
			}
			if f, s, found := e.FalseConjunct(p, r.Trace[n-1].State); found {
				file, span, what = f, s, "false conjunct"
				break
			}
		}
	}
	if text := quote(m, file, span); text != "" && d.Excerpt == "" {
		d.Excerpt = text
		d.Facts = append(d.Facts, diagram.Fact{Name: what, Value: fmt.Sprintf("%s, line %d", path.Base(file), span.Start.Line)})
	}
	if r.TraceNote != "" {
		d.Notes = append(d.Notes, r.TraceNote)
	}
}

// quote returns the source text of a span, or "".
func quote(m *tla.Model, file string, span syntax.Span) string {
	for _, module := range m.Spec.Modules {
		if module.Syntax == nil || module.Syntax.File != file || span.Start.Line < 1 || span.End.Line > len(module.Syntax.Lines) {
			continue
		}
		var lines []string
		for n := span.Start.Line; n <= span.End.Line; n++ {
			line := []rune(module.Syntax.Lines[n-1])
			if n == span.End.Line {
				line = line[:min(span.End.Col, len(line))]
			}
			if n == span.Start.Line {
				skip := min(span.Start.Col-1, len(line))
				if line = line[skip:]; n < span.End.Line { // keep the alignment
					line = []rune(strings.Repeat(" ", skip) + string(line))
				}
			}
			lines = append(lines, string(line))
		}
		return strings.Join(lines, "\n")
	}
	return ""
}

// describe returns the state of each lane, and then that of the other variables.
func (l *layout) describe(s eval.State) []diagram.State {
	states := make([]diagram.State, len(l.lanes)+1)
	for i, name := range l.lanes {
		states[i].Name = name
	}
	rest := &states[len(l.lanes)]
	rest.Name = "variables"
	for v, name := range l.program.Variables {
		if !slices.Contains(l.perNode, v) {
			rest.Lines = append(rest.Lines, lines(name, s[v])...)
			continue
		}
		for i, key := range keys(s[v]) {
			lane := &states[slices.Index(l.nodes, key.String())]
			lane.Lines = append(lane.Lines, lines(name, datum.At(s[v], i))...)
		}
	}
	if len(rest.Lines) == 0 {
		return states[:len(l.lanes)]
	}
	return states
}

// shortValue is the length up to which a value stays on one line.
const shortValue = 48

// lines prints a value. A long set or function gets a line for each element,
// so that only the elements that change are highlighted.
func lines(name string, v datum.Datum) (all []string) {
	text := v.String()
	switch {
	case len(text) <= shortValue:
	case isListable(v):
		for _, e := range datum.Elements(v) {
			all = append(all, fmt.Sprintf("%s ∋ %v", name, e))
		}
	case v.IsFunction():
		for i, key := range keys(v) {
			all = append(all, lines(partName(name, key), datum.At(v, i))...)
		}
	}
	if all == nil {
		return []string{name + " = " + text}
	}
	return all
}

// isListable reports whether v is a set that is small enough to enumerate.
func isListable(v datum.Datum) bool {
	return v.IsSet() && datum.IsFinite(v) && !datum.IsLarge(v)
}

// partName names the value that a record or function has for a key.
func partName(name string, key datum.Datum) string {
	if key.IsString() {
		return name + "." + key.Text()
	}
	return fmt.Sprintf("%s[%v]", name, key)
}

// keys returns the domain of a function in the order of datum.At, or nil for
// other values.
func keys(v datum.Datum) []datum.Datum {
	if !v.IsFunction() {
		return nil
	}
	return datum.Elements(datum.Domain(v))
}

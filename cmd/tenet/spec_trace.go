package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/cmd/tenet/internal/specdiagram"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/trace"
)

// specTraceFlags are the flags of tenet spec trace.
type specTraceFlags struct {
	specModelFlags
	spec     string
	hidden   int
	most     int
	states   int
	stutters []string
	memory   string
	skip     bool
	behavior bool
	json     bool
	page     pictureFile
}

func newSpecTrace() *cobra.Command {
	f := &specTraceFlags{}
	command := &cobra.Command{
		Use:   "trace --spec MODEL.cfg {TRACE.ndjson | DIRECTORY | FILE...}",
		Args:  cobra.MinimumNArgs(1),
		Short: "Validate a recorded trace against a specification",
		Long: `Trace checks that some behavior of the specification matches a recorded trace and satisfies the
model's ASSUMEs, invariants and safety properties. The trace has one JSON object per line, with the
state after each event. "-" reads standard input.

  {"action": "HandlePrepare", "state": {"x": 1, "log": [], "acked": {"#set": [1, 2]}}}

An omitted variable may have any value. An event without an action matches any step, including a
stuttering step. If the first event has no action, it describes the initial state. Values are JSON,
or TLA+ as TLC prints it: write {"#tla": "..."} for one value, or "tla" in place of "state" for the
whole state. docs/check/tla.md lists all forms.

The Go package tla/record writes a recording instead: one file for each process, with vector clocks.
Pass its files or their directory. A recording matches if some order of its events that the clocks
allow is a behavior of the specification. docs/check/conformance.md describes recordings.

Exit codes: 0 the trace matches and all was checked, 1 it does not match, 2 usage error or invalid
trace file, 10 an ASSUME is false, 16 interrupted, at a limit, or the model claims more than was
checked, 75 evaluation error, 150, 151 or 255 the model cannot be loaded.`,
		Example: `  tenet spec trace --spec spec/twopc/MCOneParticipant.cfg trace.ndjson
  tenet spec trace --spec Queue.cfg --hidden 2 --stutters Tick trace.ndjson
  tenet spec trace --spec Raft.cfg recording/`,
	}
	flags := command.Flags()
	f.register(command)
	flags.StringVar(&f.spec, "spec", "", "configuration `file` of the specification")
	flags.IntVar(&f.hidden, "hidden", 0, "maximum number of unlogged steps before each event")
	flags.IntVar(&f.most, "max-candidates", 0, "maximum number of candidate states per event (default 100,000)")
	flags.IntVar(&f.states, "max-states", 0, "maximum number of states to search in a recording (default 1,000,000 plus 10 per event)")
	flags.StringSliceVar(&f.stutters, "stutters", nil, "actions that may leave the state unchanged, regardless of the specification")
	flags.StringVar(&f.memory, "memory", "4GiB", "memory limit, such as 500MB or 8GiB (0: none)")
	flags.BoolVar(&f.skip, "skip-invariants", false, "check only that the trace matches: skip the model's ASSUMEs, invariants and properties")
	flags.BoolVar(&f.behavior, "behavior", false, "print the matching behavior")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON, with the behavior")
	f.page.register(command, "a rejected trace")
	command.RunE = func(command *cobra.Command, args []string) error { return f.run(command, args) }
	return command
}

// traceReport is the result of checking a trace.
type traceReport struct {
	Trace      string         `json:"trace"`
	Spec       string         `json:"spec"`
	Outcome    string         `json:"outcome"` // holds, violated, undecided
	Events     int            `json:"events"`
	Candidates int            `json:"candidates"`     // number of possible states of the specification at the end
	Most       int            `json:"mostCandidates"` // greatest number of possible states on the way
	Line       int            `json:"line,omitempty"` // of the event that does not match
	Why        string         `json:"why,omitempty"`
	Behavior   []behaviorStep `json:"behavior,omitempty"`
	Seconds    float64        `json:"seconds"`

	Invariant  string   `json:"invariant,omitempty"`  // that is violated
	Invariants []string `json:"invariants,omitempty"` // that were checked
	Properties []string `json:"properties,omitempty"` // of steps and of the initial state, that were checked
	Unchecked  []string `json:"unchecked,omitempty"`  // the model's other claims, with the reasons

	// Only for a recording:
	Processes int             `json:"processes,omitempty"`
	States    int             `json:"states,omitempty"`    // that the search visited
	Truncated []string        `json:"truncated,omitempty"` // incomplete lines that were skipped
	Blocked   []trace.Blocked `json:"blocked,omitempty"`   // events that cannot follow the longest order

	exitCode int
}

// behaviorStep is a state of a behavior that matches the trace.
type behaviorStep struct {
	Line   int               `json:"line,omitempty"` // 0 if the step was not logged
	File   string            `json:"file,omitempty"` // only in a recording
	Action string            `json:"action,omitempty"`
	State  map[string]string `json:"state"`

	variables []string
}

func (f *specTraceFlags) run(command *cobra.Command, paths []string) error {
	if f.spec == "" {
		return errors.New("--spec is required: expected a configuration file (.cfg)")
	}
	if f.hidden < 0 || f.most < 0 {
		return fmt.Errorf("--hidden %d --max-candidates %d: expected 0 or more", f.hidden, f.most)
	}
	if f.states < 0 {
		return fmt.Errorf("--max-states %d: expected 0 or more", f.states)
	}
	memory, err := (&limitFlags{memory: f.memory}).bytes()
	if err != nil {
		return err
	}
	if command.Flags().Changed("memory") {
		defer limitValuesTo(memory, 1)()
	} else {
		defer limitValuesByDefault()()
	}
	m, err := f.loadModel(f.spec)
	if err != nil {
		return specFailure(command, err)
	}
	ctx, stop := limit(command.Context(), linearizability.Options{Memory: memory})
	defer stop()
	command.SetContext(ctx)
	if len(paths) > 1 || isRecording(paths[0]) {
		return f.runRecording(command, m, paths)
	}
	file, in := paths[0], command.InOrStdin()
	if file != "-" {
		opened, err := os.Open(file)
		if err != nil {
			return err
		}
		defer func() { _ = opened.Close() }() // a file that was only read needs no check
		in = opened
	}
	begin := time.Now()
	found, err := m.CheckTrace(ctx, in, f.options())
	var line *trace.LineError
	var unchecked *trace.UncheckedError
	switch {
	case errors.As(err, &unchecked): // the report lists it
	case errors.As(err, &line), errors.Is(err, trace.ErrEmpty):
		return fmt.Errorf("%s: %w", file, err)
	case errors.Is(err, trace.ErrTooManyCandidates), err != nil && ctx.Err() != nil:
		return traceUndecided(command, file, err)
	case err != nil:
		return specFailure(command, fmt.Errorf("%s: %w", file, err))
	}
	r := f.report(file, found, unchecked)
	r.Seconds = time.Since(begin).Seconds()
	return cmp.Or(f.print(command.OutOrStdout(), r), f.draw(command, file, m, found))
}

func (f *specTraceFlags) options() trace.Options {
	o := trace.Options{Hidden: f.hidden, MaxCandidates: f.most, Stutters: f.stutters, MaxStates: f.states, SkipInvariants: f.skip}
	switch {
	case f.json || f.behavior: // these print all states
	case f.page != "":
		o.KeepStates = specdiagram.StatesOfRejection
	default:
		o.KeepStates = 1
	}
	return o
}

// traceUndecided reports a check that was interrupted or reached a limit.
func traceUndecided(command *cobra.Command, name string, err error) error {
	if cause := context.Cause(command.Context()); errors.Is(cause, linearizability.ErrMemory) {
		err = fmt.Errorf("undecided: %w: raise --memory, or record more, so that fewer behaviors fit", cause)
	}
	fmt.Fprintf(command.ErrOrStderr(), "tenet: %s: %v\n", name, err)
	return exitCode(check.Undecided.ExitCode())
}

func (f *specTraceFlags) draw(command *cobra.Command, title string, m *tla.Model, found *trace.Result) error {
	return f.page.write(command, func() *diagram.Diagram { return specdiagram.OfRejection(title, m.Program, found) })
}

// report describes a result. unchecked is nil if the check has covered the model.
func (f *specTraceFlags) report(file string, found *trace.Result, unchecked *trace.UncheckedError) *traceReport {
	r := &traceReport{Trace: file, Spec: f.spec, Outcome: outcomeHolds, Events: found.Events, Candidates: found.Candidates, Most: found.Most}
	if found.Failure != nil {
		r.Outcome, r.Line, r.Why = outcomeViolated, found.Failure.Line, found.Failure.Error()
		r.Blocked, r.Invariant = found.Failure.Blocked, found.Failure.Invariant
		r.exitCode = exitViolated
	}
	if unchecked != nil {
		r.Outcome, r.exitCode = outcomeUndecided, check.Undecided.ExitCode()
		if unchecked.Err != nil {
			r.exitCode = exitSpecEval
		}
	}
	r.Invariants, r.Properties, r.Unchecked = found.Invariants, found.Properties, eachWithFlags(found.Unchecked)
	if !f.json && !f.behavior {
		return r
	}
	for _, s := range found.Behavior {
		b := behaviorStep{Line: s.Line, File: s.File, Action: s.Call(), State: map[string]string{}, variables: found.Variables}
		for i, v := range s.State {
			b.State[found.Variables[i]] = v.String()
		}
		r.Behavior = append(r.Behavior, b)
	}
	return r
}

func (f *specTraceFlags) print(w io.Writer, r *traceReport) error {
	var err error
	if f.json {
		err = writeIndented(w, r)
	} else {
		_, err = io.WriteString(w, r.text(f.behavior))
	}
	if r.exitCode != 0 {
		return errors.Join(err, exitCode(r.exitCode))
	}
	return err
}

func (r *traceReport) text(behavior bool) string {
	var b strings.Builder
	for _, place := range r.Truncated {
		fmt.Fprintf(&b, "%s: skipped an incomplete line, as a crash leaves it\n", place)
	}
	switch {
	case r.Outcome == outcomeViolated:
		fmt.Fprintf(&b, "%s: VIOLATION: %s\n", r.Trace, r.Why)
	case r.Outcome == outcomeUndecided:
		fmt.Fprintf(&b, "%s: UNDECIDED: the spec allows its %s, but not all of %s was checked\n", r.Trace, counted(r.Events, "event"), r.Spec)
	case r.Processes > 0:
		fmt.Fprintf(&b, "%s: FITS %s: %s in %s, %s searched, %.1f s\n", r.Trace, r.Spec,
			counted(r.Events, "event"), counted(r.Processes, "file"), counted(r.States, "state"), r.Seconds)
	default:
		fmt.Fprintf(&b, "%s: FITS %s: %s, %s at the end, at most %s at any event, %.1f s\n", r.Trace, r.Spec,
			counted(r.Events, "event"), counted(r.Candidates, "possible state"), digits.Grouped(r.Most), r.Seconds)
	}
	if r.Outcome != outcomeViolated && len(r.Invariants) > 0 {
		fmt.Fprintf(&b, "invariants that hold: %s\n", strings.Join(r.Invariants, ", "))
	}
	if r.Outcome != outcomeViolated && len(r.Properties) > 0 {
		fmt.Fprintf(&b, "safety properties that hold: %s\n", strings.Join(r.Properties, ", "))
	}
	for _, line := range r.Unchecked {
		fmt.Fprintf(&b, "not checked: %s\n", line)
	}
	if !behavior {
		return b.String()
	}
	for _, s := range r.Behavior {
		what, where := s.Action, "not logged"
		if what == "" {
			what = "initial state"
		}
		if s.File != "" {
			where = fmt.Sprintf("%s:%d", s.File, s.Line)
		} else if s.Line > 0 {
			where = fmt.Sprintf("line %d", s.Line)
		}
		fmt.Fprintf(&b, "%s (%s)\n", what, where)
		for _, name := range s.variables {
			fmt.Fprintf(&b, "  /\\ %s = %s\n", name, s.State[name])
		}
	}
	return b.String()
}

// counted returns a number with a noun, which is singular if the number is 1.
func counted(n int, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return digits.Grouped(n) + " " + thing
}

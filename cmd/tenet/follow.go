package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/check/maintenance"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/follow"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// followFlags are the flags of online checking.
type followFlags struct {
	on     bool
	idle   time.Duration
	window int

	// doubt is a reason why the check is stricter than the user may want. If it is
	// not nil, it is reported instead of a violation.
	doubt error
}

func (f *followFlags) register(command *cobra.Command) {
	flags := command.Flags()
	flags.BoolVar(&f.on, "follow", false, "check events as they are appended to FILE or arrive on standard input (-)")
	flags.DurationVar(&f.idle, "idle", 0, "with --follow: stop when the file has not grown for this long (0: never)")
	flags.IntVar(&f.window, "window", 0, "with --follow: number of events that may wait for an open operation before its outcome counts as unknown (default 10000)")
}

// runFollow checks a history while it grows, until it ends or a violation is
// found.
func (f *checkFlags) runFollow(command *cobra.Command, paths []string) error {
	path := paths[0]
	switch {
	case len(paths) > 1:
		return errors.New("--follow reads one file")
	case f.consistency == linearizability.Sequential.String():
		return errors.New("--consistency sequential does not apply to --follow, which checks linearizability only")
	case f.consistency != "" && f.consistency != linearizability.Linearizable.String():
		warn(command, "--consistency %s has no effect with --follow, which checks linearizability", f.consistency)
		if f.allowsStaleReads() {
			f.follow.doubt = fmt.Errorf("the history is not linearizable, but may satisfy --consistency %s: check it without --follow", f.consistency)
		}
		f.consistency = ""
	}
	if path == "-" && f.follow.idle != 0 {
		warn(command, "--idle has no effect on standard input, which ends when it is closed")
	}
	options, err := f.options()
	if err != nil {
		return err
	}
	if options.Timeout = 0; command.Flags().Changed("timeout") {
		options.Timeout = f.limits.timeout
	}
	ctx, stop := limit(command.Context(), options)
	defer stop()
	in, err := openGrowing(ctx, command, path, f.follow.idle)
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // it was only read
	start := time.Now()
	r := &report{command: commandLine(command, paths), File: path, Model: f.model.name, Consistency: options.Consistency.String(), earliest: -1}
	checker, err := f.follow.run(ctx, command, f, r, in)
	if err != nil && context.Cause(ctx) == nil {
		return err
	}
	r.Seconds = time.Since(start).Seconds()
	switch {
	case checker == nil:
		r.Verdict = engine.Undecided.String()
	default:
		m, err := f.newModel(r)
		if err != nil {
			return err
		}
		r.fillStatus(checker.Status(), m, f.input.chosenReadings())
	}
	if cause := context.Cause(ctx); cause != nil && r.Verdict != engine.Invalid.String() {
		r.Why = "no violation so far; " + causeOf(cause).Error()
		r.Verdict = engine.Undecided.String()
	}
	if r.Verdict == engine.Invalid.String() && f.follow.doubt != nil {
		return f.follow.doubt
	}
	if r.Verdict == engine.Invalid.String() && r.verdict != nil && r.Objects == 1 { // the report has the whole history
		r.Note = f.hint(ctx, command, r, format.Info{})
	}
	return f.printWithQuestions(command, paths, r)
}

// followedModel sets the model of a report.
func (f *checkFlags) followedModel(command *cobra.Command, r *report, info format.Info) error {
	if r.Model = cmp.Or(maelstromModels[f.model.name], f.model.name, suggestedModel(info)); r.Model == "" {
		return errors.New("no model is named: expected --model, which tenet history --help lists")
	}
	if err := knownModel(r.Model); err != nil {
		return err
	}
	if isModule(r.Model) {
		return fmt.Errorf("--follow does not apply to --model %s: check the finished history", r.Model)
	}
	if kind := f.kind(r.Model); kind != kindFollow {
		return fmt.Errorf("--follow does not apply to --model %s (%s): it checks the linearizability of objects", r.Model, kind)
	}
	return f.flagsApply(command, r.Model)
}

func openGrowing(ctx context.Context, command *cobra.Command, path string, idle time.Duration) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(command.InOrStdin()), nil
	}
	return follow.Tail(ctx, path, follow.TailOptions{Idle: idle})
}

// run reads events and checks them. The checker is nil if the input ended
// before the check began.
func (f *followFlags) run(ctx context.Context, command *cobra.Command, c *checkFlags, r *report, in io.Reader) (*follow.Checker, error) {
	options, err := c.input.options()
	if err != nil {
		return nil, err
	}
	reader, err := format.NewReader(ctx, in, r.File, options)
	if err != nil {
		return nil, err
	}
	info := reader.Info()
	r.Format = string(info.Format)
	c.model.spellInitFor(info.Format, r)
	if err := c.followedModel(command, r, info); err != nil {
		return nil, err
	}
	m, err := c.newModel(r)
	if err != nil {
		return nil, err
	}
	checker, err := follow.New(m, follow.Options{
		Name: r.File, Window: f.window, StartsEmpty: info.Format.StartsEmpty(), Missing: info.Format.Missing(), Readings: options.Readings,
	})
	if err != nil {
		return nil, err
	}
	line := newBar(command, "events", 0)
	defer line.end()
	var events format.EventReader = reader
	if c.input.independent {
		events = independentEvents{reader, r.File}
	}
	err = follow.Follow(ctx, checker, events, follow.Loop{All: c.all, Report: func(s follow.Status) { line.at(s.Events) }})
	r.Notes = append(r.Notes, notesOf(reader.Notes())...)
	r.timeScale = reader.TimeScale()
	return checker, err
}

// independentEvents applies --independent to each event.
type independentEvents struct {
	*format.Reader
	name string
}

func (r independentEvents) Read() (history.Event, error) {
	e, err := r.Reader.Read()
	if err == nil && !e.External && (e.Client == "" || !maintenance.Is(e.F, !e.Value.IsNil())) {
		err = e.Independent(r.name)
	}
	return e, err
}

// fillStatus sets the fields of the report from the status of a follow.Checker.
// given and readings are what the user has stated.
func (r *report) fillStatus(s follow.Status, given model.Model, readings history.Readings) {
	r.Verdict, r.Why, r.Init = s.Outcome.String(), whyOf(s.Why, s.Questions), s.InitWhy
	r.Operations, r.Objects, r.Ignored, r.Engine = int(s.Operations), s.Objects, int(s.Ignored), streamEngine
	r.Questions = s.Questions
	r.assume(s.Assumptions)

	var found *follow.Violation
	switch {
	case len(s.Violations) > 0:
		found = s.Violations[0]
		r.Reason = found.Sentence
	case len(s.Doubts) > 0 && s.Questions == nil:
		found = s.Doubts[0]
	default:
		return
	}
	r.violation(found)
	if found.Complete {
		r.certifyRecent(given, readings)
	}
}

const streamEngine = "stream"

// violation adds the latest operations before a violation to the report.
func (r *report) violation(v *follow.Violation) {
	r.States, r.history = v.States, v.Recent
	r.history.TimeScale = r.timeScale
	if v.Key != history.Nil {
		r.Key = v.Key.String()
	}
	for i := range v.Recent.Operations {
		r.evidence = append(r.evidence, int32(i))
		if op := &v.Recent.Operations[i]; op.CallLine == v.Operation.CallLine && op.Call == v.Operation.Call {
			r.earliest = int32(i)
		}
	}
}

// recentTime is the time limit for explaining a violation that was found
// online.
const recentTime = 20 * time.Second

// certifyRecent checks the latest operations as a history of their own, to
// explain and certify the violation like any other. It is called if these are
// all operations of the object. It can turn a doubt into a violation, but never
// withdraws one.
func (r *report) certifyRecent(m model.Model, readings history.Readings) {
	r.history.Readings = readings
	r.history.StartsEmpty = format.Format(r.Format).StartsEmpty()
	r.history.Missing = format.Format(r.Format).Missing()
	v, err := linearizability.Check(context.Background(), m, r.history, linearizability.Options{Timeout: recentTime, Memory: -1})
	if err != nil || v.Outcome != engine.Invalid {
		return
	}
	operations, objects, seconds := r.Operations, r.Objects, r.Seconds
	v.Assumptions = nil // the checker has listed those of all objects
	v.InitWhy = cmp.Or(v.InitWhy, r.Init)
	r.fill(v)
	r.Engine, r.Operations, r.Objects, r.Seconds = streamEngine, operations, objects, seconds
}

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/picture"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/check/spelling"
	"github.com/tenet-go/tenet/machine"
)

// mostWorkers is the limit of --workers. More workers than CPUs do not help.
const mostWorkers = 256

// exploreFlags has the flags that all protocols share.
type exploreFlags struct {
	workers   int
	memory    string
	timeout   time.Duration
	maxDepth  int
	maxWorlds uint64
	json      bool
	keep      string
	reduce    bool
	without   []string
	page      pictureFile
	serve     bool
	listen    string
}

// reductionNames are the names of exhaustive.Reductions, by their bits.
var reductionNames = []string{"subsumption", "dead-messages", "eager-steps", "symmetry"}

// reductions returns the reductions that the flags select, and their names.
func (f *exploreFlags) reductions() (set exhaustive.Reductions, names []string, err error) {
	for _, name := range f.without {
		if !slices.Contains(reductionNames, name) {
			return 0, nil, fmt.Errorf("--without %q: %s", name, spelling.Hint(name, reductionNames))
		} else if !f.reduce {
			return 0, nil, errors.New("--without needs --reduce")
		}
	}
	for bit, name := range reductionNames {
		if f.reduce && !slices.Contains(f.without, name) {
			set, names = set|1<<bit, append(names, name)
		}
	}
	return set, names, nil
}

func newExplore() *cobra.Command {
	command := &cobra.Command{
		Use:   "explore",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Search all schedules of a protocol, breadth first, within bounds",
		Long: `Explore tries every order of messages, timers, disk writes, requests and crashes
within the bounds, and checks the properties in every state that it reaches. Flags
or --model set the bounds. For a violation, it prints a shortest schedule and the
command that replays it.

Exit codes: 0 holds, 1 violated or a reachability goal was not reached, 2 usage
error, 3 a limit ended the search.`,
		Example: `  tenet explore twopc --model MCOneTransaction
  tenet explore twopc --participants 3 --scopes 1,2/2,3 --crashes 1
  tenet explore raft --max-term 2 --campaigning 1 --commands 0
  tenet explore raft --max-term 2 --campaigning 1,2 --reduce
  tenet explore raft --serve
  tenet explore textbook-2pc --resource-managers 7 --json`,
	}
	for _, p := range explored {
		command.AddCommand(newExploreProtocol(p))
	}
	return command
}

func newExploreProtocol(p *evidence.Protocol) *cobra.Command {
	f := &exploreFlags{}
	command := &cobra.Command{Use: p.Name, Short: p.Title, Args: func(command *cobra.Command, args []string) error {
		if len(args) > 0 && slices.ContainsFunc(p.Models, func(m evidence.Model) bool { return m.Name == args[0] }) {
			return fmt.Errorf("unexpected argument %q: did you mean --model %[1]s?", args[0])
		}
		return cobra.NoArgs(command, args)
	}}
	chosen := systemFlags(command, func(flags *flag.FlagSet) { p.Flags(flags) })
	command.Flags().IntVar(&f.workers, "workers", 0, "number of goroutines (default one per CPU); does not affect the result")
	command.Flags().StringVar(&f.memory, "memory", "4GiB", "spill states to temporary files above this memory `size`, such as 500MB (0: never)")
	command.Flags().DurationVar(&f.timeout, "timeout", 0, "stop after this time (0: no limit)")
	command.Flags().IntVar(&f.maxDepth, "max-depth", 0, "stop at this search depth (0: no limit)")
	command.Flags().Uint64Var(&f.maxWorlds, "max-worlds", 0, "stop after the depth at which the total number of states reaches this number (0: no limit)")
	command.Flags().BoolVar(&f.json, "json", false, "print the result as JSON")
	command.Flags().StringVar(&f.keep, "keep", "", "save the schedule of a violation to this `file` (default a temporary file)")
	command.Flags().BoolVar(&f.reduce, "reduce", false, "use state space reductions (raft, multipaxos): one worker, in memory; a counterexample may not be a shortest one")
	command.Flags().StringSliceVar(&f.without, "without", nil, "with --reduce, turn off some reductions: "+strings.Join(reductionNames, ","))
	f.page.register(command, "a violation")
	command.Flags().BoolVar(&f.serve, "serve", false, "do not search: choose the events in a browser, until interrupted")
	command.Flags().StringVar(&f.listen, "listen", "", "loopback `address` for --serve (default a free port of 127.0.0.1)")
	for _, search := range []string{"workers", "memory", "timeout", "max-depth", "max-worlds", "json", "keep", "reduce", "without", "page"} {
		command.MarkFlagsMutuallyExclusive("serve", search)
	}
	command.RunE = func(command *cobra.Command, _ []string) error {
		if f.serve && len(chosen()) == 0 {
			return servePlayground(command, p, f.listen)
		}
		system, err := p.System(chosen()...)
		if err != nil {
			return err
		}
		warnOfFlags(command, p.Flags, chosen())
		if f.serve {
			return picture.Serve(command.Context(), system, f.listen, command.OutOrStdout())
		} else if f.listen != "" {
			return errors.New("--listen needs --serve")
		}
		return f.run(command, system)
	}
	return command
}

func (f *exploreFlags) run(command *cobra.Command, system *explore.System) error {
	memory, err := parseBytes(f.memory)
	if err != nil {
		return fmt.Errorf("--memory %q: expected a size such as 500MB or 8GiB", f.memory)
	}
	if err := cmp.Or(evidence.Between("workers", f.workers, 0, mostWorkers), atLeast("timeout", f.timeout, 0), atLeast("max-depth", f.maxDepth, 0)); err != nil {
		return err
	}
	reduce, reductions, err := f.reductions()
	if err != nil {
		return err
	}
	switch {
	case reduce == 0:
	case memory > 0 && command.Flags().Changed("memory"):
		return errors.New("--memory cannot limit a reduced search, which keeps everything in memory; use --max-worlds")
	case f.maxDepth > 0:
		return errors.New("--max-depth cannot limit a reduced search, which is not breadth first; use --max-worlds")
	case system.Network != explore.Unreliable:
		return fmt.Errorf("--reduce needs the unreliable network, but this system's network is %q", system.Network)
	case system.Reducible == nil:
		return fmt.Errorf("--reduce: %s does not support reductions; search it without this flag", command.Name())
	case slices.ContainsFunc(system.Properties, func(p explore.Property) bool { return p.Kind == explore.Eventually }):
		return errors.New("--reduce cannot check this system's liveness properties; search it without this flag")
	}
	ctx := command.Context()
	if f.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, f.timeout, errTimeout)
		defer cancel()
	}
	line := newStatusLine(command)
	r, err := exhaustive.Check(ctx, system, exhaustive.Options{
		Workers: f.workers, Memory: memory, MaxDepth: f.maxDepth, MaxWorlds: f.maxWorlds, Reduce: reduce,
		Progress: func(p exhaustive.Progress) { line.show(p.String()) },
		Interval: pace,
	})
	line.end()
	if err != nil && (r == nil || ctx.Err() == nil) {
		return err
	}
	report := newExploreReport(system, r)
	report.Reductions = reductions
	if cause := context.Cause(ctx); cause != nil && !r.Complete && r.Violation == nil {
		report.Limit = causeOf(cause).Error()
	}
	return f.print(command, report)
}

// exploreReport is the result of a search.
type exploreReport struct {
	System    string                    `json:"system"`
	Bounds    string                    `json:"bounds,omitempty"`
	Outcome   string                    `json:"outcome"` // holds, violated or undecided
	Generated uint64                    `json:"generated"`
	Distinct  uint64                    `json:"distinct"`
	Depth     int                       `json:"depth"`
	Limit     string                    `json:"limit,omitempty"`
	Collision float64                   `json:"collision"`
	Seconds   float64                   `json:"seconds"`
	Always    []string                  `json:"always"`
	Reached   []string                  `json:"reached"`
	Unreached []string                  `json:"unreached"`
	Finally   []string                  `json:"eventually"`
	Actions   map[machine.Action]uint64 `json:"actions"`
	Violation *violationReport          `json:"violation,omitempty"`

	Reductions []string `json:"reductions,omitempty"`

	system    *explore.System
	violation *explore.Violation
	complete  bool
}

// violationReport is a violation in a JSON report.
type violationReport struct {
	Property string   `json:"property"`
	Kind     string   `json:"kind"`
	Why      string   `json:"why"`
	Schedule []string `json:"schedule"`
	Loop     int      `json:"loop"`
	// Replay is the command that replays the violation. It is "" if the
	// schedule could not be written.
	Replay string `json:"replay,omitempty"`
}

func newExploreReport(system *explore.System, r *exhaustive.Result) *exploreReport {
	found := evidence.Sort(system, r)
	report := &exploreReport{
		System: system.Name, Generated: r.Generated, Distinct: r.Distinct, Depth: r.Depth, Limit: r.Limit, Collision: r.Collision,
		Seconds: r.Elapsed.Seconds(), Actions: r.Actions, system: system, violation: r.Violation, complete: r.Complete,
		Always: found.Always, Reached: found.Reached, Unreached: found.Unreached, Finally: found.Finally,
	}
	if system.Bounds != nil {
		report.Bounds = system.Bounds.String()
	}
	switch {
	case r.Violation != nil:
		report.Outcome = "violated"
		report.Violation = newViolationReport(system, r.Violation)
	case !r.Complete:
		report.Outcome = "undecided"
	case len(report.Unreached) > 0:
		report.Outcome = "violated"
	default:
		report.Outcome = "holds"
	}
	return report
}

func newViolationReport(system *explore.System, v *explore.Violation) *violationReport {
	r := &violationReport{Property: v.Property, Kind: v.Kind.String(), Why: v.Why.Error(), Schedule: []string{}, Loop: v.Loop}
	for _, e := range schedule.Of(system, &v.Run).Entries {
		r.Schedule = append(r.Schedule, e.String())
	}
	return r
}

func (f *exploreFlags) print(command *cobra.Command, r *exploreReport) error {
	replay := ""
	if r.violation != nil {
		replay = saveSchedule(command, r.system, r.violation, f.keep)
		r.Violation.Replay = replay
	}
	err := printReport(command, r.Outcome, f.json, r, func(w io.Writer) error { return r.write(w, replay) })
	return cmp.Or(err, f.page.writeViolation(command, r.system, r.violation, replay))
}

// saveSchedule writes the schedule of a violation to a file and returns the
// command that replays it. If the schedule cannot be written, saveSchedule only
// prints the error, since the violation is more important.
func saveSchedule(command *cobra.Command, system *explore.System, v *explore.Violation, path string) string {
	path, err := schedule.Keep(system, v, path)
	if err != nil {
		fmt.Fprintf(command.ErrOrStderr(), "tenet: cannot save the schedule: %v\n", err)
		return ""
	}
	return "tenet replay " + quote(path)
}

// printReport prints a report as JSON or as text, and returns its exit code as
// an error.
func printReport(command *cobra.Command, outcome string, asJSON bool, report any, write func(io.Writer) error) error {
	var b bytes.Buffer
	var err error
	if asJSON {
		err = writeIndented(&b, report)
	} else {
		err = write(&b)
	}
	if err == nil {
		_, err = command.OutOrStdout().Write(b.Bytes())
	}
	return errors.Join(outcomeCode(outcome), err)
}

// outcomeCode returns the exit code of an outcome as an error.
func outcomeCode(outcome string) error {
	switch outcome {
	case "violated":
		return exitCode(exitViolated)
	case "undecided":
		return exitCode(exitUndecided)
	}
	return nil
}

func writeIndented(w io.Writer, v any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(v)
}

// write prints the report as text.
func (r *exploreReport) write(w io.Writer, replay string) error {
	headline := map[string]string{
		"holds":     "HOLDS: all states within these bounds were searched",
		"violated":  "VIOLATION",
		"undecided": "UNDECIDED: not all states were searched (" + r.Limit + ")",
	}[r.Outcome]
	if r.Outcome == "violated" && r.violation == nil {
		headline += ": a reachability goal was not reached"
	}
	fmt.Fprintf(w, "%s: %s\n", r.System, headline)
	depth := fmt.Sprintf("depth %d, ", r.Depth)
	if r.Reductions != nil {
		depth = ""
	}
	writeList(w, "bounds", ",", strings.Split(r.Bounds, ", "))
	fmt.Fprintf(w, "  searched    %s states, %s generated, %s%.1f s\n", digits.Grouped(r.Distinct), digits.Grouped(r.Generated), depth, r.Seconds)
	fmt.Fprintf(w, "              hash collision probability < %.1g\n", r.Collision)
	writeList(w, "reduced by", ",", r.Reductions)
	writeList(w, "safety", ";", r.Always)
	liveness, unreached := "liveness", "NOT REACHED"
	if !r.complete { // liveness needs all states, and a goal may be in one of the others
		liveness, unreached = "not checked", "not seen"
	}
	writeList(w, liveness, ";", r.Finally)
	writeList(w, "reached", ";", r.Reached)
	writeList(w, unreached, ";", r.Unreached)
	if r.violation == nil {
		return nil
	}
	fmt.Fprintln(w)
	return schedule.Report(w, r.violation, replay)
}

// writeList prints a title and its items, wrapped between items at 100 columns.
// It prints nothing if there are no items.
func writeList(w io.Writer, title, separator string, items []string) {
	const width = 100
	if len(items) == 0 || items[0] == "" {
		return
	}
	line := fmt.Sprintf("  %-11s %s", title, items[0])
	for _, item := range items[1:] {
		if line += separator; len(line)+len(item)+2 > width {
			fmt.Fprintln(w, line)
			line = strings.Repeat(" ", 13)
		}
		line += " " + item
	}
	fmt.Fprintln(w, line)
}

package main

import (
	"bytes"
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
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/machine"
)

// mostWorkers is the largest number of workers that can be asked for. More
// workers than processors are of no use.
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
}

// reductionNames are the names of exhaustive.Reductions, by their bits.
var reductionNames = []string{"subsumption", "dead-messages", "eager-steps", "symmetry"}

// reductions returns the reductions that the flags select, and their names.
func (f *exploreFlags) reductions() (set exhaustive.Reductions, names []string, err error) {
	for _, name := range f.without {
		if !slices.Contains(reductionNames, name) {
			return 0, nil, fmt.Errorf("--without %q: expected some of %s", name, strings.Join(reductionNames, ","))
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
		Long: `Every order of messages, timers, writes, requests and crashes is tried, and each property checked in every world that
is reached. A violation comes with a shortest schedule, as a transcript, and the command that replays it.`,
		Example: `  tenet explore twopc --model MCOneTransaction
  tenet explore twopc --participants 3 --scopes 1,2/2,3 --crashes 1
  tenet explore raft --max-term 2 --campaigning 1 --commands 0
  tenet explore raft --max-term 2 --campaigning 1,2 --reduce
  tenet explore textbook-2pc --resource-managers 7 --json`,
	}
	for _, p := range explored {
		command.AddCommand(newExploreProtocol(p))
	}
	return command
}

func newExploreProtocol(p *evidence.Protocol) *cobra.Command {
	f := &exploreFlags{}
	command := &cobra.Command{Use: p.Name, Short: p.Title, Args: cobra.NoArgs}
	chosen := systemFlags(command, func(flags *flag.FlagSet) { p.Flags(flags) })
	command.Flags().IntVar(&f.workers, "workers", 0, "how many goroutines search (default one for each processor); the result does not depend on it")
	command.Flags().StringVar(&f.memory, "memory", "4GiB", "write fingerprints and worlds to files beyond this much memory, such as 500MB (0: never)")
	command.Flags().DurationVar(&f.timeout, "timeout", 0, "stop after this time (0: never)")
	command.Flags().IntVar(&f.maxDepth, "max-depth", 0, "stop after this many levels (0: never)")
	command.Flags().Uint64Var(&f.maxWorlds, "max-worlds", 0, "stop with the level that brings the worlds to this many (0: never)")
	command.Flags().BoolVar(&f.json, "json", false, "print the result as JSON")
	command.Flags().StringVar(&f.keep, "keep", "", "write the schedule of a violation to this file")
	command.Flags().BoolVar(&f.reduce, "reduce", false, "use state space reductions (raft, multipaxos): one worker, in memory; a schedule may not be a shortest one")
	command.Flags().StringSliceVar(&f.without, "without", nil, "turn off some of the reductions: "+strings.Join(reductionNames, ","))
	command.RunE = func(command *cobra.Command, _ []string) error {
		system, err := p.System(chosen()...)
		if err != nil {
			return err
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
	if f.workers < 0 || f.workers > mostWorkers {
		return fmt.Errorf("--workers %d: expected 0 to %d", f.workers, mostWorkers)
	}
	if f.timeout < 0 {
		return fmt.Errorf("--timeout %v: expected 0 or more", f.timeout)
	}
	reduce, reductions, err := f.reductions()
	if err != nil {
		return err
	}
	if reduce != 0 && memory > 0 && command.Flags().Changed("memory") {
		return errors.New("--memory cannot limit a reduced search, which keeps everything in memory; use --max-worlds")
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
		Seconds: r.Elapsed.Seconds(), Actions: r.Actions, system: system, violation: r.Violation,
		Always: found.Always, Reached: found.Reached, Unreached: found.Unreached, Finally: found.Finally,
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
		replay = keepOrSay(command, r.system, r.violation, f.keep)
		r.Violation.Replay = replay
	}
	return printReport(command, r.Outcome, f.json, r, func(w io.Writer) error { return r.write(w, replay) })
}

// keepOrSay writes the schedule of a violation to a file and returns the
// command that replays it. If the schedule cannot be written, keepOrSay only
// prints the error, since the violation is more important.
func keepOrSay(command *cobra.Command, system *explore.System, v *explore.Violation, path string) string {
	path, err := schedule.Keep(system, v, path)
	if err != nil {
		fmt.Fprintf(command.ErrOrStderr(), "tenet: the schedule is not kept: %v\n", err)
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
		"holds":     "HOLDS: all worlds within these bounds were searched",
		"violated":  "VIOLATION",
		"undecided": "UNDECIDED: not all worlds were searched (" + r.Limit + ")",
	}[r.Outcome]
	fmt.Fprintf(w, "%s: %s\n", r.System, headline)
	depth := fmt.Sprintf("depth %d, ", r.Depth)
	if r.Reductions != nil {
		depth = ""
	}
	fmt.Fprintf(w, "  searched    %s worlds, %s generated, %s%.1f s; two of them taken for one with a probability below %.1g\n",
		digits.Grouped(r.Distinct), digits.Grouped(r.Generated), depth, r.Seconds, r.Collision)
	for _, row := range []struct {
		title string
		names []string
	}{
		{"reduced by", r.Reductions}, {"always", r.Always}, {"reached", r.Reached}, {"NOT REACHED", r.Unreached}, {"eventually", r.Finally},
	} {
		if len(row.names) > 0 {
			fmt.Fprintf(w, "  %-11s %s\n", row.title, strings.Join(row.names, "; "))
		}
	}
	if r.violation == nil {
		return nil
	}
	fmt.Fprintln(w)
	return schedule.Report(w, r.violation, replay)
}

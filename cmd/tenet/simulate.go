package main

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/digits"
)

type simulateFlags struct {
	options walk.Options
	json    bool
	keep    string
	page    pictureFile
}

func newSimulate() *cobra.Command {
	command := &cobra.Command{
		Use:   "simulate",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Run a protocol in virtual time, under random faults",
		Long: `Simulate runs a protocol's core in virtual time. The seed of a run determines its
latencies, message loss and duplication, partitions, pauses, clock drift, crashes and
disk faults. After the last fault the cluster is healed, and the liveness properties
must then hold. A violation is shrunk to a short schedule.

Exit codes: 0 holds, 1 violated, 2 usage error, 3 interrupted.`,
		Example: `  tenet simulate twopc --seed 7
  tenet simulate twopc --seed 1 --runs 10000
  tenet simulate raft --nodes 5 --seed 1 --runs 100
  tenet simulate cluster --seed 7`,
	}
	command.AddCommand(newSimulateCluster())
	for _, p := range explored {
		if p.Simulated.Systems != nil {
			command.AddCommand(newSimulateProtocol(p))
		}
	}
	return command
}

func newSimulateProtocol(p *evidence.Protocol) *cobra.Command {
	f := &simulateFlags{}
	command := &cobra.Command{Use: p.Name, Short: p.Title, Args: cobra.NoArgs}
	chosen := systemFlags(command, func(flags *flag.FlagSet) { p.Simulated.Systems(flags) })
	o := &f.options
	command.Flags().Uint64Var(&o.Seed, "seed", 1, "seed of the first run; later runs use the following seeds")
	command.Flags().IntVar(&o.Runs, "runs", 1, "number of runs")
	command.Flags().IntVar(&o.Events, "events", 1000, "number of events in each run before the cluster is healed")
	command.Flags().IntVar(&o.CheckEvery, "check-every", 1, "check the properties once per this many events")
	command.Flags().BoolVar(&o.EveryFault, "every-fault", false, "enable all kinds of faults in each run, instead of a random subset")
	command.Flags().IntVar(&o.Workers, "workers", 0, "number of concurrent runs (default one per CPU); does not affect the result")
	command.Flags().BoolVar(&f.json, "json", false, "print the result as JSON")
	command.Flags().StringVar(&f.keep, "keep", "", "save the schedule of a violation to this `file` (default a temporary file)")
	f.page.register(command, "a violation")
	command.RunE = func(command *cobra.Command, _ []string) error {
		return f.run(command, p, chosen())
	}
	return command
}

func (f *simulateFlags) run(command *cobra.Command, p *evidence.Protocol, chosen []string) error {
	o := &f.options
	if err := cmp.Or(atLeast("runs", o.Runs, 1), atLeast("events", o.Events, 1), atLeast("check-every", o.CheckEvery, 0), atLeast("workers", o.Workers, 0)); err != nil {
		return err
	}
	system, err := p.SimulatedSystem(chosen...)
	if err != nil {
		return err
	}
	warnOfFlags(command, p.Simulated.Systems, chosen)
	if err := checkKeep(f.keep); err != nil {
		return err
	}
	ctx := command.Context()
	debug.SetGCPercent(gcPercent) // heaps are small and short-lived
	line := newStatusLine(command)
	f.options.Progress = func(t *walk.Totals) {
		line.show(fmt.Sprintf("%s of %s runs, %s events, %s faults", digits.Grouped(t.Runs), digits.Grouped(f.options.Runs),
			digits.Grouped(t.Events), digits.Grouped(t.Faults.Total())))
	}
	totals, operations, err := p.Simulate(ctx, chosen, f.options)
	line.end()
	if err != nil && (totals == nil || ctx.Err() == nil) {
		return err
	}
	report := newSimulateReport(system, &f.options, totals)
	if report.Outcome == "holds" { // otherwise, some runs did not reach their end
		report.Operations = operations
	}
	if totals.Violation != nil {
		line.show("shrinking the schedule")
		short := walk.Shrink(ctx, system, totals.Violation)
		line.end()
		report.violation = &short.Violation
		report.Violation = newViolationReport(system, &short.Violation)
	}
	return f.print(command, report)
}

// warnOfFlags prints the warnings that systems writes to its flag set's output
// when it builds the system of these valid flags.
func warnOfFlags(command *cobra.Command, systems evidence.Systems, chosen []string) {
	var warnings strings.Builder
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	flags.SetOutput(&warnings)
	if build := systems(flags); flags.Parse(chosen) == nil {
		_, _ = build() // the caller has built the same system
	}
	for line := range strings.Lines(warnings.String()) {
		fmt.Fprint(command.ErrOrStderr(), "tenet: warning: ", line)
	}
}

// simulateReport is the result of simulations.
type simulateReport struct {
	System  string `json:"system"`
	Outcome string `json:"outcome"` // holds, violated or undecided
	Seed    uint64 `json:"seed"`
	Runs    int    `json:"runs"`
	Events  int    `json:"events"`
	Healed  int    `json:"healed"`
	// Operations counts the operations of clients. It is nil if the clients do
	// not count them.
	Operations *evidence.Operations `json:"operations,omitempty"`
	Faults     []evidence.Count     `json:"faults"`
	Reached    []evidence.Count     `json:"reached"`
	Violation  *violationReport     `json:"violation,omitempty"`

	totals    *walk.Totals
	system    *explore.System
	violation *explore.Violation
}

func newSimulateReport(system *explore.System, o *walk.Options, t *walk.Totals) *simulateReport {
	r := &simulateReport{
		System: system.Name, Outcome: "holds", Seed: o.Seed, Runs: t.Runs, Events: t.Events, Healed: t.Healed,
		Faults: evidence.Faults(t), Reached: []evidence.Count{}, system: system, totals: t,
	}
	for _, reach := range t.Reached {
		r.Reached = append(r.Reached, evidence.Count{Name: reach.Name, Runs: reach.Runs})
	}
	switch {
	case t.Violation != nil:
		r.Outcome = "violated"
	case t.Runs < o.Runs:
		r.Outcome = "undecided"
	}
	return r
}

func (f *simulateFlags) print(command *cobra.Command, r *simulateReport) error {
	replay := ""
	if r.violation != nil {
		replay = saveSchedule(command, r.system, r.violation, f.keep)
		r.Violation.Replay = replay
	}
	err := printReport(command, r.Outcome, f.json, r, func(w io.Writer) error { return r.write(w, replay) })
	return cmp.Or(err, f.page.writeViolation(command, r.system, r.violation, replay))
}

func (r *simulateReport) write(w io.Writer, replay string) error {
	headline := map[string]string{
		"holds": "HOLDS: no run shows a violation", "violated": "VIOLATION", "undecided": "UNDECIDED: interrupted",
	}[r.Outcome]
	fmt.Fprintf(w, "%s: %s\n", r.System, headline)
	fmt.Fprintf(w, "  seeds %d to %d\n", r.Seed, r.Seed+uint64(max(r.Runs, 1)-1))
	if n := r.Operations; n != nil {
		fmt.Fprintf(w, "  %s client operations, %s with a result\n", digits.Grouped(n.Asked), digits.Grouped(n.Answered))
	}
	r.totals.Violation = nil // it is printed below, after shrinking
	for _, line := range strings.Split(strings.TrimSpace(r.totals.String()), "\n") {
		fmt.Fprintf(w, "  %s\n", line)
	}
	if r.violation == nil {
		return nil
	}
	fmt.Fprintln(w)
	return schedule.Report(w, r.violation, replay)
}

// atLeast returns an error if the value n of a flag is less than least.
func atLeast[N int | time.Duration](flag string, n, least N) error {
	if n < least {
		return fmt.Errorf("--%s %v: expected %d or more", flag, n, least)
	}
	return nil
}

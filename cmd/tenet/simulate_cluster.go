package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/sim"
	"github.com/tenet-go/tenet/internal/sim/systems"
)

type clusterFlags struct {
	search               sim.Search
	system, keep, replay string
	json, log            bool
}

func newSimulateCluster() *cobra.Command {
	f := &clusterFlags{}
	command := &cobra.Command{
		Use: "cluster", Args: cobra.NoArgs,
		Short: "Whole nodes with their clients, on simulated disks and networks",
		Long: `Runs the code of a real node, from the write-ahead log to the clients, deterministically. The seed
draws the settings, the faults and the order of goroutines. A violation is shrunk and saved.
See docs/simulation.md.

Exit codes: 0 nothing is violated, 1 something is, 2 wrong usage, 3 interrupted.`,
		Example: `  tenet simulate cluster --seed 7 --log
  tenet simulate cluster --runs 1000 --set nodes=5,log=multipaxos
  tenet simulate cluster --runs 1000 --system all
  tenet simulate cluster --replay violation.json`,
		RunE: func(command *cobra.Command, _ []string) error { return f.run(command) },
	}
	var names []string
	for _, s := range systems.All() {
		names = append(names, s.Name)
	}
	flags := command.Flags()
	flags.Uint64Var(&f.search.Seed, "seed", 1, "the seed of the first run; each run after it has the next one")
	flags.IntVar(&f.search.Runs, "runs", 1, "how many runs")
	flags.IntVar(&f.search.Workers, "workers", 0, "how many runs at a time (default one for each processor); the result does not depend on it")
	flags.StringVar(&f.system, "system", names[0], "the service: "+strings.Join(names, ", ")+", or all in turn")
	flags.StringToStringVar(&f.search.Settings, "set", nil, "fix settings that the seed would draw, as name=value,...")
	flags.StringVar(&f.replay, "replay", "", "run the plan in this `file`")
	flags.StringVar(&f.keep, "keep", "", "write the plan of a violation to this `file` (default a temporary one)")
	flags.BoolVar(&f.log, "log", false, "print the faults, commands and log messages of a single run to standard error")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON")
	for _, drawn := range []string{"seed", "runs", "system", "set", "keep"} {
		command.MarkFlagsMutuallyExclusive("replay", drawn)
	}
	return command
}

func (f *clusterFlags) run(command *cobra.Command) error {
	debug.SetGCPercent(gcPercent) // heaps are small and short-lived
	var log io.Writer
	if f.log {
		log = command.ErrOrStderr()
	}
	if f.replay != "" {
		system, plan, err := sim.Load(f.replay, systems.All()...)
		if err != nil {
			return err
		}
		return f.print(command, newClusterReport(system.Name, &sim.Search{Systems: []*sim.System{system}, Seed: plan.Seed, Runs: 1}, system.RunOnce(plan, log)))
	}
	totals, err := f.find(command, log)
	if err != nil {
		return err
	}
	r := newClusterReport(f.system, &f.search, totals)
	if totals.Violation != nil {
		line := newStatusLine(command)
		line.show(fmt.Sprintf("seed %d violates %s: shrinking its plan", totals.Plan.Seed, totals.Violation.Property))
		plan, v := totals.System.Shrink(command.Context(), totals.Plan, totals.Violation)
		line.end()
		r.Violation = &clusterViolation{Violation: v, Plan: plan, described: totals.System.Describe(plan)}
		if name, err := savePlan(plan, f.keep); err != nil {
			fmt.Fprintf(command.ErrOrStderr(), "tenet: the plan is not saved: %v\n", err)
		} else {
			r.Violation.Replay = "tenet simulate cluster --log --replay " + quote(name)
		}
	}
	return f.print(command, r)
}

// find makes the runs.
func (f *clusterFlags) find(command *cobra.Command, log io.Writer) (*sim.Totals, error) {
	s := &f.search
	switch {
	case s.Runs < 1:
		return nil, fmt.Errorf("--runs %d: expected at least 1 run", s.Runs)
	case s.Workers < 0:
		return nil, fmt.Errorf("--workers %d: expected 0 or more", s.Workers)
	case f.log && s.Runs > 1:
		return nil, fmt.Errorf("--runs %d: expected exactly 1 with --log; choose the run with --seed", s.Runs)
	}
	if s.Systems = systems.All(); f.system != "all" {
		system, err := sim.Find(s.Systems, f.system)
		if err != nil {
			return nil, fmt.Errorf("--system: %w", err)
		}
		s.Systems = []*sim.System{system}
	}
	if err := s.Check(); err != nil {
		return nil, fmt.Errorf("--set: %w", err)
	}
	if f.log {
		system, plan := s.Draw(s.Seed)
		return system.RunOnce(plan, log), nil
	}
	line := newStatusLine(command)
	defer line.end()
	s.Progress = func(t *sim.Totals) { line.show(summarizeRuns(t)) }
	return s.Run(command.Context()), nil
}

func savePlan(plan sim.Plan, name string) (string, error) {
	if name != "" {
		return name, plan.Save(name)
	}
	f, err := os.CreateTemp("", "tenet-plan-*.json")
	if err != nil {
		return "", err
	}
	return f.Name(), errors.Join(f.Close(), plan.Save(f.Name()))
}

func summarizeRuns(t *sim.Totals) string {
	return fmt.Sprintf("%s runs, %s faults, %s of %s operations succeeded, %v of virtual time", digits.Grouped(t.Runs),
		digits.Grouped(t.Injected()), digits.Grouped(t.Succeeded), digits.Grouped(t.Operations), t.Elapsed.Round(time.Second))
}

// clusterReport is the result of simulations of whole nodes.
type clusterReport struct {
	System         string             `json:"system"`
	Outcome        string             `json:"outcome"` // holds, violated or undecided
	Seed           uint64             `json:"seed"`
	Runs           int                `json:"runs"`
	TraceHash      string             `json:"trace_hash"`
	VirtualSeconds float64            `json:"virtual_seconds"`
	Steps          uint64             `json:"steps"`
	Operations     int                `json:"operations"`
	Succeeded      int                `json:"succeeded"`
	Faults         map[string]int     `json:"faults"`
	Reached        map[sched.Mark]int `json:"reached"` // in how many runs
	Unreached      []sched.Mark       `json:"unreached"`
	Violation      *clusterViolation  `json:"violation,omitempty"`

	totals *sim.Totals
}

type clusterViolation struct {
	*sim.Violation
	Plan   sim.Plan `json:"plan"`
	Replay string   `json:"replay,omitempty"`

	described string
}

func newClusterReport(system string, s *sim.Search, t *sim.Totals) *clusterReport {
	r := &clusterReport{
		System: system, Outcome: "holds", Seed: s.Seed, Runs: t.Runs, TraceHash: fmt.Sprintf("%016x", t.Trace),
		VirtualSeconds: t.Elapsed.Seconds(), Steps: t.Steps, Operations: t.Operations, Succeeded: t.Succeeded,
		Faults: t.Faults, Reached: t.Reached, Unreached: t.Unreached(s.Systems...), totals: t,
	}
	switch {
	case t.Violation != nil:
		r.Outcome, r.Violation = "violated", &clusterViolation{Violation: t.Violation, Plan: t.Plan, described: t.System.Describe(t.Plan)}
	case t.Runs < s.Runs:
		r.Outcome = "undecided"
	}
	return r
}

func (f *clusterFlags) print(command *cobra.Command, r *clusterReport) error {
	return printReport(command, r.Outcome, f.json, r, func(w io.Writer) error {
		headline := map[string]string{"holds": "HOLDS: no run shows a violation", "violated": "VIOLATION", "undecided": "UNDECIDED: interrupted"}[r.Outcome]
		fmt.Fprintf(w, "%s: %s\n  seeds %d to %d, trace %s\n  %s\n", r.System, headline, r.Seed, r.Seed+uint64(max(r.Runs, 1)-1), r.TraceHash, summarizeRuns(r.totals))
		for _, kind := range slices.Sorted(maps.Keys(r.Faults)) {
			fmt.Fprintf(w, "  %11s %s\n", digits.Grouped(r.Faults[kind]), kind)
		}
		if v := r.Violation; v != nil {
			fmt.Fprintf(w, "\n%s, seed %d: %v\n%s\n", v.Plan.System, v.Plan.Seed, v.Violation, v.described)
			if v.Replay != "" {
				fmt.Fprintf(w, "replay: %s\n", v.Replay)
			}
			return nil
		}
		fmt.Fprintf(w, "  %d of %d rare branches were reached\n", len(r.Reached), len(r.Reached)+len(r.Unreached))
		if r.Runs > 1 {
			for _, mark := range r.Unreached {
				fmt.Fprintf(w, "    not reached: %s\n", mark)
			}
		}
		return nil
	})
}

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/check/spelling"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/assumed"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/internal/sched"
)

type clusterFlags struct {
	search               sim.Search
	system, keep, replay string
	names                []string // of all systems
	json, log            bool
	keepGoing            string
	page                 pictureFile
	found                []*clusterViolation // with keepGoing
}

func newSimulateCluster() *cobra.Command {
	f := &clusterFlags{}
	command := &cobra.Command{
		Use: "cluster", Args: cobra.NoArgs,
		Short: "Whole nodes with their clients, on simulated disks and networks",
		Long: `Cluster runs the code of real nodes, from the write-ahead log to the clients, in a
deterministic simulation. The seed determines the settings, the faults and the order
of goroutines. A violation is shrunk and saved. See docs/check/simulation.md.

With --faults, runs continue until that many faults have had an effect, or until an
explicit --runs limit is reached. With only --timeout, runs continue for that time.
If --timeout expires before --faults or --runs is reached, the result is undecided.

Exit codes: 0 holds, 1 violated, 2 usage error, 3 undecided or interrupted.`,
		Example: `  tenet simulate cluster --seed 7 --log
  tenet simulate cluster --runs 1000 --set nodes=5,log=multipaxos
  tenet simulate cluster --runs 1000 --system all
  tenet simulate cluster --system all --set density=dense --faults 1000000 --keep-going plans
  tenet simulate cluster --runs 20 --system lock --set scenario=lasting-faults,tuning=default
  tenet simulate cluster --replay violation.json`,
		RunE: func(command *cobra.Command, _ []string) error { return f.run(command) },
	}
	for _, s := range systems.WithHost() {
		f.names = append(f.names, s.Name)
	}
	flags := command.Flags()
	flags.Uint64Var(&f.search.Seed, "seed", 1, "seed of the first run; later runs use the following seeds")
	flags.IntVar(&f.search.Runs, "runs", 1, "number of runs")
	flags.IntVar(&f.search.Faults, "faults", 0, "run until this many faults have had an effect (0: no target)")
	flags.DurationVar(&f.search.Timeout, "timeout", 0, "stop starting new runs after this time (0: no limit)")
	flags.StringVar(&f.keepGoing, "keep-going", "", "continue after a violation, and save its unshrunk plan in this `directory`")
	flags.IntVar(&f.search.Workers, "workers", 0, "number of concurrent runs (default one per CPU); does not affect the result")
	flags.StringVar(&f.system, "system", f.names[0], "service to simulate: "+strings.Join(f.names, ", ")+", or all in turn")
	flags.StringToStringVar(&f.search.Settings, "set", nil, "override settings that the seed would choose, as name=value,...")
	refuseRepeats(command, "set")
	flags.StringVar(&f.replay, "replay", "", "run the plan in this `file`")
	flags.StringVar(&f.keep, "keep", "", "save the plan of a violation to this `file` (default a temporary file)")
	flags.BoolVar(&f.log, "log", false, "print the faults, commands and log messages of a single run to standard error")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON")
	for _, drawn := range []string{"seed", "runs", "system", "set", "keep", "faults", "timeout", "keep-going"} {
		command.MarkFlagsMutuallyExclusive("replay", drawn)
	}
	for _, campaign := range []string{"faults", "timeout", "keep-going"} {
		command.MarkFlagsMutuallyExclusive("log", campaign)
	}
	f.page.register(command, "a violation, or a single run,")
	command.MarkFlagsMutuallyExclusive("keep", "keep-going")
	command.MarkFlagsMutuallyExclusive("page", "keep-going")
	return command
}

func (f *clusterFlags) run(command *cobra.Command) error {
	debug.SetGCPercent(gcPercent)                 // heaps are small and short-lived
	defer runtime.KeepAlive(make([]byte, 24<<20)) // ballast, for fewer collections
	var log io.Writer
	if f.log {
		log = command.ErrOrStderr()
	}
	if f.replay != "" {
		return f.runPlan(command, log)
	}
	if err := checkKeep(f.keep); err != nil {
		return err
	}
	totals, err := f.find(command, log)
	if err != nil {
		return err
	}
	r := newClusterReport(f.system, &f.search, totals)
	if r.Violations = f.found; len(f.found) > 0 {
		r.Outcome = "violated"
	} else if r.Outcome == "undecided" {
		if r.Limit = f.shortfall(command.Context(), totals); r.Limit == "" {
			r.Outcome = "holds"
		}
	}
	if totals.Violation != nil {
		line := newStatusLine(command)
		line.show(fmt.Sprintf("seed %d violates %s: shrinking its plan", totals.Plan.Seed, totals.Violation.Property))
		plan, v := totals.System.Shrink(command.Context(), totals.Plan, totals.Violation)
		line.end()
		plan = plan.Showing(v)
		r.Violation = &clusterViolation{Violation: v, Plan: plan, described: totals.System.Describe(plan)}
		if name, err := savePlan(plan, f.keep); err != nil {
			fmt.Fprintf(command.ErrOrStderr(), "tenet: cannot save the plan: %v\n", err)
		} else {
			r.Violation.Replay = "tenet simulate cluster --log --replay " + quote(name)
		}
	}
	var system *sim.System
	var plan sim.Plan
	if r.Violation != nil {
		system, plan = totals.System, r.Violation.Plan
	} else if totals.Runs == 1 {
		system, plan = f.search.Draw(f.search.Seed)
	}
	return cmp.Or(f.print(command, r), f.draw(command, r, system, plan))
}

// runPlan runs the plan of --replay.
func (f *clusterFlags) runPlan(command *cobra.Command, log io.Writer) error {
	system, plan, err := sim.Load(f.replay, systems.WithHost()...)
	if err != nil {
		return err
	}
	if !system.Applies(plan) {
		return fmt.Errorf("%s: %w", f.replay, inapplicable(plan))
	}
	if ignored := system.Ignored(plan); len(ignored) > 0 {
		command.PrintErrf("warning: the scenario %s ignores these settings of the plan: %s\n", plan.Scenario(), strings.Join(ignored, " "))
	}
	r := newClusterReport(system.Name, &sim.Search{Systems: []*sim.System{system}, Seed: plan.Seed, Runs: 1}, system.RunOnce(command.Context(), plan, log))
	if r.Outcome == "undecided" {
		r.Limit, system = "interrupted", nil
	} else if err := plan.Diverges(&r.totals.Result); err != nil {
		r.Diverged = err.Error()
		command.PrintErrf("warning: %v\n", err)
	}
	return cmp.Or(f.print(command, r), f.draw(command, r, system, plan))
}

func inapplicable(p sim.Plan) error {
	return fmt.Errorf("the scenario %s does not apply to %s with the settings of seed %d: it needs an operation that the service or its log lacks", p.Scenario(), p.System, p.Seed)
}

// draw runs a plan again to write its page. system is nil if there is no plan.
func (f *clusterFlags) draw(command *cobra.Command, r *clusterReport, system *sim.System, plan sim.Plan) error {
	return f.page.write(command, func() *diagram.Diagram {
		if system == nil || r.Violation != nil && r.Violation.Escaped() {
			return nil
		}
		d, _ := system.Diagram(plan)
		if r.Violation != nil {
			d.Command = r.Violation.Replay
		}
		return d
	})
}

// shortfall returns why a search that ended before its last run is incomplete,
// or "" if it has reached the target that the flags set.
func (f *clusterFlags) shortfall(ctx context.Context, t *sim.Totals) string {
	s, expired := &f.search, fmt.Sprintf("--timeout %v expired", f.search.Timeout)
	switch {
	case s.Faults > 0 && t.Injected() >= s.Faults:
		return ""
	case ctx.Err() != nil:
		return "interrupted"
	case s.Faults > 0:
		return fmt.Sprintf("%s after %s of %s faults", expired, digits.Grouped(t.Injected()), digits.Grouped(s.Faults))
	case s.Runs < math.MaxInt:
		return fmt.Sprintf("%s after %s of %s runs", expired, digits.Grouped(t.Runs), digits.Grouped(s.Runs))
	case t.Runs == 0:
		return expired + " before the first run"
	}
	return ""
}

// find validates the flags and runs the simulations.
func (f *clusterFlags) find(command *cobra.Command, log io.Writer) (*sim.Totals, error) {
	s := &f.search
	if err := cmp.Or(atLeast("runs", s.Runs, 1), atLeast("workers", s.Workers, 0), atLeast("faults", s.Faults, 0), atLeast("timeout", s.Timeout, 0)); err != nil {
		return nil, err
	}
	if f.log && s.Runs > 1 {
		return nil, fmt.Errorf("--runs %d: expected exactly 1 with --log; choose the run with --seed", s.Runs)
	}
	if s.Systems = systems.All(); f.system != "all" {
		system, err := sim.Find(systems.WithHost(), f.system)
		if closest := spelling.Closest(f.system, f.names); err != nil && closest != "" {
			return nil, fmt.Errorf("--system: unknown system %q: did you mean %q?", f.system, closest)
		} else if err != nil {
			return nil, fmt.Errorf("--system: %w", err)
		}
		s.Systems = []*sim.System{system}
	}
	if err := s.Check(); err != nil {
		return nil, fmt.Errorf("--set: %w", err)
	}
	if (s.Faults > 0 || s.Timeout > 0) && !command.Flags().Changed("runs") {
		s.Runs = math.MaxInt
	}
	if !s.Applies() {
		_, plan := s.Draw(s.Seed)
		return nil, fmt.Errorf("--set: %w", inapplicable(plan))
	}
	if f.log {
		system, plan := s.Draw(s.Seed)
		return system.RunOnce(command.Context(), plan, log), nil
	}
	line := newStatusLine(command)
	defer line.end()
	s.Progress = func(t *sim.Totals) { line.show(summarizeRuns(t)) }
	if f.keepGoing != "" {
		if err := os.MkdirAll(f.keepGoing, 0o777); err != nil {
			return nil, fmt.Errorf("--keep-going: %w", err)
		}
		s.Violated = func(plan sim.Plan, v *sim.Violation) {
			line.clear()
			f.note(command.ErrOrStderr(), plan, v)
		}
	}
	return s.Run(command.Context()), nil
}

// note saves and reports a violation after which the search continues.
func (f *clusterFlags) note(w io.Writer, plan sim.Plan, v *sim.Violation) {
	plan = plan.Showing(v)
	name := filepath.Join(f.keepGoing, fmt.Sprintf("%s-%d.json", plan.System, plan.Seed))
	found := &clusterViolation{Violation: v, Plan: plan}
	if err := plan.Save(name); err != nil {
		fmt.Fprintf(w, "tenet: cannot save the plan: %v\n", err)
	} else {
		found.Replay = "tenet simulate cluster --log --replay " + quote(name)
	}
	f.found = append(f.found, found)
	fmt.Fprintf(w, "%s, seed %d: %v\n", plan.System, plan.Seed, v)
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
	System  string `json:"system"`
	Outcome string `json:"outcome"` // holds, violated or undecided
	// Limit is the reason for an undecided outcome.
	Limit string `json:"limit,omitempty"`
	Seed  uint64 `json:"seed"`
	clusterTotals
	Systems    map[string]clusterTotals `json:"systems"`
	Reached    map[sched.Mark]int       `json:"reached"` // in how many runs
	Unreached  []sched.Mark             `json:"unreached"`
	Violation  *clusterViolation        `json:"violation,omitempty"`
	Violations []*clusterViolation      `json:"violations,omitempty"` // with --keep-going
	// Diverged says, with --replay, why the run may not be the one that was saved.
	Diverged string `json:"diverged,omitempty"`
	// Proofs counts the runs that have kept the assumptions of each code proof.
	Proofs assumed.Tally `json:"proofs,omitempty"`

	totals *sim.Totals
}

type clusterTotals struct {
	Runs           int            `json:"runs"`
	TraceHash      string         `json:"trace_hash"`
	VirtualSeconds float64        `json:"virtual_seconds"`
	Steps          uint64         `json:"steps"`
	Operations     int            `json:"operations"`
	Succeeded      int            `json:"succeeded"`
	AmidFaults     int            `json:"succeeded_amid_faults"`
	Restarts       int            `json:"restarts"`
	Elections      int            `json:"elections"`
	Faults         map[string]int `json:"faults"`
}

func newClusterTotals(t *sim.Totals) clusterTotals {
	return clusterTotals{
		Runs: t.Runs, TraceHash: fmt.Sprintf("%016x", t.Trace), VirtualSeconds: t.Elapsed.Seconds(), Steps: t.Steps,
		Operations: t.Operations, Succeeded: t.Succeeded, AmidFaults: t.AmidFaults, Restarts: t.Restarts, Elections: t.Elections, Faults: t.Faults,
	}
}

type clusterViolation struct {
	*sim.Violation
	Plan   sim.Plan `json:"plan"`
	Replay string   `json:"replay,omitempty"`

	described string
}

func newClusterReport(system string, s *sim.Search, t *sim.Totals) *clusterReport {
	r := &clusterReport{
		System: system, Outcome: "holds", Seed: s.Seed, clusterTotals: newClusterTotals(t), Systems: map[string]clusterTotals{},
		Reached: t.Reached, Unreached: t.Unreached(s.Systems...), totals: t, Proofs: t.Proofs,
	}
	for name, own := range t.Systems {
		r.Systems[name] = newClusterTotals(own)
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
		headline := map[string]string{"holds": "HOLDS: no run shows a violation", "violated": "VIOLATION", "undecided": "UNDECIDED: " + r.Limit}[r.Outcome]
		fmt.Fprintf(w, "%s: %s\n  seeds %d to %d, trace %s\n  %s\n", r.System, headline, r.Seed, r.Seed+uint64(max(r.Runs, 1)-1), r.TraceHash, summarizeRuns(r.totals))
		fmt.Fprintf(w, "  %s operations succeeded during faults, %s restarts, %s elections\n", digits.Grouped(r.AmidFaults), digits.Grouped(r.Restarts), digits.Grouped(r.Elections))
		for _, name := range slices.Sorted(maps.Keys(r.Systems)) {
			if len(r.Systems) > 1 {
				fmt.Fprintf(w, "    %s: %s\n", name, summarizeRuns(r.totals.Systems[name]))
			}
		}
		for _, kind := range slices.Sorted(maps.Keys(r.Faults)) {
			fmt.Fprintf(w, "  %11s %s\n", digits.Grouped(r.Faults[kind]), kind)
		}
		fmt.Fprint(w, r.Proofs)
		for _, v := range r.Violations {
			fmt.Fprintf(w, "\n%s, seed %d: %v\nreplay: %s\n", v.Plan.System, v.Plan.Seed, v.Violation, cmp.Or(v.Replay, "the plan is not saved"))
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

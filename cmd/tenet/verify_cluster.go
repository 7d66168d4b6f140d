package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
)

// wholeNodes is the row of tenet verify for the simulation of whole nodes.
var wholeNodes = &evidence.Protocol{Name: "cluster", Title: "whole nodes under deterministic simulation"}

// checksOf returns the names of the selected checks.
func checksOf(p *evidence.Protocol, o evidence.Options) (names []string) {
	if p != wholeNodes {
		if !hasOnlyCodeProofs(p) {
			names = p.Checks(o)
		}
		for _, core := range provedCores(p, o) {
			names = append(names, codeProofOf(core))
		}
		return names
	}
	for _, s := range systems.All() {
		if name := p.Name + "/" + s.Name; o.Only == nil || o.Only(name) {
			names = append(names, name)
		}
	}
	return names
}

// The runs of each system under planned faults in tenet verify and with --deep, and
// those of each scenario with --deep, at default and again at drawn settings.
const quickClusterRuns, deepClusterRuns, deepScenarioRuns = 2, 2000, 20

// runChecks runs the selected checks. alone says that no other protocol is selected.
func runChecks(ctx context.Context, p *evidence.Protocol, o evidence.Options, alone bool) *evidence.Ladder {
	l := &evidence.Ladder{Protocol: p.Name, Summary: p.Title, Outcome: evidence.Holds, Partial: o.Only != nil}
	if p != wholeNodes {
		if !hasOnlyCodeProofs(p) {
			l = p.Climb(ctx, o)
		}
		for _, core := range provedCores(p, o) {
			addCheck(l, proveCode(ctx, core, o), o)
		}
		return l
	}
	for _, system := range systems.All() {
		if slices.Contains(checksOf(p, o), p.Name+"/"+system.Name) {
			addCheck(l, verifySystem(ctx, system, o, runsOf(system, o, alone)), o)
		}
	}
	return l
}

func addCheck(l *evidence.Ladder, r evidence.Rung, o evidence.Options) {
	o.Report(r)
	l.Rungs, l.Outcome, l.Seconds = append(l.Rungs, r), l.Outcome.Worse(r.Outcome), l.Seconds+r.Seconds
}

// runsOf returns the fixed settings of each run of a system.
func runsOf(system *sim.System, o evidence.Options, alone bool) (runs []map[string]string) {
	planned, tunings := quickClusterRuns, []string(nil)
	switch {
	case o.Deep:
		planned, tunings = max(deepClusterRuns/o.Shorten, 1), slices.Repeat([]string{"default", "drawn"}, max(deepScenarioRuns/o.Shorten, 1))
	case alone:
		tunings = []string{"default"}
	}
	if o.Deep && system.Name == "placement" { // its runs have several times as many groups
		planned = max(planned/2, 1)
	}
	for i := range planned {
		fixed := map[string]string{"scenario": sim.PlannedFaults}
		if o.Deep {
			addCostlySetting(system, fixed, i)
		}
		runs = append(runs, fixed)
	}
	for _, tuning := range tunings {
		for _, scenario := range contract.Scenarios() {
			runs = append(runs, map[string]string{"scenario": scenario, "tuning": tuning})
		}
	}
	return runs
}

// costlySettings are those that few seeds draw, or none. With --deep, every fourth
// run has the next of those that its system has.
var costlySettings = [][2]string{{"drills", "on"}, {"nodes", "7"}, {"drills", "on"}, {"nodes", "5"}, {"drills", "on"}, {"nodes", "6"}}

func addCostlySetting(system *sim.System, fixed map[string]string, run int) {
	if run%4 != 0 {
		return
	}
	refused := func(setting [2]string) bool {
		return system.Check(sim.Plan{System: system.Name, Settings: map[string]string{setting[0]: setting[1]}}) != nil
	}
	if own := slices.DeleteFunc(slices.Clone(costlySettings), refused); len(own) > 0 {
		setting := own[run/4%len(own)]
		fixed[setting[0]] = setting[1]
	}
}

func verifySystem(ctx context.Context, system *sim.System, o evidence.Options, runs []map[string]string) evidence.Rung {
	s := sim.Search{Systems: []*sim.System{system}, Seed: o.Seed, Runs: len(runs), Each: runs, Progress: func(t *sim.Totals) { o.Progress(summarizeRuns(t)) }}
	begun := time.Now()
	t := s.Run(ctx)
	r := evidence.Rung{
		Rung: 4, Name: system.Name, Outcome: evidence.Holds, Result: summarizeRuns(t), Seconds: time.Since(begun).Seconds(),
		Figures: evidence.Figures{"runs": t.Runs, "faults": t.Injected(), "operations": t.Operations},
	}
	row := contract.NewRow(system.Description, t.Demands)
	if r.Figures["promises"] = row; t.Violation != nil {
		r.Outcome, row[cmp.Or(t.Violation.Promise, service.Consistent)] = evidence.Violated, contract.Violated
		var fixed []string
		for name, value := range runs[t.Plan.Seed-o.Seed] {
			fixed = append(fixed, name+"="+value)
		}
		slices.Sort(fixed)
		r.Details = fmt.Sprintf("%v\nto shrink it: tenet simulate cluster --system %s --seed %d --set %s",
			t.Violation, system.Name, t.Plan.Seed, strings.Join(fixed, ","))
	} else if t.Runs < s.Runs {
		r.Outcome = evidence.Undecided
	}
	return r
}

// writeContract prints the table of services by promises.
func writeContract(w io.Writer, l *evidence.Ladder) {
	var t contract.Table
	for _, r := range l.Rungs {
		if system, err := sim.Find(systems.All(), r.Name); err == nil {
			t.Add(system.Description, r.Figures["promises"].(contract.Row))
		}
	}
	if !l.Partial {
		t.AddNested()
	}
	fmt.Fprintf(w, "\n%v", &t)
}

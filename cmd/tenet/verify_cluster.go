package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
)

// wholeNodes is the row of tenet verify for the simulation of whole nodes.
var wholeNodes = &evidence.Protocol{Name: "cluster", Title: "whole nodes under deterministic simulation"}

// checksOf returns the names of the selected checks.
func checksOf(p *evidence.Protocol, o evidence.Options) (names []string) {
	if p != wholeNodes {
		return p.Checks(o)
	}
	for _, s := range systems.All() {
		if name := p.Name + "/" + s.Name; o.Only == nil || o.Only(name) {
			names = append(names, name)
		}
	}
	return names
}

// The runs of each system in tenet verify, and with --deep.
const quickClusterRuns, deepClusterRuns = 2, 2000

// runChecks runs the selected checks.
func runChecks(ctx context.Context, p *evidence.Protocol, o evidence.Options) *evidence.Ladder {
	if p != wholeNodes {
		return p.Climb(ctx, o)
	}
	l := &evidence.Ladder{Protocol: p.Name, Summary: p.Title, Outcome: evidence.Holds, Partial: o.Only != nil}
	for _, system := range systems.All() {
		if !slices.Contains(checksOf(p, o), p.Name+"/"+system.Name) {
			continue
		}
		s := sim.Search{Systems: []*sim.System{system}, Seed: o.Seed, Runs: quickClusterRuns, Progress: func(t *sim.Totals) { o.Progress(summarizeRuns(t)) }}
		if o.Deep {
			s.Runs = max(deepClusterRuns/o.Shorten, 1)
		}
		if o.Deep && system == systems.Placement { // its runs have several times as many groups
			s.Runs = max(s.Runs/2, 1)
		}
		begun := time.Now()
		t := s.Run(ctx)
		r := evidence.Rung{
			Rung: 4, Name: system.Name, Outcome: evidence.Holds, Result: summarizeRuns(t), Seconds: time.Since(begun).Seconds(),
			Figures: evidence.Figures{"runs": t.Runs, "faults": t.Injected(), "operations": t.Operations},
		}
		if t.Violation != nil {
			r.Outcome = evidence.Violated
			r.Details = fmt.Sprintf("%v\nto shrink it: tenet simulate cluster --system %s --seed %d", t.Violation, system.Name, t.Plan.Seed)
		} else if t.Runs < s.Runs {
			r.Outcome = evidence.Undecided
		}
		o.Report(r)
		l.Rungs, l.Outcome, l.Seconds = append(l.Rungs, r), l.Outcome.Worse(r.Outcome), l.Seconds+r.Seconds
	}
	return l
}

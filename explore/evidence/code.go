package evidence

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/check/digits"
)

// refinement is the name of the check that compares the code with its spec.
const refinement = "refinement"

// code searches all schedules of a model, and checks each step against the
// specification if there are judges.
func (c *climb) code(ctx context.Context, m *run) {
	begin := time.Now()
	r := m.rung(2, rungNames[2])
	var result *exhaustive.Result
	var err error
	if m.system, err = c.System("--" + modelFlag + "=" + m.Name); err == nil {
		result, err = exhaustive.Check(ctx, m.system, exhaustive.Options{
			Spec: m.spec(), Reduce: m.reductions(), Memory: memory, Interval: pace,
			Progress: func(p exhaustive.Progress) { c.Say("code %s, %s", m.Name, p) },
		})
	}
	if result == nil {
		r.Outcome, r.Result = Undecided, err.Error()
		c.add(begin, r)
		if c.hasSpec(m) {
			r.Name, r.Outcome, r.Result = refinement, NotRun, "the code could not be searched"
			c.report(r)
		}
		return
	}
	f := Sort(m.system, result)
	r.Figures = Figures{
		"worlds": result.Distinct, "transitions": result.Generated, "depth": result.Depth, "always": f.Always, "reached": f.Reached,
		"eventually": f.Finally, "collision": result.Collision,
	}
	r.Result = fmt.Sprintf("%s states, %s transitions; %d safety properties, %d liveness properties, %d reachability goals",
		digits.Grouped(result.Distinct), digits.Grouped(result.Generated), len(f.Always), len(f.Finally), len(f.Reached))
	if m.Reduced {
		r.Result, r.Figures["reduced"] = r.Result+"; with reductions, no spec model", true
	}
	switch {
	case result.Violation != nil:
		c.violation(&r, m.system, result.Violation)
	case !result.Complete:
		r.Outcome, r.Result = Undecided, "the search is incomplete: "+r.Result
	case len(f.Unreached) > 0:
		r.Outcome, r.Result = Violated, "reachability goals not reached, so other checks may be vacuous: "+strings.Join(f.Unreached, "; ")
	}
	c.add(begin, r)
	if c.hasSpec(m) {
		c.refinement(m, result, r.Outcome)
	}
}

func (m *Model) reductions() exhaustive.Reductions {
	if m.Reduced {
		return exhaustive.AllReductions
	}
	return 0
}

// refinement reports how the code was compared with its specification.
func (c *climb) refinement(m *run, result *exhaustive.Result, searched Outcome) {
	r := m.rung(2, refinement)
	r.Outcome = searched
	refined := result.Refinement
	if m.judges == nil || refined == nil {
		r.Outcome, r.Result = NotRun, "the check of the spec did not pass"
		c.add(time.Now(), r)
		return
	}
	g := m.judges.Graph
	taken, edges := 0, 0
	var never []string
	for _, action := range g.Coverage() {
		taken += action.Taken + action.TakenStutters
		edges += action.Edges + action.Stutters
		if action.Taken+action.TakenStutters == 0 {
			never = append(never, string(action.Action))
		}
	}
	r.Result = fmt.Sprintf("%s edges allowed by the spec, %.1f%% of transitions stutter; covers %s of %s states and %s of %s edges of the spec",
		digits.Grouped(refined.Edges), 100*refined.StutterShare(), digits.Grouped(refined.States), digits.Grouped(g.States()), digits.Grouped(taken), digits.Grouped(edges))
	switch {
	case searched != Holds:
	case taken < edges || refined.States < uint64(g.States()):
		r.Outcome = Violated
		r.Details = "The code does not take every step that the spec allows."
		if len(never) > 0 {
			r.Details += " It never takes " + strings.Join(never, ", ") + "."
		}
	case result.Distinct != refined.States:
		r.Outcome = Violated
		r.Details = fmt.Sprintf("The code has %s states where the spec has %s: the refinement map omits part of the state.",
			digits.Grouped(result.Distinct), digits.Grouped(refined.States))
	}
	r.Figures = Figures{
		"edges": refined.Edges, "states": refined.States, "stutterShare": refined.StutterShare(), "hits": refined.Hits,
		"specStates": g.States(), "specEdges": edges, "specEdgesTaken": taken, "collision": refined.Collision,
	}
	c.add(time.Now(), r)
}

// Found lists the names of a system's properties after a search, by kind.
type Found struct{ Always, Reached, Unreached, Finally []string }

// Sort groups the system's properties by kind, and its reachability goals by
// whether the search reached them.
func Sort(system *explore.System, r *exhaustive.Result) Found {
	f := Found{Always: []string{explore.Contract}, Reached: []string{}, Unreached: []string{}, Finally: []string{}}
	unseen := map[string]bool{}
	for _, name := range r.Unreached {
		unseen[name] = true
	}
	for _, p := range system.Properties {
		list := &f.Reached
		switch {
		case p.Kind == explore.Always:
			list = &f.Always
		case p.Kind == explore.Eventually:
			list = &f.Finally
		case unseen[p.Name]:
			list = &f.Unreached
		}
		*list = append(*list, p.Name)
	}
	return f
}

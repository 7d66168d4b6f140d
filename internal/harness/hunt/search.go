package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/bugsearch"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/mutants/matrix"
)

// search is the check that tries seeds until its budget of CPU time is spent.
type search struct {
	first  uint64
	budget time.Duration
}

// simulator runs consecutive seeds in one process, up to the first violation.
type simulator func(first uint64, runs int) (matrix.Result, error)

// Run implements matrix.Check.
func (s search) Run(ctx context.Context, w *matrix.Workspace) (matrix.Result, error) {
	if w.Mutant == nil || w.Mutant.Patched == "" {
		return matrix.Result{Outcome: matrix.NotRun}, nil // each find has its own control
	}
	systems := bugsearch.Systems(w.Mutant.Patched)
	if len(systems) == 0 {
		return matrix.Result{Outcome: matrix.Passed, Why: "no simulated system runs " + w.Mutant.Patched}, nil
	}
	with := func(m *matrix.Mutant) simulator {
		workspace := *w
		workspace.Mutant = m
		return func(first uint64, runs int) (matrix.Result, error) {
			return bugsearch.Test(systems, first, runs).Run(ctx, &workspace)
		}
	}
	if w.Mutant.Build == "" {
		result, err := s.find(systems, with(w.Mutant), with(nil))
		result.Why += " (compiled alone)"
		return result, err
	}
	switchedOff := &matrix.Mutant{Files: w.Mutant.Files, Build: w.Mutant.Build}
	return s.find(systems, with(w.Mutant), with(switchedOff))
}

// batchSeconds is about how much CPU time one process gets.
const batchSeconds = 2

// find looks for a seed that fails with the bug and passes without it.
func (s search) find(systems []string, buggy, unchanged simulator) (matrix.Result, error) {
	var (
		spent      float64
		failAnyway []string
	)
	end := func(outcome matrix.Outcome, why string) matrix.Result {
		if len(failAnyway) > 0 {
			why += "; the unchanged code fails " + strings.Join(failAnyway, " and ")
		}
		return matrix.Result{Outcome: outcome, Why: why, CPUSeconds: spent}
	}
	next := s.first
	for spent < s.budget.Seconds() {
		tried := float64(next - s.first)
		runs := max(1, int(tried*batchSeconds/max(spent, batchSeconds))) // at most as many again
		result, err := buggy(next, runs)
		if err != nil {
			return result, err
		}
		spent += result.CPUSeconds
		if result.Outcome == matrix.Passed {
			next += uint64(runs)
			continue
		}
		seed, violation, ok := bugsearch.Violation(result)
		if !ok || strings.Contains(violation, sched.ErrEscaped.Error()) {
			return end(matrix.Passed, fmt.Sprintf("no verdict on seeds %d to %d: %.200q", next, next+uint64(runs)-1, result.Why)), nil
		}
		control, err := unchanged(seed, 1)
		if err != nil {
			return control, err
		}
		run := fmt.Sprintf("%s, seed %d", systems[seed%uint64(len(systems))], seed)
		switch {
		case control.Outcome != matrix.Passed:
			_, violation, _ = bugsearch.Violation(control)
			failAnyway, next = append(failAnyway, fmt.Sprintf("%s (%.60s)", run, violation)), seed+1
		case spent > s.budget.Seconds():
			return end(matrix.Passed, fmt.Sprintf("over budget: %s: %.200s", run, violation)), nil
		default:
			return end(matrix.Caught, fmt.Sprintf("%s: %.200s", run, violation)), nil
		}
	}
	names := strings.Join(slices.Compact(slices.Clone(systems)), ", ")
	return end(matrix.Passed, fmt.Sprintf("%s, seeds %d to %d", names, s.first, next-1)), nil
}

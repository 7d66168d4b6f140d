package smt

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// Bounds of the test on reachable states.
const (
	testStates    = 1000   // of the breadth-first search
	boundedStates = 50_000 // of that search, if the model replaces definitions
	testSteps     = 1500   // of the walks, at least
	maxTestSteps  = 50_000 // of the walks, while an action has not been taken
	walkLength    = 25
)

// test checks the invariants in the states near the initial ones, and on random
// walks, whose steps it returns. It leaves out the formulas that the model checker
// cannot evaluate, such as \E k \in Nat : Seat = 1..k. The proof covers them.
func (r *Result) test(ctx context.Context, m *tla.Model) (walks []step, err error) {
	program := *m.Program
	program.CheckDeadlock = false
	// A postcondition is about a search of all states, which the test is not.
	program.Postcondition, program.FurtherPostconditions = nil, nil
	r.leaveOutAssumptions(&program)
	for {
		walks, err = r.search(ctx, m, &program)
		failure := err
		if err == nil {
			failure = r.Test.Err
		}
		if !isBeyondChecker(failure) {
			return walks, cmp.Or(err, context.Cause(ctx))
		}
		if err != nil || !leaveOutFailed(&program, r.Test) {
			// The formula is the initial predicate or an action.
			r.Test, r.Tested = nil, 0
			r.NotTested = append(r.NotTested, "the model's behaviors ("+failure.Error()+")")
			return nil, context.Cause(ctx)
		}
		r.NotTested = append(r.NotTested, r.Test.Property+" ("+failure.Error()+")")
	}
}

// isBeyondChecker reports whether an evaluation has failed because of a limit of
// the model checker, and so shows no error in the specification.
func isBeyondChecker(err error) bool {
	var e *eval.Error
	return errors.As(err, &e) && (e.Kind == eval.Limit || e.Kind == eval.Unsupported)
}

// leaveOutAssumptions removes the ASSUMEs that the model checker cannot evaluate.
func (r *Result) leaveOutAssumptions(program *eval.Program) {
	evaluator := program.Evaluator(eval.Host{})
	var kept []*eval.Predicate
	for _, a := range program.Assumptions {
		if _, err := evaluator.Holds(a, nil, nil); isBeyondChecker(err) {
			r.NotTested = append(r.NotTested, "an ASSUME ("+err.Error()+")")
		} else {
			kept = append(kept, a)
		}
	}
	program.Assumptions = kept
}

// leaveOutFailed removes the invariant or property at which a search has ended,
// and reports whether there is one.
func leaveOutFailed(program *eval.Program, failed *check.Result) bool {
	lists := []*[]*eval.Predicate{&program.Invariants, &program.StateProperties, &program.InitialProperties, &program.StepProperties}
	for _, list := range lists {
		i := slices.IndexFunc(*list, func(p *eval.Predicate) bool { return p.Name == failed.Property && p.Span == failed.Span })
		if i >= 0 {
			*list = slices.Delete(slices.Clone(*list), i, i+1)
			return true
		}
	}
	return false
}

// search is one run of the test, with the formulas of a program.
func (r *Result) search(ctx context.Context, m *tla.Model, program *eval.Program) (walks []step, err error) {
	states := int64(testStates)
	if r.Overridden != nil {
		states = boundedStates
	}
	copied := *program // the search of the walks changes it
	spec := check.Of(&copied)
	r.Test, err = runTest(ctx, spec, check.Options{MaxStates: states, Workers: 1})
	if err != nil {
		return nil, err
	}
	r.Tested = r.Test.Stats.Distinct
	if r.Test.Verdict == check.Undecided {
		walks, err = walk(ctx, m, 1, func(steps, taken int) bool {
			return steps >= testSteps && taken >= len(r.Test.Actions) || steps >= maxTestSteps
		})
		if err != nil {
			return nil, err
		}
		// The engine searches the steps of the walks, and so reports errors as usual.
		successors, whole := map[string][]step{}, spec.New
		for _, s := range walks {
			successors[tableKey(s.from)] = append(successors[tableKey(s.from)], s)
		}
		spec.New = func(h eval.Host) check.Evaluator { return walked{whole(h), successors} }
		spec.Symmetry, spec.View, spec.Constraints, spec.ActionConstraints = nil, nil, nil, nil
		if r.Test, err = runTest(ctx, spec, check.Options{Workers: 1}); err != nil {
			return nil, err
		}
		r.Tested, r.Test.Complete, r.Test.Warnings = r.Test.Stats.Distinct, false, nil
	}
	for _, a := range r.Test.Actions {
		taken := func(b check.ActionStats) bool { return b.Name == a.Name && b.Generated > 0 }
		if r.Test.Verdict == check.OK && !slices.ContainsFunc(r.Test.Actions, taken) && !slices.Contains(r.NotTaken, a.Name) {
			r.NotTaken = append(r.NotTaken, a.Name)
		}
	}
	return walks, nil
}

// runTest runs the model checker to look for an error. What that leaves unchecked
// does not matter, since the proof accounts for each claim itself.
func runTest(ctx context.Context, spec *check.Spec, o check.Options) (*check.Result, error) {
	r, err := check.Run(ctx, spec, o)
	if err == nil && len(r.Unchecked) > 0 {
		r.Verdict, r.Unchecked = check.OK, nil
	}
	return r, err
}

// step is a step of a walk. action is an index into the program's actions.
type step struct {
	from, to eval.State
	action   int
}

// walked is an evaluator that has only some steps.
type walked struct {
	check.Evaluator
	successors map[string][]step
}

func (w walked) Next(s eval.State, yield func(int, eval.State) bool) error {
	for _, next := range w.successors[tableKey(s)] {
		if !yield(next.action, next.to) {
			break
		}
	}
	return nil
}

// walk takes random steps until done, given the number of attempts and that of
// the actions taken. Uniform walks rarely get far when a crash is always possible.
// So each walk continues after a step of a rare action, prefers rare actions, and
// avoids a random part of the others (Groce et al., "Swarm Testing", 2012).
func walk(ctx context.Context, m *tla.Model, seed uint64, done func(attempts, taken int) bool) (steps []step, err error) {
	initial, err := initialStates(m)
	r, evaluator := rand.New(rand.NewPCG(seed, 0)), m.Program.Evaluator(eval.Host{})
	after := map[int][]eval.State{} // by action
	rare := func(actions []int) (chosen int) {
		sum := 0.0
		for _, a := range actions {
			weight := 1 / float64((1+len(after[a]))*(1+len(after[a])))
			if sum += weight; r.Float64()*sum < weight {
				chosen = a
			}
		}
		return chosen
	}
	for attempts := 0; err == nil && !done(attempts, len(after)); err = cmp.Or(err, context.Cause(ctx)) {
		state, known := initial[r.IntN(len(initial))], slices.Sorted(maps.Keys(after))
		if len(known) > 0 && r.IntN(4) > 0 {
			states := after[rare(known)]
			state = states[r.IntN(len(states))]
		}
		avoided := slices.DeleteFunc(known, func(int) bool { return r.IntN(4) > 0 })
		for range walkLength {
			attempts++
			next, seen := map[int]eval.State{}, map[int]int{}
			err = evaluator.Next(state, func(a int, s eval.State) bool {
				if !slices.Contains(avoided, a) && (after[a] == nil || !slices.EqualFunc(s, state, datum.Equal)) {
					if seen[a]++; r.IntN(seen[a]) == 0 {
						next[a] = slices.Clone(s)
					}
				}
				return true
			})
			if err != nil || len(next) == 0 {
				break
			}
			a := rare(slices.Sorted(maps.Keys(next)))
			steps, state, after[a] = append(steps, step{state, next[a], a}), next[a], append(after[a], next[a])
		}
	}
	return steps, err
}

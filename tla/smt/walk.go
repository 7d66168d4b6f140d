package smt

import (
	"cmp"
	"context"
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

// test checks the invariants in the states near the initial ones, and on random walks.
func (r *Result) test(ctx context.Context, m *tla.Model) (err error) {
	states := int64(testStates)
	if r.Overridden != nil {
		states = boundedStates
	}
	program := *m.Program
	program.CheckDeadlock = false
	spec := check.Of(&program)
	if r.Test, err = check.Run(ctx, spec, check.Options{MaxStates: states, Workers: 1}); err != nil {
		return err
	}
	if r.Tested = r.Test.Stats.Distinct; r.Test.Verdict == check.Undecided {
		steps, err := walk(ctx, m, 1, func(steps, taken int) bool {
			return steps >= testSteps && taken >= len(r.Test.Actions) || steps >= maxTestSteps
		})
		if err != nil {
			return err
		}
		// The engine searches the steps of the walks, and so reports errors as usual.
		successors, whole := map[string][]step{}, spec.New
		for _, s := range steps {
			successors[tableKey(s.from)] = append(successors[tableKey(s.from)], s)
		}
		spec.New = func(h eval.Host) check.Evaluator { return walked{whole(h), successors} }
		spec.Symmetry, spec.View, spec.Constraints, spec.ActionConstraints = nil, nil, nil, nil
		if r.Test, err = check.Run(ctx, spec, check.Options{Workers: 1}); err != nil {
			return err
		}
		r.Tested, r.Test.Complete, r.Test.Warnings = r.Test.Stats.Distinct, false, nil
	}
	for _, a := range r.Test.Actions {
		taken := func(b check.ActionStats) bool { return b.Name == a.Name && b.Generated > 0 }
		if r.Test.Verdict == check.OK && !slices.ContainsFunc(r.Test.Actions, taken) && !slices.Contains(r.NotTaken, a.Name) {
			r.NotTaken = append(r.NotTaken, a.Name)
		}
	}
	return context.Cause(ctx)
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

package smt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// A proof covers only the behaviors that the translation allows, so a step that
// the translation loses can make a false invariant "proved". This file checks
// that the translation allows the steps that the model checker takes.

// Limits of that check.
const (
	maxStepsCompared = 1000 // of the breadth-first search
	// maxStateSize, in bytes, ends a search in which a value doubles with each step.
	maxStateSize = 4096
	// stepsPerBatch is how many steps are evaluated over the same elements. A
	// quantifier is cheaper if it ranges over the numbers of only a few states.
	stepsPerBatch = 25
)

// completeness is the result of the check.
type completeness struct {
	// allowed counts the initial states and steps that the translation allows.
	allowed int
	// lost describes one that it does not allow, or is "".
	lost string
	// skipped says why some were not compared, or is nil.
	skipped error
}

// checkCompleteness compares the translation p with the model's first steps, and
// with the steps of some walks.
func checkCompleteness(ctx context.Context, m *tla.Model, p *proof, replaced replacements, walks []step) completeness {
	steps := byTurns(slices.Concat(firstSteps(m, maxStepsCompared), walks))
	if len(steps) == 0 {
		return completeness{skipped: errors.New("the model checker finds no initial state")}
	}
	c := compareSteps(ctx, m, p, steps)
	if c.lost == "" || replaced.bounds == nil && replaced.changes == nil {
		return c
	}
	// A model that replaces a definition can take steps that the module does not
	// have. Only a translation with the same replacements must allow them.
	replaced.changes = slices.Concat(replaced.bounds, replaced.changes)
	p, err := replaced.translate(m)
	if err != nil {
		return completeness{allowed: c.allowed, skipped: fmt.Errorf("the model's replacements have no translation: %s", firstLine(err))}
	}
	return compareSteps(ctx, m, p, steps)
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// initialAction is the action of a step that stands for an initial state. Both
// states of such a step are that state.
const initialAction = -1

// firstSteps returns at most limit initial states and steps, breadth first.
// It ignores errors of the evaluation, which the test reports: the steps before
// an error are steps all the same.
func firstSteps(m *tla.Model, limit int) (steps []step) {
	evaluator := m.Program.Evaluator(eval.Host{})
	_ = evaluator.Initial(func(s eval.State) bool {
		s = slices.Clone(s)
		steps = append(steps, step{s, s, initialAction})
		return len(steps) < limit/4
	})
	visited := map[string]bool{}
	for i := 0; i < len(steps) && len(steps) < limit; i++ {
		from := steps[i].to
		key := tableKey(from)
		if visited[key] || len(key) > maxStateSize {
			continue
		}
		visited[key] = true
		_ = evaluator.Next(from, func(action int, to eval.State) bool {
			steps = append(steps, step{from, slices.Clone(to), action})
			return len(steps) < limit
		})
	}
	return steps
}

// byTurns returns the distinct steps in an order in which the actions take
// turns, so that a comparison that ends early has seen each of them.
func byTurns(steps []step) []step {
	var turns [][]step
	taken := map[int]int{}
	seen := map[string]bool{}
	for _, s := range steps {
		key := fmt.Sprint(s.action, " ", tableKey(s.from), tableKey(s.to))
		if seen[key] {
			continue
		}
		seen[key] = true
		turn := taken[s.action]
		taken[s.action]++
		if turn == len(turns) {
			turns = append(turns, nil)
		}
		turns[turn] = append(turns[turn], s)
	}
	return slices.Concat(turns...)
}

// compareSteps ends at the first step that the translation does not allow.
func compareSteps(ctx context.Context, m *tla.Model, p *proof, steps []step) (c completeness) {
	defer func() {
		switch failure := recover().(type) {
		case nil:
		case *datum.Error: // as when a number is compared with a string
			c.skipped = failure
		default:
			panic(failure)
		}
	}()
	r, err := newReplay(ctx, m, p)
	if err != nil {
		return completeness{skipped: err}
	}
	// The translation says nothing about a state that does not have the types.
	steps = slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
		return s.action != initialAction && !r.represents(s.from, false)
	})
	for batch := range slices.Chunk(steps, stepsPerBatch) {
		r.begin(batch)
		for _, s := range batch {
			allowed, err := r.allows(s)
			switch {
			case errors.Is(err, errTooMuchWork):
				if c.allowed == 0 {
					c.skipped = err
				}
				return c
			case err != nil:
				c.skipped = err
			case allowed:
				c.allowed++
			default:
				c.lost = describeStep(m, s)
				return c
			}
		}
	}
	return c
}

func describeStep(m *tla.Model, s step) string {
	state := func(values eval.State) string {
		var conjuncts []string
		for i, name := range m.Program.Variables {
			conjuncts = append(conjuncts, name+" = "+values[i].String())
		}
		return strings.Join(conjuncts, ` /\ `)
	}
	if s.action == initialAction {
		return "the initial state " + state(s.to)
	}
	return fmt.Sprintf("the step %s from %s to %s", m.Program.Actions[s.action].Name, state(s.from), state(s.to))
}

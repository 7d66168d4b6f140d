package lemmas

import (
	"context"

	"github.com/tenet-go/tenet/tla/eval"
)

// counterexample is a step from a state that satisfies the model's invariants,
// but that need not be reachable. It is a counterexample to induction for each
// set of lemmas that holds before it, if it is wrong or breaks one of them.
type counterexample struct {
	in            *instance
	before, after eval.State
	// wrong says that the step violates a formula of the model, or is undefined.
	wrong bool
}

// refute returns a counterexample that begins in a state, or else its steps.
func (in *instance) refute(lemmas []*lemma, s eval.State) (*counterexample, []step) {
	steps, undefined := in.steps(s)
	if undefined {
		return &counterexample{in, s, s, true}, nil
	}
	in.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	for _, next := range steps {
		if wrong := !in.allowed(s, next); wrong || !in.satisfies(lemmas, next.to, next.changed) {
			return &counterexample{in, s, next.to, wrong}, nil
		}
	}
	return nil, steps
}

// Bounds of the search for counterexamples.
const (
	batch       = 16   // counterexamples that end a search
	chainLength = 24   // states from one start
	chainTries  = 12   // mutations that may fail in a row
	minChains   = 40   // that are tried after the first counterexample, at most
	baseChains  = 400  // for each instance, before the first proof
	maxStored   = 8000 // counterexamples in all
)

// chain looks for a counterexample among states that satisfy some lemmas. From a
// state that does, it alternates small changes with steps of the spec.
func (f *inference) chain(in *instance, lemmas []*lemma, s eval.State) *counterexample {
	for range chainLength {
		for range chainTries {
			t, changed := in.mutated(f.shapes, s, 1+in.random.IntN(3))
			if in.satisfies(lemmas, t, changed) && in.safe(t, changed) && in.bounded(t) {
				if s = t; in.random.IntN(2) == 0 {
					break
				}
			}
		}
		c, steps := in.refute(lemmas, s)
		if c != nil {
			return c
		}
		if len(steps) > 0 && in.bounded(steps[0].to) {
			s = steps[0].to
		}
	}
	return nil
}

// sample stores counterexamples to the induction of some lemmas, and reports
// whether it found one. Small instances come first.
func (f *inference) sample(ctx context.Context, lemmas []*lemma, chains int) bool {
	old := len(f.counterexamples)
	for _, in := range f.instances {
		for left := chains; left > 0 && len(f.counterexamples) < old+batch && ctx.Err() == nil; left-- {
			if c := f.chain(in, lemmas, f.start(in, lemmas)); c != nil {
				f.counterexamples, left = append(f.counterexamples, c), min(left, minChains)
			}
		}
		if len(f.counterexamples) > old {
			return true
		}
	}
	return false
}

// start returns a state that satisfies some lemmas: a reachable one, or one that
// was near an error before.
func (f *inference) start(in *instance, lemmas []*lemma) eval.State {
	if n := len(f.counterexamples); n > 0 && in.random.IntN(2) == 0 {
		if c := f.counterexamples[in.random.IntN(n)]; c.in == in {
			for range chainTries {
				s, changed := in.mutated(f.shapes, c.before, 1+in.random.IntN(2))
				if in.satisfies(lemmas, s, eval.AllVariables) && in.safe(s, changed) && in.bounded(s) {
					return s
				}
			}
		}
	}
	return in.reachable()
}

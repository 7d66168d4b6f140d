package lemmas

import (
	"context"
	"fmt"
	"slices"
)

// languages are tried in turn. A small one has fewer lemmas that hold only by
// chance, and a lemma without \E is easier to prove.
var languages = []language{{3, written}, {3, closure}, {4, written}, {4, closure}, {5, closure}, {6, closure}}

const (
	// maxLearned limits the lemmas that are tried in one language.
	maxLearned = 400
	// concededSteps is the length of the walks from a conceded state.
	concededSteps = 120
	// A lemma is tested on so many walks of so many steps in each instance.
	maxChallenges, challengeSteps = 3, 1000
)

// strengthen looks for lemmas in the current language to which sampling finds no
// counterexample, and sets f.best to them. It reports whether there are some.
func (f *inference) strengthen(ctx context.Context) (bool, error) {
	for f.learn(ctx) {
		best := f.minimal(f.known)
		if refuted, err := f.challenge(ctx, best); err != nil {
			return false, err
		} else if refuted {
			continue
		}
		f.best = best
		f.progress(fmt.Sprintf("%d lemmas of up to %d literals, after %d counterexamples", len(f.best), f.language.literals, len(f.counterexamples)))
		if !f.sample(ctx, f.best, baseChains) {
			return true, context.Cause(ctx)
		}
	}
	return false, context.Cause(ctx)
}

// challenge looks for reachable states that violate some lemmas, and reports
// whether it found one. A false lemma that the sample misses would draw more
// false lemmas after it, to make it inductive.
func (f *inference) challenge(ctx context.Context, lemmas []*lemma) (refuted bool, err error) {
	lemmas = slices.DeleteFunc(slices.Clone(lemmas), func(l *lemma) bool { return l.challenges >= maxChallenges })
	for _, in := range f.instances {
		if in.complete || len(lemmas) == 0 {
			continue
		}
		x := in.explorer()
		x.walk(ctx, in.states, challengeSteps, func(v *visit) {
			if !in.satisfies(lemmas, v.to, v.changed) {
				in.reached.add(in.row(v.to))
				in.states, refuted = append(in.states, v), true
				lemmas = slices.DeleteFunc(lemmas, func(l *lemma) bool { return !in.holds(l, v.to) })
			}
		})
		if x.wrong != nil {
			if err := f.violated(ctx, in, x.wrong); err != nil {
				return false, err
			}
		}
	}
	for _, l := range lemmas {
		l.challenges++
	}
	f.forget()
	return refuted, nil
}

// learn changes the known lemmas until no stored counterexample refutes them. It
// reports whether the language allows that.
func (f *inference) learn(ctx context.Context) bool {
	f.known = slices.DeleteFunc(f.known, func(l *lemma) bool { return f.rejected[l] || !l.usable() })
	for f.learned < maxLearned && len(f.counterexamples) < maxStored && ctx.Err() == nil {
		open := f.refuting(f.known)
		if len(open) == 0 {
			return true
		}
		if !f.exclude(ctx, open[:min(len(open), batch)]) {
			return false
		}
	}
	return false
}

// exclude learns lemmas that exclude the first states of some counterexamples,
// short lemmas first. If there is none for a state, it concedes the step.
func (f *inference) exclude(ctx context.Context, open []int) bool {
	searches := map[int]*exclusion{}
	for literals := 1; literals <= f.language.literals; literals++ {
		for _, i := range open {
			if !slices.Contains(f.refuting(f.known), i) {
				continue
			}
			c := f.counterexamples[i]
			if searches[i] == nil {
				searches[i] = f.newExclusion(c.in, c.in.row(c.before))
			}
			if l := searches[i].best(ctx, literals); l != nil {
				f.known, f.learned = append(f.known, l), f.learned+1
			} else if literals == f.language.literals {
				return f.concede(ctx, c)
			}
		}
	}
	return true
}

// concede accepts a step from a state that every lemma of the language allows.
// An inductive invariant must then allow all that follows, so lemmas that do not
// are dropped. It reports false if an error follows.
func (f *inference) concede(ctx context.Context, c *counterexample) bool {
	if c.wrong {
		return false
	}
	x := c.in.explorer()
	if x.walk(ctx, []*visit{{step: step{to: c.after}}}, concededSteps, x.record); x.wrong != nil {
		return false
	}
	for _, v := range x.found {
		c.in.conceded.add(c.in.row(v.to))
	}
	f.forget()
	f.learned++
	return true
}

// forget drops the lemmas that a state in the tables violates.
func (f *inference) forget() {
	f.known = slices.DeleteFunc(f.known, func(l *lemma) bool { return !l.usable() || f.match(l.cube) != nil })
}

// match returns a state of some instance in which a cube is true, or nil.
func (f *inference) match(c cube) *match {
	for _, in := range f.instances {
		if m := in.match(c); m != nil {
			return m
		}
	}
	return nil
}

// lemma returns the one lemma of a cube.
func (f *inference) lemma(c cube) *lemma {
	l := newLemma(c, f.model.Spec.Root)
	if f.byText[l.text] == nil {
		f.byText[l.text] = l
	}
	return f.byText[l.text]
}

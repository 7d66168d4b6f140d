package check

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/tla/eval"
)

// assume evaluates the ASSUMEs. It returns a finding if one is false or cannot
// be evaluated, and nil otherwise.
func (s *Spec) assume(e Evaluator) *finding {
	for _, p := range s.Assumptions {
		if holds, err := e.Holds(p, nil, nil); err != nil || !holds {
			return &finding{verdict: unless(err, AssumptionFalse), name: p.Name, file: p.File, span: p.Span, err: err}
		}
	}
	return nil
}

// conclude evaluates the postconditions. It returns a finding if one is false
// or cannot be evaluated, and nil otherwise.
func (s *Spec) conclude(e Evaluator) *finding {
	for _, p := range append([]*eval.Predicate{s.Postcondition}, s.FurtherPostconditions...) {
		if p == nil {
			continue
		}
		if holds, err := e.Holds(p, nil, nil); err != nil || !holds {
			return &finding{verdict: unless(err, PostconditionFalse), name: p.Name, file: p.File, span: p.Span, err: err}
		}
	}
	return nil
}

// unless returns the verdict for a formula that does not hold, unless it could
// not be evaluated. Such a formula may be true, as <<1>> \notin [a : Nat] is. Only
// a failed Assert is the specification's own report of a violation.
func unless(err error, violated Verdict) Verdict {
	var failed *eval.Error
	if err == nil || errors.As(err, &failed) && failed.Kind == eval.Assertion {
		return violated
	}
	return SpecFailed
}

// assumptions evaluates the ASSUMEs, and reports whether all are true.
func (w *worker) assumptions() bool {
	w.s.alone = true
	defer func() { w.s.alone = false }()
	f := w.s.spec.assume(w.judge)
	if f != nil {
		w.s.note(f)
	}
	return f == nil
}

// initial generates the initial states.
func (w *worker) initial() {
	w.s.alone = true
	defer func() { w.s.alone = false }()
	if err := w.s.yieldInitial(w.host, w.next, w.initialState); err != nil {
		w.found(finding{verdict: SpecFailed, err: err})
	}
	w.host.share(w.s.hosts())
}

// initialState judges a state that Init yields.
func (w *worker) initialState(t eval.State) bool {
	w.host.level = 1
	defer func() { w.host.level = 0 }()
	w.s.initial.Add(1)
	w.counts.generated.Add(1)
	w.ordinal++
	in, ok := w.within(w.s.spec.Constraints, 0, t, nil, 0)
	if !ok {
		return false
	}
	fresh, n := true, number(0)
	if in {
		if fresh, n, ok = w.remember(t, 0, fromInitial(w.ordinal-1)); !ok {
			return false
		}
		if w.watch != nil {
			w.watch.Initial(t)
		}
		if w.s.dumper != nil {
			w.dump(0, t, fresh)
		}
	}
	if fresh && in {
		w.enqueue(t, n)
		w.limitHistory()
		w.s.limitSeen() // only this worker works, so the search need not pause
	}
	if most := w.s.o.MaxStates; most > 0 && w.s.distinct() >= most {
		w.s.end(limitOfStates(most), false)
	}
	return !fresh || w.obeysInitially(t)
}

// obeysInitially checks everything that must hold in an initial state.
func (w *worker) obeysInitially(t eval.State) bool {
	if !w.obeys(t, 0) {
		return false
	}
	for _, p := range w.s.spec.InitialProperties {
		holds, err := w.judge.Holds(p, t, nil)
		if holds && err == nil {
			continue
		}
		f := finding{verdict: PropertyViolated, name: p.Name, file: p.File, span: p.Span, err: err, last: t}
		if err != nil {
			f.verdict = SpecFailed
		}
		w.found(f)
		return false
	}
	return !w.s.stopped.Load()
}

// postcondition evaluates the postconditions.
func (w *worker) postcondition() {
	w.s.alone = true
	defer func() { w.s.alone = false }()
	w.host.level = 0
	if f := w.s.spec.conclude(w.judge); f != nil {
		f.concluding = true
		w.s.note(f)
	}
}

func limitOfStates(most int64) string { return fmt.Sprintf("%d states", most) }

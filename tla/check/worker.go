package check

import (
	"errors"
	"slices"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/internal/paged"
)

// worker expands states. Only one goroutine uses it, except for its counts and
// registers.
type worker struct {
	s     *search
	id    int
	host  *host
	next  Evaluator // yields states
	judge Evaluator // checks these states at the same time
	fps   *fingerprinter
	watch Watcher   // nil if there is no watcher
	graph *recorder // the watcher, if it records the graph for liveness
	past  history
	disk  *paged.File // for the history, when memory is short
	out   *chunk      // states of the next level

	shortcut

	actions []ActionStats
	visit   func(action int, t eval.State) bool // successor

	// The state that is being expanded.
	from    eval.State
	parent  number
	ordinal uint64
	level   int
	// fromFingerprint is set only for a dump.
	fromFingerprint uint64

	composed int64  // the last value of Composed
	last     uint64 // the fingerprint of the state that remember got last

	_      [64]byte // other goroutines read the fields below
	counts struct {
		generated, distinct, queued atomic.Int64
	}
	_ [64]byte
}

func newWorker(s *search, id int) *worker {
	w := &worker{s: s, id: id, fps: newFingerprinter(s.spec), actions: make([]ActionStats, len(s.spec.Actions))}
	w.host = newHost(s, id)
	w.next, w.judge = s.spec.New(w.host.forStates()), s.spec.New(w.host.forFormulas())
	w.visit = w.successor
	if s.o.Watch != nil {
		w.watch = s.o.Watch()
	}
	if s.graph != nil {
		w.graph = newRecorder(s.graph, w)
		w.watch = w.graph
	}
	w.takeShortcut()
	return w
}

// work expands chunks of the current level until there are no more, or the
// search pauses.
func (w *worker) work(level int) {
	s := w.s
	defer func() {
		for i, n := range w.cuts {
			s.vacuity.cuts[i].Add(n)
		}
		clear(w.cuts)
	}()
	for !s.stopped.Load() {
		c, err := s.frontier.take()
		if err != nil {
			s.fail(err)
		}
		if c == nil {
			return
		}
		w.limitHistory()
		if !w.expandChunk(c, level) {
			return
		}
	}
}

// expandChunk expands the states of a chunk, and reports whether the worker
// should go on. If not, it gives back the states that are left.
func (w *worker) expandChunk(c *chunk, level int) bool {
	s := w.s
	for i := range c.count {
		if w.expand(s.frontier.state(c, i), c.numbers[i], level); s.stopped.Load() || s.pausing() {
			s.frontier.giveBack(c, i+1)
			return false
		}
	}
	return true
}

// limitHistory sends the worker's history to disk once histories have used up
// their memory.
func (w *worker) limitHistory() {
	if limit := w.s.budget.history; w.disk == nil && limit > 0 && w.s.distinct()*8 > limit {
		w.disk = &w.s.past
	}
}

// expand generates the successors of a state.
func (w *worker) expand(from eval.State, n number, level int) {
	w.from, w.parent, w.ordinal, w.level = from, n, 0, level
	w.counts.queued.Add(-1)
	if w.watch != nil {
		w.host.level = level
		w.watch.From(from)
	}
	if w.s.dumper != nil {
		w.host.level = level
		w.fromFingerprint, _ = w.fps.of(from, w.judge) // the search has computed it without an error
	}
	if w.graph != nil {
		defer w.graph.finish()
	}
	err := w.yieldNext(n)
	if len(w.batch) > 0 && !w.flush() {
		return // what Next did after the last state that was checked does not count
	}
	w.countComposed()
	switch {
	case err != nil:
		w.failed(finding{verdict: SpecFailed, err: err})
	case w.ordinal == 0 && w.s.spec.CheckDeadlock:
		w.found(finding{verdict: Deadlock})
	}
	if most := w.s.o.MaxStates; most > 0 && w.s.distinct() >= most {
		w.s.end(limitOfStates(most), false)
	}
}

// yieldNext yields the successors of the state that is being expanded.
func (w *worker) yieldNext(n number) error {
	if w.later == nil {
		return w.s.yieldNext(w.host, w.next, w.from, n, w.level, w.visit)
	}
	w.fps.before(w.from)
	w.s.prepare(w.host, n, w.level)
	return w.later.Successors(w.from, w.each)
}

// countComposed counts the states in the middle of compositions A \cdot B as
// generated, as TLC does.
func (w *worker) countComposed() {
	if e, ok := w.next.(interface{ Composed() int64 }); ok && e.Composed() != w.composed {
		w.counts.generated.Add(e.Composed() - w.composed)
		w.composed = e.Composed()
	}
}

// yieldNext yields the successors of a state. It yields the same ones each time.
func (s *search) yieldNext(h *host, e Evaluator, from eval.State, n number, level int, yield func(int, eval.State) bool) error {
	s.prepare(h, n, level)
	return e.Next(from, yield)
}

// prepare prepares a host for the successors of a state.
func (s *search) prepare(h *host, n number, level int) {
	h.level = level
	h.chance.Seed(s.o.Seed, uint64(n)+1)
}

// yieldInitial yields the initial states. It yields the same ones each time.
func (s *search) yieldInitial(h *host, e Evaluator, yield func(eval.State) bool) error {
	h.level = 0
	h.chance.Seed(s.o.Seed, 0)
	return e.Initial(yield)
}

// generated counts a state that Next yields.
func (w *worker) generated(action int) {
	w.counts.generated.Add(1)
	w.actions[action].Generated++
	w.ordinal++
}

// successor checks and counts a state that Next yields.
func (w *worker) successor(action int, t eval.State) bool {
	w.generated(action)
	w.host.level = w.level + 1
	in, ok := w.within(w.s.spec.Constraints, action, t, nil, 0)
	w.host.level = w.level
	if ok && in {
		in, ok = w.within(w.s.spec.ActionConstraints, action, w.from, t, len(w.s.spec.Constraints))
	}
	if !ok {
		return false
	}
	fresh, n := true, number(0)
	w.host.level = w.level + 1 // also for the view
	if in {
		if fresh, n, ok = w.remember(t, action, fromParent(w.parent, w.ordinal-1)); !ok {
			return false
		}
		if fresh {
			w.actions[action].Distinct++
		}
		if w.watch != nil {
			w.watch.Step(action, t)
		}
		if w.s.dumper != nil {
			w.dump(action, t, fresh)
		}
	}
	ok = !fresh || w.obeys(t, action)
	w.host.level = w.level
	if !ok || !w.steps(t, action) {
		return false
	}
	if in {
		// Also if t is known: a variable may change only in steps between initial states.
		w.s.vacuity.moved(w.from, t)
	}
	if in && fresh {
		w.enqueue(t, n)
	}
	return !w.s.stopped.Load()
}

// within reports whether the constraints hold for t, or for the step from s to
// t. ok is false if a constraint cannot be evaluated. index is the position of
// the first of these constraints among all constraints.
func (w *worker) within(constraints []*eval.Predicate, action int, s, t eval.State, index int) (in, ok bool) {
	for i, c := range constraints {
		holds, err := w.constraint(c, s, t)
		if err != nil {
			last := s
			if t != nil {
				last = t
			}
			w.failed(finding{verdict: SpecFailed, name: c.Name, file: c.File, span: c.Span, err: err, action: action, last: last})
			return false, false
		}
		if !holds {
			w.cut = index + i
			w.s.vacuity.cut(w.cut)
			return false, true
		}
	}
	return true, true
}

// constraint reports whether a constraint holds for s, or for the step from s to
// t.
func (w *worker) constraint(c *eval.Predicate, s, t eval.State) (bool, error) {
	if t == nil {
		return w.holds(c, s)
	}
	return w.judge.Holds(c, s, t)
}

// remember adds a state to the states that were seen, and gives it a number if
// it is new.
func (w *worker) remember(t eval.State, action int, o origin) (fresh bool, n number, ok bool) {
	var err error
	if w.changed == eval.AllVariables { // otherwise the shortcut has the fingerprint
		w.last, err = w.fps.of(t, w.judge)
	}
	if err != nil {
		f := finding{verdict: SpecFailed, err: err, action: action, last: t}
		if w.fps.viewing {
			f.name = "VIEW"
		} else {
			f.err = w.s.spec.inVariable(t, err)
		}
		w.failed(f)
		return false, 0, false
	}
	if !w.s.seen.add(w.last) {
		return false, 0, true
	}
	w.counts.distinct.Add(1)
	local, err := w.past.add(o, w.disk)
	if err != nil {
		w.s.fail(err)
		return false, 0, false
	}
	if level := int64(w.level + 1); w.s.diameter.Load() < level {
		w.s.diameter.Store(level)
	}
	return true, newNumber(w.id, local), true
}

// obeys checks all formulas that must hold in each state.
func (w *worker) obeys(t eval.State, action int) bool {
	for _, p := range w.s.formulas {
		holds, err := w.holds(p, t)
		if holds && err == nil {
			continue
		}
		f := finding{verdict: InvariantViolated, name: p.Name, file: p.File, span: p.Span, err: err, action: action, last: t}
		if err != nil {
			f.verdict = InvariantFailed
			if w.level == 0 { // as in TLC
				f.verdict = SpecFailed
			}
		}
		w.found(f)
		return false
	}
	w.s.vacuity.state(w.judge, t)
	return true
}

// steps checks all formulas that must hold in each step.
func (w *worker) steps(t eval.State, action int) bool {
	for _, p := range w.s.spec.StepProperties {
		holds, err := w.judge.Holds(p, w.from, t)
		if err != nil {
			w.failed(finding{verdict: SpecFailed, name: p.Name, file: p.File, span: p.Span, err: err, action: action, last: t})
			return false
		}
		if !holds {
			w.found(finding{verdict: PropertyViolated, name: p.Name, file: p.File, span: p.Span, action: action, last: t})
			return false
		}
	}
	if len(w.s.spec.StepProperties) > 0 {
		w.s.vacuity.step(w.judge, w.from, t)
	}
	return true
}

func (w *worker) enqueue(t eval.State, n number) {
	w.counts.queued.Add(1)
	var err error
	if w.out, err = w.s.frontier.put(w.out, t, n); err != nil {
		w.s.fail(err)
	}
}

// failed notes that a formula cannot be evaluated. Like TLC, it gives a failed
// Assert its own verdict, except in an initial state.
func (w *worker) failed(f finding) {
	if w.level > 0 && asserted(f.err) {
		f.verdict = AssertFailed
	}
	w.found(f)
}

// asserted reports whether an Assert has failed.
func asserted(err error) bool {
	var e *eval.Error
	return errors.As(err, &e) && e.Kind == eval.Assertion
}

// found notes an error in the state that is being expanded, or in its successor.
func (w *worker) found(f finding) {
	f.from, f.parent, f.level = slices.Clone(w.from), w.parent, w.level
	f.last = slices.Clone(f.last)
	w.s.note(&f)
}

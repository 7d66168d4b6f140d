package check

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/liveness"
)

// NoFairBehavior is the warning that a check of liveness could not have failed.
const NoFairBehavior = "No behavior is fair, so every property about whole behaviors holds."

// viewWarning is the warning that liveness was checked modulo a view.
const viewWarning = "Liveness was checked with a VIEW. A view hides violations if it merges states that have different futures."

// RunTemporal is like Run. If all states were visited without an error, it then
// checks the properties about whole behaviors. A violation of these is reported
// in preference to a postcondition that fails. RunTemporal keeps all states and
// steps in memory, so Options.Memory and Options.Watch must not be set.
func RunTemporal(ctx context.Context, spec *Spec, b *eval.Behaviors, o Options) (*Result, error) {
	if o.Memory != 0 || o.Watch != nil {
		return nil, errors.New("check: options: Memory or Watch is set, expected neither for properties about whole behaviors")
	}
	start := time.Now()
	g := &stateGraph{spec: spec, atoms: b.Atoms, numbers: map[uint64]int{}, targets: map[int][]eval.State{}}
	if o.Workers == 1 && slices.ContainsFunc(b.Atoms, func(a eval.Atom) bool { return a.ObservesRun }) {
		g.queues = map[int]int64{}
	}
	var watchers []*graphWatcher
	o.Watch = func() Watcher {
		watchers = append(watchers, &graphWatcher{g: g, from: -1})
		return watchers[len(watchers)-1]
	}
	r, err := Run(ctx, spec, o)
	if err != nil || r.Verdict != OK && !r.Complete {
		return r, err
	}
	for _, w := range watchers {
		w.link()
	}
	if g.label(ctx, r) {
		g.judge(ctx, b, r)
	}
	if ctx.Err() != nil && r.Verdict != TemporalViolated {
		*r = Result{Verdict: Undecided, Limit: interrupted(ctx), Stats: r.Stats}
	}
	r.Stats.Duration = time.Since(start)
	return r, nil
}

// stutter is the action of the first step of each state, which changes nothing.
const stutter = -1

// stateGraph has all states and steps. With a view, a node stands for all states
// with that view, and has the steps of the one that the search expanded.
type stateGraph struct {
	liveness.Graph
	spec  *Spec
	atoms []eval.Atom

	mu      sync.Mutex
	numbers map[uint64]int
	states  []eval.State
	// targets has, with a view, the end state of each step of a node except the
	// first. Actions are evaluated on it: the state of its node may differ.
	targets map[int][]eval.State
	// queues has TLCGet("queue") of each node with a nonzero value: the number of
	// queued states after its expansion. It is nil with several workers.
	queues map[int]int64
}

// get returns TLCGet in a node.
func (g *stateGraph) get(what string, node int) (datum.Datum, bool) {
	return datum.Int(g.queues[node]), what == "queue" && g.queues != nil
}

// number returns the number of a state. The caller holds the lock.
func (g *stateGraph) number(s eval.State, fp uint64) int {
	n, known := g.numbers[fp]
	if !known {
		n = len(g.states)
		g.numbers[fp], g.states, g.Steps = n, append(g.states, slices.Clone(s)), append(g.Steps, []liveness.Step{{To: n, Action: stutter}})
	}
	return n
}

// target returns the end state of the k-th step of a node.
func (g *stateGraph) target(from, k int) eval.State {
	if g.spec.View != nil && k > 0 {
		return g.targets[from][k-1]
	}
	return g.states[g.Steps[from][k].To]
}

// graphWatcher records the steps that one worker finds. It identifies their end
// states by fingerprints, so that only a new state needs the lock of the graph.
type graphWatcher struct {
	g        *stateGraph
	worker   *worker
	from     int
	expanded []expansion
	// The steps of several states share these allocations.
	steps []liveness.Step
	ends  []uint64
}

// expansion has the steps of a node before link has set their field To.
type expansion struct {
	from    int
	steps   []liveness.Step
	ends    []uint64     // the fingerprint of the end state of each step
	targets []eval.State // with a view: the end state of each step
}

// number returns the number of a state.
func (w *graphWatcher) number(s eval.State, fp uint64) int {
	w.g.mu.Lock()
	defer w.g.mu.Unlock()
	return w.g.number(s, fp)
}

// Initial needs no lock for g.Initial: one worker generates all initial states.
func (w *graphWatcher) Initial(s eval.State) {
	w.g.Initial = append(w.g.Initial, w.number(s, w.worker.last))
}

func (w *graphWatcher) From(s eval.State) {
	if w.g.queues != nil {
		w.g.queues[w.from] = w.worker.counts.queued.Load() + 1 // s was queued too
	}
	fp, _ := w.worker.fps.of(s, w.worker.judge) // the search has computed it without an error
	w.g.mu.Lock()
	w.from = w.g.number(s, fp)
	copy(w.g.states[w.from], s)
	w.g.mu.Unlock()
	if n := len(w.expanded); n > 0 && len(w.expanded[n-1].steps) < cap(w.steps) {
		used := len(w.expanded[n-1].steps)
		w.steps, w.ends = w.steps[used:used], w.ends[used:used]
	} else {
		w.steps, w.ends = make([]liveness.Step, 0, 1<<10), make([]uint64, 0, 1<<10)
	}
	w.expanded = append(w.expanded, expansion{from: w.from, steps: w.steps, ends: w.ends})
	w.add(stutter, s, fp)
}

// Step reads t only if it is new, or if there is a view. Otherwise t may be nil.
func (w *graphWatcher) Step(action int, t eval.State) {
	fp, x := w.worker.last, &w.expanded[len(w.expanded)-1]
	if w.worker.fresh {
		w.number(t, fp)
	}
	for k, end := range x.ends {
		if end == fp && (w.g.spec.View == nil || identical(x.targets[k], t)) {
			return
		}
	}
	w.add(action, t, fp)
}

// add adds a step to the state that is being expanded.
func (w *graphWatcher) add(action int, t eval.State, fp uint64) {
	x := &w.expanded[len(w.expanded)-1]
	x.steps, x.ends = append(x.steps, liveness.Step{Action: action}), append(x.ends, fp)
	if w.g.spec.View != nil {
		x.targets = append(x.targets, slices.Clone(t))
	}
}

// link moves the steps to the graph, after the search has numbered all states.
func (w *graphWatcher) link() {
	for _, x := range w.expanded {
		for k, end := range x.ends {
			x.steps[k].To = w.g.numbers[end]
		}
		if w.g.Steps[x.from] = x.steps; x.targets != nil {
			w.g.targets[x.from] = x.targets[1:]
		}
	}
	w.expanded = nil
}

// identical reports whether two states are known to be equal.
func identical(s, t eval.State) bool {
	return slices.EqualFunc(s, t, func(a, b datum.Datum) bool { return !changes(a, b) })
}

// label evaluates the atoms for each step, and reports whether it could. It notes
// a failure in r.
func (g *stateGraph) label(ctx context.Context, r *Result) bool {
	var stop atomic.Bool
	defer context.AfterFunc(ctx, func() { stop.Store(true) })()
	from := 0
	host := eval.Host{Stop: &stop, Get: func(what string) (datum.Datum, bool) { return g.get(what, from) }}
	e, label := g.spec.New(host), make([]byte, len(g.atoms))
	labels := map[liveness.Label]liveness.Label{} // steps share equal labels
	for ; from < len(g.states) && !stop.Load(); from++ {
		for k := range g.Steps[from] {
			if a, err := g.labelStep(e, label, g.states[from], g.target(from, k), k == 0); err != nil {
				r.Verdict, r.Property, r.File, r.Span, r.Err = SpecFailed, a.Name, a.File, a.Span, err
				return false
			}
			shared, known := labels[liveness.Label(label)]
			if !known {
				shared = liveness.Label(label)
				labels[shared] = shared
			}
			g.Steps[from][k].Label = shared
		}
	}
	return !stop.Load()
}

// labelStep writes the label of a step. Atoms about states are evaluated only for
// the stuttering step, so that step must be labeled first. It returns the atom
// that cannot be evaluated, if any.
func (g *stateGraph) labelStep(e Evaluator, label []byte, s, t eval.State, stutters bool) (*eval.Predicate, error) {
	for i, a := range g.atoms {
		if !stutters && !a.OfSteps {
			continue
		}
		if label[i] = 0; a.Taken && (stutters || label[i-1] == 0) {
			continue
		}
		holds, err := e.Holds(a.Predicate, s, t)
		if err != nil {
			return a.Predicate, err
		}
		if holds {
			label[i] = 1
		}
	}
	return nil, nil
}

// judge searches for a behavior that violates a property, and notes it in r. A
// property that cannot be decided does not hide the violation of a later one.
func (g *stateGraph) judge(ctx context.Context, b *eval.Behaviors, r *Result) {
	assumed := liveness.And(b.Assumed...)
	undecided := false
	for i, property := range b.Properties {
		lasso, err := liveness.Find(ctx, &g.Graph, b.Fairness, liveness.And(assumed, liveness.Not(property)))
		if lasso == nil && err == nil {
			continue
		}
		f, found := g.spec.Temporal[i], *r
		found.Verdict, found.Property, found.File, found.Span, found.Err = SpecFailed, f.Property, f.File, f.Span, err
		if lasso != nil {
			found.Verdict = TemporalViolated
			found.Trace, found.Loop = g.trace(lasso)
			if g.spec.View != nil {
				g.confirm(ctx, lasso, &found)
			}
		}
		if found.Verdict == TemporalViolated {
			*r = found
			return
		} else if !undecided {
			*r, undecided = found, true
		}
	}
	if undecided || !r.Complete {
		return
	}
	if g.spec.View != nil {
		r.Warnings = append(r.Warnings, viewWarning)
	}
	if lasso, err := liveness.Find(ctx, &g.Graph, b.Fairness, assumed); lasso == nil && err == nil {
		r.Warnings = append(r.Warnings, NoFairBehavior)
	} else if len(g.spec.Constraints)+len(g.spec.ActionConstraints) > 0 {
		r.Warnings = append(r.Warnings, "Properties about whole behaviors were checked only for behaviors that stay within the constraints.")
	}
}

// trace returns the states of a lasso without its stuttering steps, and Result.Loop.
func (g *stateGraph) trace(l *liveness.Lasso) (trace []Step, loop int) {
	trace = []Step{g.spec.step(-1, g.states[l.Initial])}
	for i, s := range slices.Concat(l.Prefix, l.Loop) {
		if i == len(l.Prefix) {
			loop = len(trace)
		}
		if s.Action != stutter {
			trace = append(trace, g.spec.step(s.Action, g.states[s.To]))
		}
	}
	return trace, loop
}

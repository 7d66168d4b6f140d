package check

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/internal/fairpath"
	"github.com/tenet-go/tenet/tla/internal/paged"
)

// A walk is finite, but it contains infinite behaviors: it may stutter in any of
// its states, and repeat the steps between two visits of a state. As in TLC, the
// states and steps of each walk are checked as a graph. It is a part of the whole
// graph, so a counterexample in it is real: see partial.go.

// leaveOut is the remedy for temporal properties that walks cannot check.
const leaveOut = "leave the properties out (LeaveOutTemporal, --leave-out-temporal)"

// noFairWalk says that no walk could have violated liveness.
const noFairWalk = "the temporal properties: no walk contained a fair behavior, so none could violate them; " +
	"take longer walks, check a smaller model in full, or " + leaveOut

// SimulateTemporal is like Simulate, and also checks the properties about whole
// behaviors. It finds a violation if a walk reaches a state in which it may
// stutter forever, or returns to an earlier state in a fair loop. States are
// compared as a whole: VIEW and SYMMETRY are not used.
//
// Without a violation, the verdict is Undecided if no walk contains a fair
// behavior, or if the engine cannot decide liveness on some walk. That happens if
// a fairness condition or a property depends on more than states, as with
// RandomElement or TLCGet("level").
func SimulateTemporal(ctx context.Context, spec *Spec, b *eval.Behaviors, o SimulateOptions) (*Result, error) {
	return simulate(ctx, spec, b, o)
}

// walkGraph has the states and steps of one walk at a time.
type walkGraph struct {
	*fairpath.Graph
	spec  *Spec
	b     *eval.Behaviors
	judge Evaluator
	dice  *watchedSource // of judge
	fps   *fingerprinter
	pool  *paged.Pool // has no limit, so it cannot fail

	nodes  map[uint64]uint64 // by fingerprint
	nodeAt []uint64          // by position in the walk
	visits [][]int           // by node: its positions in the walk
	// arrivals has, for each step of the graph, the position in the walk at which
	// that step ends, or stutter.
	arrivals []int
}

func newWalkGraph(s *simulation, chance rand.Source) *walkGraph {
	whole := *s.spec.Program
	whole.View = nil
	whole.Symmetry = nil
	dice := &watchedSource{Source: chance}
	return &walkGraph{
		spec: s.spec, b: s.behaviors, dice: dice, judge: s.spec.New(eval.Host{Stop: s.interrupted(), Random: rand.New(dice)}),
		fps: newFingerprinter(&Spec{Program: &whole}), pool: paged.NewPool("", 0), nodes: map[uint64]uint64{},
	}
}

// watchedSource notes that a random number was drawn.
type watchedSource struct {
	rand.Source
	drawn bool
}

func (s *watchedSource) Uint64() uint64 {
	s.drawn = true
	return s.Source.Uint64()
}

// errRandom is the reason for skipping a walk whose labels are random. An action
// that the walk has taken could seem disabled, which makes an unfair behavior fair.
var errRandom = errors.New("a fairness condition or a property draws random values, as RandomElement does")

// checkLiveness checks the walk that has just ended.
func (w *walker) checkLiveness(ctx context.Context) {
	g := w.graph
	defer g.clear()
	found := g.check(ctx, w.path)
	switch {
	case found != nil && found.verdict != TemporalViolated && ctx.Err() != nil:
		// The interrupt may have caused the error.
	case found != nil && found.verdict != TemporalViolated && !w.blamesSpec(found.err):
		w.s.skip(w.walk, found.err)
	case found != nil:
		found.walk = w.walk
		w.s.note(found)
	case !w.s.sawFair.Load():
		if fair, err := someFair(ctx, g.Graph, g.b); fair && err == nil {
			w.s.sawFair.Store(true)
		}
	}
}

// blamesSpec reports whether an error of the check of liveness is a mistake in the
// specification, and no limit of the engine.
func (w *walker) blamesSpec(err error) bool {
	if len(w.host.registers)+len(w.host.named) > 0 {
		return false // the judge has no registers, so it finds them undefined
	}
	failed, ok := errors.AsType[*eval.Error](err)
	return ok && (failed.Kind == eval.Undefined || failed.Kind == eval.Assertion)
}

// skippedWalk is a walk on which liveness could not be decided.
type skippedWalk struct {
	walk   int64
	reason error
}

// skip keeps the reason of the first skipped walk, which does not depend on the
// workers.
func (s *simulation) skip(walk int64, reason error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.skipped == nil || walk < s.skipped.walk {
		s.skipped = &skippedWalk{walk, reason}
	}
}

// uncheckedLiveness says why the walks have not checked liveness, or returns nil.
func (s *simulation) uncheckedLiveness() []string {
	switch {
	case s.skipped != nil:
		return []string{"the temporal properties, on some or all walks: " + s.skipped.reason.Error() + "; " + leaveOut}
	case !s.sawFair.Load():
		return []string{noFairWalk}
	}
	return nil
}

// check returns the violation or the error that a walk shows, or nil.
func (g *walkGraph) check(ctx context.Context, path []Step) *ending {
	g.Graph = fairpath.NewGraph(g.pool, len(g.b.Atoms))
	g.number(path)
	g.AddInitial(0)
	g.dice.drawn = false
	for node := range g.visits {
		failed := g.addNode(path, uint64(node))
		if g.dice.drawn {
			return &ending{finding: finding{verdict: SpecFailed, err: errRandom}}
		}
		if failed != nil {
			return failed
		}
	}
	var undecided *ending // it must not hide the violation of a later property
	for i, property := range g.b.Properties {
		lasso, err := counterexample(ctx, g.Graph, g.b, property)
		f := g.spec.Temporal[i]
		found := &ending{finding: finding{verdict: SpecFailed, name: f.Property, file: f.File, span: f.Span, err: err}}
		if err != nil && undecided == nil {
			undecided = found
		}
		if lasso != nil {
			found.verdict = TemporalViolated
			found.trace, found.loop = g.behavior(path, lasso)
			return found
		}
	}
	return undecided
}

// number gives each distinct state of a walk a node.
func (g *walkGraph) number(path []Step) {
	for at, step := range path {
		// A state with an infinite value may have no fingerprint. It then counts as
		// new, which can hide a loop but cannot invent one.
		fp, err := g.fps.of(step.State, g.judge)
		node, known := g.nodes[fp]
		if err != nil || !known {
			node = uint64(len(g.visits))
			g.visits = append(g.visits, nil)
		}
		if err == nil {
			g.nodes[fp] = node
		}
		g.nodeAt = append(g.nodeAt, node)
		g.visits[node] = append(g.visits[node], at)
	}
}

// addNode adds a node with its stuttering step, and with the steps that the walk
// took from it. It returns a finding if an atom cannot be evaluated.
func (g *walkGraph) addNode(path []Step, node uint64) *ending {
	label := make([]byte, len(g.b.Atoms))
	first := g.visits[node][0]
	state := path[first].State
	if failure := labelStep(g.b, g.judge, label, state, state, true); failure != nil {
		return g.failed(failure, path[:first+1])
	}
	g.AddStep(node, label)
	g.arrivals = append(g.arrivals, stutter)

	reached := map[uint64]bool{node: true}
	for _, at := range g.visits[node] {
		next := at + 1
		if next == len(path) || reached[g.nodeAt[next]] {
			continue
		}
		reached[g.nodeAt[next]] = true
		if failure := labelStep(g.b, g.judge, label, state, path[next].State, false); failure != nil {
			return g.failed(failure, path[:next+1])
		}
		g.AddStep(g.nodeAt[next], label)
		g.arrivals = append(g.arrivals, next)
	}
	g.AddState()
	return nil
}

func (g *walkGraph) failed(failure *atomFailure, trace []Step) *ending {
	a := g.b.Atoms[failure.atom]
	return &ending{finding: finding{verdict: SpecFailed, name: a.Name, file: a.File, span: a.Span, err: failure.err}, trace: slices.Clone(trace)}
}

// behavior returns a lasso without its stuttering steps, as Result.Trace and
// Result.Loop.
func (g *walkGraph) behavior(path []Step, l *fairpath.Lasso) (trace []Step, loop int) {
	trace = []Step{path[0]}
	for i, step := range slices.Concat(l.Prefix, l.Loop) {
		if i == len(l.Prefix) {
			loop = len(trace)
		}
		if at := g.arrivals[step]; at != stutter {
			trace = append(trace, path[at])
		}
	}
	return trace, loop
}

// clear forgets a walk, and keeps its memory for the next.
func (g *walkGraph) clear() {
	for _, a := range g.Arrays() {
		a.Clear()
	}
	clear(g.nodes)
	g.nodeAt = g.nodeAt[:0]
	g.visits = g.visits[:0]
	g.arrivals = g.arrivals[:0]
}

package check

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"slices"

	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/internal/fairpath"
	"github.com/tenet-go/tenet/tla/internal/paged"
	"github.com/tenet-go/tenet/tla/liveness"
)

// viewWarning is the warning that liveness was checked modulo a view.
const viewWarning = "Liveness was checked with a VIEW. A view hides violations if it merges states that have different futures."

// RunTemporal is like Run, and also checks the properties about whole behaviors.
// It checks them when all states were visited without an error. A violation of
// these is reported in preference to a postcondition that fails.
//
// A violation may be found earlier, among the states that were expanded so far.
// These are checked as their number doubles, and when a limit or the context ends
// the search. That last check may outlast the context by 10 seconds.
//
// RunTemporal records all states and steps, within Options.Memory. Options.Watch
// must not be set.
//
// All workers build the graph of states and steps. One processor searches it
// for fair cycles, while the workers pause. Which partial graphs are checked
// does not depend on time, workers or memory.
func RunTemporal(ctx context.Context, spec *Spec, b *eval.Behaviors, o Options) (*Result, error) {
	if o.Watch != nil {
		return nil, errors.New("check: options: Watch is set, expected nil for properties about whole behaviors")
	}
	return check(ctx, spec, b, o)
}

// checkLiveness checks the graph that the search has recorded, and changes the
// search's result accordingly.
func (s *search) checkLiveness(ctx context.Context, r *Result) (err error) {
	defer paged.Catch(&err)
	if err := s.recordRest(); err != nil {
		return err
	}
	if !r.Complete && s.canceled.Load() { // some of those states may be missing
		r.Verdict = Undecided
		return s.checkUnfinished(ctx, r)
	}
	s.giveMemoryToGraph()
	g := s.graph
	if f := g.failure.Load(); f != nil {
		a := g.b.Atoms[f.atom]
		r.Verdict, r.Property, r.File, r.Span, r.Err = SpecFailed, a.Name, a.File, a.Span, f.err
	} else if err := g.linkAll(ctx, s.budget.links); err != nil {
		r.Verdict, r.Property, r.Err = SpecFailed, "VIEW", err
	} else if err := g.judge(ctx, r); err != nil {
		return err
	}
	if ctx.Err() != nil && r.Verdict != TemporalViolated {
		*r = Result{Verdict: Undecided, Limit: interrupted(ctx), Stats: r.Stats}
	}
	return nil
}

// giveMemoryToGraph frees the memory of a search that has ended, for the last
// check of liveness.
func (s *search) giveMemoryToGraph() {
	s.forget()
	if s.distinct() >= roomAbove {
		runtime.GC() // so that the next phase reuses that memory
	}
	s.graph.pool.Allow(s.budget.paths)
}

// recordRest adds the states that are still queued if the specification has ended
// the search. They can only stutter.
func (s *search) recordRest() error {
	w := s.workers[0]
	for w.level = s.level; w.level <= s.level+1; w.level++ {
		for w.host.level = w.level; s.frontier.current.len() > 0; {
			c, err := s.frontier.take()
			if err != nil {
				return err
			}
			for i := range c.count {
				w.graph.From(s.frontier.state(c, i))
				w.graph.finish()
			}
		}
		if err := cmp.Or(s.seal(), s.frontier.advance()); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// judge searches for a behavior that violates a property, and notes it in r. A
// property that cannot be decided does not hide the violation of a later one.
func (g *stateGraph) judge(ctx context.Context, r *Result) error {
	undecided := false
	for i, property := range g.b.Properties {
		lasso, err := counterexample(ctx, g.Graph, g.b, property)
		if lasso == nil && err == nil {
			continue
		}
		f, found := g.spec.Temporal[i], *r
		found.Verdict, found.Property, found.File, found.Span, found.Err = SpecFailed, f.Property, f.File, f.Span, err
		if lasso != nil {
			if err := g.explain(ctx, lasso, &found); err != nil {
				return err
			}
		}
		if found.Verdict == TemporalViolated {
			*r = found
			return nil
		} else if !undecided {
			*r, undecided = found, true
		}
	}
	if undecided || !r.Complete || r.Stats.Distinct == 0 {
		return nil
	}
	if g.spec.View != nil {
		r.Warnings = append(r.Warnings, viewWarning)
	}
	if some, err := someFair(ctx, g.Graph, g.b); !some && err == nil {
		r.Unchecked = append(r.Unchecked, NoFairBehavior)
	} else if len(g.spec.Constraints)+len(g.spec.ActionConstraints) > 0 {
		r.Warnings = append(r.Warnings, "Properties about whole behaviors were checked only for behaviors that stay within the constraints.")
	}
	return nil
}

// counterexample returns a behavior of the specification in a graph that violates
// a property, or nil.
func counterexample(ctx context.Context, g *fairpath.Graph, b *eval.Behaviors, property *liveness.Formula) (*fairpath.Lasso, error) {
	violated := liveness.And(liveness.And(b.Assumed...), liveness.Not(property))
	return fairpath.Find(ctx, g, fairness(b), (*fairpath.Formula)(violated))
}

// someFair reports whether a graph has any behavior of the specification.
func someFair(ctx context.Context, g *fairpath.Graph, b *eval.Behaviors) (bool, error) {
	return fairpath.Exists(ctx, g, fairness(b), (*fairpath.Formula)(liveness.And(b.Assumed...)))
}

func fairness(b *eval.Behaviors) (all []fairpath.Fairness) {
	for _, f := range b.Fairness {
		all = append(all, fairpath.Fairness(f))
	}
	return all
}

// hop is a step of a counterexample.
type hop struct {
	action int
	label  []byte
	fp     uint64 // of its end
	end    note
}

// explain notes the violation in r. The trace has the states of the lasso without
// its stuttering steps.
func (g *stateGraph) explain(ctx context.Context, l *fairpath.Lasso, r *Result) error {
	steps, nodes := slices.Concat(l.Prefix, l.Loop), []uint64{l.Initial}
	for _, step := range steps {
		nodes = append(nodes, g.End(step))
	}
	notes, err := g.notesOf(nodes)
	if err != nil {
		return err
	}
	r.Verdict, r.Trace = TemporalViolated, []Step{g.spec.step(-1, notes[l.Initial].state)}
	var hops []hop
	for i, step := range steps {
		if i == len(l.Prefix) {
			r.Loop = len(r.Trace)
		}
		h := hop{action: stutter, label: g.Label(step), fp: g.fps.At(nodes[i+1]), end: notes[nodes[i+1]]}
		if first, _ := g.Steps(nodes[i]); step > first {
			h.action = notes[nodes[i]].actions[step-first-1]
			r.Trace = append(r.Trace, g.spec.step(h.action, h.end.state))
		}
		hops = append(hops, h)
	}
	if g.spec.View != nil {
		g.confirm(ctx, notes[l.Initial], hops[:len(l.Prefix)], hops[len(l.Prefix):], r)
	}
	return nil
}

package liveness

import (
	"context"
	"fmt"
	"slices"
)

// Lasso is an infinite path. It begins in the state Initial, takes the steps of
// Prefix, and repeats those of Loop forever.
type Lasso struct {
	Initial      int
	Prefix, Loop []Step
}

// Find returns a fair path of which f is true, or nil if there is none. The path
// need not be the shortest one. Find returns an error if the context ends, or if
// f has more than MostOperators temporal operators.
func Find(ctx context.Context, g *Graph, fair []Fairness, f *Formula) (*Lasso, error) {
	t := tableau{And(f)}
	if t.collect(f); len(t)-1 > MostOperators {
		return nil, fmt.Errorf("the formula has %d operators [] and <>, expected at most %d", len(t)-1, MostOperators)
	}
	p := multiply(ctx, g, t)
	duties := p.duties(t, fair)
	component := p.fairComponent(ctx, p.edges, duties)
	if component == nil {
		return nil, context.Cause(ctx)
	}
	entry := component[0].from // it is no initial node: no edge leads to those
	enters := func(e edge) bool { return e.to == entry }
	prefix := shortest(leaving(p.edges), p.initial, enters)

	var loop []edge
	inside, at := leaving(component), entry
	for _, d := range duties {
		if !slices.ContainsFunc(loop, d.answers) && slices.ContainsFunc(component, d.asks) {
			loop = append(loop, shortest(inside, []int{at}, d.answers)...)
			at = loop[len(loop)-1].to
		}
	}
	if at != entry || loop == nil {
		loop = append(loop, shortest(inside, []int{at}, enters)...)
	}
	return &Lasso{p.nodes[prefix[0].from].state, steps(prefix), steps(loop)}, nil
}

// shortest returns a shortest path that ends with a wanted edge. There must be one.
func shortest(out map[int][]edge, from []int, wanted func(edge) bool) []edge {
	reached := map[int]*edge{}
	for _, n := range from {
		reached[n] = nil
	}
	for queue := slices.Clone(from); ; queue = queue[1:] {
		for _, e := range out[queue[0]] {
			if wanted(e) {
				var path []edge
				for at := &e; at != nil; at = reached[at.from] {
					path = append(path, *at)
				}
				slices.Reverse(path)
				return path
			}
			if _, known := reached[e.to]; !known {
				reached[e.to], queue = &e, append(queue, e.to)
			}
		}
	}
}

func steps(path []edge) (all []Step) {
	for _, e := range path {
		all = append(all, *e.step)
	}
	return all
}

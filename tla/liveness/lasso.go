package liveness

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/tla/internal/fairpath"
	"github.com/tenet-go/tenet/tla/internal/paged"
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
	steps := slices.Concat(g.Steps...)
	atoms := (*fairpath.Formula)(f).Atoms()
	for _, s := range steps {
		atoms = max(atoms, len(s.Label))
	}
	var conditions []fairpath.Fairness
	for _, c := range fair {
		conditions = append(conditions, fairpath.Fairness(c))
	}
	found, err := fairpath.Find(ctx, g.packed(atoms), conditions, (*fairpath.Formula)(f))
	if found == nil {
		return nil, err
	}
	l := &Lasso{Initial: int(found.Initial)}
	for _, number := range found.Prefix {
		l.Prefix = append(l.Prefix, steps[number])
	}
	for _, number := range found.Loop {
		l.Loop = append(l.Loop, steps[number])
	}
	return l, nil
}

// packed returns the graph in the form that is searched. Its pool has no limit,
// so it needs no file and cannot fail.
func (g *Graph) packed(atoms int) *fairpath.Graph {
	p := fairpath.NewGraph(paged.NewPool("", 0), atoms)
	for _, state := range g.Initial {
		p.AddInitial(uint64(state))
	}
	for _, steps := range g.Steps {
		for _, s := range steps {
			p.AddStep(uint64(s.To), []byte(s.Label))
		}
		p.AddState()
	}
	return p
}

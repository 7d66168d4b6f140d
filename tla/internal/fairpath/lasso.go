package fairpath

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/tla/internal/paged"
)

// Lasso is an infinite path. It begins in the state Initial, takes the steps of
// Prefix, and repeats those of Loop forever. Steps are given by their numbers.
type Lasso struct {
	Initial      uint64
	Prefix, Loop []uint64
}

// Exists reports whether f is true of some fair path. It returns the errors of
// Find.
func Exists(ctx context.Context, g *Graph, fair []Fairness, f *Formula) (bool, error) {
	p, err := newProduct(ctx, g, f)
	if err != nil {
		return false, err
	}
	s := newSearch(p, fair)
	defer s.release()
	s.anyFair = true
	return s.run(), s.err
}

// Find returns a fair path of which f is true, or nil if there is none. The path
// need not be the shortest one. Find returns an error if the context ends, or if
// f has more than MaxOperators temporal operators. It panics if the graph's pool
// fails: see [paged.Catch].
func Find(ctx context.Context, g *Graph, fair []Fairness, f *Formula) (*Lasso, error) {
	p, err := newProduct(ctx, g, f)
	if err != nil {
		return nil, err
	}
	s := newSearch(p, fair)
	defer s.release()
	if !s.run() || s.err != nil {
		return nil, s.err
	}
	if l := s.lasso(); s.err == nil {
		return l, nil
	}
	return nil, s.err
}

// hop is an edge of a path.
type hop struct {
	from, to node
	number   uint64 // of the step
}

// lasso returns a shortest path to a fair component, and a loop in it that meets
// all duties. It returns nil if the context ends.
func (s *search) lasso() *Lasso {
	everywhere := func(node) bool { return true }
	prefix := s.shortest(s.graph.initial, nil, everywhere, func(e *edge) bool { return s.marks.at(e.to) > unfair })
	if prefix == nil {
		return nil
	}
	entry := prefix[len(prefix)-1].to
	component := s.marks.at(entry)
	b := s.bans[s.fair.At(component-unfair-1)]
	inside := func(n node) bool { return s.marks.at(n) == component }

	var loop []hop
	at := s.graph.pool.NewArray()
	defer at.Clear()
	at.Push(uint64(entry))
	extend := func(wanted func(*edge) bool) {
		if loop = append(loop, s.shortest(at, b, inside, wanted)...); loop != nil {
			at.Set(0, uint64(loop[len(loop)-1].to))
		}
	}
	for _, d := range s.duties {
		// If no edge of the component answers, none asks.
		if !slices.ContainsFunc(loop, func(h hop) bool { return d.answers(&edge{h.to, h.number, s.graph.step(h.number)}) }) {
			extend(d.answers)
		}
	}
	if node(at.At(0)) != entry || loop == nil {
		extend(func(e *edge) bool { return e.to == entry })
	}
	return &Lasso{prefix[0].from.state(), numbers(prefix), numbers(loop)}
}

// start is the parent of the nodes at which a breadth-first search begins. The
// parent of other nodes is a node + 1.
const start = ^uint64(0)

// shortest returns a shortest path from one of the sources that ends with a
// wanted edge, or nil. It takes only edges that are not banned and end inside.
func (s *search) shortest(sources *paged.Array, b ban, inside func(node) bool, wanted func(*edge) bool) []hop {
	parents, queue := table{pool: s.graph.pool}, s.graph.pool.NewArray()
	defer parents.clear()
	defer queue.Clear()
	reach := func(n node, parent uint64) {
		if parents.at(n) == 0 {
			parents.set(n, parent)
			queue.Push(uint64(n))
		}
	}
	for i := range sources.Len() {
		reach(node(sources.At(i)), start)
	}
	for i := uint64(0); i < queue.Len() && s.err == nil; i++ {
		s.visit()
		for c := s.edges(node(queue.At(i))); s.nextAllowed(&c, b); {
			switch e := &s.edge; {
			case !inside(e.to):
			case wanted(e):
				return s.back(hop{c.from, e.to, e.number}, &parents, b)
			default:
				reach(e.to, uint64(c.from)+1)
			}
		}
	}
	return nil
}

// back returns the path that the parents give for its last edge.
func (s *search) back(last hop, parents *table, b ban) []hop {
	path := []hop{last}
	for to := last.from; parents.at(to) != start; {
		c := s.edges(node(parents.at(to) - 1))
		for s.nextAllowed(&c, b) {
			if s.edge.to == to {
				break
			}
		}
		path, to = append(path, hop{c.from, to, s.edge.number}), c.from
	}
	slices.Reverse(path)
	return path
}

func numbers(path []hop) (all []uint64) {
	for _, h := range path {
		all = append(all, h.number)
	}
	return all
}

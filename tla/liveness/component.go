package liveness

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/scc"
)

// duty says that a loop with an edge that asks must have an edge that answers. It
// is a pair of a Streett condition.
type duty struct{ asks, answers func(edge) bool }

// duties returns what fairness and the formulas <>f ask of a loop.
func (p *product) duties(t tableau, fair []Fairness) (all []duty) {
	each := func(edge) bool { return true }
	for i, f := range t {
		if f.op == eventually {
			all = append(all, duty{each, func(e edge) bool { return p.nodes[e.to].demands&(1<<i) == 0 }})
		}
	}
	for _, f := range fair {
		enabled := func(e edge) bool { return e.step.Label.Has(f.Enabled) }
		taken := func(e edge) bool { return e.step.Label.Has(f.Taken) }
		if f.Strong {
			all = append(all, duty{enabled, taken})
		} else {
			all = append(all, duty{each, func(e edge) bool { return taken(e) || !enabled(e) }})
		}
	}
	return all
}

// fairComponent returns strongly connected edges that meet all duties, or nil.
func (p *product) fairComponent(ctx context.Context, edges []edge, duties []duty) []edge {
	if len(edges) == 0 {
		return nil
	}
	for _, c := range p.components(ctx, edges) {
		size := len(c)
		for _, d := range duties {
			if !slices.ContainsFunc(c, d.answers) {
				c = slices.DeleteFunc(c, d.asks)
			}
		}
		if len(c) < size {
			c = p.fairComponent(ctx, c, duties)
		}
		if c != nil {
			return c
		}
	}
	return nil
}

// components returns the edges inside each strongly connected component, in
// their order, or nil if ctx ends. The edges are sorted by the node they leave.
func (p *product) components(ctx context.Context, edges []edge) (all [][]edge) {
	// Vertex 0 stands for all nodes without outgoing edges, which are on no cycle.
	// The edges of vertex v are edges[first[v]:first[v+1]].
	vertex, first := p.vertex, []int{0}
	for i, e := range edges {
		if vertex[e.from] == 0 {
			vertex[e.from], first = int32(len(first)), push(first, i)
		}
	}
	defer func() {
		for _, i := range first[1 : len(first)-1] {
			vertex[edges[i].from] = 0
		}
	}()
	first = append(first, len(edges))
	search := scc.Graph[int32, []edge]{Len: len(first) - 1, Edges: func(v int32) []edge { return edges[first[v]:first[v+1]] }}
	search.Next = func(rest *[]edge) (int32, bool) {
		if len(*rest) == 0 {
			return 0, false
		}
		to := (*rest)[0].to
		*rest = (*rest)[1:]
		return vertex[to], true
	}
	root := make([]int32, search.Len)
	err := search.Components(ctx, nil, func(component []int32) {
		for _, v := range component {
			root[v] = component[0]
		}
	})
	if err != nil || ctx.Err() != nil {
		return nil
	}
	places := make([]int32, search.Len) // by root: the component's position + 1
	for _, e := range edges {
		if r := root[vertex[e.from]]; r == root[vertex[e.to]] {
			if places[r] == 0 {
				all = push(all, nil)
				places[r] = int32(len(all))
			}
			all[places[r]-1] = push(all[places[r]-1], e)
		}
	}
	return all
}

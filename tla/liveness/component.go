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
func fairComponent(ctx context.Context, edges []edge, duties []duty) []edge {
	if len(edges) == 0 {
		return nil
	}
	for _, c := range components(ctx, edges) {
		size := len(c)
		for _, d := range duties {
			if !slices.ContainsFunc(c, d.answers) {
				c = slices.DeleteFunc(c, d.asks)
			}
		}
		if len(c) < size {
			c = fairComponent(ctx, c, duties)
		}
		if c != nil {
			return c
		}
	}
	return nil
}

// components returns the edges inside each strongly connected component, in
// their order, or nil if ctx ends.
func components(ctx context.Context, edges []edge) (all [][]edge) {
	// Vertex 0 stands for all nodes without outgoing edges, which are on no cycle.
	by, vertex, out := leaving(edges), map[int]int32{}, [][]edge{nil}
	for _, e := range edges {
		if vertex[e.from] == 0 {
			vertex[e.from], out = int32(len(out)), append(out, by[e.from])
		}
	}
	search := scc.Graph[int32, []edge]{Len: len(out), Edges: func(v int32) []edge { return out[v] }, Next: func(rest *[]edge) (int32, bool) {
		if len(*rest) == 0 {
			return 0, false
		}
		to := (*rest)[0].to
		*rest = (*rest)[1:]
		return vertex[to], true
	}}
	root := make([]int32, len(out))
	err := search.Components(ctx, nil, func(component []int32) {
		for _, v := range component {
			root[v] = component[0]
		}
	})
	if err != nil || ctx.Err() != nil {
		return nil
	}
	places := map[int32]int{}
	for _, e := range edges {
		if r := root[vertex[e.from]]; r == root[vertex[e.to]] {
			if _, known := places[r]; !known {
				places[r], all = len(all), append(all, nil)
			}
			all[places[r]] = append(all[places[r]], e)
		}
	}
	return all
}

package saturate

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/check/scc"
)

// sorted is the commit order as far as there is one.
type sorted struct {
	// order has all vertices. Each comes after its predecessors, except inside
	// a knot, whose vertices are next to each other. rank is the place of each.
	order, rank []int32
	// knots are the strongly connected parts of more than one vertex.
	knots [][]int32
}

// patience is the number of steps after which a loop checks whether it should
// stop.
const patience = 1 << 14

// sort sorts the vertices by the edges, known and forced (Tarjan 1972, against
// the edges, so that earlier vertices come out first). If the edges leave a
// choice, the order is near that of the calls, or, for histories without times,
// near that of the places in the sessions. These are good guesses of the commit
// order.
func (g *graph) sort(ctx context.Context) (*sorted, error) {
	s := &sorted{order: make([]int32, 0, g.total), rank: make([]int32, g.total)}
	predecessors := scc.Graph[int32, cursor]{Len: int(g.total), Edges: g.cursor, Next: func(c *cursor) (int32, bool) {
		u := g.next(c)
		return u, u != none
	}}
	err := predecessors.Components(ctx, g.roots(), func(part []int32) {
		s.order = append(s.order, part...)
		if len(part) > 1 {
			s.knots = append(s.knots, slices.Clone(part))
		}
	})
	if err != nil {
		return nil, err
	}
	for i, v := range s.order {
		s.rank[v] = int32(i)
	}
	return s, nil
}

func (g *graph) roots() []int32 {
	if g.first != nil {
		return g.first
	}
	roots := make([]int32, 0, g.total)
	if g.e.History.Timed() {
		for v := range g.total {
			roots = append(roots, v)
		}
		return roots
	}
	place := make([]int32, g.n+1)
	for t := range g.n {
		place[g.e.Position[t]+1]++
	}
	for i := range g.n {
		place[i+1] += place[i]
	}
	roots = roots[:g.total]
	for t := range g.n {
		p := &place[g.e.Position[t]]
		roots[*p] = t
		*p++
	}
	for v := g.n; v < g.total; v++ {
		roots[v] = v
	}
	return roots
}

// Package scc finds the strongly connected components of a directed graph, for
// Tenet's own tests and checkers. It uses Tarjan's algorithm (SIAM J. Comput.,
// 1972) with an explicit stack, because a path can be as long as the graph.
package scc

import "context"

// Graph is a directed graph with the vertices 0 to Len-1. A cursor of type C
// iterates over the successors of a vertex, so edges need not be stored.
type Graph[V ~int32 | ~uint32, C any] struct {
	Len int
	// Edges returns a cursor before the first successor of a vertex.
	Edges func(V) C
	// Next advances a cursor. It returns false after the last successor.
	Next func(*C) (V, bool)
}

const (
	// done is the index of a vertex that has a component. It is above all other
	// indexes, so an edge to such a vertex lowers nothing.
	done = ^uint32(0)
	// pollEvery is the number of vertices between two checks of the context.
	pollEvery = 1 << 14
)

// Components calls found for each component, after all other components that
// it can reach. The search starts from each root in turn, or from each vertex
// if roots is nil. found gets the vertices in order of discovery, in a slice
// that it must not keep. The only error is that of ctx.
func (g Graph[V, C]) Components(ctx context.Context, roots []V, found func([]V)) error {
	type frame struct {
		vertex V
		low    uint32 // the lowest index that the vertex is known to reach
		edges  C
	}
	var (
		index = make([]uint32, g.Len) // order of discovery, from 1
		count uint32
		path  []frame
		open  []V // discovered, but without a component
	)
	enter := func(v V) {
		count++
		index[v] = count
		path, open = append(path, frame{v, count, g.Edges(v)}), append(open, v)
	}
	starts := g.Len
	if roots != nil {
		starts = len(roots)
	}
	for i := range starts {
		root := V(i)
		if roots != nil {
			root = roots[i]
		}
		if index[root] == 0 {
			enter(root)
		}
		for len(path) > 0 {
			top := &path[len(path)-1]
			if w, ok := g.Next(&top.edges); ok {
				if index[w] != 0 {
					top.low = min(top.low, index[w])
				} else if enter(w); count%pollEvery == 0 && ctx.Err() != nil {
					return ctx.Err()
				}
				continue
			}
			path = path[:len(path)-1]
			if top.low < index[top.vertex] {
				parent := &path[len(path)-1]
				parent.low = min(parent.low, top.low)
				continue
			}
			first := len(open)
			for index[top.vertex] != done {
				first--
				index[open[first]] = done
			}
			found(open[first:])
			open = open[:first]
		}
	}
	return nil
}

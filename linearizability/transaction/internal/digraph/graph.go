package digraph

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/check/scc"
)

// Graph is a directed graph of nodes numbered from 0, with the edges of each
// node in one run: those of node v lead to To[At[v]:At[v+1]].
type Graph struct {
	At, To []int32
}

// Len returns the number of nodes.
func (g *Graph) Len() int { return len(g.At) - 1 }

// Out returns the heads of the edges of a node.
func (g *Graph) Out(v int32) []int32 { return g.To[g.At[v]:g.At[v+1]] }

// New returns the graph of n nodes with the edges from[i] to to[i], and for
// each of its edges the index i. Edges of one node keep their order.
func New(n int, from, to []int32) (g *Graph, edges []int32) {
	g = &Graph{At: make([]int32, n+1), To: make([]int32, len(to))}
	edges = make([]int32, len(to))
	for _, v := range from {
		g.At[v+1]++
	}
	for v := range n {
		g.At[v+1] += g.At[v]
	}
	next := make([]int32, n)
	copy(next, g.At)
	for i, v := range from {
		g.To[next[v]], edges[next[v]] = to[i], int32(i)
		next[v]++
	}
	return g, edges
}

// Components returns the strongly connected component of each node, and their
// number. An edge from one component to another leads to a smaller number, so
// the components from the last to the first are in topological order.
func (g *Graph) Components() (component []int32, count int32) {
	type cursor struct{ at, end int32 }
	search := scc.Graph[int32, cursor]{
		Len:   g.Len(),
		Edges: func(v int32) cursor { return cursor{g.At[v], g.At[v+1]} },
		Next: func(c *cursor) (int32, bool) {
			if c.at == c.end {
				return 0, false
			}
			c.at++
			return g.To[c.at-1], true
		},
	}
	component = make([]int32, g.Len())
	_ = search.Components(context.Background(), nil, func(nodes []int32) { // this context never ends
		for _, v := range nodes {
			component[v] = count
		}
		count++
	})
	return component, count
}

// Before returns the nodes that can be reached from roots. If the graph has no
// cycle, each comes after all nodes that can be reached from it. Nodes come as
// late as the order of the roots allows.
func (g *Graph) Before(roots []int32) []int32 {
	seen := make([]bool, g.Len())
	next := slices.Clone(g.At)
	order := make([]int32, 0, g.Len())
	var path []int32
	for _, root := range roots {
		if seen[root] {
			continue
		}
		path, seen[root] = append(path, root), true
		for len(path) > 0 {
			v := path[len(path)-1]
			if next[v] == g.At[v+1] {
				path, order = path[:len(path)-1], append(order, v)
				continue
			}
			w := g.To[next[v]]
			next[v]++
			if !seen[w] {
				path, seen[w] = append(path, w), true
			}
		}
	}
	return order
}

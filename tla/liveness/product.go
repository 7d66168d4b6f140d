package liveness

import (
	"context"
	"slices"
)

// Graph has the states 0 to len(Steps)-1.
type Graph struct {
	// Initial are the states in which paths begin.
	Initial []int
	// Steps are those that leave each state. A path can stay in a state only by a
	// step that leads back to it.
	Steps [][]Step
}

// Step is an edge of a Graph.
type Step struct {
	To int
	// Action is for the caller. The search does not read it.
	Action int
	Label  Label
}

// Label has a byte for each atom, which is 0 if the atom is false of a step. An
// atom about states describes the state that the step leaves.
type Label string

// Has reports whether an atom is true.
func (l Label) Has(atom int) bool { return l[atom] != 0 }

// node is a state together with what is demanded of the paths from it.
type node struct {
	state   int
	demands demands
}

// edge leads from one node to another, by their numbers.
type edge struct {
	from, to int
	step     *Step
}

// product has the nodes that can be reached, breadth first.
type product struct {
	nodes   []node
	initial []int
	edges   []edge
	vertex  []int32 // by node, for components; all 0 between its calls
}

func multiply(ctx context.Context, g *Graph, t tableau) *product {
	p := &product{}
	// Most states have one or two nodes, so they form a list: last has the last
	// node of each state, and before links each node. Both hold numbers + 1.
	last, before := make([]int, len(g.Steps)), []int(nil)
	number := func(n node) int {
		for i := last[n.state]; i > 0; i = before[i-1] {
			if p.nodes[i-1] == n {
				return i - 1
			}
		}
		p.nodes, before = push(p.nodes, n), push(before, last[n.state])
		last[n.state] = len(p.nodes)
		return len(p.nodes) - 1
	}
	for _, state := range g.Initial {
		p.initial = append(p.initial, number(node{state, 1}))
	}
	type question struct {
		demands demands
		label   Label
	}
	answers := map[question][]demands{}
	for from := 0; from < len(p.nodes) && ctx.Err() == nil; from++ {
		n := p.nodes[from]
		steps := g.Steps[n.state]
		var ways []demands
		for i := range steps {
			step := &steps[i]
			if i == 0 || step.Label != steps[i-1].Label {
				var known bool
				if ways, known = answers[question{n.demands, step.Label}]; !known {
					ways = t.after(n.demands, step.Label)
					answers[question{n.demands, step.Label}] = ways
				}
			}
			for _, rest := range ways {
				p.edges = push(p.edges, edge{from, number(node{step.To, rest}), step})
			}
		}
	}
	p.vertex = make([]int32, len(p.nodes))
	return p
}

// push is append, but it doubles the capacity. The smaller steps of append would
// copy a large slice five times over.
func push[T any](s []T, x T) []T {
	if len(s) == cap(s) {
		s = slices.Grow(s, len(s))
	}
	return append(s, x)
}

// leaving returns edges by the node that they leave. They are sorted by it.
func leaving(edges []edge) map[int][]edge {
	by := map[int][]edge{}
	for begin, end := 0, 0; begin < len(edges); begin = end {
		for end < len(edges) && edges[end].from == edges[begin].from {
			end++
		}
		by[edges[begin].from] = edges[begin:end]
	}
	return by
}

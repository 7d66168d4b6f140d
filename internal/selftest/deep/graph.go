package main

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"slices"
)

// graph has the dependencies between the inputs of a checkout. They come from
// the source and not from go list, so they cover all modules and build
// constraints, need no downloads, and are the same on every system.
type graph struct {
	*tree
	// members are the files of each input.
	members map[input][]string
	// edges and sums cache the methods dependencies and sum.
	edges map[input][]input
	sums  map[input]string
}

func newGraph(t *tree) *graph {
	g := &graph{tree: t, members: map[input][]string{}, edges: map[input][]input{}, sums: map[input]string{}}
	for _, file := range t.names {
		for _, in := range inputsOf(file) {
			g.members[in] = append(g.members[in], file)
		}
	}
	return g
}

// closure returns all inputs of a check, each with its distance: 0 for those
// that the check declares, 1 for their dependencies, and so on.
func (g *graph) closure(c *check) map[input]int {
	distance := map[input]int{}
	for _, in := range c.inputs {
		distance[in] = 0
	}
	for queue := slices.Clone(c.inputs); len(queue) > 0; queue = queue[1:] {
		for _, next := range g.dependencies(queue[0]) {
			if c.coreOnly && runsNodes(next) {
				continue
			}
			if _, seen := distance[next]; !seen {
				distance[next] = distance[queue[0]] + 1
				queue = append(queue, next)
			}
		}
	}
	return distance
}

// filesOf returns the sorted names of all files on which a check depends.
func (g *graph) filesOf(c *check) (names []string) {
	for in := range g.closure(c) {
		names = append(names, g.members[in]...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hash identifies a check's definition and the contents of its inputs.
func (g *graph) hash(c *check) string {
	sums := map[string]bool{}
	for in := range g.closure(c) {
		if len(g.members[in]) > 0 {
			sums[g.sum(in)] = true
		}
	}
	h := sha256.New()
	fmt.Fprintf(h, "%q %q %q %s", c.command, c.expect, c.parameters, slices.Sorted(maps.Keys(sums)))
	return fmt.Sprintf("%.8x", h.Sum(nil))
}

// sum is the checksum of the names and contents of an input's files.
func (g *graph) sum(in input) string {
	if g.sums[in] == "" {
		h := sha256.New()
		for _, file := range g.members[in] {
			fmt.Fprintf(h, "%q %x\n", file, sha256.Sum256(g.content[file]))
		}
		g.sums[in] = fmt.Sprintf("%x", h.Sum(nil))
	}
	return g.sums[in]
}

// dependencies returns the inputs that an input uses directly.
func (g *graph) dependencies(in input) []input {
	all, known := g.edges[in]
	if known {
		return all
	}
	switch in.kind {
	case codeKind:
		module := g.moduleOf(in.path)
		all = append(g.usedByGo(in), files(path.Join(module, "go.mod")), files(path.Join(module, "go.sum")))
	case testsKind:
		all = append(g.usedByGo(in), code(in.path))
		all = append(all, g.besideTests(in.path)...)
	case sourceKind:
		all = g.usedByGo(in)
	case tlaKind:
		all = g.usedByTLA(in.path)
	case filesKind:
	}
	g.edges[in] = all
	return all
}

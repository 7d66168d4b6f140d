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
	// These cache the methods dependencies, sum and fileSum.
	fileSums map[string][sha256.Size]byte
	edges    map[input][]input
	sums     map[input]string
}

func newGraph(t *tree) *graph {
	g := &graph{tree: t, members: map[input][]string{}, edges: map[input][]input{}, sums: map[input]string{}}
	g.fileSums = map[string][sha256.Size]byte{}
	for _, file := range t.names {
		for _, in := range inputsOf(file) {
			g.members[in] = append(g.members[in], file)
		}
	}
	return g
}

// declared returns the inputs that a check names itself.
func (g *graph) declared(c *check) []input {
	all := slices.Clone(c.inputs)
	if c.hint.Test != "" {
		if file := g.fileOfTest(c.hint); file != "" {
			return append(all, files(file))
		}
	}
	return append(all, c.suspects...)
}

// closure returns all that a check depends on, each with its distance: 0 for the
// inputs that the check declares, 1 for their dependencies, and so on.
func (g *graph) closure(c *check) map[input]int {
	return g.follow(g.declared(c), func(next input) bool { return !c.coreOnly || !runsNodes(next) })
}

// hashed returns the inputs whose change outdates the result of a check.
func (g *graph) hashed(c *check) map[input]int {
	if c.schedule != inTurn {
		return g.closure(c)
	}
	// Other packages do not count. Data does, such as go.mod or a model's modules.
	return g.follow(g.declared(c), func(next input) bool { return next.kind != codeKind && next != everything })
}

// follow returns the distance of each input that can be reached from the first
// ones, through dependencies that count.
func (g *graph) follow(first []input, counts func(input) bool) map[input]int {
	distance := map[input]int{}
	for _, in := range first {
		distance[in] = 0
	}
	for queue := first; len(queue) > 0; queue = queue[1:] {
		for _, next := range g.dependencies(queue[0]) {
			if _, seen := distance[next]; !seen && counts(next) {
				distance[next] = distance[queue[0]] + 1
				queue = append(queue, next)
			}
		}
	}
	return distance
}

// filesOf returns the sorted names of the files whose change outdates a check.
func (g *graph) filesOf(c *check) (names []string) {
	for in := range g.hashed(c) {
		names = append(names, g.members[in]...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hash identifies a check's definition and the contents of its inputs.
func (g *graph) hash(c *check) string {
	sums := map[string]bool{}
	for in := range g.hashed(c) {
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
			// A test of the whole checkout reads it as text.
			fmt.Fprintf(h, "%q %x\n", file, g.fileSum(file, in == everything))
		}
		g.sums[in] = fmt.Sprintf("%x", h.Sum(nil))
	}
	return g.sums[in]
}

// fileSum is the checksum of a file's content.
func (g *graph) fileSum(file string, withComments bool) [sha256.Size]byte {
	if withComments {
		return sha256.Sum256(g.content[file])
	}
	if _, known := g.fileSums[file]; !known {
		g.fileSums[file] = sha256.Sum256(withoutComments(file, g.content[file]))
	}
	return g.fileSums[file]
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

package smt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// edge says that a formula makes an element of one sort from each element of
// another: by a function, or by \E below \A.
type edge struct {
	from, to string
	formula  definition
}

// cycle describes a cycle of edges in some facts, or returns "". Without one,
// there are finitely many terms to try, so a solver can decide the facts (Padon
// et al., "Paxos Made EPR", OOPSLA 2017).
func cycle(facts []definition) string {
	facts, _ = withAxioms(facts)
	var edges []edge
	for _, d := range facts {
		add := func(from []*symbol, to *valueType) {
			for _, b := range from {
				if !slices.ContainsFunc(edges, func(e edge) bool { return e.from == b.sort.sort() && e.to == to.sort() }) {
					edges = append(edges, edge{b.sort.sort(), to.sort(), d})
				}
			}
		}
		findEdges(d.formula, true, map[*symbol][]*symbol{}, add)
	}
	// Paths grow by one edge at a time, so the first cycle is a shortest one.
	paths := [][]edge{nil}
	for len(paths) > 0 {
		path := paths[0]
		paths = paths[1:]
		for _, e := range edges {
			if len(path) > 0 && e.from != path[len(path)-1].to || slices.ContainsFunc(path, func(p edge) bool { return p.to == e.to }) {
				continue
			}
			longer := append(slices.Clip(path), e)
			if e.to == longer[0].from {
				return describe(longer)
			}
			paths = append(paths, longer)
		}
	}
	return ""
}

func describe(cycle []edge) string {
	var steps []string
	for _, e := range cycle {
		where := e.formula.name
		if p := e.formula.source; p.expr != nil {
			where = where + " at " + p.place()
		}
		steps = append(steps, fmt.Sprintf("%s -> %s (%s)", e.from, e.to, where))
	}
	return strings.Join(steps, ", ")
}

// findEdges walks a formula. depends has, for each name that is bound around it,
// the universally bound names on which it depends.
func findEdges(x *term, positive bool, depends map[*symbol][]*symbol, add func(from []*symbol, to *valueType)) {
	universals := func() (all []*symbol) {
		x.each(func(y *term) { all = append(all, depends[y.symbol]...) })
		return all
	}
	switch {
	case x.bound != nil:
		around := universals()
		depends = maps.Clone(depends)
		for _, b := range x.bound {
			if depends[b] = []*symbol{b}; (x.op == "exists") == positive {
				depends[b] = around
				add(around, b.sort)
			}
		}
	case x.symbol != nil && x.symbol.sort != nil && x.symbol.sort.kind != enumerations && len(x.args) > 0:
		add(universals(), x.symbol.sort)
	}
	for i, arg := range x.args {
		for _, sign := range x.signs(i, positive) {
			findEdges(arg, sign, depends, add)
		}
	}
}

package symbolic

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/rules"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// state stands for all executions that reach a point. Its parts are immutable.
type state struct {
	guard  []*term.Term // the conditions under which they do, outermost first
	memory memory
	rules  rules.State
	paths  float64 // how many paths through production code it merges
}

func (s state) condition() *term.Term { return term.And(s.guard...) }

func (s state) dead() bool { return len(s.guard) > 0 && s.guard[len(s.guard)-1] == term.False }

// given returns the state under one more condition.
func (s state) given(c *term.Term) state {
	if c != term.True && !s.dead() {
		s.guard = append(slices.Clip(s.guard), c)
	}
	return s
}

// edge is a state with the values that it brings: those of a block's phi nodes,
// or a function's results.
type edge struct {
	state
	value value
}

func shared(a, b []*term.Term) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// join merges edges whose guards exclude each other. It begins with those that
// parted last, so that a && b stays a conjunction.
func (x *executor) join(edges []edge) edge {
	edges = slices.Clone(edges)
	for len(edges) > 1 {
		first, second, n := 0, 1, -1
		for i := range edges {
			for j := i + 1; j < len(edges); j++ {
				if k := shared(edges[i].guard, edges[j].guard); k > n {
					first, second, n = i, j, k
				}
			}
		}
		edges[first] = x.joinTwo(edges[first], edges[second], n)
		edges = slices.Delete(edges, second, second+1)
	}
	return edges[0]
}

func (x *executor) joinTwo(a, b edge, shared int) edge {
	restA, restB := term.And(a.guard[shared:]...), term.And(b.guard[shared:]...)
	c := restA
	if len(a.guard) > shared && len(b.guard) > shared && a.guard[shared] == term.Not(b.guard[shared]) {
		c = a.guard[shared]
	}
	joined := state{
		guard:  a.guard[:shared],
		memory: x.mergeMemories(func(*term.Term) *term.Term { return c }, a.memory, b.memory),
		rules:  a.rules, paths: a.paths + b.paths,
	}
	if !sameRules(a.rules, b.rules) {
		joined.rules = rules.Merge(c, a.rules, b.rules)
	}
	return edge{joined.given(term.Or(restA, restB)), merge(c, a.value, b.value)}
}

func sameRules(a, b rules.State) bool { return maps.EqualFunc(a, b, rules.Identical) }

// branches runs each body under its condition, and joins the results. The
// conditions exclude each other, and one of them holds.
func (x *executor) branches(conditions []*term.Term, body func(i int) value) value {
	before := x.state
	var edges []edge
	for i, c := range conditions {
		if x.state = before; len(conditions) > 1 {
			x.state = before.given(x.decide(c))
		}
		if x.dead() {
			continue
		}
		if v := x.attempt(func() value { return body(i) }); !x.dead() {
			edges = append(edges, edge{x.state, v})
		}
	}
	return x.resume(before, edges)
}

// resume continues with the edges that have come from the state before. The facts
// imply that no execution has taken another path, so the guard is as it was.
func (x *executor) resume(before state, edges []edge) value {
	if len(edges) == 0 {
		x.state = before.given(term.False)
		return nil
	}
	joined := x.join(edges)
	x.state = joined.state
	x.guard = before.guard
	return joined.value
}

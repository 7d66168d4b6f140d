package eval

import (
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Many specifications keep their messages in one set, and each handler looks for
// the messages of its type: \E m \in messages : m.type = "vote" /\ ... So the
// set is narrowed to the elements that satisfy the first conjuncts, if these
// depend only on the element. The narrowed set is computed once per state. If
// the whole set is a variable, the narrowed set counts as one too: results that
// depend on it stay cached while messages of other types come and go.

// leastNarrowed is the smallest size of a set for which this is worth it.
const leastNarrowed = 3

// narrow changes the set of a single generator of \E or of a filter so that it
// lacks the elements for which the body is false in all states. The whole body
// must still be evaluated for the other elements. Several generators stay as they
// are, because their sets are all evaluated first.
func (c *compiler) narrow(gens []generator, conjuncts []argument) {
	g := &gens[0]
	if len(gens) != 1 || g.tuple || g.set.deps.closed() || c.unit.called {
		return
	}
	first := c.alone(conjuncts, c.unit.numbers[g.slots[0]])
	if first == nil {
		return
	}
	holds, slot, set := connected(first, true), g.slots[0], g.set.asValue()
	in := &inputs{site: c.program.recalls, work: worthRecalling}
	c.program.recalls++
	x := code{deps: g.set.deps, site: g.set.site}
	lasts := c.lasts(x)
	x.value = func(f *frame) datum.Datum {
		s, r := set(f), f.evaluator.recall
		if !s.IsSet() || r == nil {
			return s
		}
		if elems, ok := datum.Enumerated(s); !ok || len(elems) < leastNarrowed {
			return s
		}
		hash, plain := s.Key()
		k, ok := r.key(in, f)
		switch {
		case !plain || !ok && !lasts:
			return s
		case !ok:
			return f.filtered(s, slot, holds)
		}
		k.add(hash)
		v, found := r.find(k, in)
		if !found {
			v = f.filtered(s, slot, holds)
			r.keep(k, v)
		}
		return v
	}
	switch {
	case !lasts:
		g.set = x
	case g.set.variable != 0:
		g.set = c.derive(x, c.lasting(x))
	default: // a cache key would evaluate the set even where a guard excludes it
		g.set = c.lasting(x)
	}
}

// narrowRepeated is narrow for a loop that is evaluated for several bindings of
// other names. Such a loop may end early, so only the leading equations are
// tested for all elements.
func (c *compiler) narrowRepeated(gens []generator, e syntax.Expr, inner *scope, body code) {
	if !c.without(body.deps, c.unit.numbers[gens[0].slots[0]]).onSlots() || !c.lasts(code{deps: gens[0].set.deps}) {
		return
	}
	all := c.conjuncts(e, inner)
	for i, item := range all {
		apply, _ := item.expr.(*syntax.Apply)
		if o := c.info.Uses[apply].Object; o == nil || o.Name != "=" {
			all = all[:i]
			break
		}
	}
	c.narrow(gens, all)
}

// filtered returns the elements of a set for which a condition holds. If the
// condition cannot be evaluated for one of them, it returns the whole set.
func (f *frame) filtered(s datum.Datum, slot int, holds test) (left datum.Datum) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *failure, *datum.Error:
			left = s // the error is reported when the body is evaluated
		default:
			panic(reason)
		}
	}()
	return datum.Filter(s, func(x datum.Datum) bool {
		f.slots[slot] = x
		return holds(f)
	})
}

// alone compiles the first conjuncts of a formula, as long as they depend only
// on the slot with this number.
func (c *compiler) alone(conjuncts []argument, number int32) (tests []test) {
	for _, item := range conjuncts {
		if c.aboutSteps(item.expr) {
			break
		}
		x := c.expr(item.expr, item.scope, false)
		if len(x.deps.on) != 1 || x.deps.on[0] != number {
			break
		}
		tests = append(tests, x.asTest(`/\`))
	}
	return tests
}

// conjuncts returns the parts of a conjunction.
func (c *compiler) conjuncts(e syntax.Expr, sc *scope) []argument {
	switch e := e.(type) {
	case *syntax.Paren:
		return c.conjuncts(e.X, sc)
	case *syntax.Labeled:
		return c.conjuncts(e.Body, sc)
	case *syntax.Junction:
		if e.Op == `/\` {
			return c.conjunctsOf(e.Items, sc)
		}
	case *syntax.Apply:
		if use, ok := c.info.Uses[e]; ok && use.Sub == nil && use.Object != nil && use.Object.Name == `/\` {
			return c.conjunctsOf(use.Args, sc)
		}
	}
	return []argument{{expr: e, scope: sc}}
}

func (c *compiler) conjunctsOf(es []syntax.Expr, sc *scope) (all []argument) {
	for _, e := range es {
		all = append(all, c.conjuncts(e, sc)...)
	}
	return all
}

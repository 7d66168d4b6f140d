package eval

import (
	"slices"

	"github.com/tenet-go/tenet/tla/syntax"
)

// Actions and initial predicates are compiled into code that generates states,
// by the rules of TLC. Conjuncts are evaluated from left to right. x' = e and
// x' \in S give x' a value if it has none, and are tests otherwise.
// Disjunctions, existential quantifiers, IF, CASE and definitions are entered.
// Everything else is a test. A conjunct that is reached when all variables have
// values is a test as a whole. So a state that TLC generates twice is also
// generated twice here.

// then says what follows a part of an action.
type then struct {
	act act
	// spine is true if only disjunctions, quantifiers over constant sets, and
	// definitions with constant arguments lie between Next and this part. Only
	// there do definitions name actions.
	spine bool
	// blank is true if it is certain that no variable has a value yet when this
	// part is reached.
	blank bool
}

// generate compiles e, which is an action or an initial predicate, followed by k.
func (c *compiler) generate(e syntax.Expr, sc *scope, k then) act {
	if c.depth++; c.depth > maxDepth {
		c.tooDeep(e, sc)
	}
	defer func() { c.depth-- }()
	if a, ok := c.counted(e, sc, k); ok {
		return a
	}
	switch e := e.(type) {
	case *syntax.Paren:
		return c.generate(e.X, sc, k)
	case *syntax.Labeled:
		return c.generate(e.Body, sc, k)
	case *syntax.Junction:
		return c.generateJunction(e.Op, arguments(e.Items, sc), k)
	case *syntax.Quantifier:
		if e.Bounds[0].Set != nil && e.Op == `\E` {
			return c.generateExists(e, sc, k)
		}
		if e.Bounds[0].Set != nil && e.Op == `\A` {
			return c.generateForAll(e, sc, k)
		}
	case *syntax.If:
		return c.generateIf(e, sc, k)
	case *syntax.Case:
		return c.generateCase(e, sc, k)
	case *syntax.Let:
		inner := c.letScope(e, sc)
		return c.enteringAct(inner, sc, c.generate(e.Body, inner, k))
	case *syntax.Box:
		return c.generateBox(e, sc, k)
	case *syntax.FunctionApply:
		if a, ok := c.generateFunction(e, sc, k); ok {
			return a
		}
	case *syntax.Apply:
		if use, ok := c.info.Uses[e]; ok {
			return c.generateUse(use, e, nil, sc, k)
		}
	}
	return c.generateTest(c.expr(e, sc, false), k)
}

// generateTest compiles a Boolean as a test: k follows only if it is true.
func (c *compiler) generateTest(x code, k then) act {
	c.heeds(x.deps)
	holds, next := c.reused(x).asTest("a state predicate"), k.act
	return func(f *frame) bool { return !holds(f) || next(f) }
}

// generateArgument compiles an argument of a connective.
func (c *compiler) generateArgument(a argument, k then) act {
	if a.bound != nil {
		return c.generateBound(a.bound, nil, nil, k)
	}
	return c.generate(a.expr, a.scope, k)
}

// generateJunction compiles conjunctions and disjunctions.
func (c *compiler) generateJunction(op string, items []argument, k then) act {
	if op == `\/` {
		branches := make([]act, len(items))
		for i, item := range items {
			branches[i] = c.generateArgument(item, k)
		}
		if c.shuffles() {
			return shuffledBranches(branches)
		}
		return func(f *frame) bool {
			for _, b := range branches {
				if !b(f) {
					return false
				}
			}
			return true
		}
	}
	k.spine = false
	blank := c.blankConjuncts(items, k)
	first := slices.IndexFunc(items, func(a argument) bool { return a.expr != nil && c.aboutSteps(a.expr) })
	if first < 0 || !c.outermost() {
		return c.generateConjuncts(items, 0, blank, k)
	}
	k.act = c.effective(k.act, func(next act) act { return c.generateConjuncts(items, first, blank, then{act: next}) })
	return c.generateConjuncts(items[:first], 0, blank, k)
}

// blankConjuncts returns how many of the first conjuncts are certainly reached
// before any variable has a value. These are the guards of an action, and the
// conjunct after them.
func (c *compiler) blankConjuncts(items []argument, k then) int {
	if !k.blank {
		return 0
	}
	n := 1
	for n < len(items) && c.isGuard(items[n-1]) {
		n++
	}
	return n
}

// isGuard reports whether a conjunct certainly gives no variable a value.
func (c *compiler) isGuard(item argument) bool {
	if item.expr == nil || c.aboutSteps(item.expr) {
		return false
	}
	if c.entered { // counted has checked the whole condition
		return true
	}
	// The level does not show that a parameter or an override stands for an action.
	d := c.argumentCode(item, false).deps
	return !d.has(onNext) && !d.has(onCall)
}

// generateConjuncts compiles the conjuncts from a place on. Those before the
// place blank are never only tested, so they need no second form. It would
// compile most of an action again at each level of nested conjunctions.
func (c *compiler) generateConjuncts(items []argument, from, blank int, k then) act {
	for i := len(items) - 1; i >= from; i-- {
		k.blank = i < blank
		if i == 0 || k.blank {
			k.act = c.generateArgument(items[i], k)
		} else {
			k.act = c.later(items[i], k)
		}
	}
	return k.act
}

// later compiles a conjunct that is not the first one. If all variables have
// values when it is reached, it is only tested.
func (c *compiler) later(item argument, k then) act {
	generated := c.generateArgument(item, k)
	tested, next := c.reused(c.argumentCode(item, false)).asTest(`/\`), k.act
	return func(f *frame) bool {
		if f.evaluator.missing == 0 {
			f.evaluator.tests++
			return !tested(f) || next(f)
		}
		return generated(f)
	}
}

func (c *compiler) generateExists(e *syntax.Quantifier, sc *scope, k then) act {
	gens, inner := c.bounds(e.Bounds, sc, false)
	for i := range gens {
		gens[i].set = c.reused(gens[i].set)
		k.spine = k.spine && (c.labels != nil || gens[i].set.deps.closed())
	}
	c.narrow(gens, c.conjuncts(e.Body, inner))
	for _, g := range gens {
		c.heeds(g.set.deps)
	}
	body, d := c.heeding(func() act { return c.generate(e.Body, inner, k) })
	for _, g := range gens {
		for _, s := range g.slots {
			d = c.without(d, c.unit.numbers[s])
		}
	}
	c.heeds(d)
	if c.shuffles() {
		return shuffledLoop(gens, body)
	}
	return loop(gens, body)
}

func (c *compiler) generateIf(e *syntax.If, sc *scope, k then) act {
	condition := c.expr(e.Cond, sc, false).sealed()
	c.heeds(condition.deps)
	when := condition.asTest("IF")
	k.spine = false
	yes, no := c.generate(e.Then, sc, k), c.generate(e.Else, sc, k)
	return func(f *frame) bool {
		if when(f) {
			return yes(f)
		}
		return no(f)
	}
}

func (c *compiler) generateCase(e *syntax.Case, sc *scope, k then) act {
	k.spine = false
	conds, bodies := make([]test, len(e.Arms)), make([]act, len(e.Arms))
	for i, arm := range e.Arms {
		condition := c.expr(arm.Cond, sc, false).sealed()
		c.heeds(condition.deps)
		conds[i] = condition.asTest("CASE")
		bodies[i] = c.generate(arm.Body, sc, k)
	}
	var other act
	if e.Other != nil {
		other = c.generate(e.Other, sc, k)
	} else {
		other = c.generateTest(c.noCase(e, sc, false), k)
	}
	return func(f *frame) bool {
		for i, cond := range conds {
			if cond(f) {
				return bodies[i](f)
			}
		}
		return other(f)
	}
}

// generateBox compiles [A]_v and <<A>>_v.
func (c *compiler) generateBox(e *syntax.Box, sc *scope, k then) act {
	k.spine = false
	c.forgoes()
	if e.Angle {
		same, next := c.unchanged(e.Subscript, sc).truth, k.act
		return c.generate(e.Action, sc, then{act: func(f *frame) bool { return same(f) || next(f) }})
	}
	action, still := c.generate(e.Action, sc, k), c.generateUnchanged(e.Subscript, sc, k)
	if c.shuffles() {
		return shuffledBranches([]act{action, still})
	}
	return func(f *frame) bool { return action(f) && still(f) }
}

// enteringAct is like entering, but for actions.
func (c *compiler) enteringAct(inner, outer *scope, body act) act {
	slots := c.remembered(inner, outer)
	if len(slots) == 0 {
		return body
	}
	return func(f *frame) bool {
		f.forget(slots)
		return body(f)
	}
}

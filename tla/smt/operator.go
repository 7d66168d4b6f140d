package smt

import (
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// apply translates the use of a name.
func (t *translator) apply(e *syntax.Apply, c scope) value {
	use := t.info.Uses[e]
	o := use.Object
	if len(e.Selectors) > 0 || o.Inner != nil || o.Function != nil || o.Recursive {
		refuse("%s has no translation: it is a part of a definition, comes from an INSTANCE, is defined as a function, or is recursive", o.Name)
	}
	switch {
	case o.Kind == semantic.Builtin || o.Module != nil && o.Module.Standard:
		return t.operator(e.Name.Text, use.Args, c)
	case o.Kind == semantic.Bound || o.Kind == semantic.Param:
		return t.lookup(o, c)
	case o.Kind == semantic.Definition:
		return t.expand(o, use.Args, c)
	}
	if len(use.Args) > 0 {
		refuse("the constant operator %s has no translation: declare a function or a set of tuples", o.Name)
	}
	p := place{root: o.Name, variable: o.Kind == semantic.Variable}
	p.primed = p.variable && c.primed
	p.assigned = p.variable && t.assignsNow || p.primed && t.assignsNext
	return p.value(t.typeOf(o))
}

// expand translates a definition where it is used. Its parameters stand for the
// text of the arguments, as in TLA+, so that priming reaches them.
func (t *translator) expand(o *semantic.Object, args []syntax.Expr, c scope) value {
	inner := c
	for n := c.names; n != nil; n = n.outer {
		if n.object == o { // of a LET: @ means what it means there
			inner.names = n.of.names
			break
		}
	}
	for i, p := range o.Params {
		if p.Arity > 0 {
			refuse("%s takes an operator as an argument, which has no translation", o.Name)
		}
		inner.names = &names{object: p, arg: args[i], of: c, outer: inner.names}
	}
	if o.Module != nil {
		inner.module = o.Module
	}
	return t.expr(o.Body, inner)
}

// lookup returns what a bound name means, or @ if o is nil.
func (t *translator) lookup(o *semantic.Object, c scope) value {
	for n := c.names; n != nil; n = n.outer {
		switch {
		case n.object != o:
		case n.value != nil:
			return n.value
		default:
			of := n.of
			of.primed = of.primed || c.primed
			return t.expr(n.arg, of)
		}
	}
	refuse("a name is used outside of what binds it")
	return nil
}

// operator translates the operators of TLA+ and of module Integers.
func (t *translator) operator(name string, args []syntax.Expr, c scope) value {
	next := c
	next.primed = true
	switch name {
	case "TRUE":
		return yes
	case "FALSE":
		return no
	case `/\`, `\/`:
		return t.junction(name, args, c)
	case "~":
		return not(t.truth(args[0], c))
	case "=>":
		return guarded(implication, t.truth(args[0], c), func() *term { return t.truth(args[1], c) })
	case "<=>":
		return same(t.truth(args[0], c), t.truth(args[1], c))
	case "'":
		return t.expr(args[0], next)
	case "UNCHANGED":
		return equal(t.expr(args[0], next), t.expr(args[0], c))
	case "SUBSET":
		whole := setOf(t.expr(args[0], c))
		return set{of: setType(whole.of), has: func(s value) *term { return subset(setOf(s), whole) }}
	case "BOOLEAN":
		return enumerated([]value{yes, no})
	case "Nat", "Int":
		zero := scalar{of: someNumbers()}
		return set{of: zero.of, has: func(x value) *term { return or(truth(name == "Int"), atMost(zero, numberOf(x), 0)) }}
	case "-.":
		return plus(scalar{of: someNumbers()}, numberOf(t.expr(args[0], c)), -1)
	}
	if relation, ok := relations[name]; ok {
		return relation(t.expr(args[0], c), t.expr(args[1], c))
	}
	if infix, ok := infixes[name]; ok && len(args) == 2 {
		return infix(t.expr(args[0], c), t.expr(args[1], c))
	}
	refuse("%s has no translation", name)
	return nil
}

// relations are the operators that say something of two values.
var relations = map[string]func(x, y value) *term{
	"=":         equal,
	"#":         func(x, y value) *term { return not(equal(x, y)) },
	`\in`:       func(x, y value) *term { return setOf(y).has(x) },
	`\notin`:    func(x, y value) *term { return not(setOf(y).has(x)) },
	`\subseteq`: func(x, y value) *term { return subset(setOf(x), setOf(y)) },
	"<=":        func(x, y value) *term { return atMost(numberOf(x), numberOf(y), 0) },
	"<":         func(x, y value) *term { return atMost(numberOf(x), numberOf(y), -1) },
	">=":        func(x, y value) *term { return atMost(numberOf(y), numberOf(x), 0) },
	">":         func(x, y value) *term { return atMost(numberOf(y), numberOf(x), -1) },
}

// infixes are the operators that make a set or a number of two values.
var infixes = map[string]func(x, y value) value{
	"+": func(x, y value) value { return plus(numberOf(x), numberOf(y), 1) },
	"-": func(x, y value) value { return plus(numberOf(x), numberOf(y), -1) },
	"..": func(x, y value) value {
		low, high := numberOf(x), numberOf(y)
		return set{of: join(low.of, high.of), has: func(x value) *term {
			return and(atMost(low, numberOf(x), 0), atMost(numberOf(x), high, 0))
		}}
	},
	`\cup`: func(x, y value) value { return joined(x, y, func(x, y *term) *term { return or(x, y) }) },
	`\cap`: func(x, y value) value { return joined(x, y, func(x, y *term) *term { return and(x, y) }) },
	`\`:    func(x, y value) value { return joined(x, y, func(x, y *term) *term { return and(x, not(y)) }) },
}

// plus adds a number of the text to x, or subtracts it.
func plus(x, y scalar, sign int) value {
	if x.term == nil && sign > 0 {
		x, y = y, x
	}
	if y.term != nil || x.of.kind != numbers || y.of.kind != numbers {
		refuse("only a literal can be added to a number or subtracted from it: the solver knows no other arithmetic")
	}
	x.offset += sign * y.offset
	return x
}

// joined is the set whose elements follow from whether they are in x and in y.
func joined(x, y value, has func(inX, inY *term) *term) value {
	a, b := setOf(x), setOf(y)
	return set{of: join(a.of, b.of), has: func(x value) *term { return has(a.has(x), b.has(x)) }}
}

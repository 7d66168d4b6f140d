package eval

import (
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// TLC generates a successor once for each way in which a condition of an action
// is true: twice for \E x \in {1, 2} : x > 0. A condition without primes gives
// no variable a value. So its ways are counted, and what follows is run as many
// times. The number is an ordinary value, which is remembered like others.

// counted compiles a condition whose ways can be counted. ok is false if e is not
// such a condition.
func (c *compiler) counted(e syntax.Expr, sc *scope, k then) (a act, ok bool) {
	if c.unit.mode != stepping || c.unit.called || k.spine || c.entered || c.labels != nil || c.info.Levels[e] > semantic.StateLevel {
		return nil, false
	}
	x, many, ok := c.ways(e, sc)
	if !ok || x.deps.has(onNext) || x.deps.has(onWorld) || x.deps.has(onChance) || x.deps.has(onCall) {
		return nil, false
	}
	c.entered = true
	entered := c.generate(e, sc, k)
	c.entered = false
	if !many {
		return entered, true
	}
	c.heeds(x.deps)
	ways, next, at := c.reused(x).asValue(), k.act, c.site(e, sc)
	return func(f *frame) bool {
		if f.evaluator.missing == 0 { // then parts of the condition are only tested
			return entered(f)
		}
		n, ok := f.count(ways)
		if !ok { // the states that come before the error must be generated
			return entered(f)
		}
		for range n {
			f.evaluator.poll(at)
			if !next(f) {
				return false
			}
		}
		return true
	}, true
}

// count evaluates a number of ways. It reports whether this was possible.
func (f *frame) count(ways expr) (n int64, ok bool) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *failure, *datum.Error:
			ok = false
		default:
			panic(reason)
		}
	}()
	return ways(f).Int(), true
}

// ways compiles a condition. If many is true, the value of the code is the
// number of ways in which the condition is true. Otherwise there is at most one
// way, and the code is a Boolean. ok is false if the ways cannot be counted.
func (c *compiler) ways(e syntax.Expr, sc *scope) (x code, many, ok bool) {
	switch e := e.(type) {
	case *syntax.Paren:
		return c.ways(e.X, sc)
	case *syntax.Labeled:
		return c.ways(e.Body, sc)
	case *syntax.Junction:
		return c.waysOfJunction(e.Op, arguments(e.Items, sc))
	case *syntax.Quantifier:
		if e.Bounds[0].Set != nil && (e.Op == `\E` || e.Op == `\A`) {
			return c.waysOfQuantifier(e, sc)
		}
	case *syntax.If:
		return c.waysOfIf(c.expr(e.Cond, sc, false), argument{expr: e.Then, scope: sc}, argument{expr: e.Else, scope: sc})
	case *syntax.Let:
		inner := c.letScope(e, sc)
		x, many, ok = c.ways(e.Body, inner)
		return c.entering(inner, sc, x), many, ok
	case *syntax.Case, *syntax.Box, *syntax.FunctionApply:
		return code{}, false, false
	case *syntax.Apply:
		return c.waysOfUse(e, sc)
	}
	return c.expr(e, sc, false), false, true
}

// waysOfUse compiles the use of a name, by the rules of generateUse.
func (c *compiler) waysOfUse(e *syntax.Apply, sc *scope) (x code, many, ok bool) {
	use := c.info.Uses[e]
	o := use.Object
	if o == nil || use.Sub != nil || c.overrides[o] != nil || o.Inner != nil {
		return code{}, false, false
	}
	args := arguments(use.Args, sc)
	if b := sc.lookup(o); b != nil {
		switch {
		case b.kind == byName && b.expr != nil:
			return c.ways(b.expr, b.scope)
		case b.kind == localDef && !b.def.Recursive && b.def.Function == nil:
			return c.waysOfBody(b.def, args, b.scope)
		}
		return c.expr(e, sc, false), false, b.kind == inSlot || b.kind == isLiteral
	}
	switch _, assigned := c.constants[o]; {
	case o.Kind == semantic.Builtin && (o.Name == `/\` || o.Name == `\/`):
		return c.waysOfJunction(o.Name, args)
	case o.Kind == semantic.Builtin && o.Name == "=>":
		return c.waysOfIf(c.argumentCode(args[0], false), args[1], argument{})
	case o.Kind != semantic.Definition || assigned || o.Function != nil || o.Body == nil || c.isNative(o):
		return c.expr(e, sc, false), false, true
	case o.Recursive:
		return code{}, false, false
	}
	return c.waysOfBody(o, args, c.definitionScope(o, sc))
}

func (c *compiler) waysOfBody(o *semantic.Object, args []argument, outer *scope) (x code, many, ok bool) {
	inner := c.withArguments(o.Params, args, outer)
	x, many, ok = c.ways(o.Body, inner)
	return c.entering(inner, outer, x), many, ok
}

// waysOfIf compiles a choice. Without a scope, the last argument stands for
// TRUE.
func (c *compiler) waysOfIf(cond code, then, otherwise argument) (x code, many, ok bool) {
	yes, manyYes, ok := c.ways(then.expr, then.scope)
	no, manyNo, alsoOK := literal(datum.Bool(true)), false, true
	if otherwise.expr != nil {
		no, manyNo, alsoOK = c.ways(otherwise.expr, otherwise.scope)
	}
	if !ok || !alsoOK {
		return code{}, false, false
	}
	all := c.join(&cond, &yes, &no)
	when := cond.asTest("IF")
	if !manyYes && !manyNo {
		a, b := yes.asTest("a state predicate"), no.asTest("a state predicate")
		return code{deps: all, truth: func(f *frame) bool { return when(f) && a(f) || !when(f) && b(f) }}, false, true
	}
	a, b := number(yes, manyYes), number(no, manyNo)
	return code{deps: all, value: func(f *frame) datum.Datum {
		if when(f) {
			return datum.Int(a(f))
		}
		return datum.Int(b(f))
	}}, true, true
}

// number returns code that computes a number of ways.
func number(x code, many bool) func(f *frame) int64 {
	if many {
		value := x.asValue()
		return func(f *frame) int64 { return value(f).Int() }
	}
	holds := x.asTest("a state predicate")
	return func(f *frame) int64 {
		if holds(f) {
			return 1
		}
		return 0
	}
}

// waysOfJunction compiles a conjunction, whose ways are the product of those of
// its parts, or a disjunction, whose ways are their sum.
func (c *compiler) waysOfJunction(op string, items []argument) (x code, many, ok bool) {
	codes, operands, multiple := make([]code, len(items)), make([]*code, len(items)), make([]bool, len(items))
	many = op == `\/`
	for i, item := range items {
		if item.expr == nil {
			return code{}, false, false
		}
		if codes[i], multiple[i], ok = c.ways(item.expr, item.scope); !ok {
			return code{}, false, false
		}
		operands[i] = &codes[i]
		many = many || multiple[i]
	}
	all := c.join(operands...)
	if !many {
		tests := make([]test, len(items))
		for i := range codes {
			tests[i] = codes[i].asTest("a state predicate")
		}
		return code{deps: all, truth: connected(tests, true)}, false, true
	}
	numbers := make([]func(f *frame) int64, len(items))
	for i := range codes {
		numbers[i] = number(codes[i], multiple[i])
	}
	if op == `\/` {
		return code{deps: all, value: func(f *frame) datum.Datum {
			sum := int64(0)
			for _, n := range numbers {
				sum += n(f)
			}
			return datum.Int(sum)
		}}, true, true
	}
	return code{deps: all, value: func(f *frame) datum.Datum {
		product := int64(1)
		for _, n := range numbers {
			if product *= n(f); product == 0 {
				break
			}
		}
		return datum.Int(product)
	}}, true, true
}

// waysOfQuantifier compiles \E as a sum over its bindings, and \A as a product.
func (c *compiler) waysOfQuantifier(e *syntax.Quantifier, sc *scope) (x code, many, ok bool) {
	gens, inner := c.bounds(e.Bounds, sc, false)
	body, multiple, ok := c.ways(e.Body, inner)
	if !ok {
		return code{}, false, false
	}
	if e.Op == `\E` {
		c.narrow(gens, c.conjuncts(e.Body, inner))
	}
	all := c.enclose(gens, &body)
	if e.Op == `\A` && !multiple {
		return code{deps: all, truth: loop(gens, body.asTest(`\A`))}, false, true
	}
	ways := number(body, multiple)
	if e.Op == `\E` {
		each := loop(gens, func(f *frame) bool {
			so := f.evaluator.ways
			f.evaluator.ways = so + ways(f)
			return true
		})
		return code{deps: all, value: counting(each, 0)}, true, true
	}
	each := loop(gens, func(f *frame) bool {
		so := f.evaluator.ways
		f.evaluator.ways = so * ways(f)
		return f.evaluator.ways != 0
	})
	return code{deps: all, value: counting(each, 1)}, true, true
}

// counting returns code that runs a loop and returns the number that the loop
// makes of first in Evaluator.ways.
func counting(loop func(f *frame) bool, first int64) expr {
	return func(f *frame) datum.Datum {
		e := f.evaluator
		outer := e.ways
		e.ways = first
		loop(f)
		n := e.ways
		e.ways = outer
		return datum.Int(n)
	}
}

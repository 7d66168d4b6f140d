package smt

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// translator turns expressions of TLA+ into terms.
type translator struct {
	info *semantic.Info
	// typeOf returns the type of a constant or variable.
	typeOf func(*semantic.Object) *valueType
	// chosen are the elements that CHOOSE has named since the innermost formula
	// began around which they can be bound.
	chosen []chosen
	// lenient says that CHOOSE may name any element if none fits. Otherwise the
	// formula around it is false then.
	lenient bool
	// assignsNow and assignsNext say that the formula is the initial predicate or
	// an action: see place.assigned.
	assignsNow, assignsNext bool

	dropped syntax.Expr      // a guard that is translated as TRUE
	at      syntax.Expr      // the innermost expression, for errors
	module  *semantic.Module // where it stands
}

type chosen struct {
	bound []*symbol
	which *term
}

// scope is what the names around an expression mean.
type scope struct {
	module *semantic.Module
	names  *names
	primed bool
}

// names are a list of bound names, the innermost first.
type names struct {
	object *semantic.Object // nil for @
	value  value            // nil if the name stands for an argument
	arg    syntax.Expr
	of     scope // of the argument, or of a definition in a LET
	outer  *names
}

func (c scope) bind(o *semantic.Object, v value) scope {
	c.names = &names{object: o, value: v, outer: c.names}
	return c
}

// nextState is what follows the name of a variable or definition that is meant
// in the state after a step.
const nextState = ".next"

// formula translates a formula.
func (t *translator) formula(p part, primed bool) *term {
	t.at, t.module = p.expr, p.module
	return t.truth(p.expr, scope{module: p.module, primed: primed})
}

// catch, when deferred, turns a refusal into an error at the innermost expression.
func (t *translator) catch(err *error) {
	switch r := recover().(type) {
	case nil:
	case refusal:
		if *err = errors.New(string(r)); t.at != nil {
			e := &syntax.Error{File: t.module.Syntax.File, Pos: t.at.Place().Start, Message: string(r)}
			if lines := t.module.Syntax.Lines; e.Pos.Line <= len(lines) {
				e.Line = lines[e.Pos.Line-1]
			}
			*err = e
		}
	default:
		panic(r)
	}
}

// truth translates a formula inside of an expression.
func (t *translator) truth(e syntax.Expr, c scope) *term {
	return t.closed(func() *term { return formula(t.expr(e, c)) })
}

// closed makes a formula, and binds in it what CHOOSE has named there. t may be
// nil if making the formula translates nothing.
func (t *translator) closed(make func() *term) *term {
	if t == nil {
		return make()
	}
	outer := t.chosen
	t.chosen = nil
	f := make()
	for _, x := range slices.Backward(t.chosen) {
		f = quantified("exists", x.bound, and(x.which, f))
	}
	t.chosen = outer
	return f
}

// expr translates an expression.
func (t *translator) expr(e syntax.Expr, c scope) value {
	if e == t.dropped {
		return yes
	}
	at, module := t.at, t.module
	t.at, t.module = e, c.module
	v := t.meaning(e, c)
	t.at, t.module = at, module
	return v
}

func (t *translator) exprs(list []syntax.Expr, c scope) (all []value) {
	for _, e := range list {
		all = append(all, t.expr(e, c))
	}
	return all
}

// argument translates the brackets of f[a] and of f[a, b].
func (t *translator) argument(list []syntax.Expr, c scope) value { return single(t.exprs(list, c)) }

func single(values []value) value {
	if len(values) == 1 {
		return values[0]
	}
	return tuple(values...)
}

func (t *translator) meaning(e syntax.Expr, c scope) value {
	switch e := e.(type) {
	case *syntax.Paren:
		return t.expr(e.X, c)
	case *syntax.Labeled:
		return t.expr(e.Body, c)
	case *syntax.Let:
		for _, d := range e.Defs {
			if o := t.info.LetDefs[d]; o != nil {
				c.names = &names{object: o, of: c, outer: c.names}
			}
		}
		return t.expr(e.Body, c)
	case *syntax.Number:
		n, err := strconv.ParseInt(e.Text, 10, 31)
		if err != nil {
			refuse("found the number %s, expected an integer in decimal notation, below 2^30", e.Text)
		}
		return scalar{of: someNumbers(), offset: int(n)}
	case *syntax.String:
		return text(e.Value)
	case *syntax.Apply:
		return t.apply(e, c)
	case *syntax.Junction:
		return t.junction(e.Op, e.Items, c)
	case *syntax.Quantifier:
		return t.quantifier(e.Op, e.Bounds, c, func(c scope) *term { return t.truth(e.Body, c) })
	case *syntax.Choose:
		return t.choose(e, c)
	case *syntax.If:
		return t.cases([]*syntax.Arm{{Cond: e.Cond, Body: e.Then}}, e.Else, c)
	case *syntax.Case:
		return t.cases(e.Arms, e.Other, c)
	case *syntax.SetEnum:
		return enumerated(t.exprs(e.Elems, c))
	case *syntax.SetFilter:
		from := t.from(e.Bound, c)
		return set{of: from.of, has: func(x value) *term {
			return guarded(and, from.has(x), func() *term { return t.truth(e.Body, t.bind(e.Bound, 0, x, c)) })
		}}
	case *syntax.SetMap:
		return t.image(e, c)
	case *syntax.Product:
		return recordSet(tuple(t.exprs(e.Factors, c)...))
	case *syntax.RecordSet:
		return recordSet(t.record(e.Fields, c))
	case *syntax.Record:
		return t.record(e.Fields, c)
	case *syntax.Tuple:
		return tuple(t.exprs(e.Elems, c)...)
	case *syntax.FieldAccess:
		return lookUp(t.expr(e.Record, c), text(e.Field.Text))
	case *syntax.FunctionMap:
		return t.rule(e, c)
	case *syntax.FunctionSet:
		return functionSet(setOf(t.expr(e.Domain, c)), setOf(t.expr(e.Range, c)))
	case *syntax.FunctionApply:
		return lookUp(t.expr(e.Function, c), t.argument(e.Args, c))
	case *syntax.Except:
		return t.except(e, c)
	case *syntax.Box:
		if !e.Angle {
			return or(t.truth(e.Action, c), formula(t.operator("UNCHANGED", []syntax.Expr{e.Subscript}, c)))
		}
	case *syntax.At:
		return t.lookup(nil, c)
	}
	refuse("%s has no translation", syntax.PrintExpr(e))
	return nil
}

// guarded joins a guard and a formula, which is not translated if the guard is
// false: it may use a field that the record does not have.
func guarded(op func(...*term) *term, guard *term, body func() *term) *term {
	if guard == no {
		return op(no, no)
	}
	return op(guard, body())
}

func implication(x ...*term) *term { return implies(x[0], x[1]) }

// junction ends at the first item that decides it, as the engine does.
func (t *translator) junction(op string, items []syntax.Expr, c scope) value {
	connective, decisive := or, yes
	if op == `/\` {
		connective, decisive = and, no
	}
	f := connective()
	for i := 0; i < len(items) && f != decisive; i++ {
		f = connective(f, t.truth(items[i], c))
	}
	return f
}

// cases translates IF and CASE. As in TLC, the first arm that fits counts. A
// CASE without OTHER must have one.
func (t *translator) cases(arms []*syntax.Arm, other syntax.Expr, c scope) value {
	if len(arms) == 0 {
		return t.expr(other, c)
	}
	switch condition := t.truth(arms[0].Cond, c); {
	case condition == yes || len(arms) == 1 && other == nil:
		return t.expr(arms[0].Body, c)
	case condition == no:
		return t.cases(arms[1:], other, c)
	default:
		return pick(condition, t.expr(arms[0].Body, c), t.cases(arms[1:], other, c))
	}
}

// from returns the set in which names are bound.
func (t *translator) from(b *syntax.Bound, c scope) set {
	if b.Set == nil {
		refuse("%s is bound without a set, which has no translation; for a value such as None, "+
			"declare a CONSTANT and ASSUME that it is not in the set", b.Names[0].Text)
	}
	return setOf(t.expr(b.Set, c))
}

// bind gives a value to name i of a bound, or to its tuple of names.
func (t *translator) bind(b *syntax.Bound, i int, x value, c scope) scope {
	if !b.Tuple {
		return c.bind(t.info.Bounds[&b.Names[i]], x)
	}
	r := as[record](x, "a tuple")
	if len(r.fields) != len(b.Names) || !isTuple(r.labels) {
		refuse("found an element of %v, expected a tuple of %d", typeOf(r), len(b.Names))
	}
	for i := range b.Names {
		c = c.bind(t.info.Bounds[&b.Names[i]], r.fields[i])
	}
	return c
}

// binder is a bound name, or a tuple of names, with its set.
type binder struct {
	bound *syntax.Bound
	index int
	from  set
}

func (t *translator) binders(bounds []*syntax.Bound, c scope) (all []binder) {
	for _, b := range bounds {
		from := t.from(b, c)
		for i := range b.Names {
			if i == 0 || !b.Tuple {
				all = append(all, binder{b, i, from})
			}
		}
	}
	return all
}

func (t *translator) quantifier(op string, bounds []*syntax.Bound, c scope, body func(scope) *term) *term {
	name, each, guard := "forall", and, implication
	if op == `\E` {
		name, each, guard = "exists", or, and
	} else if op != `\A` {
		refuse("%s has no translation", op)
	}
	binders := t.binders(bounds, c)
	var choices [][]instance
	for _, b := range binders {
		choices = append(choices, instances(b.bound.Names[b.index].Text, b.from.of))
	}
	var cases []*term
	for _, chosen := range product(choices) {
		inner, within := c, yes
		var bound []*symbol
		for i, b := range binders {
			inner, within = t.bind(b.bound, b.index, chosen[i].value, inner), and(within, b.from.has(chosen[i].value))
			if bound = append(bound, chosen[i].bound...); b.bound.Tuple && len(chosen[i].bound) == len(b.bound.Names) {
				for j, s := range chosen[i].bound {
					s.name = b.bound.Names[j].Text
				}
			}
		}
		cases = append(cases, quantified(name, bound, guarded(guard, within, func() *term { return body(inner) })))
	}
	return each(cases...)
}

// choose gives the element that CHOOSE means a name. The formula around it says
// that there is such an element: see the package comment.
func (t *translator) choose(e *syntax.Choose, c scope) value {
	from := t.from(e.Bound, c)
	fits := func(v value) *term { return and(from.has(v), t.truth(e.Body, t.bind(e.Bound, 0, v, c))) }
	all := instances(e.Bound.Names[0].Text, from.of)
	if len(all) != 1 || len(all[0].bound) == 0 {
		refuse("CHOOSE is not translated for Booleans and strings")
	}
	for _, s := range all[0].bound {
		s.chosen = true
	}
	which := fits(all[0].value)
	if which == no {
		refuse("no element fits this CHOOSE")
	}
	if t.lenient {
		which = implies(some(from.of, fits), which)
	}
	t.chosen = append(t.chosen, chosen{all[0].bound, which})
	return all[0].value
}

func enumerated(elems []value) (s set) {
	for _, x := range elems {
		s.of = join(s.of, typeOf(x))
	}
	s.has = func(x value) *term {
		var any []*term
		for _, elem := range elems {
			any = append(any, equal(x, elem))
		}
		return or(any...)
	}
	return s
}

// image translates {e : x \in S}.
func (t *translator) image(e *syntax.SetMap, c scope) (s set) {
	some := func(fits func(value) *term) *term {
		return t.quantifier(`\E`, e.Bounds, c, func(c scope) *term {
			return t.closed(func() *term { return fits(t.expr(e.Body, c)) })
		})
	}
	some(func(y value) *term { s.of = join(s.of, typeOf(y)); return no })
	s.has = func(x value) *term { return some(func(y value) *term { return equal(y, x) }) }
	return s
}

func (t *translator) record(fields []*syntax.Field, c scope) (r record) {
	byName := func(a, b *syntax.Field) int { return strings.Compare(a.Name.Text, b.Name.Text) }
	for _, f := range slices.SortedFunc(slices.Values(fields), byName) {
		r.labels, r.fields = append(r.labels, f.Name.Text), append(r.fields, t.expr(f.Expr, c))
	}
	return r
}

// recordSet translates [a : S, b : T] and S \X T, given a record of the sets.
func recordSet(sets record) set {
	of := &valueType{kind: records, labels: sets.labels}
	for _, s := range sets.fields {
		of.parts = append(of.parts, setOf(s).of)
	}
	return set{of: of, has: func(x value) *term {
		r := as[record](x, "a tuple or record")
		f := truth(r.hasLabels(sets.labels))
		for i := 0; i < len(r.fields) && f != no; i++ {
			f = and(f, setOf(sets.fields[i]).has(r.fields[i]))
		}
		return f
	}}
}

// rule translates [x \in S |-> e] and [x \in S, y \in T |-> e].
func (t *translator) rule(e *syntax.FunctionMap, c scope) value {
	binders := t.binders(e.Bounds, c)
	domain := binders[0].from
	if len(binders) > 1 {
		var sets []value
		for _, b := range binders {
			sets = append(sets, b.from)
		}
		domain = recordSet(tuple(sets...))
	}
	return function{from: domain.of, domain: domain.has, in: domain.has, by: t, at: func(x value) value {
		inner := c
		for i, b := range binders {
			arg := x
			if len(binders) > 1 {
				arg = lookUp(x, scalar{offset: i + 1})
			}
			inner = t.bind(b.bound, b.index, arg, inner)
		}
		return t.expr(e.Body, inner)
	}}
}

// functionSet translates [S -> T]. That the domain is S is not said, but
// checked on the text.
func functionSet(domain, to set) set {
	return set{of: &valueType{kind: functions, from: domain.of, to: to.of, in: domain.has}, has: func(f value) *term {
		g := as[function](f, "a function")
		commonDomain(g, function{from: domain.of, domain: domain.has, stored: true})
		return all(domain.of, func(x value) *term {
			return g.by.closed(func() *term { return guarded(implication, domain.has(x), func() *term { return to.has(g.at(x)) }) })
		})
	}}
}

func (t *translator) except(e *syntax.Except, c scope) value {
	f := t.expr(e.Function, c)
	for _, u := range e.Updates {
		var path []value
		for _, index := range u.Path {
			if index.Args == nil {
				path = append(path, text(index.Field.Text))
			} else {
				path = append(path, t.argument(index.Args, c))
			}
		}
		f = updated(f, path, func(at value) value { return t.expr(u.Value, c.bind(nil, at)) })
	}
	return f
}

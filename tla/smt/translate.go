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
	variant
	// typeOf returns the type of a constant or variable.
	typeOf func(*semantic.Object) *valueType
	// instances has one list of names for each instance, so that equal scopes
	// compare as equal.
	instances map[instanceKey]*names
	// outsiders are the constants that stand for CHOOSE x : x \notin S.
	outsiders []outsider
	// counts is the type of cardinalities. counted are the types of the elements
	// whose sets are taken to be finite.
	counts  *valueType
	counted []*valueType
	// ranges are the constant intervals in the formulas.
	ranges []set
	// assignsNow and assignsNext say that the formula is the initial predicate or
	// an action: see place.assigned.
	assignsNow, assignsNext bool
	// touched lists each use of a variable that the formula assigns, and before
	// those in the conjuncts to the left of the expression. An unknown counts as a
	// use of allVariables.
	touched, before, allVariables []*semantic.Object
	// read has the constants that a formula uses, even if no trace of them is left
	// in its translation, as in N \in Int.
	read map[*semantic.Object]bool
	// compares says that no equation is translated as an assignment.
	compares bool

	// approximates says that actions may have unknowns, of which there are so many.
	approximates bool
	unknowns     int
	// unchecked names the expressions that are assumed to be well-defined.
	unchecked []string
	// assignedUnseen says which constant operators are assumed to assign which variables.
	assignedUnseen []string
	// typedByInit are the variables that no invariant gives a type, and toHide is
	// one of them that has ended the translation.
	typedByInit []*semantic.Object
	toHide      *semantic.Object

	at     syntax.Expr      // the innermost expression, for errors
	module *semantic.Module // where it stands
	depth  int              // of that expression
	seen   int              // expressions so far
}

// nextState is what follows the name of a variable or definition that is meant
// in the state after a step.
const nextState = ".next"

// formula translates a formula.
func (t *translator) formula(p part, primed bool) *term {
	t.at, t.module, p.primed, p.asserted = p.expr, p.module, primed, true
	return t.subformula(p.expr, p.scope)
}

// catch, when deferred, turns a refusal into an error at the innermost expression.
func (t *translator) catch(err *error) {
	failure := recover()
	if construct, ok := failure.(*untranslatable); ok {
		failure = construct.why
	}
	switch r := failure.(type) {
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

// attempt runs a translation, and returns its refusal, if any.
func (t *translator) attempt(translate func()) (err error) {
	defer func(at syntax.Expr, module *semantic.Module, depth int) {
		t.at, t.module, t.depth = at, module, depth
	}(t.at, t.module, t.depth)
	defer t.catch(&err)
	translate()
	return nil
}

// truth translates a formula inside of an expression.
func (t *translator) truth(e syntax.Expr, c scope) *term {
	c.asserted = false
	return t.subformula(e, c)
}

// subformula is truth for a formula that is asserted if the one around it is.
func (t *translator) subformula(e syntax.Expr, c scope) *term {
	return t.approximated(c, func() *term { return formula(t.inPlace(e, c)) })
}

// Limits of a translation, in which each use of a definition counts anew.
const (
	maxDepth       = 2000
	maxExpressions = 2_000_000
)

func (t *translator) descend() {
	if t.depth++; t.depth > maxDepth {
		refuse("definitions are nested deeper than %d", maxDepth)
	}
	if t.seen++; t.seen > maxExpressions {
		refuse("the definitions expand to more than %d expressions: nest fewer that use another one twice", maxExpressions)
	}
}

// expr translates an expression.
func (t *translator) expr(e syntax.Expr, c scope) value {
	c.asserted = false
	return t.inPlace(e, c)
}

// inPlace is expr for an expression that is asserted if the one around it is.
func (t *translator) inPlace(e syntax.Expr, c scope) value {
	if e == t.dropped {
		return yes
	}
	at, module := t.at, t.module
	t.at, t.module = e, c.module
	t.descend()
	v := t.meaning(e, c)
	t.at, t.module, t.depth = at, module, t.depth-1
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
	if body, inner, ok := t.unfold(e, c); ok {
		inner.asserted = c.asserted // an argument is where its parameter is used
		return t.inPlace(body, inner)
	}
	switch e := e.(type) {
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
		return t.quantifier(e.Op, e.Bounds, c, func(c scope) *term { return t.subformula(e.Body, c) })
	case *syntax.Choose:
		return t.choose(e, c)
	case *syntax.If:
		return t.cases([]*syntax.Arm{{Cond: e.Cond, Body: e.Then}}, e.Else, c)
	case *syntax.Case:
		return t.cases(e.Arms, e.Other, c)
	case *syntax.SetEnum:
		return enumerated(t.exprs(e.Elems, c))
	case *syntax.SetFilter:
		return t.filter(e, c)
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
			return or(t.subformula(e.Action, c), t.unchanged(e.Subscript, c))
		}
	case *syntax.At:
		return c.find(nil).value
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
	defer func(before []*semantic.Object) { t.before = before }(t.before)
	f := connective()
	for i := 0; i < len(items) && f != decisive; i++ {
		begin := len(t.touched)
		if f = connective(f, t.subformula(items[i], c)); op == `/\` {
			t.passed(begin)
		}
	}
	return f
}

// passed notes that a conjunct may have assigned the variables in touched[begin:].
func (t *translator) passed(begin int) {
	for _, o := range t.touched[begin:] {
		if !slices.Contains(t.before, o) {
			t.before = append(slices.Clip(t.before), o)
		}
	}
}

// cases translates IF and CASE. As in TLC, the first arm that fits counts. That
// a CASE without OTHER has one is a separate obligation.
func (t *translator) cases(arms []*syntax.Arm, other syntax.Expr, c scope) value {
	if len(arms) == 0 {
		return t.inPlace(other, c)
	}
	switch condition := t.truth(arms[0].Cond, c); {
	case condition == yes || len(arms) == 1 && other == nil:
		return t.inPlace(arms[0].Body, c)
	case condition == no:
		return t.cases(arms[1:], other, c)
	default:
		return pick(condition, t.inPlace(arms[0].Body, c), t.cases(arms[1:], other, c))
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
	combined := product(choices)
	for _, chosen := range combined {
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
		cases = append(cases, quantified(name, bound, guarded(guard, within, func() *term {
			f := body(inner)
			if op == `\A` && assignsSeveralWays(f, bound, len(combined)) {
				// Only the equation for the first element is an assignment, and the formula
				// cannot tell which one that is.
				defer func(outer bool) { t.compares = outer }(t.compares)
				t.compares = true
				f = body(inner)
			}
			return f
		})))
	}
	return each(cases...)
}

// assignsSeveralWays reports whether the instances of the body of an \A may give a
// function different values outside its domain. The body is one of so many cases.
func assignsSeveralWays(body *term, bound []*symbol, cases int) bool {
	isAssignment := func(x *term) bool { return x.is(declared) && x.symbol.place.unset && len(x.symbol.place.path) > 0 }
	isBound := func(x *term) bool { return slices.Contains(bound, x.symbol) }
	return slices.ContainsFunc(body.conjuncts(), func(f *term) bool {
		return f.has(isAssignment) && (cases > 1 || f.has(isBound))
	})
}

func enumerated(elems []value) (s set) {
	for _, x := range elems {
		s.of = join(s.of, typeOf(x))
	}
	s.some = func(fits func(value) *term) *term {
		var any []*term
		for _, elem := range elems {
			any = append(any, fits(elem))
		}
		return or(any...)
	}
	s.contains = func(x value) *term { return s.some(func(elem value) *term { return equal(x, packedLike(x, elem)) }) }
	return s
}

// filter translates {x \in S : P}.
func (t *translator) filter(e *syntax.SetFilter, c scope) set {
	from := t.from(e.Bound, c)
	contains := func(x value) *term {
		return guarded(and, from.has(x), func() *term { return t.truth(e.Body, t.bind(e.Bound, 0, x, c)) })
	}
	return set{of: from.of, contains: contains, samples: from.samplesOfPart(contains)}
}

// image translates {e : x \in S}.
func (t *translator) image(e *syntax.SetMap, c scope) (s set) {
	s.some = func(fits func(value) *term) *term {
		return t.quantifier(`\E`, e.Bounds, c, func(c scope) *term { return fits(t.expr(e.Body, c)) })
	}
	s.some(func(y value) *term { s.of = join(s.of, typeOf(y)); return no })
	s.contains = func(x value) *term { return s.some(func(y value) *term { return equal(packedLike(x, y), x) }) }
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
	samples := func(hasShape func(value) *term) *term { return recordSamples(sets, nil, hasShape) }
	return set{of: of, samples: samples, contains: func(x value) *term {
		r := as[record](x, "a tuple or record")
		f := truth(slices.Equal(r.labels, sets.labels))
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
	return function{from: domain.of, domain: domain.has, in: domain.has, length: domain.length(), at: func(x value) value {
		inner := c
		for i, b := range binders {
			arg := x
			if len(binders) > 1 {
				arg = lookUp(x, numeric(i+1))
			}
			inner = t.bind(b.bound, b.index, arg, inner)
		}
		return t.expr(e.Body, inner)
	}}
}

// functionSet translates [S -> T]. That the domain is S is not said, but
// checked on the text.
func functionSet(domain, to set) set {
	of := &valueType{kind: functions, from: domain.of, to: to.of, in: domain.has}
	samples := func(hasShape func(value) *term) *term {
		return functionSamples(function{from: domain.of, in: domain.has, domain: domain.has, length: domain.length()}, to, hasShape)
	}
	return set{of: of, samples: samples, contains: func(f value) *term {
		g := functionOf(f)
		commonDomain(g, function{from: domain.of, domain: domain.has, stored: true})
		if g.at == nil {
			return yes
		}
		return all(domain.of, func(x value) *term {
			return guarded(implication, domain.has(x), func() *term { return to.has(g.at(x)) })
		})
	}}
}

func (t *translator) except(e *syntax.Except, c scope) value {
	f := t.expr(e.Function, c)
	for _, u := range e.Updates {
		f = t.update(f, u, c)
	}
	return f
}

func (t *translator) update(f value, u *syntax.Update, c scope) value {
	return updated(f, t.path(u, c), func(at value) value { return t.expr(u.Value, c.bind(nil, at)) })
}

func (t *translator) path(u *syntax.Update, c scope) (path []value) {
	for _, index := range u.Path {
		if index.Args == nil {
			path = append(path, text(index.Field.Text))
		} else {
			path = append(path, t.argument(index.Args, c))
		}
	}
	return path
}

package smt

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// stepConditions returns the conditions of an action or, unless primed, of the
// conjuncts of the initial predicate. They include that each variable gets a
// value, and gets it before it is read.
func (t *translator) stepConditions(name string, conjuncts []part, variables []*semantic.Object, primed bool) []condition {
	d := &definedness{translator: t, owner: name, variables: variables, primed: primed}
	t.assignsNow, t.assignsNext, t.compares = !primed, primed, true
	defer func() { t.assignsNow, t.assignsNext, t.compares = false, false, false }()
	routes := []route{{known: yes}}
	for _, p := range conjuncts {
		routes = d.then(routes, p.expr, p.scope)
	}
	for _, r := range routes {
		for _, o := range variables {
			if d.isUnset(o, primed, r) {
				if d.opaque != nil {
					d.opaque() // the missing translation is the likely cause
				}
				d.add(name+" assigns "+o.Name, conjuncts[0], r, no, name+" may leave the variable "+o.Name+" without a value")
			}
		}
	}
	return d.conditions
}

// isUnset reports whether o is a variable that still needs a value.
func (d *definedness) isUnset(o *semantic.Object, primed bool, r route) bool {
	return primed == d.primed && slices.Contains(d.variables, o) && !slices.Contains(r.assigned, o)
}

// maxRoutes limits the ways through an action that assign different variables.
const maxRoutes = 1024

// then continues each route with a conjunct.
func (d *definedness) then(routes []route, e syntax.Expr, c scope) (after []route) {
	for _, r := range routes {
		if after = append(after, d.step(e, c, r)...); len(after) > maxRoutes {
			refuse("more than %d ways through this action assign different variables", maxRoutes)
		}
	}
	return after
}

// step adds the conditions of a part of an action, and returns the routes after
// it. As in TLC, all disjuncts are evaluated until every variable has a value.
func (d *definedness) step(e syntax.Expr, c scope, r route) []route {
	if r.known == no {
		return nil
	}
	if e == d.dropped {
		return []route{r}
	}
	d.at, d.module = e, c.module
	d.descend()
	defer func() { d.depth-- }()
	if d.isOpaque(e, c) {
		return d.test(e, c, r)
	}
	if body, inner, ok := d.unfold(e, c); ok {
		return d.step(body, inner, r)
	}
	if len(r.assigned) == len(d.variables) {
		return d.test(e, c, r)
	}
	switch name, args := d.applied(e); name {
	case `/\`:
		routes := []route{r}
		for _, item := range args {
			routes = d.then(routes, item, c)
		}
		return routes
	case "UNCHANGED":
		return d.unchanged(e, args[0], c, r)
	case "=", `\in`, `\subseteq`:
		if o, primed := d.target(args[0], c); d.isUnset(o, primed, r) {
			return []route{d.assignment(o, e, c, r)}
		}
	}
	r = d.passedToConstant(e, c, r)
	if ways, ok := d.branches(e, c, r); ok {
		return d.merged(ways, e, c, r)
	}
	if e, ok := e.(*syntax.FunctionApply); ok {
		d.enter(e.Function, c, r)
	}
	return d.test(e, c, r)
}

// isOpaque reports whether step cannot look inside an expression: it applies a
// recursive definition, or quantifies over a set that has no translation.
func (d *definedness) isOpaque(e syntax.Expr, c scope) bool {
	look := func() {
		d.at, d.module = e, c.module
		d.unfold(e, c)
		if q, ok := e.(*syntax.Quantifier); ok {
			d.binders(q.Bounds, c)
		}
	}
	if d.try(look) == nil {
		return false
	}
	if d.opaque == nil {
		d.opaque = look
	}
	return true
}

// passedToConstant returns the route after a constant operator that gets a variable
// without a value, as in Send(m, x, x'). Only the model says what the operator does,
// so the proof assumes that it assigns the variable, and hides the variable. One that
// an invariant gives a type stays without a value. It returns r for other expressions.
func (d *definedness) passedToConstant(e syntax.Expr, c scope, r route) route {
	call, ok := e.(*syntax.Apply)
	if !ok || d.info.Uses[call].Object.Kind != semantic.Constant {
		return r
	}
	for _, arg := range d.info.Uses[call].Args {
		o, primed := d.target(arg, c)
		switch {
		case !d.isUnset(o, primed, r):
		case d.hidden[o] != nil:
			d.assignedUnseen = append(d.assignedUnseen, located(e, c)+" assigns "+o.Name)
			r = r.assigning(o)
		case slices.Contains(d.typedByInit, o):
			// Nothing shows that the value fits the variable's symbols.
			d.hide(o, refusal("the constant operator "+call.Name.Text+" has no translation; the invariants depend on it through "+o.Name))
		}
	}
	return r
}

// assignment adds the conditions of x' = v, x' \in v or x' \subseteq v, and returns
// the route after it.
func (d *definedness) assignment(x *semantic.Object, e syntax.Expr, c scope, r route) route {
	op, args := d.applied(e)
	if d.hidden[x] != nil {
		d.skipping(args[1], c, func() {
			d.value(args[1], c, r)
			d.expr(args[1], c) // finds wrong types
		})
		return r.assigning(x)
	}
	d.value(args[1], c, r)
	t := d.typeOf(x)
	var found *valueType
	var fit *term
	construct := d.try(func() {
		if v := d.expr(args[1], c); op == `\in` {
			found, fit = setOf(v).of, elementsFit(t, setOf(v), false)
		} else {
			found, fit = typeOf(v), fits(t, v, false)
		}
	})
	if construct != nil {
		d.hide(x, construct.why+refusal("; the invariants depend on it through "+x.Name))
	}
	// The type that Init shows is a guess, and an equation that may not fit refutes it.
	if fit == no || fit != yes && op == "=" && slices.Contains(d.typedByInit, x) {
		d.at, d.module = e, c.module
		d.hide(x, refusal(fmt.Sprintf("%s may get a value outside its type: found an element of %v, expected one of %v", x.Name, found, t)))
	}
	problem := shortText(e) + ": the value may have a length, a field, a string or a kind that the type of " + x.Name + " does not have"
	name := d.owner + " gives " + x.Name + " a value of its type"
	d.add(name, part{expr: e, scope: c}, r, fit, problem)
	if i := slices.IndexFunc(d.conditions, func(c condition) bool { return c.name == name }); i >= 0 {
		d.conditions[i].fit = true
	}
	return r.assigning(x).with(d.truth(e, c))
}

// enter adds the conditions of a function whose value is a part of an action. The
// model checker takes its body for an action, and so evaluates all disjuncts.
func (d *definedness) enter(function syntax.Expr, c scope, r route) {
	e, c := d.unfolded(function, c)
	if f, ok := e.(*syntax.FunctionMap); ok {
		r.inFunction = true
		d.each(f.Bounds, c, r, func(c scope, r route) { d.step(f.Body, c, r) })
	}
}

// assigning returns the route after an assignment.
func (r route) assigning(o *semantic.Object) route {
	if r.inFunction {
		refuse(`an assignment to %s in a function has no translation: make it a conjunct of its own`, o.Name)
	}
	r.assigned = append(slices.Clip(r.assigned), o)
	return r
}

// target is declaration for the left side of an assignment. The model checker
// sees a variable only through some kinds of names: x' = 1 assigns x, and
// Id(x)' = 1 reads it.
func (d *definedness) target(e syntax.Expr, c scope) (o *semantic.Object, primed bool) {
	if d.primed {
		e, c = d.through(e, c, func(o *semantic.Object, _ bool) bool { return o.Inner == nil })
		name, args := d.applied(e)
		if name != "'" {
			return nil, false
		}
		e = args[0]
	}
	e, _ = d.through(e, c, func(o *semantic.Object, inLet bool) bool { return o.Inner == nil && !inLet })
	return d.variable(e), d.primed
}

// kept is components for the variables that UNCHANGED assigns.
func (d *definedness) kept(e syntax.Expr, c scope) (all []argument) {
	e, c = d.through(e, c, func(_ *semantic.Object, inLet bool) bool { return !inLet })
	tuple, ok := e.(*syntax.Tuple)
	if !ok {
		return []argument{{e, c}}
	}
	for _, elem := range tuple.Elems {
		all = append(all, d.kept(elem, c)...)
	}
	return all
}

// through unfolds parentheses, parameters, and the definitions without arguments
// that follows accepts.
func (d *definedness) through(e syntax.Expr, c scope, follows func(o *semantic.Object, inLet bool) bool) (syntax.Expr, scope) {
	for {
		e = withoutParentheses(e)
		use, ok := e.(*syntax.Apply)
		if !ok || len(d.info.Uses[use].Args) > 0 {
			return e, c
		}
		o := d.info.Uses[use].Object
		if n := c.find(o); (n == nil || n.arg == nil) && (d.replaced[o] != nil || !follows(o, n != nil)) {
			return e, c
		}
		body, inner, ok := d.unfold(e, c)
		if !ok {
			return e, c
		}
		e, c = body, inner
	}
}

// variable returns the variable that e is without any unfolding, or nil.
func (d *definedness) variable(e syntax.Expr) *semantic.Object {
	if use, ok := e.(*syntax.Apply); ok && d.info.Uses[use].Object.Kind == semantic.Variable {
		return d.info.Uses[use].Object
	}
	return nil
}

// test is step for a formula that assigns nothing.
func (d *definedness) test(e syntax.Expr, c scope, r route) []route {
	d.value(e, c, r)
	return []route{r.with(d.truth(e, c))}
}

func (d *definedness) unchanged(whole, tuple syntax.Expr, c scope, r route) []route {
	for _, x := range d.kept(tuple, c) {
		next := x.of
		next.primed = true
		if o := d.variable(x.expr); d.isUnset(o, true, r) {
			r = r.assigning(o)
			continue
		}
		d.value(x.expr, x.of, r)
		d.value(x.expr, next, r)
	}
	if box, ok := whole.(*syntax.Box); ok {
		return []route{r.with(d.translator.unchanged(box.Subscript, c))}
	}
	return []route{r.with(d.truth(whole, c))}
}

// branches is step for a formula that can be true in several ways. It reports
// whether e is one.
func (d *definedness) branches(e syntax.Expr, c scope, r route) (ways []route, ok bool) {
	take := func(e syntax.Expr, r route) { ways = append(ways, d.step(e, c, r)...) }
	switch name, args := d.applied(e); name {
	case `\/`:
		for _, item := range args {
			take(item, r)
		}
		return ways, true
	case "=>":
		d.value(args[0], c, r)
		premise := d.truth(args[0], c)
		take(args[1], r.with(premise))
		return append(ways, r.with(not(premise))), true
	}
	switch e := e.(type) {
	case *syntax.If:
		d.arms(e, []*syntax.Arm{{Cond: e.Cond, Body: e.Then}}, e.Else, c, r, take)
	case *syntax.Case:
		d.arms(e, e.Arms, e.Other, c, r, take)
	case *syntax.Box:
		take(e.Action, r)
		ways = append(ways, d.unchanged(e, e.Subscript, c, r)...)
	case *syntax.Quantifier:
		d.each(e.Bounds, c, r, func(c scope, r route) { ways = append(ways, d.step(e.Body, c, r)...) })
		if e.Op == `\A` {
			return d.afterAll(ways, e, c, r), true
		}
	default:
		return nil, false
	}
	return ways, true
}

// afterAll returns the routes after an \A, given the ways through its body. Unless
// its sets are empty, it assigns what all of those assign.
func (d *definedness) afterAll(ways []route, e *syntax.Quantifier, c scope, r route) []route {
	entered := r
	for _, o := range d.variables {
		unset := func(w route) bool { return w.known != no && !slices.Contains(w.assigned, o) }
		if len(ways) > 0 && unset(r) && !slices.ContainsFunc(ways, unset) {
			entered = entered.assigning(o)
		}
	}
	if len(entered.assigned) == len(r.assigned) {
		return []route{r}
	}
	hasElements := yes
	for _, b := range d.binders(e.Bounds, c) {
		hasElements = and(hasElements, some(b.from.of, b.from.has))
	}
	return []route{entered.with(and(hasElements, d.truth(e, c))), r.with(not(hasElements))}
}

// merged returns the routes after a formula. If all ways through it assign the
// same variables, they become one route, on which the formula is true.
func (d *definedness) merged(ways []route, e syntax.Expr, c scope, r route) []route {
	ways = slices.DeleteFunc(ways, func(w route) bool { return w.known == no })
	differs := func(w route) bool {
		return len(w.assigned) != len(ways[0].assigned) || slices.ContainsFunc(w.assigned, func(o *semantic.Object) bool { return !slices.Contains(ways[0].assigned, o) })
	}
	if len(ways) == 0 || slices.ContainsFunc(ways, differs) {
		return ways
	}
	r.assigned = ways[0].assigned
	return []route{r.with(d.truth(e, c))}
}

package smt

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// condition is what must be true for a formula to be well-defined: that an
// argument is in a domain, for example.
type condition struct {
	// definition has the name of the obligation, and the expression as its source.
	definition
	// problem says what is wrong if the formula is false.
	problem string
	// fit says that the condition is that of an assignment: see fits.
	fit bool
}

// definedness collects the conditions of one formula. It follows the order in
// which the model checker evaluates: in A /\ B, the conditions of B need to hold
// only if A does.
type definedness struct {
	*translator
	owner      string // the name of the formula
	conditions []condition
	// variables are those that the formula must assign, primed if it is an action.
	variables   []*semantic.Object
	primed      bool
	anyElements int // see anyElement
	// opaque is the first part of an action that may assign variables unseen, because
	// it has no translation. It is nil if there is none.
	opaque func()
}

// route is what is known where an evaluation reaches an expression.
type route struct {
	bound    []*symbol
	known    *term
	assigned []*semantic.Object
	// inFunction says that the expression is the body of a function, where an
	// assignment is refused.
	inFunction bool
}

func (r route) with(f *term) route {
	r.known = and(r.known, f)
	return r
}

// conditions returns the conditions of a formula that assigns no variable.
func (t *translator) conditions(p part) []condition {
	d := &definedness{translator: t, owner: p.name}
	d.value(p.expr, p.scope, route{known: yes})
	return d.conditions
}

// require adds a condition of an expression.
func (d *definedness) require(e syntax.Expr, c scope, r route, f *term, problem string) {
	text := shortText(e)
	d.add(d.owner+" is defined at "+text, part{expr: e, scope: c}, r, f, text+": "+problem)
}

// add adds a condition, unless the route states it. Conditions with one name
// become one obligation.
func (d *definedness) add(name string, at part, r route, f *term, problem string) {
	known := r.known.conjuncts()
	missing := slices.DeleteFunc(slices.Clone(f.conjuncts()), func(x *term) bool {
		return slices.ContainsFunc(known, func(y *term) bool { return identical(x, y) })
	})
	if f = quantified("forall", r.bound, implies(r.known, and(missing...))); f == yes {
		return
	}
	if i := slices.IndexFunc(d.conditions, func(c condition) bool { return c.name == name }); i >= 0 {
		d.conditions[i].formula = and(d.conditions[i].formula, f)
		return
	}
	d.conditions = append(d.conditions, condition{definition: definition{name, at, f}, problem: problem})
}

// shortText returns the beginning of an expression, on one line.
func shortText(e syntax.Expr) string {
	const limit = 60
	text := []rune(strings.Join(strings.Fields(syntax.PrintExpr(e)), " "))
	if len(text) > limit {
		return string(text[:limit]) + "..."
	}
	return string(text)
}

// place returns the file and line of a part.
func (p part) place() string {
	return fmt.Sprintf("%s.tla:%d", p.module.Name, p.expr.Place().Start.Line)
}

// value adds the conditions for computing an expression.
func (d *definedness) value(e syntax.Expr, c scope, r route) {
	d.skipping(e, c, func() { d.addConditions(e, c, r) })
}

func (d *definedness) addConditions(e syntax.Expr, c scope, r route) {
	if r.known == no || e == d.dropped {
		return
	}
	d.at, d.module = e, c.module
	// A replacement can lead back to itself where no formula asks for the value.
	d.descend()
	defer func() { d.depth-- }()
	if body, inner, ok := d.unfold(e, c); ok {
		d.value(body, inner, r)
		return
	}
	body := func(e syntax.Expr) func(scope, route) { return func(c scope, r route) { d.value(e, c, r) } }
	switch e := e.(type) {
	case *syntax.Apply, *syntax.Junction:
		d.operation(e, c, r)
	case *syntax.If:
		d.arms(e, []*syntax.Arm{{Cond: e.Cond, Body: e.Then}}, e.Else, c, r, func(e syntax.Expr, r route) { d.value(e, c, r) })
	case *syntax.Case:
		d.arms(e, e.Arms, e.Other, c, r, func(e syntax.Expr, r route) { d.value(e, c, r) })
	case *syntax.Quantifier:
		d.each(e.Bounds, c, r, body(e.Body))
	case *syntax.SetFilter:
		d.each([]*syntax.Bound{e.Bound}, c, r, func(c scope, r route) { formula(d.computed(e.Body, c, r)) })
	case *syntax.SetMap:
		d.each(e.Bounds, c, r, body(e.Body))
	case *syntax.FunctionMap:
		d.each(e.Bounds, c, r, func(c scope, r route) { d.computed(e.Body, c, r) })
	case *syntax.Choose:
		d.choice(e, c, r)
	case *syntax.FunctionApply:
		d.children(e, c, r)
		d.require(e, c, r, inDomain(d.expr(e.Function, c), d.argument(e.Args, c)), "the argument may be outside the function's domain")
	case *syntax.FieldAccess:
		d.children(e, c, r)
		d.require(e, c, r, inDomain(d.expr(e.Record, c), text(e.Field.Text)), "the field may be missing")
	case *syntax.Except:
		d.updates(e, c, r)
	case *syntax.Box:
		d.children(e, c, r)
		c.primed = true
		d.value(e.Subscript, c, r)
	default:
		d.children(e, c, r)
	}
}

// computed is value for an expression that the formula may not ask for, such as
// the values in DOMAIN [x \in S |-> e]. Only its translation finds a wrong type.
func (d *definedness) computed(e syntax.Expr, c scope, r route) (x value) {
	d.independently([]func(){func() { x = d.expr(e, c) }, func() { d.value(e, c, r) }})
	return x
}

// children adds the conditions of the expressions in a node.
func (d *definedness) children(n syntax.Node, c scope, r route) {
	for _, child := range syntax.Children(n) {
		if e, ok := child.(syntax.Expr); ok {
			d.value(e, c, r)
		} else {
			d.children(child, c, r)
		}
	}
}

// operation adds the conditions of a variable, or of a built-in operator.
func (d *definedness) operation(e syntax.Expr, c scope, r route) {
	name, args := d.applied(e)
	next := c
	next.primed = true
	switch name {
	case "":
		o, primed := d.declaration(e, c)
		if d.isUnset(o, primed, r) {
			d.add(d.owner+" assigns "+o.Name+" before it reads it", part{expr: e, scope: c}, r, no, "the variable "+o.Name+" is read before it has a value")
		}
		if o != nil && d.mayApproximate() {
			d.requireSymbols(o)
		}
	case `/\`, `\/`, "=>":
		for i := 0; i < len(args) && r.known != no; i++ {
			d.value(args[i], c, r)
			if i == len(args)-1 {
				break
			}
			if f := d.truth(args[i], c); name == `\/` {
				r = r.with(not(f))
			} else {
				r = r.with(f)
			}
		}
	case "'":
		d.value(args[0], next, r)
	case "UNCHANGED":
		d.value(args[0], c, r)
		d.value(args[0], next, r)
	default:
		if d.mayApproximate() {
			requireOperator(name)
		}
		var checks []func()
		for _, arg := range args {
			checks = append(checks, func() { d.operandOf(e, arg, c, r) })
		}
		d.independently(append(checks, func() {
			if f, problem := d.precondition(name, args, c); f != nil {
				d.require(e, c, r, f, problem)
			}
		}))
	}
}

// operandOf adds the conditions of one operand of a built-in operator.
func (d *definedness) operandOf(e, arg syntax.Expr, c scope, r route) {
	switch name, _ := d.applied(e); {
	case name == "PrintT" || name == "Assert":
		d.computed(arg, c, r)
	case slices.Contains(numberOperators, name):
		d.value(arg, c, r)
		if _, isNumber := asNumber(d.expr(arg, c)); isNumber != yes {
			d.require(e, c, r, isNumber, "an operand may not be a number")
		}
	default:
		d.value(arg, c, r)
	}
}

// precondition returns what an operator requires of its arguments, or nil.
func (d *definedness) precondition(name string, args []syntax.Expr, c scope) (f *term, problem string) {
	number := func(i int) scalar { return numberOf(d.expr(args[i], c)) }
	switch name {
	case `\div`, "%":
		return atMost(numeric(0), numberOf(d.operand(name, args[1], c)), -1), "the divisor may be zero or negative"
	case "Head", "Tail":
		return atMost(numeric(0), *sequenceOf(d.expr(args[0], c)).length, -1), "the sequence may be empty"
	case "SubSeq":
		s, first, last := sequenceOf(d.expr(args[0], c)), number(1), number(2)
		return or(atMost(last, first, -1), and(s.in(first), s.in(last))), "an index may be outside the sequence"
	case "Cardinality":
		return d.finite(setOf(d.expr(args[0], c))), "the set may be infinite"
	case "Assert":
		return d.truth(args[0], c), "the assertion may be false"
	}
	return nil, ""
}

// inDomain says that f[x] is defined. The translation checks the fields of a
// record that has no alternatives.
func inDomain(f, x value) *term {
	if hasAlternatives(f, x) {
		_, defined := field(f, x)
		return defined
	}
	if g, ok := indexed(f, x).(function); ok && g.domain != nil {
		return g.domain(x)
	}
	return yes
}

// arms visits the arms of an IF or CASE, each where it is the first that fits.
func (d *definedness) arms(whole syntax.Expr, arms []*syntax.Arm, other syntax.Expr, c scope, r route, visit func(syntax.Expr, route)) {
	for i := 0; i < len(arms) && r.known != no; i++ {
		d.value(arms[i].Cond, c, r)
		fits := d.truth(arms[i].Cond, c)
		visit(arms[i].Body, r.with(fits))
		r = r.with(not(fits))
	}
	if other != nil {
		visit(other, r)
	} else {
		d.require(whole, c, r, no, "no arm may fit")
	}
}

// each visits the body of a binder for all values of its names.
func (d *definedness) each(bounds []*syntax.Bound, c scope, r route, visit func(scope, route)) {
	for _, b := range bounds {
		d.value(b.Set, c, r)
	}
	binders := d.binders(bounds, c)
	var choices [][]instance
	for _, b := range binders {
		choices = append(choices, d.anyElement(b))
	}
	for _, chosen := range product(choices) {
		inner, within := c, r
		for i, b := range binders {
			inner, within = d.bind(b.bound, b.index, chosen[i].value, inner), within.with(b.from.has(chosen[i].value))
			within.bound = slices.Concat(within.bound, chosen[i].bound)
		}
		if within.known != no {
			visit(inner, within)
		}
	}
}

// anyElement returns values that stand for all elements of a binder's set. A
// condition must hold for all of them, so a new constant does where no formula
// could bind a name, as in {f \in [S -> T] : P}.
func (d *definedness) anyElement(b binder) []instance {
	name, t := b.bound.Names[b.index].Text, b.from.of
	if t != nil && (t.kind == functions || t.kind == sets && t.of != nil && t.of.kind > numbers) {
		// The type of {f} \cup [S -> T] does not tell the values of f: see typeOf.
		if t.hasFunction() && elementsFit(t, b.from, false) != yes {
			refuse("%s may be a function that is not in %v: take the functions from one set [S -> T] or Seq(T)", name, t)
		}
		d.anyElements++
		return []instance{{value: place{root: name + ".any" + strconv.Itoa(d.anyElements)}.value(t)}}
	}
	return instances(name, t)
}

// choice adds the conditions of a CHOOSE.
func (d *definedness) choice(e *syntax.Choose, c scope, r route) {
	if e.Bound.Set == nil {
		d.value(d.excluded(e), c, r)
		return
	}
	d.each([]*syntax.Bound{e.Bound}, c, r, func(c scope, r route) { d.value(e.Body, c, r) })
	d.require(e, c, r, d.fits(e, d.from(e.Bound, c), d.choose(e, c), c), "no element may fit")
}

// updates adds the conditions of an EXCEPT. An update outside the domain changes
// nothing, and its value is not computed.
func (d *definedness) updates(e *syntax.Except, c scope, r route) {
	d.value(e.Function, c, r)
	f := d.expr(e.Function, c)
	for _, u := range e.Updates {
		at, inside := f, r
		for i, x := range d.path(u, c) {
			d.children(u.Path[i], c, r)
			if hasAlternatives(at, x) {
				d.require(e, c, inside, isNoModelValue(at), "the function may be a model value")
			}
			at, inside = lookUp(at, x), inside.with(inDomain(at, x))
		}
		d.value(u.Value, c.bind(nil, at), inside)
		f = d.update(f, u, c)
	}
}

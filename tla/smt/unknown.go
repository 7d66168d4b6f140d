package smt

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// An invariant need not depend on all of an action. In an action or the initial
// predicate, a formula that uses something without a translation, such as a
// recursive definition, becomes an unknown: it may be true or false. That only adds
// steps. A variable that gets such a value, or that has no type, is hidden: it has
// no symbols, and so no translation either.

// untranslatable is a refusal of a construct, and not of a wrong use of one.
type untranslatable struct {
	name string // of the definition, operator or variable
	why  refusal
}

func refuseConstruct(name, format string, args ...any) {
	panic(&untranslatable{name, refusal(fmt.Sprintf(format, args...))})
}

// try runs a translation, and returns the construct at which it has ended, or nil.
// t.at is then the place of that construct.
func (t *translator) try(translate func()) (construct *untranslatable) {
	depth := t.depth
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *untranslatable:
			construct, t.depth = r, depth
		default:
			panic(r)
		}
	}()
	translate()
	return nil
}

// mayApproximate reports whether the formula may have unknowns.
func (t *translator) mayApproximate() bool {
	return t.approximates && (t.assignsNow || t.assignsNext)
}

// approximated translates a formula, or returns an unknown in its place.
func (t *translator) approximated(c scope, translate func() *term) (f *term) {
	if !t.mayApproximate() {
		return translate()
	}
	at, module := t.at, t.module
	construct := t.try(func() { f = translate() })
	if construct == nil {
		return f
	}
	// The formula may have another truth value for each value of the names around it.
	inputs, ok := boundIn(c.names, map[*names]bool{})
	if !ok {
		panic(construct) // a formula further out takes its place
	}
	t.at, t.module = at, module
	// The translation has not seen the rest of the formula, which may assign any variable.
	// A later equation must not be taken for the assignment, be the variable hidden or not.
	t.touched = append(t.touched, t.allVariables...)
	t.unknowns++
	s := &symbol{role: unknown, name: "unknown." + strconv.Itoa(t.unknowns), standsFor: construct.name}
	for _, input := range inputs {
		s.args = append(s.args, input.sort)
	}
	return s.of(termsOf(inputs)...)
}

// boundIn returns the bound symbols on which the values of some names depend. It
// reports false if it cannot tell.
func boundIn(n *names, visited map[*names]bool) (all []*symbol, ok bool) {
	if n == nil || visited[n] {
		return nil, true
	}
	visited[n] = true
	terms, ok := termsIn(n.value)
	outer, outerOK := boundIn(n.outer, visited)
	passed, passedOK := boundIn(n.of.names, visited)
	terms = slices.Concat(terms, termsOf(outer), termsOf(passed))
	return free(connect("", terms...)), ok && outerOK && passedOK
}

// termsIn returns the terms that determine a value. It reports false for a set or
// function that is given by a rule.
func termsIn(x value) (terms []*term, ok bool) {
	if b := boxOf(x); b != nil {
		return []*term{b.term}, true
	}
	var parts []value
	switch x := x.(type) {
	case *term:
		terms = []*term{x}
	case scalar:
		if x.term != nil {
			terms = []*term{x.term}
		}
	case set:
		if x.term == nil {
			return nil, false
		}
		terms = []*term{x.term}
	case function:
		return nil, false
	case record:
		parts = x.fields
	case mixed:
		for _, a := range x {
			parts = append(parts, a.when, a.value)
		}
	}
	for _, part := range parts {
		inner, ok := termsIn(part)
		if !ok {
			return nil, false
		}
		terms = append(terms, inner...)
	}
	return terms, true
}

// unknownsIn names what the unknowns in some facts stand for.
func unknownsIn(facts []definition) (names []string) {
	for _, s := range signatureOf(facts).symbols {
		if s.role == unknown && !slices.Contains(names, s.standsFor) {
			names = append(names, s.standsFor)
		}
	}
	return names
}

// setsHidden reports whether e is a hidden variable that gets its value here. An
// equation for it is then true, whatever the value is. Only an asserted equation
// counts, so that a mistake about which one is the assignment cannot lose a step.
func (t *translator) setsHidden(e syntax.Expr, c scope) bool {
	if len(t.hidden) == 0 || !t.mayApproximate() || t.compares || !c.asserted {
		return false
	}
	o, primed := t.declaration(e, c)
	if t.hidden[o] == nil || primed != t.assignsNext || slices.Contains(t.before, o) {
		return false
	}
	t.touched = append(t.touched, o)
	return true
}

// unchanged translates UNCHANGED.
func (t *translator) unchanged(e syntax.Expr, c scope) *term {
	stays := func(e syntax.Expr, c scope) *term { return equal(t.expr(e, c.next()), t.expr(e, c)) }
	if len(t.hidden) == 0 {
		return stays(e, c)
	}
	// A hidden variable must not make the whole tuple unknown.
	f := yes
	for _, x := range t.components(e, c) {
		x.of.asserted = c.asserted
		if !t.setsHidden(x.expr, x.of.next()) {
			f = and(f, t.approximated(x.of, func() *term { return stays(x.expr, x.of) }))
		}
	}
	return f
}

// skipping adds the conditions of an expression, as far as it has a translation.
// If some may be missing, the proof assumes that the whole expression is well-defined.
func (d *definedness) skipping(e syntax.Expr, c scope, addConditions func()) {
	if !d.mayApproximate() {
		addConditions()
		return
	}
	begin := len(d.unchecked)
	construct := d.try(addConditions)
	if construct == nil && len(d.unchecked) > begin {
		// Only a translation finds an operand of the wrong type, as in Len(Rec(1)).
		construct = d.try(func() { d.expr(e, c) })
	}
	if construct != nil {
		// The assumption about the whole includes those about its parts.
		d.unchecked = append(d.unchecked[:begin], located(e, c))
	}
}

// located names an expression in an assumption.
func located(e syntax.Expr, c scope) string {
	return fmt.Sprintf("%s at %s:%d", shortText(e), part{expr: e, scope: c}.place(), e.Place().Start.Col)
}

// independently runs all checks, even if one ends at a construct without a
// translation. It then ends at the first such construct.
func (d *definedness) independently(checks []func()) {
	var first *untranslatable
	at, module := d.at, d.module
	for _, check := range checks {
		if construct := d.try(check); construct != nil && first == nil {
			first, at, module = construct, d.at, d.module
		}
	}
	if first != nil {
		d.at, d.module = at, module
		panic(first)
	}
}

// hide ends a translation that cannot represent the values of a variable. If only
// the initial predicate gives it a type, translateWith starts again without it.
func (t *translator) hide(o *semantic.Object, why refusal) {
	if slices.Contains(t.typedByInit, o) {
		t.toHide = o
	}
	panic(why)
}

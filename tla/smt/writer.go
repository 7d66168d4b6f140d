package smt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// writer adds what a specification says to a theory.
type writer struct {
	translator
	theory *Theory
	root   *semantic.Module
	deep   bool // disjunctions are divided through definitions too, and nested lists are one
}

// part is a part of a definition, with the name that the theory gives it.
type part struct {
	name   string
	module *semantic.Module
	expr   syntax.Expr
}

// declare declares the constants and variables, and translates the assumptions.
func (w *writer) declare() {
	for _, o := range w.root.Constants {
		w.theory.declare(o.Name, w.typeOf(o))
	}
	for _, o := range w.root.Variables {
		w.theory.variables = append(w.theory.variables, o.Name)
		w.theory.declare(o.Name, w.typeOf(o))
	}
	for _, o := range w.root.Assumptions {
		for _, p := range w.parts(`/\`, part{"ASSUME", o.Module, o.Body}) {
			name := fmt.Sprintf("ASSUME.%d", len(w.theory.assumptions)+1)
			w.theory.assumptions = append(w.theory.assumptions, w.refuseChoose(p, definition{name, p, w.formula(p, false)}))
		}
	}
}

// define translates definitions, and returns the names of their parts. If they
// are primed, they are about the state after a step.
func (w *writer) define(op string, primed bool, definitions []string) (names []string) {
	for _, name := range definitions {
		for _, p := range w.parts(op, w.whole(name)) {
			names = append(names, w.refuseChoose(p, w.add(p, primed)).name)
		}
	}
	return names
}

func (w *writer) refuseChoose(p part, d definition) definition {
	if d.formula.has((*term).bindsChosen) {
		w.refuseAt(p, "CHOOSE is translated only in the initial predicate and in actions")
	}
	return d
}

// premises translates the initial predicate or the next-state relation. No query
// asks to prove them. So they may allow more than in TLA+, and CHOOSE may name
// any element that fits. The solver is asked to prove that there is one.
func (w *writer) premises(op string, whole part, given []string) (names []string) {
	w.assignsNow, w.assignsNext = op == "", op != ""
	defer func() { w.assignsNow, w.assignsNext = false, false }()
	for _, p := range w.parts(op, whole) {
		d := w.add(p, false)
		names = append(names, d.name)
		if !d.formula.has((*term).bindsChosen) {
			continue
		}
		if !d.formula.holdsForSome(true) {
			w.refuseAt(p, "CHOOSE is not translated where a formula is negated")
		}
		w.lenient = true
		lenient := w.add(part{p.name + ".any", p.module, p.expr}, false)
		w.lenient = false
		w.theory.prove(d.name+" finds what it chooses", append([]string{lenient.name}, given...), d.name)
	}
	return names
}

// whole returns a definition that has no parameters.
func (w *writer) whole(name string) part {
	o := w.root.Lookup(name)
	if o == nil || o.Kind != semantic.Definition || o.Body == nil || len(o.Params) > 0 {
		refuse("module %s has no definition %s without parameters", w.root.Name, name)
	}
	return part{name, o.Module, o.Body}
}

// refuseAt ends the translation with an error at a part.
func (w *writer) refuseAt(p part, why string) {
	w.at, w.module = p.expr, p.module
	refuse("%s", why)
}

// add translates a part. If several have the same name, the later ones get a
// number. So do "step" and "goal", which name facts of obligations.
func (w *writer) add(p part, primed bool) definition {
	if primed {
		p.name += nextState
	}
	name := p.name
	taken := func(d definition) bool { return d.name == name }
	for n := 2; name == "step" || name == "goal" || slices.ContainsFunc(w.theory.definitions, taken); n++ {
		name = fmt.Sprintf("%s.%d", p.name, n)
	}
	d := definition{name, p, w.formula(p, primed)}
	w.theory.definitions = append(w.theory.definitions, d)
	return d
}

// parts divides a formula into its conjuncts (op is /\) or disjuncts (\/). A
// part has the name of the definition that it uses or, as in TLA+, that of the
// whole and its number: F!2.
func (w *writer) parts(op string, whole part) (all []part) {
	var items []syntax.Expr
	switch e := whole.expr.(type) {
	case *syntax.Paren:
		return w.parts(op, part{whole.name, whole.module, e.X})
	case *syntax.Junction:
		if e.Op == op {
			items = e.Items
		}
	case *syntax.Quantifier: // \E x : A \/ B is (\E x : A) \/ (\E x : B)
		if op != `\/` || e.Op != `\E` {
			break
		}
		for _, p := range w.parts(op, part{whole.name, whole.module, e.Body}) {
			some := *e
			some.Body = p.expr
			all = append(all, part{p.name, p.module, &some})
		}
		return all
	case *syntax.Apply:
		o := w.info.Uses[e].Object
		switch {
		case e.Name.Text == op:
			items = e.Args
		case o.Kind != semantic.Definition || o.Module == nil || o.Module.Standard:
		case strings.ContainsAny(o.Name, `\|#:()`): // an infix operator that is no symbol of SMT-LIB
		case (op == `/\` || op == `\/` && w.deep) && isAbbreviation(e, o):
			return w.parts(op, part{o.Name, o.Module, o.Body})
		default:
			return []part{{o.Name, whole.module, e}}
		}
	}
	if items == nil {
		return []part{whole}
	}
	if w.deep {
		items = flattened(op, items)
	}
	for i, item := range items {
		all = append(all, w.parts(op, part{fmt.Sprintf("%s!%d", whole.name, i+1), whole.module, item})...)
	}
	return all
}

// isAbbreviation reports whether e, a use of o, means the same as o's body.
func isAbbreviation(e *syntax.Apply, o *semantic.Object) bool {
	return o.Body != nil && len(o.Params) == 0 && len(e.Selectors) == 0 && o.Function == nil && !o.Recursive
}

// flattened replaces each item that is a op b with a and b.
func flattened(op string, items []syntax.Expr) (all []syntax.Expr) {
	for _, item := range items {
		if e, ok := item.(*syntax.Apply); ok && e.Name.Text == op {
			all = append(all, flattened(op, e.Args)...)
		} else {
			all = append(all, item)
		}
	}
	return all
}

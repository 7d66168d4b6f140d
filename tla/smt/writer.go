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
	// quantified says that the formula that is being divided is below an \E.
	quantified bool
}

// part is a part of a definition, with the name that the theory gives it.
type part struct {
	name string
	scope
	expr syntax.Expr
}

// is reports whether two parts are the same text with the same meaning.
func (p part) is(other part) bool { return p.expr == other.expr && p.names == other.names }

// declare declares a constant or variable.
func (w *writer) declare(o *semantic.Object) {
	if w.theory.declare(o.Name, w.typeOf(o)); o.Kind == semantic.Variable {
		w.theory.variables = append(w.theory.variables, o.Name)
	}
}

// assumptions returns the conjuncts of the ASSUMEs, numbered.
func (w *writer) assumptions() (all []part) {
	for _, o := range w.root.Assumptions {
		for _, p := range w.parts(`/\`, part{"ASSUME", scope{module: o.Module}, o.Body}) {
			p.name = fmt.Sprintf("ASSUME.%d", len(all)+1)
			all = append(all, p)
		}
	}
	return all
}

// define translates definitions, and returns the names of their parts. If they
// are primed, they are about the state after a step.
func (w *writer) define(op string, primed bool, definitions []string) (names []string) {
	for _, name := range definitions {
		for _, p := range w.parts(op, w.whole(name)) {
			names = append(names, w.add(p, primed).name)
		}
	}
	return names
}

// initial translates the conjuncts of the initial predicate.
func (w *writer) initial(conjuncts []part) (names []string) {
	w.assignsNow = true
	defer func() { w.assignsNow, w.before = false, nil }()
	for _, c := range conjuncts {
		begin := len(w.touched)
		names = append(names, w.add(w.parts("", c)[0], false).name)
		w.passed(begin)
	}
	return names
}

// actions translates the disjuncts of the next-state relation.
func (w *writer) actions(next part) (names []string) {
	w.assignsNext = true
	defer func() { w.assignsNext = false }()
	for _, p := range w.parts(`\/`, next) {
		names = append(names, w.add(p, false).name)
	}
	return names
}

// whole returns a definition that has no parameters.
func (w *writer) whole(name string) part {
	o := w.root.Lookup(name)
	if o == nil || o.Kind != semantic.Definition || isNative(o) || len(o.Params) > 0 {
		refuse("module %s has no definition %s without parameters", w.root.Name, name)
	}
	body, c, _ := w.call(o, nil, scope{module: w.root})
	return part{name, c, body}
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
		return w.parts(op, part{whole.name, whole.scope, e.X})
	case *syntax.Junction:
		if e.Op == op {
			items = e.Items
		}
	case *syntax.Quantifier: // \E x : A \/ B is (\E x : A) \/ (\E x : B)
		if op != `\/` || e.Op != `\E` {
			break
		}
		defer func(outer bool) { w.quantified = outer }(w.quantified)
		w.quantified = true
		for _, p := range w.parts(op, part{whole.name, whole.scope, e.Body}) {
			some := *e
			some.Body = p.expr
			all = append(all, part{p.name, p.scope, &some})
		}
		return all
	case *syntax.Apply:
		o := w.info.Uses[e].Object
		switch {
		case e.Name.Text == op:
			items = e.Args
		case o.Kind != semantic.Definition && o.Kind != semantic.Statement || o.Module == nil || o.Module.Standard:
		case strings.ContainsAny(o.Name, `\|#:()`): // an infix operator that is no symbol of SMT-LIB
		case (op == `/\` || op == `\/` && w.deep) && w.isAbbreviation(e, o):
			body, c, _ := w.unfold(e, whole.scope)
			return w.parts(op, part{o.Name, c, body})
		default:
			return []part{{o.Name, whole.scope, e}}
		}
	}
	if items == nil {
		return []part{whole}
	}
	if w.deep {
		items = flattened(op, items)
	}
	for i, item := range items {
		all = append(all, w.parts(op, part{fmt.Sprintf("%s!%d", whole.name, i+1), whole.scope, item})...)
	}
	return all
}

// isAbbreviation reports whether e, a use of o, means the same as o's body.
// Below a quantifier, whose sets are outside the instance, an instance's
// definition stays whole.
func (w *writer) isAbbreviation(e *syntax.Apply, o *semantic.Object) bool {
	return (o.Inner == nil || !w.quantified) && w.replaced[o] == nil && len(o.Params) == 0 && len(e.Selectors) == 0 && o.Function == nil && !o.Recursive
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

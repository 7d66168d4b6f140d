package smt

import (
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// inference finds the types of constants and variables in formulas such as
// x \in S and x \subseteq S. A type only chooses the sorts: the formula itself
// is assumed or proved like any other.
type inference struct {
	w *writer
	// typing has the formula that gives each name its type.
	typing map[*semantic.Object]part
	types  map[*semantic.Object]*valueType // nil while it is being inferred
}

// infer makes the writer take types from the assumptions and from these
// conjuncts of invariants. It returns the conjuncts that give types.
func infer(w *writer, invariants []part) (typing []part) {
	in := &inference{w, map[*semantic.Object]part{}, map[*semantic.Object]*valueType{}}
	var assumptions []part
	for _, o := range w.root.Assumptions {
		assumptions = append(assumptions, w.parts(`/\`, part{"ASSUME", o.Module, o.Body})...)
	}
	in.find(assumptions, semantic.Constant, `\in`, `\subseteq`)
	in.find(assumptions, semantic.Constant, `\notin`)
	w.typeOf = in.typeOf
	return in.find(invariants, semantic.Variable, `\in`, `\subseteq`)
}

func (in *inference) find(formulas []part, kind semantic.Kind, operators ...string) (found []part) {
	for _, p := range formulas {
		e, ok := p.expr.(*syntax.Apply)
		if !ok || !slices.Contains(operators, e.Name.Text) {
			continue
		}
		name, ok := e.Args[0].(*syntax.Apply)
		if !ok {
			continue
		}
		if o := in.w.info.Uses[name].Object; o.Kind == kind && in.typing[o].expr == nil {
			in.typing[o], found = p, append(found, p)
		}
	}
	return found
}

func (in *inference) typeOf(o *semantic.Object) *valueType {
	t, begun := in.types[o]
	p, typed := in.typing[o]
	switch {
	case t != nil:
		return t
	case begun:
		refuse("the type of %s depends on itself", o.Name)
	case !typed && o.Kind == semantic.Variable:
		refuse(`the variable %[1]s has no type: add an invariant, such as TypeOK, with a conjunct %[1]s \in S or %[1]s \subseteq S`, o.Name)
	case !typed:
		in.types[o] = setType(&valueType{kind: elements, name: o.Name})
		return in.types[o]
	}
	in.types[o] = nil
	e := p.expr.(*syntax.Apply)
	at, module := in.w.at, in.w.module
	in.w.at, in.w.module = e, p.module
	if t = setOf(in.w.expr(e.Args[1], scope{module: p.module})).of; e.Name.Text == `\subseteq` {
		t = setType(t)
	}
	if e.Name.Text == `\notin` && t != nil && t.kind != elements {
		refuse(`%[1]s has no type: \notin gives one only next to a CONSTANT set of model values; `+
			`use a string or a number instead, or ASSUME %[1]s \in S for a larger set S`, o.Name)
	}
	count := 0
	t = named(t, false, func(t *valueType) {
		if t.name = o.Name; count > 0 {
			t.name += "." + strconv.Itoa(count+1)
		}
		t.declared = o.Kind == semantic.Constant
		count++
	})
	t.check(t, false)
	in.w.at, in.w.module, in.types[o] = at, module, t
	return t
}

// named returns a type in which sets of sets have a sort for their elements. It
// calls name for each sort that has no name yet.
func named(t *valueType, key bool, name func(*valueType)) *valueType {
	switch {
	case t == nil:
		return nil
	case t.kind == numbers && t.root().name == "":
		name(t.root())
		return t
	case t.scalar():
		return t
	case t.kind == functions && !key && t.in == nil:
		refuse("a set of functions in a type must have one domain: write it as [S -> T]")
	case t.kind == sets && key && t.of != nil && t.of.kind <= numbers:
		sort := &valueType{kind: setElements, of: t.of}
		name(sort)
		named(t.of, true, name)
		return sort
	}
	c := *t
	c.of, c.from, c.to, c.parts = named(t.of, true, name), named(t.from, true, name), named(t.to, false, name), nil
	for _, part := range t.parts {
		c.parts = append(c.parts, named(part, key, name))
	}
	return &c
}

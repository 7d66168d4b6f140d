package smt

import (
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// inference finds the types of constants and variables in formulas such as
// x \in S and x \subseteq S. A type only chooses the sorts: the formula itself
// is assumed or proved like any other.
type inference struct {
	w     *writer
	model *tla.Model
	// typing has the formula that gives each name its type.
	typing map[*semantic.Object]typing
	types  map[*semantic.Object]*valueType // nil while it is being inferred
}

// typing says that a name is an element of a set, after SUBSET is applied to the
// set so many times.
type typing struct {
	source   part
	set      argument
	subsets  int
	excluded bool // the name is outside the set instead
	// initial says that the formula is of the initial predicate, and equals that
	// the name is the value of set instead of an element.
	initial, equals bool
}

// newInference makes the writer take types from the assumptions, from the
// conjuncts of invariants, or else from those of the initial predicate.
func newInference(w *writer, m *tla.Model, assumptions, invariants, init []part) *inference {
	in := &inference{w, m, map[*semantic.Object]typing{}, map[*semantic.Object]*valueType{}}
	in.find(assumptions, semantic.Constant, false)
	in.find(assumptions, semantic.Constant, true)
	in.find(invariants, semantic.Variable, false)
	for _, whole := range init {
		for _, p := range w.parts(`/\`, whole) {
			in.findInitial(p)
		}
	}
	w.typeOf = in.typeOf
	return in
}

func (in *inference) find(formulas []part, kind semantic.Kind, excluded bool) {
	for _, p := range formulas {
		// A formula that cannot be unfolded gives no type.
		_ = in.w.attempt(func() {
			o, t := in.typingIn(p)
			if _, known := in.typing[o]; o != nil && o.Kind == kind && t.excluded == excluded && !known {
				in.typing[o] = t
			}
		})
	}
}

// findInitial reads x = e and x \in S for a variable that has no type.
func (in *inference) findInitial(p part) {
	op, args := in.w.applied(p.expr)
	if op != "=" && op != `\in` {
		return
	}
	o, _ := in.w.declaration(args[0], p.scope)
	if _, known := in.typing[o]; o != nil && o.Kind == semantic.Variable && !known {
		in.typing[o] = typing{source: p, set: argument{args[1], p.scope}, initial: true, equals: op == "="}
		in.w.typedByInit = append(in.w.typedByInit, o)
	}
}

// initialType returns the type of a variable that has this type at first, or nil.
// No lemma says that the variable keeps it. So it may say only what the
// translation of each action enforces: the kind of value, and a constant domain.
func initialType(t *valueType) *valueType {
	if t == nil {
		return nil
	}
	c := *t
	switch t.kind {
	case enumerations:
		c.open = true
	case sets:
		if t.of == nil || slices.ContainsFunc(t.of.sorts(), func(s *valueType) bool { return s.kind == enumerations }) || t.of.kind == unions {
			return nil
		}
	case functions:
		if c.to = initialType(t.to); c.to == nil || t.sequence || t.in == nil || some(t.from, t.in).has((*term).isVariable) {
			return nil
		}
	case records, unions:
		c.parts = nil
		for _, part := range t.parts {
			c.parts = append(c.parts, initialType(part))
		}
		if c.parts == nil || slices.Contains(c.parts, nil) {
			return nil
		}
	default:
		return t
	}
	return &c
}

// wholeTypeOf is typeOf with the domains and values of functions.
func wholeTypeOf(x value) *valueType {
	t := typeOf(x)
	if boxOf(x) != nil {
		return t.of
	}
	switch x := x.(type) {
	case function:
		t.in, t.sequence = x.domain, false
		if args := instances("x", x.from); len(args) > 0 && x.at != nil {
			t.to = wholeTypeOf(x.at(args[0].value))
		}
	case record:
		for i, field := range x.fields {
			t.parts[i] = wholeTypeOf(field)
		}
	}
	return t
}

// typingIn returns the name to which a formula gives a type, or nil. Besides the
// usual forms it reads \A Q \in Quorum : Q \subseteq S.
func (in *inference) typingIn(p part) (*semantic.Object, typing) {
	w, t, e := in.w, typing{source: p}, p.expr
	q, forAll := e.(*syntax.Quantifier)
	if forAll = forAll && q.Op == `\A` && len(q.Bounds) == 1 && len(q.Bounds[0].Names) == 1 && q.Bounds[0].Set != nil; forAll {
		e = withoutParentheses(q.Body)
		if op, conjuncts := w.applied(e); op == `/\` && in.hasTuples(q.Bounds[0].Set, p.scope) {
			e = withoutParentheses(conjuncts[0])
		}
	}
	op, args := w.applied(e)
	if op != `\in` && op != `\subseteq` && op != `\notin` {
		return nil, t
	}
	name := args[0]
	if t.set, t.excluded = (argument{args[1], p.scope}), op == `\notin`; op == `\subseteq` {
		t.subsets++
	}
	if forAll {
		member := w.info.Bounds[&q.Bounds[0].Names[0]]
		if use, ok := name.(*syntax.Apply); !ok || w.info.Uses[use].Object != member || t.excluded || w.uses(args[1], member) {
			return nil, t
		}
		name, t.subsets = q.Bounds[0].Set, t.subsets+1
	}
	o, _ := w.declaration(name, p.scope)
	if forAll && (o == nil || o.Kind != semantic.Constant) {
		return nil, t
	}
	return o, t
}

// hasTuples reports whether an expression is a constant whose elements are tuples
// or records in the model. Only an ASSUME can give it a type that has their fields.
func (in *inference) hasTuples(e syntax.Expr, c scope) bool {
	o, _ := in.w.declaration(e, c)
	if o == nil || o.Kind != semantic.Constant {
		return false
	}
	u := untyped{value: modelValue(in.model, o)}
	return u.sample().IsFunction()
}

// isModelValueOutside reports whether a constant is a model value whose only typing
// says that it is outside a set of other things, as in None \notin Nat.
func (in *inference) isModelValueOutside(o *semantic.Object) (is bool) {
	if p := in.typing[o]; p.excluded && modelValue(in.model, o).Kind() == datum.KindModel {
		_ = in.w.attempt(func() { // a use of the constant repeats the error
			t := in.typeFrom(o, p)
			is = t != nil && (t.kind == numbers || t.kind >= records)
		})
	}
	return is
}

// uses reports whether the text of an expression has a name.
func (t *translator) uses(e syntax.Expr, o *semantic.Object) (found bool) {
	syntax.Inspect(e, func(n syntax.Node) bool {
		use, ok := n.(*syntax.Apply)
		found = found || ok && t.info.Uses[use].Object == o
		return !found
	})
	return found
}

// isTyping reports whether a formula gives a name its type.
func (in *inference) isTyping(p part) bool {
	for _, t := range in.typing {
		if t.source.is(p) && !t.initial {
			return true
		}
	}
	return false
}

func (in *inference) typeOf(o *semantic.Object) *valueType {
	t, begun := in.types[o]
	p, typed := in.typing[o]
	switch {
	case t != nil:
		return t
	case begun:
		refuse("the type of %s depends on itself", o.Name)
	case !typed && o.Kind == semantic.Constant:
		refuse(`the constant %[1]s has no type: add ASSUME %[1]s \in S, for a set of functions or records S`, o.Name)
	case !typed:
		refuseUntyped(o)
	}
	in.types[o] = nil
	defer func() {
		if in.types[o] == nil { // a refusal, which another use of the name repeats
			delete(in.types, o)
		}
	}()
	at, module := in.w.at, in.w.module
	in.w.at, in.w.module = p.source.expr, p.source.module
	construct := in.w.try(func() { t = in.typeFrom(o, p) })
	if construct != nil && p.initial {
		panic(construct) // the variable is hidden
	}
	if construct != nil {
		panic(construct.why)
	}
	if p.excluded && t != nil && t.kind != elements {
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

func (in *inference) typeFrom(o *semantic.Object, p typing) (t *valueType) {
	if x := in.w.expr(p.set.expr, p.set.of); p.equals {
		t = wholeTypeOf(x)
	} else {
		t = setOf(x).of
	}
	for range p.subsets {
		t = setType(t)
	}
	if !p.initial {
		return t
	}
	if t = initialType(t); t == nil {
		refuseUntyped(o)
	}
	return t
}

func refuseUntyped(o *semantic.Object) {
	refuseConstruct(o.Name, `the variable %[1]s has no type: add an invariant, such as TypeOK, with a conjunct %[1]s \in S or %[1]s \subseteq S`, o.Name)
}

// named returns a type in which the sets and sequences in keys have a sort. It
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
	case t.kind == functions && !key && t.in == nil && !t.sequence:
		refuse("a set of functions in a type must have one domain: write it as [S -> T]")
	case t.kind == sets && key && t.of != nil && t.of.kind <= numbers:
		sort := &valueType{kind: setElements, of: t.of}
		name(sort)
		named(t.of, true, name)
		return sort
	case key && (t.kind == sets || t.sequence):
		return boxType(named(t, false, func(inner *valueType) {
			// Sets keep no name, so that equal contents have equal types.
			if inner.kind == numbers {
				name(inner)
			}
		}))
	}
	c := *t
	c.of, c.from, c.to, c.parts = named(t.of, true, name), named(t.from, true, name), named(t.to, false, name), nil
	for _, part := range t.parts {
		c.parts = append(c.parts, named(part, key, name))
	}
	return &c
}

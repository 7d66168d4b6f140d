package smt

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla/syntax"
)

// choose translates CHOOSE. That an element fits is a separate obligation.
func (t *translator) choose(e *syntax.Choose, c scope) value {
	if e.Bound.Set == nil {
		if excluded := t.excluded(e); excluded != nil {
			return t.outsider(e, setOf(t.expr(excluded, c)))
		}
	}
	from := t.from(e.Bound, c)
	all := instances(e.Bound.Names[0].Text, from.of)
	if len(all) != 1 || len(all[0].bound) == 0 {
		refuse("CHOOSE is not translated for Booleans, strings and the empty set")
	}
	x := all[0]
	fits := t.fits(e, from, x.value, c)
	if fits == no {
		refuse("no element fits this CHOOSE")
	}
	return substituted(x.value, func(s *symbol) *term {
		return &term{op: chooseOp, bound: x.bound, args: []*term{fits}, sort: s.sort, index: slices.Index(x.bound, s), shape: shapeOf(x.value)}
	})
}

// shapeOf returns what the bound names of an instance do not say: the fields of
// its records, and its strings. CHOOSE may differ where these do.
func shapeOf(x value) (shape string) {
	switch x := x.(type) {
	case scalar:
		if x.term.is(literal) {
			return "=" + escaped(x.term.symbol.name)
		}
	case record:
		for i, label := range x.labels {
			shape += "<" + label + shapeOf(x.fields[i]) + ">"
		}
	}
	return shape
}

// fits says that a CHOOSE may name x.
func (t *translator) fits(e *syntax.Choose, from set, x value, c scope) *term {
	return guarded(and, from.has(x), func() *term { return t.truth(e.Body, t.bind(e.Bound, 0, x, c)) })
}

// substituted returns the value of an instance with terms for its bound names.
func substituted(x value, replace func(*symbol) *term) value {
	if b := boxOf(x); b != nil {
		return element(b.sort, replace(b.term.symbol))
	}
	switch x := x.(type) {
	case scalar:
		if x.term.is(variable) {
			x.term = replace(x.term.symbol)
		}
		return x
	case set:
		return element(x.sort, replace(x.term.symbol))
	case record:
		x.fields = slices.Clone(x.fields)
		for i, field := range x.fields {
			x.fields[i] = substituted(field, replace)
		}
		return x
	}
	return x
}

// excluded returns S if e is CHOOSE x : x \notin S, or nil.
func (t *translator) excluded(e *syntax.Choose) syntax.Expr {
	name, args := t.applied(e.Body)
	if name != `\notin` || e.Bound.Tuple {
		return nil
	}
	bound := t.info.Bounds[&e.Bound.Names[0]]
	if use, ok := args[0].(*syntax.Apply); !ok || t.info.Uses[use].Object != bound || t.uses(args[1], bound) {
		return nil
	}
	return args[1]
}

// outsider is a constant that is not in a set. TLA+ has one for each set, but a
// model gives each definition a value of its own. So two may or may not differ.
type outsider struct {
	source *syntax.Choose
	value  scalar
	// set identifies the set, and fact says that the value is not in it.
	set, fact *term
}

func (t *translator) outsider(e *syntax.Choose, s set) value {
	if s.of == nil || s.of.kind != elements && s.of.kind != numbers && s.of.kind < records {
		refuse(`CHOOSE x : x \notin S is translated only for a set S of model values, numbers or records`)
	}
	// No simplification may drop a name on which the set depends.
	whole := connect("")
	for _, x := range instances("x", s.of) {
		whole.args = append(whole.args, &term{op: "exists", bound: x.bound, args: []*term{s.has(x.value)}})
	}
	if len(free(whole)) > 0 || whole.has((*term).isVariable) {
		refuse(`CHOOSE x : x \notin S is translated only for a constant set S`)
	}
	for _, o := range t.outsiders {
		if o.source == e && identical(o.set, whole) {
			return o.value
		}
	}
	name := fmt.Sprintf("outsider.%d", len(t.outsiders)+1)
	sort := &valueType{kind: elements, name: name, inferred: true, modelValues: true}
	if i := slices.IndexFunc(s.of.shapes(), func(t *valueType) bool { return t.kind == elements }); i >= 0 {
		sort = s.of.shapes()[i]
	}
	x := scalar{of: sort, term: (&symbol{role: parameter, name: name, sort: sort}).of()}
	t.outsiders = append(t.outsiders, outsider{e, x, whole, not(s.has(x))})
	return x
}

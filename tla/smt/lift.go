package smt

import (
	"fmt"
	"slices"
	"strconv"
)

// lift returns formulas of first order that have a model if the facts have one.
// It replaces each description with a new function of the names that are free
// in it, and returns the axioms about these functions.
func lift(facts []definition) (axioms, first []definition) {
	l := &lifter{functions: map[string][]*symbol{}}
	first = withoutSizes(facts)
	for i, d := range first {
		first[i].formula = d.formula.transform(l.replace)
	}
	for _, sort := range l.sorts {
		l.axioms = append(l.axioms, definition{name: sort.sort() + ".extensional", formula: extensional(sort)})
	}
	return l.axioms, first
}

type lifter struct {
	// functions has a function for each bound name of a CHOOSE, or one for a set,
	// by the text of the description.
	functions map[string][]*symbol
	axioms    []definition
	sorts     []*valueType // of the sets
}

// replace replaces a description whose body has no other one.
func (l *lifter) replace(x *term) *term {
	if !x.isDescription() {
		return x
	}
	if s := x.args[0]; x.op == setOp && s.is(builtin) && s.symbol.name == hasOp && s.symbol.args[0].sort() == x.sort.sort() &&
		s.args[1].symbol == x.bound[0] && !slices.Contains(free(s.args[0]), x.bound[0]) {
		return s.args[0]
	}
	// Equal descriptions must become equal terms, whether the names in them are
	// bound or stand for witnesses. For sets, extensionality sees to that.
	inputs := free(x)
	x.each(func(y *term) {
		if x.op == chooseOp && y.is(parameter) && !slices.Contains(inputs, y.symbol) {
			inputs = append(inputs, y.symbol)
		}
	})
	inputs = inOrderOfUse(inputs, x)
	var bound []*symbol
	for _, s := range inputs {
		bound = append(bound, &symbol{role: variable, name: "y", sort: s.sort})
	}
	general := x.with(inputs, termsOf(bound))
	general.index = 0
	text := (&term{op: "forall", bound: bound, args: []*term{anonymous(general)}}).String()
	if x.op == setOp {
		text += x.sort.sort()
	}
	if l.functions[text] == nil {
		l.functions[text] = l.define(general, bound)
	}
	return l.functions[text][x.index].of(termsOf(inputs)...)
}

// define makes the functions for a description with these free names.
func (l *lifter) define(x *term, inputs []*symbol) (functions []*symbol) {
	name := x.op + "." + strconv.Itoa(len(l.functions)+1)
	var sorts []*valueType
	for _, s := range inputs {
		sorts = append(sorts, s.sort)
	}
	var values []*term
	for i, b := range x.bound {
		f := &symbol{role: lifted, name: fmt.Sprintf("%s.%d", name, i+1), args: sorts, sort: b.sort}
		if x.op == setOp {
			f.sort = x.sort
		}
		functions, values = append(functions, f), append(values, f.of(termsOf(inputs)...))
	}
	var axiom *term
	if body := x.args[0]; x.op == setOp {
		has := element(x.sort, values[0]).(set).has(element(x.sort.of, x.bound[0].of()))
		axiom = quantified("forall", x.bound, same(has, body))
		if !slices.ContainsFunc(l.sorts, func(t *valueType) bool { return t.sort() == x.sort.sort() }) {
			l.sorts = append(l.sorts, x.sort)
		}
	} else if x.op == boxOp {
		axiom = body.with(x.bound, values)
	} else {
		axiom = and(quantified("forall", x.bound, implies(body, body.with(x.bound, values))), extrema(x))
	}
	l.axioms = append(l.axioms, definition{name: name, formula: quantified("forall", inputs, axiom)})
	return functions
}

// extrema says that a set of integers that is not empty has a greatest element if
// it has an upper bound, and likewise a least one. No axiom of first order says
// so of all sets. This one is about S in CHOOSE x \in S : \A y \in S : y <= x.
func extrema(choice *term) *term {
	conjuncts := choice.args[0].conjuncts()
	last := conjuncts[len(conjuncts)-1]
	if len(choice.bound) > 1 || choice.sort.kind != numbers || last.op != "forall" {
		return yes
	}
	s := set{of: choice.sort, contains: func(x value) *term {
		return and(conjuncts[:len(conjuncts)-1]...).with(choice.bound, []*term{termOf(x, choice.sort)})
	}}
	f := yes
	for _, upper := range []bool{true, false} {
		f = and(f, implies(and(overlap(s, s), s.boundedBy(upper, false)), s.boundedBy(upper, true)))
	}
	return f
}

// anonymous returns x with the same name for all that it binds.
func anonymous(x *term) *term {
	x = x.with(nil, nil) // makes the bound names anew
	x.each(func(y *term) {
		for _, b := range y.bound {
			b.name = "x"
		}
	})
	return x
}

// extensional says that sets with the same elements are the same.
func extensional(sort *valueType) *term {
	return all(sort, func(x value) *term {
		return all(sort, func(y value) *term {
			return implies(equal(set{of: sort.of, contains: x.(set).has}, y), equal(x, y))
		})
	})
}

// free returns the bound names that occur in x, but that x does not bind.
func free(x *term) (all []*symbol) {
	if x.is(variable) {
		return []*symbol{x.symbol}
	}
	for _, arg := range x.args {
		for _, s := range free(arg) {
			if !slices.Contains(all, s) && !slices.Contains(x.bound, s) {
				all = append(all, s)
			}
		}
	}
	return all
}

// inOrderOfUse sorts symbols by their first occurrence in x.
func inOrderOfUse(symbols []*symbol, x *term) (sorted []*symbol) {
	x.each(func(y *term) {
		if slices.Contains(symbols, y.symbol) && !slices.Contains(sorted, y.symbol) {
			sorted = append(sorted, y.symbol)
		}
	})
	return sorted
}

func termsOf(symbols []*symbol) (all []*term) {
	for _, s := range symbols {
		all = append(all, s.of())
	}
	return all
}

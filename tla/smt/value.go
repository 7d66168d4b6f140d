package smt

import (
	"fmt"
	"slices"
	"strconv"
)

// value is what a TLA+ expression means: a *term if it is a formula, or a
// scalar, set, function, record or mixed.
//
// Sets and functions are not terms. They are what formulas ask of them: whether
// something is an element, and the value for an argument. So set operations,
// EXCEPT and functions that are given by a rule leave no trace in the result.
type value any

type (
	// scalar is an element of a sort plus an offset. A literal number has only
	// the offset.
	scalar struct {
		of     *valueType
		term   *term
		offset int
		union  *valueType // see unionOf
	}
	set struct {
		of *valueType // nil if the text does not tell
		// contains is has for a value that is not mixed.
		contains func(value) *term
		// sort and term are nil unless the set is an element of a sort.
		sort *valueType
		term *term
		// some says that an element fits. It is nil unless the text lists the
		// elements, which may then be of any type.
		some func(fits func(value) *term) *term
		// low and high are nil unless the set is low..high.
		low, high *scalar
		// samples is every for a set that is made of others. It may be nil.
		samples func(hasShape func(value) *term) *term
		box     *box // nil unless the set is read from one
	}
	function struct {
		from *valueType
		in   func(value) *term // whether an argument is in the domain; nil if the type says it
		at   func(value) value
		// length is nil unless the function is a sequence. An empty tuple has no at.
		length *scalar
		// domain is in, or what the type says. It is nil for a type given in Go.
		domain func(value) *term
		stored bool       // it may be a constant or variable, whose domain only its type says
		unset  bool       // see place.unset
		to     *valueType // of the values, if it is unset
		box    *box       // nil unless the function is read from one
	}
	// record is a record with sorted labels, or a tuple with the labels 1, 2, ...
	record struct {
		labels []string
		fields []value
		union  *valueType // see unionOf
	}
)

// refusal is the value of the panic that ends a translation.
type refusal string

func refuse(format string, args ...any) { panic(refusal(fmt.Sprintf(format, args...))) }

func kindOf(x value) string {
	switch x.(type) {
	case *term:
		return "a formula"
	case scalar:
		return "a number or an element"
	case set:
		return "a set"
	case function:
		return "a function"
	case mixed:
		return "a value of several kinds"
	}
	return "a tuple or record"
}

func as[T value](x value, want string) T {
	is, ok := x.(T)
	if !ok {
		refuse("found %s, expected %s", kindOf(x), want)
	}
	return is
}

func formula(x value) *term   { return as[*term](x, "a formula") }
func setOf(x value) set       { return as[set](x, "a set") }
func numberOf(x value) scalar { return as[scalar](x, "a number or an element") }

func tuple(fields ...value) record {
	r := record{fields: fields}
	for i := range fields {
		r.labels = append(r.labels, strconv.Itoa(i+1))
	}
	return r
}

func isTuple(labels []string) bool { return len(labels) == 0 || labels[0] == "1" }

// labelOf returns the label that a literal names.
func labelOf(label value) string {
	x := numberOf(label)
	if x.term == nil {
		return strconv.Itoa(x.offset)
	}
	if !x.term.is(literal) || x.offset != 0 {
		refuse("found a computed index of a tuple or record, expected a literal")
	}
	return x.term.symbol.name
}

// index returns the position of the field that a literal names.
func (r record) index(label value) int {
	x, name := numberOf(label), labelOf(label)
	i := slices.Index(r.labels, name)
	if i < 0 || isTuple(r.labels) && x.term != nil && x.of.kind != numbers {
		refuse("%v has no field %s", typeOf(r), name)
	}
	return i
}

// typeOf returns the type of a value, as far as it is known. It lacks the type
// of a function's values.
func typeOf(x value) *valueType {
	if b := boxOf(x); b != nil {
		return b.sort
	}
	switch x := x.(type) {
	case mixed:
		var t *valueType
		for _, a := range x {
			t = join(t, typeOf(a.value))
		}
		return t
	case *term:
		return boolean
	case scalar:
		return x.of
	case set:
		if x.sort != nil {
			return x.sort
		}
		return setType(x.of)
	case record:
		t := &valueType{kind: records, labels: x.labels}
		for _, field := range x.fields {
			t.parts = append(t.parts, typeOf(field))
		}
		return t
	}
	t := functionType(x.(function).from, nil)
	t.sequence = x.(function).length != nil
	return t
}

// isOf reports whether the set is an element of a type's sort.
func (s set) isOf(t *valueType) bool {
	if s.sort == nil || t == nil || t.kind != setElements || s.sort.name != t.name {
		return false
	}
	// Sorts without a name are the same only if their elements share a sort.
	both := join(s.of, t.of)
	return both != nil && both.kind != unions
}

// termOf returns the term of an element of a sort.
func termOf(x value, of *valueType) *term {
	if s, ok := x.(set); ok && of.kind == setElements {
		return s.as(of)
	}
	if of.kind == boxes {
		return packed(x, of)
	}
	s := numberOf(x)
	if join(s.of, of).kind == unions {
		refuseMixture(s.of, of)
	}
	switch {
	case of.kind == numbers:
		return s.number(of)
	case of.kind == elements && s.of.kind == enumerations:
		return s.among(of)
	}
	return s.term
}

// as returns the set as an element of a sort.
func (s set) as(sort *valueType) *term {
	if s.isOf(sort) {
		return s.term
	}
	join(setType(s.of), sort)
	x := &symbol{role: variable, name: "x", sort: sort.of}
	return &term{op: setOp, sort: sort, bound: []*symbol{x}, args: []*term{s.has(element(sort.of, x.of()))}}
}

// among returns a string as an element of a sort of model values, as "none" is
// in Node \cup {"none"}.
func (s scalar) among(sort *valueType) (x *term) {
	if s.of.open {
		refuse("found an element of %v, expected one of %v", sort, s.of)
	}
	for _, label := range s.of.labels {
		y := (&symbol{role: literal, name: label, sort: sort}).of()
		if x == nil {
			x = y
		}
		x = choose(same(s.term, text(label).term), y, x)
	}
	return x
}

// isVariable reports whether x applies a variable of the specification.
func (x *term) isVariable() bool { return x.is(declared) && x.symbol.place.variable }

// primed reports whether x applies a variable of the next state.
func (x *term) primed() bool { return x.is(declared) && x.symbol.place.primed }

// equal says that two values are equal. Sets are if they have the same
// elements, and functions if they have the same values.
func equal(x, y value) *term {
	switch a, b := boxOf(x), boxOf(y); {
	case isMixed(x) || isMixed(y):
		return equalMixed(x, y)
	case apart(outline(x), outline(y)):
		return no
	case a != nil && b != nil:
		return same(a.term, packed(y, a.sort))
	}
	switch x, y := alike(x, y); x := x.(type) {
	case *term:
		return same(x, formula(y))
	case scalar:
		y := numberOf(y)
		of := join(x.of, y.of)
		if of.kind == numbers {
			return equalNumbers(x, y)
		}
		return same(termOf(x, of), termOf(y, of))
	case set:
		y := setOf(y)
		if x.isOf(y.sort) {
			return same(x.term, y.term)
		}
		return all(join(x.of, y.of), func(e value) *term { return same(x.has(e), y.has(e)) })
	case function:
		return equalFunctions(x, as[function](y, "a function"))
	}
	a, b := x.(record), as[record](y, "a tuple or record")
	parts := []*term{truth(slices.Equal(a.labels, b.labels))}
	for i := 0; i < len(a.fields) && parts[i] != no; i++ {
		parts = append(parts, equal(a.fields[i], b.fields[i]))
	}
	return and(parts...)
}

// equalFunctions compares the values in the domain. An assignment copies the
// values outside the domain too, which makes it an equation for the symbol. That
// is sound because no well-defined formula reads them, and as long as it is the
// only equation for them: see place.unset, function.takesPadding and isKey.
func equalFunctions(x, y function) *term {
	if x.length != nil && y.length != nil {
		return equalSequences(x, y)
	}
	if x.unset && x.length != nil {
		refuse("a sequence gets a function whose domain is not written as 1..n")
	}
	domain := commonDomain(x, y)
	return all(join(x.from, y.from), func(e value) *term {
		within := and(x.defined(e), y.defined(e))
		if (within == yes || x.stored && y.stored) && domain != nil && !x.unset && !y.unset {
			within = domain(e)
		}
		f := yes
		if x.at != nil && y.at != nil {
			f = guarded(implication, within, func() *term {
				a, b := x.at(e), y.at(e)
				if !x.unset {
					return equal(a, b)
				}
				// The type of y may have arguments for which x has no symbol of its own.
				if own := isKey(e, x.from); own != yes || !x.takesPadding(b) {
					return implies(and(own, inDomain(x, e)), equal(a, b))
				}
				return equal(a, b)
			})
		}
		if domain == nil && x.in != nil && y.in != nil {
			f = and(same(x.in(e), y.in(e)), f)
		}
		return f
	})
}

// takesPadding reports whether an assignment to f may copy a value outside the
// domain. No invariant says that such a value fits, so its text must.
func (f function) takesPadding(x value) bool {
	return f.unset && fits(f.to, x, false) == yes
}

// commonDomain returns the domain of two functions, if it is known to be the same.
// Formulas do not say which domain a variable has, so for stored functions it
// must be: then each of them keeps the domain of its type.
func commonDomain(x, y function) func(value) *term {
	if x.domain == nil || y.domain == nil {
		return nil
	}
	for _, e := range instances("x", join(x.from, y.from)) {
		if !identical(x.domain(e.value), y.domain(e.value)) {
			if !x.stored && !y.stored {
				return nil
			}
			refuse("functions must have the same domain, written in the same way, as their type and as each other: " +
				"use one set of constants, and a value such as None where a function is not defined")
		}
	}
	return x.domain
}

func subset(x, y set) *term {
	return all(join(x.of, y.of), func(e value) *term { return implies(x.has(e), y.has(e)) })
}

// instance is a value with new bound names. The instances of a type cover all
// its values: there is one for each Boolean, string and shape of record.
type instance struct {
	bound []*symbol
	value value
}

func instances(name string, of *valueType) (all []instance) {
	if of != nil && (of.kind == sets && of.of != nil || of.sequence && of.to != nil) {
		of = named(of, true, func(*valueType) {})
	}
	switch {
	case of == nil: // only empty sets have no type
		return nil
	case of.kind == booleans:
		return []instance{{value: yes}, {value: no}}
	case of.kind == enumerations:
		for _, label := range of.labels {
			all = append(all, instance{value: text(label)})
		}
		if of.open {
			all = append(all, boundInstance(name, of))
		}
		return all
	case of.scalar():
		return []instance{boundInstance(name, of)}
	case of.kind == unions:
		for _, part := range of.parts {
			for _, x := range instances(name, part) {
				all = append(all, instance{x.bound, instanceOf(of, x.value)})
			}
		}
		return all
	case of.kind != records:
		refuse("%s would be any of %v: formulas can quantify over scalars, records, sets and sequences", name, of)
	}
	var fields [][]instance
	for _, part := range of.parts {
		fields = append(fields, instances(name, part))
	}
	for _, chosen := range product(fields) {
		var bound []*symbol
		r := record{labels: of.labels}
		for _, field := range chosen {
			bound = append(bound, field.bound...)
			r.fields = append(r.fields, field.value)
		}
		all = append(all, instance{bound, r})
	}
	return all
}

// boundInstance returns the instance that is any element of a sort.
func boundInstance(name string, sort *valueType) instance {
	s := &symbol{role: variable, name: name, sort: sort}
	return instance{[]*symbol{s}, element(sort, s.of())}
}

// all says that something is true of all values of a type.
func all(of *valueType, body func(value) *term) *term {
	var cases []*term
	for _, x := range instances("x", of) {
		cases = append(cases, quantified("forall", x.bound, body(x.value)))
	}
	return and(cases...)
}

// some says that something is true of a value of a type.
func some(of *valueType, body func(value) *term) *term {
	return not(all(of, func(x value) *term { return not(body(x)) }))
}

// defined says that an argument is in the domain, as far as it is known.
func (f function) defined(x value) *term {
	if f.in == nil {
		return yes
	}
	return f.in(x)
}

// pick is x if the condition holds, and otherwise y.
func pick(condition *term, x, y value) value {
	if isMixed(x) || isMixed(y) || apart(outline(x), outline(y)) {
		return pickMixed(condition, x, y)
	}
	switch x, y := alike(x, y); x := x.(type) {
	case *term:
		return choose(condition, x, formula(y))
	case scalar:
		of := join(x.of, numberOf(y).of)
		return scalar{of: of, term: choose(condition, termOf(x, of), termOf(y, of))}
	case set:
		y := setOf(y)
		if x.isOf(y.sort) {
			return element(x.sort, choose(condition, x.term, y.term))
		}
		return set{
			of:       join(x.of, y.of),
			contains: func(e value) *term { return choose(condition, x.has(e), y.has(e)) },
			samples:  func(hasShape func(value) *term) *term { return choose(condition, x.every(hasShape), y.every(hasShape)) },
		}
	case function:
		y := as[function](y, "a function")
		if x.length != nil && y.length != nil {
			return pickSequence(condition, x, y)
		}
		f := function{from: join(x.from, y.from), at: either(func(value) *term { return condition }, x.at, y.at)}
		if x.in != nil || y.in != nil {
			f.in = func(e value) *term { return choose(condition, x.defined(e), y.defined(e)) }
		}
		if f.domain, f.stored = commonDomain(x, y), x.stored || y.stored; f.domain == nil && !f.stored {
			f.domain = f.in
		}
		return f
	}
	a, b := x.(record), as[record](y, "a tuple or record")
	if len(a.labels) != len(b.labels) && isTuple(a.labels) && isTuple(b.labels) {
		return pickSequence(condition, sequenceOf(a), sequenceOf(b))
	}
	if !slices.Equal(a.labels, b.labels) {
		return pickMixed(condition, a, b)
	}
	r := record{labels: a.labels}
	for i := range a.fields {
		r.fields = append(r.fields, pick(condition, a.fields[i], b.fields[i]))
	}
	return r
}

// lookUp returns f[x].
func lookUp(f, x value) value {
	if hasAlternatives(f, x) {
		v, _ := field(f, x)
		return v
	}
	f = indexed(f, x)
	if r, ok := f.(record); ok {
		return r.fields[r.index(x)]
	}
	g := as[function](f, "a function")
	if g.at == nil {
		refuse("the empty sequence has no elements")
	}
	if g.from != nil && g.from.kind == numbers {
		x, _ = asNumber(x) // the condition of the domain covers the rest
	}
	return g.at(x)
}

// updated returns [f EXCEPT !path = change(@)].
func updated(f value, path []value, change func(value) value) value {
	if len(path) == 0 {
		return change(f)
	}
	if hasAlternatives(f, path[0]) {
		return updatedAlternatives(f, path, change)
	}
	f = indexed(f, path[0])
	if r, ok := f.(record); ok {
		return r.updated(path, change)
	}
	v := updated(lookUp(f, path[0]), path[1:], change)
	before, after := f.(function), f.(function)
	after.unset, after.box = false, nil
	after.at = func(x value) value { return pick(equal(x, path[0]), v, before.at(x)) }
	return after
}

func (r record) updated(path []value, change func(value) value) record {
	i := r.index(path[0])
	r.fields = slices.Clone(r.fields)
	r.fields[i] = updated(r.fields[i], path[1:], change)
	return r
}

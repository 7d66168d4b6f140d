package smt

import "slices"

// The symbols of a variable can stand only for values of its type's shape: those
// of a pair have no third element. A formula that gives the variable any other
// value is false, and the step would be lost. So each assignment has the condition
// that its value fits, which is an obligation unless the text shows it.

// fits says that the symbols of a type can stand for a value. A key is the element
// of a set or the argument of a function. Its strings are parts of the names of
// symbols, so only there must a string be one of the type's.
func fits(t *valueType, x value, key bool) *term {
	if t == nil { // the type of no value
		return no
	}
	if m, ok := x.(mixed); ok {
		f := yes
		for _, a := range m {
			f = and(f, implies(a.when, fits(t, a.value, key)))
		}
		return f
	}
	switch t.kind {
	case booleans:
		_, ok := x.(*term)
		return truth(ok)
	case elements, numbers, enumerations:
		s, ok := x.(scalar)
		if !ok {
			return no
		}
		return scalarFits(t, s, key)
	case sets, setElements:
		s, ok := x.(set)
		if !ok {
			return no
		}
		return elementsFit(t.of, s, true)
	case boxes:
		return fits(t.of, x, false)
	case functions:
		return functionFits(t, x)
	case records:
		return recordFits(t, x, key)
	}
	f := no
	for _, part := range t.parts {
		f = or(f, fits(part, x, key))
	}
	return f
}

func scalarFits(t *valueType, x scalar, key bool) *term {
	if t.covers(x.of, key) {
		return yes
	}
	if t.kind != enumerations || x.of.kind != enumerations {
		return no
	}
	f := no
	for _, label := range t.labels {
		f = or(f, same(x.term, text(label).term))
	}
	return f
}

// functionFits leaves the domain of a function that is no sequence to commonDomain.
func functionFits(t *valueType, x value) *term {
	if r, ok := x.(record); ok && isTuple(r.labels) {
		f := yes
		for _, field := range r.fields {
			f = and(f, fits(t.to, field, false))
		}
		return f
	}
	g, ok := x.(function)
	if !ok {
		return no
	}
	f := yes
	if t.sequence && g.length == nil {
		f = some(t.from, func(n value) *term { return g.hasLength(numberOf(n)) })
	}
	if g.at == nil {
		return f
	}
	return and(f, all(g.from, func(arg value) *term {
		return guarded(implication, inDomain(g, arg), func() *term { return fits(t.to, g.at(arg), false) })
	}))
}

func recordFits(t *valueType, x value, key bool) *term {
	if g, ok := x.(function); ok && isTuple(t.labels) {
		f := g.hasLength(numeric(len(t.parts)))
		for i := 0; i < len(t.parts) && f != no && g.at != nil; i++ {
			f = and(f, fits(t.parts[i], g.at(numeric(i+1)), key))
		}
		return f
	}
	r, ok := x.(record)
	if !ok || !slices.Equal(r.labels, t.labels) {
		return no
	}
	f := yes
	for i, field := range r.fields {
		f = and(f, fits(t.parts[i], field, key))
	}
	return f
}

// hasLength says that the domain of a function is 1..n.
func (f function) hasLength(n scalar) *term {
	switch {
	case f.length != nil:
		return equal(*f.length, n)
	case f.domain == nil || f.from != nil && f.from.kind != numbers:
		return no
	}
	return equal(set{of: f.from, contains: f.domain}, interval(numeric(1), n))
}

// elementsFit says that each element of a set fits a type.
func elementsFit(t *valueType, s set, key bool) *term {
	if t.covers(s.of, key) && !s.of.hasFunction() {
		return yes
	}
	return s.every(func(x value) *term { return fits(t, x, key) })
}

// covers reports whether each value of the type u fits t. Only an empty set has
// elements of the type nil.
func (t *valueType) covers(u *valueType, key bool) bool {
	switch {
	case u == nil:
		return true
	case t == nil:
		return false
	case u.kind == unions:
		return !slices.ContainsFunc(u.parts, func(part *valueType) bool { return !t.covers(part, key) })
	case t.kind == unions:
		return slices.ContainsFunc(t.parts, func(part *valueType) bool { return part.covers(u, key) })
	case u.kind == boxes:
		return t.covers(u.of, false)
	case t.kind == boxes:
		return t.of.covers(u, false)
	case t.isSet() && u.isSet():
		return t.of.covers(u.of, true)
	case t.kind == elements && u.kind == enumerations:
		return !u.open
	case t.kind != u.kind:
		return false
	case t.kind == enumerations && key && !t.open:
		return !u.open && !slices.ContainsFunc(u.labels, func(label string) bool { return !slices.Contains(t.labels, label) })
	case t.kind == functions:
		return t.sequence == u.sequence && t.to.covers(u.to, false)
	case t.kind == records:
		return slices.Equal(t.labels, u.labels) && slices.EqualFunc(t.parts, u.parts, func(a, b *valueType) bool { return a.covers(b, key) })
	}
	return true
}

// hasFunction reports whether a type has a function outside a box. Such a type
// does not tell the shape of all values: see typeOf.
func (t *valueType) hasFunction() bool {
	if t == nil || t.scalar() {
		return false
	}
	return t.kind == functions || t.of.hasFunction() || slices.ContainsFunc(t.parts, (*valueType).hasFunction)
}

// every says that each element of a set has a shape. It may ask about other values
// than the elements, such as a constant function for each value in T of [S -> T].
func (s set) every(hasShape func(value) *term) *term {
	switch {
	case s.some != nil:
		return not(s.some(func(x value) *term { return not(hasShape(x)) }))
	case s.samples != nil:
		return s.samples(hasShape)
	}
	return all(s.of, func(x value) *term { return implies(s.has(x), hasShape(x)) })
}

// samplesOfPart returns the samples of a subset of s.
func (s set) samplesOfPart(inPart func(value) *term) func(func(value) *term) *term {
	return func(hasShape func(value) *term) *term {
		if s.some == nil && s.of.hasFunction() {
			// A sample stands for other elements too, which may be in the part.
			return s.every(hasShape)
		}
		exact := set{of: s.of, contains: s.contains, some: s.some}
		return exact.every(func(x value) *term {
			f := hasShape(x)
			if f == yes {
				return yes
			}
			return implies(inPart(x), f)
		})
	}
}

// recordSamples is every for [a : S, b : T], once the first fields are chosen.
func recordSamples(sets record, chosen []value, hasShape func(value) *term) *term {
	if len(chosen) == len(sets.fields) {
		return hasShape(record{labels: sets.labels, fields: chosen})
	}
	return setOf(sets.fields[len(chosen)]).every(func(x value) *term {
		return recordSamples(sets, append(slices.Clip(chosen), x), hasShape)
	})
}

// functionSamples is every for the functions with the domain of f and values in a set.
func functionSamples(f function, values set, hasShape func(value) *term) *term {
	// f itself has no values. It stands for the empty function if the set is empty.
	return and(hasShape(f), values.every(func(x value) *term {
		constant := f
		constant.at = func(value) value { return x }
		return hasShape(constant)
	}))
}

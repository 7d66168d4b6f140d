package smt

import "slices"

// mixed is a value whose kind depends on the state, as that of a variable in
// Nat \cup {None} or in [from : Node] \cup [count : Nat] does. Exactly one of its
// alternatives applies.
//
// The model checker can compare a model value with anything, but no number with a
// string or a record. So the alternatives are model values and numbers, or model
// values and records.
type mixed []alternative

type alternative struct {
	when  *term
	value value // not mixed
}

func alternatives(x value) mixed {
	if m, ok := x.(mixed); ok {
		return m
	}
	return mixed{{yes, x}}
}

func isMixed(x value) bool {
	_, ok := x.(mixed)
	return ok
}

// apart reports whether one type has model values, and the other one numbers or
// records. It notes that the proof then relies on their being model values.
func apart(x, y *valueType) bool {
	if x == nil || y == nil {
		return false
	}
	if y.kind == elements {
		x, y = y, x
	}
	if x.kind != elements || !x.root().modelValues || y.kind != numbers && y.kind != records {
		return false
	}
	x.root().besideOthers = true
	return true
}

// outline returns as much of a value's type as apart needs, or nil.
func outline(x value) *valueType {
	switch x := x.(type) {
	case scalar:
		return x.of
	case record:
		return &valueType{kind: records, labels: x.labels}
	}
	return nil
}

// isLike reports whether two types are the same alternative of a union.
func (t *valueType) isLike(u *valueType) bool {
	if t.kind == records || u.kind == records {
		return t.kind == u.kind && slices.Equal(t.labels, u.labels)
	}
	return (t.kind == numbers) == (u.kind == numbers)
}

// joinAlternatives is join for records and unions, and for types that are apart.
func joinAlternatives(x, y *valueType) *valueType {
	all := slices.Clone(x.shapes())
	for _, shape := range y.shapes() {
		i := slices.IndexFunc(all, shape.isLike)
		switch {
		case i < 0:
			for _, other := range all {
				if (other.kind != records || shape.kind != records) && !apart(other, shape) {
					refuseMixture(other, shape)
				}
			}
			all = append(all, shape)
		case shape.kind == records:
			both := &valueType{kind: records, labels: shape.labels}
			for j, part := range shape.parts {
				both.parts = append(both.parts, join(all[i].parts[j], part))
			}
			all[i] = both
		default:
			all[i] = join(all[i], shape)
		}
	}
	if len(all) == 1 {
		return all[0]
	}
	return &valueType{kind: unions, parts: all}
}

// has says that x is an element of the set.
func (s set) has(x value) *term {
	m, ok := x.(mixed)
	if !ok {
		if apart(s.of, outline(x)) {
			return no
		}
		return s.contains(x)
	}
	f := no
	for _, a := range m {
		f = or(f, and(a.when, s.has(a.value)))
	}
	return f
}

// equalMixed has one implication for each alternative of y, which makes an
// assignment to x a set of equations.
func equalMixed(x, y value) *term {
	f := yes
	for _, b := range alternatives(y) {
		matches := no
		for _, a := range alternatives(x) {
			matches = or(matches, and(a.when, equal(a.value, b.value)))
		}
		f = and(f, implies(b.when, matches))
	}
	return f
}

// pickMixed is pick for values of different kinds.
func pickMixed(condition *term, x, y value) value {
	var m mixed
	for _, a := range alternatives(x) {
		m = append(m, alternative{and(condition, a.when), a.value})
	}
	for _, a := range alternatives(y) {
		m = append(m, alternative{and(not(condition), a.when), a.value})
	}
	// typeOf refuses kinds that cannot be compared. A sequence beside tuples passes
	// that check, but only records have the fields that field and EXCEPT look for.
	typeOf(m)
	if slices.ContainsFunc(m, func(a alternative) bool { return outline(a.value) == nil }) {
		refuse("found a choice between a sequence and tuples of several lengths: give both the type Seq(S)")
	}
	return m
}

// narrowed returns a part of each alternative that has one, and the condition
// that the value is such an alternative. part returns nil for the others. The
// value is nil if there is none.
func (m mixed) narrowed(part func(value) value) (x value, defined *term) {
	defined = no
	for _, a := range m {
		y := part(a.value)
		if y == nil {
			continue
		}
		defined = or(defined, a.when)
		if x == nil {
			x = y
		} else {
			x = pick(a.when, y, x)
		}
	}
	return x, defined
}

// unionOf returns the union of which a value is an instance, or nil.
//
// A quantifier over a union has an instance for each alternative. In
// \A m \in S : m # None => m.from = n, the instance for model values reads a field
// that it does not have. That is ill-defined only if the guard can be true. So the
// field has an arbitrary value, and the condition that it is not evaluated.
func unionOf(x value) *valueType {
	switch x := x.(type) {
	case scalar:
		return x.union
	case record:
		return x.union
	}
	return nil
}

// instanceOf returns an instance of an alternative as one of its union.
func instanceOf(union *valueType, x value) value {
	if r, ok := x.(record); ok {
		r.union = union
		return r
	}
	s := numberOf(x)
	s.union = union
	return s
}

// asNumber returns the number that an operand is, and the condition that it is one.
// It returns other operands as they are, and leaves refusing them to the operator.
func asNumber(x value) (number value, defined *term) {
	if !isMixed(x) && unionOf(x) == nil {
		return x, yes
	}
	number, defined = alternatives(x).narrowed(func(y value) value {
		if s, ok := y.(scalar); ok && s.of.kind == numbers {
			return s
		}
		return nil
	})
	if number == nil {
		return numeric(0), no
	}
	return number, defined
}

// field returns a field of a value that is mixed or an instance of a union, and the
// condition that the value has it.
func field(x, label value) (v value, defined *term) {
	v, defined = alternatives(x).narrowed(func(y value) value {
		if r, ok := y.(record); ok && slices.Contains(r.labels, labelOf(label)) {
			return r.fields[r.index(label)]
		}
		return nil
	})
	if v != nil {
		return v, defined
	}
	for _, a := range alternatives(x) {
		if union := unionOf(a.value); union != nil {
			for _, shape := range union.parts {
				if i := slices.Index(shape.labels, labelOf(label)); shape.kind == records && i >= 0 {
					return anyValue(shape.parts[i]), no
				}
			}
		}
	}
	refuse("%v has no field %s", typeOf(x), labelOf(label))
	return nil, nil
}

// hasAlternatives reports whether x[index] is translated by field.
func hasAlternatives(x, index value) bool {
	if isMixed(x) {
		return true
	}
	_, isSequence := indexed(x, index).(function)
	return unionOf(x) != nil && !isSequence
}

// updatedAlternatives is updated for such a value. As TLA+ defines it, a record
// without the field stays the same.
func updatedAlternatives(x value, path []value, change func(value) value) value {
	m := slices.Clone(alternatives(x))
	for i, a := range m {
		if r, ok := a.value.(record); ok && slices.Contains(r.labels, labelOf(path[0])) {
			m[i].value = r.updated(path, change)
		}
	}
	if !isMixed(x) {
		return m[0].value
	}
	return m
}

// isNoModelValue says that EXCEPT can be applied to a value with alternatives.
func isNoModelValue(x value) *term {
	f := yes
	for _, a := range alternatives(x) {
		if _, ok := a.value.(scalar); ok {
			f = and(f, not(a.when))
		}
	}
	return f
}

// anyValue returns some value of a type that keys can have.
func anyValue(t *valueType) value {
	all := instances("x", t)
	if len(all) == 0 {
		refuse("the type %v is incomplete", t)
	}
	return substituted(all[0].value, func(s *symbol) *term {
		return &term{op: chooseOp, bound: []*symbol{s}, args: []*term{yes}, sort: s.sort}
	})
}

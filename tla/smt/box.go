package smt

import (
	"slices"
	"strings"
)

// A key is a list of scalars, so a sequence or a set of records cannot be a part
// of one. A box can: it is an element of a sort that has all values of a type, and
// symbols read the value out of it. With boxes, a message may carry a sequence.

// box is the element that a sequence or set is read from.
type box struct {
	sort *valueType
	term *term
}

// boxType returns the type of the boxes of a sequence or set type.
func boxType(content *valueType) *valueType {
	t := &valueType{kind: boxes, of: content}
	content.check(content, false)
	t.sort() // refuses what no name can tell
	return t
}

// signature returns a name that only types with the same values and symbols have.
// Types with equal contents so share a sort of boxes.
func (t *valueType) signature() string {
	var parts []string
	switch {
	case t.kind == enumerations:
		for _, label := range t.labels {
			parts = append(parts, "="+escaped(label))
		}
		if t.open {
			parts = append(parts, otherStrings)
		}
	case t.scalar():
		return t.sort()
	case t.kind == booleans:
		return "BOOLEAN"
	case t.kind == sets:
		parts = []string{"SUBSET", t.of.signature()}
	case t.sequence:
		parts = []string{"Seq", t.from.signature(), t.to.signature()}
	case t.kind == functions:
		refuse("%v is not a type of first order: the elements of sets and the arguments of functions "+
			"may contain sequences, but no other functions", t)
	}
	for i, part := range t.parts {
		if t.kind == records {
			parts = append(parts, t.labels[i])
		}
		parts = append(parts, part.signature())
	}
	return "<" + strings.Join(parts, "/") + ">"
}

// joinBoxes is join if x is a type of boxes. A quantifier over the result must
// reach all values of both types.
func joinBoxes(x, y *valueType) *valueType {
	content := y
	if y.kind == boxes {
		content = y.of
	}
	both := join(x.of, content)
	if !x.of.covers(both, false) || y.kind == boxes && x.sort() != y.sort() {
		refuse("found an element of %v, expected one of %v", content, x.of)
	}
	return x
}

// content returns the value in a box, without a trace of the box.
func (b box) content() value { return place{box: &b}.value(b.sort.of) }

// opened returns the value in a box.
func (b box) opened() value {
	x := b.content()
	if s, ok := x.(set); ok {
		s.box = &b
		return s
	}
	f := x.(function)
	f.box = &b
	return f
}

// boxOf returns the box that a value is read from, or nil.
func boxOf(x value) *box {
	switch x := x.(type) {
	case set:
		return x.box
	case function:
		return x.box
	}
	return nil
}

// packed returns the box that has a value.
func packed(x value, sort *valueType) *term {
	if b := boxOf(x); b != nil {
		join(sort, b.sort)
		return b.term
	}
	// The axiom of the description says that there is such a box.
	if fits(sort.of, x, false) != yes {
		refuse("found %s that may not be an element of %v", kindOf(x), sort.of)
	}
	name := &symbol{role: variable, name: "x", sort: sort}
	has := equal(box{sort, name.of()}.content(), x)
	return &term{op: boxOp, sort: sort, bound: []*symbol{name}, args: []*term{has}}
}

// packedLike returns a listed element of a set, with boxes where another value has
// them. Without these terms, a solver would not know that the set has an element.
func packedLike(other, x value) value {
	if m, ok := x.(mixed); ok {
		m = slices.Clone(m)
		for i := range m {
			m[i].value = packedLike(other, m[i].value)
		}
		return m
	}
	for _, a := range alternatives(other) {
		if b := boxOf(a.value); b != nil {
			return element(b.sort, packed(x, b.sort))
		}
		like, ok := a.value.(record)
		r, isRecord := x.(record)
		if ok && isRecord && slices.Equal(like.labels, r.labels) {
			r.fields = slices.Clone(r.fields)
			for i := range r.fields {
				r.fields[i] = packedLike(like.fields[i], r.fields[i])
			}
			return r
		}
	}
	return x
}

// boxAxioms says that boxes with the same content are the same.
func (s *signature) boxAxioms() (axioms []definition) {
	for _, t := range s.sorts {
		if t.kind != boxes {
			continue
		}
		f := all(t, func(x value) *term {
			return all(t, func(y value) *term { return implies(equal(boxOf(x).content(), y), equal(x, y)) })
		})
		axioms = append(axioms, definition{name: t.sort() + ".extensional", formula: f})
	}
	return axioms
}

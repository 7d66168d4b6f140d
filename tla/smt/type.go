package smt

import (
	"fmt"
	"slices"
	"strings"
)

// valueType says which values a constant, a variable or a bound name has.
type valueType struct {
	kind kind
	name string     // of the sort, for the kinds that have one
	of   *valueType // of the elements of a set, or of the content of a box
	from *valueType // of the arguments of a function
	to   *valueType // of the values of a function
	// in is the domain of a function, if it is known.
	in func(value) *term
	// sequence says that the domain of a function is 1..n, for any n.
	sequence bool
	// labels are the strings of an enumeration, or the sorted fields of a record.
	labels []string
	// open says that a string may be none of the labels: see place.assigned
	// and initialType.
	open bool
	// parts are the types of a record's fields, or the alternatives of a union.
	parts []*valueType
	// Numbers or elements that were inferred share a sort once they are compared.
	// merged is then the type that stands for both. A declared type gives the
	// sort its name, if there is a choice.
	inferred, declared bool
	merged             *valueType
	// modelValues says that the model has only model values for these elements, and
	// besideOthers that the translation relies on it: see apart.
	modelValues, besideOthers bool
}

type kind uint8

const (
	elements kind = iota
	numbers
	enumerations
	setElements // sets that are elements of a sort
	boxes       // sequences and sets of records that are elements of a sort
	booleans
	sets
	functions
	records // and tuples, whose fields are numbers
	unions  // of alternatives: see mixed
)

func setType(of *valueType) *valueType { return &valueType{kind: sets, of: of} }

func functionType(from, to *valueType) *valueType {
	return &valueType{kind: functions, from: from, to: to}
}

var boolean = &valueType{kind: booleans}

// someNumbers returns a type of numbers that has not been compared with any other.
func someNumbers() *valueType { return &valueType{kind: numbers, inferred: true} }

// scalar reports whether the values are elements of a sort.
func (t *valueType) scalar() bool { return t.kind <= boxes }

func (t *valueType) isSet() bool { return t.kind == sets || t.kind == setElements }

// root returns the type that stands for all that t was merged with.
func (t *valueType) root() *valueType {
	for t.merged != nil {
		t = t.merged
	}
	return t
}

// sort returns the name of a scalar type's sort. It may change until all
// formulas are translated.
func (t *valueType) sort() string {
	switch t = t.root(); {
	case t.name != "":
		return t.name
	case t.kind == enumerations:
		return "STRING"
	case t.kind == setElements:
		return "SUBSET." + t.of.sort()
	case t.kind == boxes:
		return "BOX." + t.of.signature()
	}
	return "Int"
}

// String returns the type as TLA+ would write the set of its values.
func (t *valueType) String() string {
	switch {
	case t == nil:
		return "unknown"
	case t.kind == enumerations:
		return `{"` + strings.Join(t.labels, `", "`) + `"}`
	case t.kind == boxes:
		return t.of.String()
	case t.scalar():
		return t.sort()
	case t.kind == booleans:
		return "BOOLEAN"
	case t.kind == sets:
		return fmt.Sprintf("SUBSET %v", t.of)
	case t.sequence:
		return fmt.Sprintf("Seq(%v)", t.to)
	case t.kind == functions:
		return fmt.Sprintf("[%v -> %v]", t.from, t.to)
	}
	var parts []string
	for i, p := range t.parts {
		if parts = append(parts, p.String()); t.kind == records && !isTuple(t.labels) {
			parts[i] = t.labels[i] + " : " + parts[i]
		}
	}
	switch {
	case t.kind == unions:
		return strings.Join(parts, ` \cup `)
	case isTuple(t.labels):
		return "(" + strings.Join(parts, ` \X `) + ")"
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// shapes returns the alternatives of a union, or t itself.
func (t *valueType) shapes() []*valueType {
	if t.kind == unions {
		return t.parts
	}
	return []*valueType{t}
}

// join returns a type that has the values of both. nil is an unknown type.
func join(x, y *valueType) *valueType {
	switch {
	case x == nil:
		return y
	case y == nil || x.root() == y.root():
		return x
	case x.kind == boxes:
		return joinBoxes(x, y)
	case y.kind == boxes:
		return joinBoxes(y, x)
	case x.sequence && y.isTuples():
		return join(x, y.asSequence())
	case y.sequence && x.isTuples():
		return join(x.asSequence(), y)
	case x.kind == records && y.kind == records, x.kind == unions, y.kind == unions, apart(x, y):
		return joinAlternatives(x, y)
	case x.isSet() && y.isSet():
		of := join(x.of, y.of)
		if (x.kind == setElements || y.kind == setElements) && of != nil && of.kind == unions {
			refuseMixture(x, y)
		}
		if x.kind == setElements {
			return x
		} else if y.kind == setElements {
			return y
		}
		return setType(of)
	case x.kind == enumerations && y.kind == elements && y.inferred:
		return y
	case x.kind == elements && x.inferred && y.kind == enumerations:
		return x
	case x.kind != y.kind:
	case x.kind == booleans:
		return x
	case x.kind == enumerations:
		return &valueType{kind: enumerations, open: x.open || y.open, labels: slices.Compact(slices.Sorted(slices.Values(slices.Concat(x.labels, y.labels))))}
	case x.kind == functions:
		both := functionType(join(x.from, y.from), join(x.to, y.to))
		both.sequence = x.sequence && y.sequence
		return both
	case x.kind <= numbers && (x.root().inferred || y.root().inferred):
		keep, other := x.root(), y.root()
		if keep.inferred && (!other.inferred || keep.name == "" || other.declared && !keep.declared) {
			keep, other = other, keep
		}
		other.merged = keep
		// The workers of a proof join their literals with shared types of numbers, so
		// those must not be written.
		if keep.kind == elements {
			keep.modelValues = keep.modelValues && other.modelValues
			keep.besideOthers = keep.besideOthers || other.besideOthers
		}
		return x
	}
	refuseMixture(x, y)
	return nil
}

func refuseMixture(x, y *valueType) {
	if x.kind == elements && x.inferred || y.kind == elements && y.inferred {
		refuse("found an element of %v, expected one of %v: a constant can stand beside numbers or records "+
			"only if the model makes it a model value, and not beside Booleans, sets or functions", x, y)
	}
	refuse("found an element of %v, expected one of %v", x, y)
}

// isTuples reports whether all values of a type are tuples.
func (t *valueType) isTuples() bool {
	return !slices.ContainsFunc(t.shapes(), func(shape *valueType) bool { return shape.kind != records || !isTuple(shape.labels) })
}

// asSequence returns a type of sequences that has some tuples.
func (t *valueType) asSequence() *valueType {
	s := &valueType{kind: functions, from: someNumbers(), sequence: true}
	for _, shape := range t.shapes() {
		for _, part := range shape.parts {
			s.to = join(s.to, part)
		}
	}
	return s
}

// check refuses a type that first-order symbols cannot represent. A key is the
// element of a set or the argument of a function.
func (t *valueType) check(whole *valueType, key bool) {
	switch {
	case t == nil:
		refuse("the type %v is incomplete", whole)
	case t.kind == setElements && (t.of == nil || t.of.kind > numbers),
		key && (t.kind == sets || t.kind == functions):
		refuse("%v is not a type of first order: the elements of sets and the arguments of functions "+
			"may contain sequences, but no other functions", whole)
	case t.kind == sets:
		t.of.check(whole, true)
	case t.kind == functions:
		t.from.check(whole, true)
		t.to.check(whole, false)
	}
	for _, part := range t.parts {
		part.check(whole, key)
	}
}

// sorts returns the scalar types in t.
func (t *valueType) sorts() (all []*valueType) {
	for _, part := range append([]*valueType{t.of, t.from, t.to}, t.parts...) {
		if part != nil {
			all = append(all, part.sorts()...)
		}
	}
	if t.scalar() {
		all = append(all, t)
	}
	return all
}

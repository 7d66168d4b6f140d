package smt

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

// This file relates the model checker's values to types and symbols.

// holds reports whether the symbols of a type can stand for a value. A string
// that is being assigned may be outside its type, unless it is in a key.
func (t *valueType) holds(d datum.Datum, assigned bool) bool {
	switch t.kind {
	case elements:
		return true
	case numbers:
		return d.IsInt()
	case booleans:
		return d.IsBool()
	case enumerations:
		return d.IsString() && (assigned || t.open || slices.Contains(t.labels, d.Text()))
	case boxes:
		return t.of.holds(d, true)
	case sets, setElements:
		return d.IsSet() && t.of.holdsAll(listed(d), false)
	case functions:
		if !d.IsFunction() || t.sequence && !datum.IsSequence(d) {
			return false
		}
		for _, x := range listed(datum.Domain(d)) {
			if y, _ := datum.Apply(d, x); !t.from.holds(x, false) || !t.to.holds(y, assigned) {
				return false
			}
		}
		return true
	case unions:
		return slices.ContainsFunc(t.parts, func(part *valueType) bool { return part.isAlternativeOf(d) && part.holds(d, assigned) })
	}
	if !t.hasShapeOf(d) {
		return false
	}
	for i, label := range t.labels {
		if field, _ := datum.Apply(d, labelDatum(label)); !t.parts[i].holds(field, assigned) {
			return false
		}
	}
	return true
}

func (t *valueType) holdsAll(all []datum.Datum, assigned bool) bool {
	return !slices.ContainsFunc(all, func(d datum.Datum) bool { return !t.holds(d, assigned) })
}

// isAlternativeOf reports whether a part of a union is the one that a value is of.
func (t *valueType) isAlternativeOf(d datum.Datum) bool {
	switch t.kind {
	case records:
		return t.hasShapeOf(d)
	case numbers:
		return d.IsInt()
	}
	return d.Kind() == datum.KindModel
}

// hasShapeOf reports whether a value is a record with the fields of a type.
func (t *valueType) hasShapeOf(d datum.Datum) bool {
	if !d.IsFunction() || !datum.IsFinite(datum.Domain(d)) || datum.Len(d) != len(t.labels) {
		return false
	}
	domain := datum.Elements(datum.Domain(d))
	for _, label := range t.labels {
		if !slices.ContainsFunc(domain, func(x datum.Datum) bool { return datum.Identical(x, labelDatum(label)) }) {
			return false
		}
	}
	return true
}

// maxListedElements limits the sets whose elements an evaluation collects.
const maxListedElements = 10_000

// listed returns the elements of a set, or nil if there are too many.
func listed(set datum.Datum) []datum.Datum {
	if !datum.IsFinite(set) || datum.IsLarge(set) {
		return nil
	}
	if n, _ := datum.Cardinality(set); n > maxListedElements {
		return nil
	}
	return datum.Elements(set)
}

// follow returns the value of the place's symbol, given the value of its root.
// It reports false for arguments outside a domain.
func (p *place) follow(d datum.Datum, args []datum.Datum) (datum.Datum, bool) {
	next := func() datum.Datum {
		arg := args[0]
		args = args[1:]
		return arg
	}
	if p.box != nil {
		d = next()
	}
	for _, k := range p.path {
		defined := false
		switch {
		case k.asks:
			return datum.Bool(k.alternative.isAlternativeOf(d)), true
		case k.alternative != nil:
			defined = k.alternative.isAlternativeOf(d)
		case d.IsSet():
			return datum.Bool(datum.Contains(d, k.datum(next))), true
		case !d.IsFunction(): // a box that no state has
		case k.datum == nil:
			return datum.Int(int64(datum.Len(d))), true
		default:
			d, defined = datum.Apply(d, k.datum(next))
		}
		if !defined {
			return d, false
		}
	}
	return d, true
}

// collect adds the elements of sorts that are in a value.
func (s *structure) collect(of *valueType, d datum.Datum) {
	if of.scalar() {
		s.add(of, d)
	}
	switch of.kind {
	case boxes:
		s.collect(of.of, d)
	case sets, setElements:
		for _, e := range listed(d) {
			s.collect(of.of, e)
		}
	case functions:
		if of.sequence {
			// One more index shows what a formula says outside the domain.
			s.add(of.from, datum.Int(int64(datum.Len(d))))
			s.add(of.from, datum.Int(int64(datum.Len(d))+1))
		}
		for _, x := range listed(datum.Domain(d)) {
			y, _ := datum.Apply(d, x)
			s.collect(of.from, x)
			s.collect(of.to, y)
		}
	case unions:
		for _, part := range of.parts {
			if part.isAlternativeOf(d) {
				s.collect(part, d)
			}
		}
	case records:
		for i := 0; i < len(of.labels) && of.hasShapeOf(d); i++ {
			field, _ := datum.Apply(d, labelDatum(of.labels[i]))
			s.collect(of.parts[i], field)
		}
	}
}

package lemmas

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

// observed returns a shape for the values of a variable that no invariant gives a
// type, such as the pc of PlusCal. It knows scalars, and sets and functions of them.
func (y *typing) observed(values []datum.Datum) *shape {
	seen := map[uint64]bool{}
	values = slices.DeleteFunc(values, func(d datum.Datum) bool {
		old := seen[d.Hash()]
		seen[d.Hash()] = true
		return old
	})
	var parts []datum.Datum
	switch s := y.sortOf(values); {
	case every(values, datum.Datum.IsBool):
		return &shape{kind: booleans}
	case every(values, datum.Datum.IsInt):
		return &shape{kind: integers}
	case s != nil:
		return &shape{kind: sorted, sort: s}
	case every(values, datum.Datum.IsString):
		slices.SortFunc(values, datum.Compare)
		set := newTerm(enumeration, "")
		for _, d := range values {
			set.args = append(set.args, newTerm(call, d.String()))
		}
		return &shape{kind: listed, set: set}
	case every(values, datum.Datum.IsSet) && every(values, datum.Datum.IsPlain):
		for _, d := range values {
			parts = append(parts, datum.Elements(d)...)
		}
		return &shape{kind: sets, parts: []*shape{y.observed(parts)}}
	case every(values, datum.Datum.IsFunction) && every(values, datum.Datum.IsPlain):
		domain := datum.Domain(values[0])
		for _, d := range values {
			if !datum.Identical(domain, datum.Domain(d)) {
				return &shape{}
			}
			parts = append(parts, datum.Values(d)...)
		}
		if i := slices.IndexFunc(y.sorts, func(s *sort) bool { return datum.Identical(domain, y.base.value(s.set)) }); i >= 0 {
			return &shape{kind: functions, set: newTerm(arrow, "", y.sorts[i].set), parts: []*shape{{kind: sorted, sort: y.sorts[i]}, y.observed(parts)}}
		}
	}
	return &shape{}
}

// every reports whether there are values, and all have a property.
func every(values []datum.Datum, property func(datum.Datum) bool) bool {
	return len(values) > 0 && !slices.ContainsFunc(values, func(d datum.Datum) bool { return !property(d) })
}

// sortOf returns the first sort that has all of some values, or nil.
func (y *typing) sortOf(values []datum.Datum) *sort {
	if i := slices.IndexFunc(y.sorts, func(s *sort) bool { return y.base.includes(s, values) }); i >= 0 {
		return y.sorts[i]
	}
	return nil
}

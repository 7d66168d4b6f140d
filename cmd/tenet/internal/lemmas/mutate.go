package lemmas

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// mutated returns a state after some small changes, and the variables that they
// were made in. The state may violate its types.
func (in *instance) mutated(shapes []*shape, s eval.State, changes int) (t eval.State, changed eval.Variables) {
	t = slices.Clone(s)
	for range changes {
		i := in.random.IntN(len(t))
		// A change fails for an empty set, or a value that does not fit its shape.
		if safely(func() { t[i] = in.change(shapes[i], t[i]) }) == nil {
			changed = changed.With(i)
		}
	}
	return t, changed
}

func (in *instance) change(s *shape, d datum.Datum) datum.Datum {
	switch {
	case s.kind == booleans:
		return datum.Bool(!d.Bool())
	case s.kind == integers && d.IsInt() && in.random.IntN(4) > 0:
		return datum.Int(d.Int() + int64(2*in.random.IntN(2)-1))
	case s.kind == sets && !datum.IsEmpty(d) && in.random.IntN(2) == 0:
		return datum.Exclude(d, in.pick(d))
	case s.kind == sets:
		return datum.Include(d, in.draw(s.parts[0]))
	case s.kind == sequences && (datum.Len(d) == 0 || in.random.IntN(3) == 0):
		return datum.Append(d, in.draw(s.parts[0]))
	case s.kind == sequences && in.random.IntN(2) == 0:
		return datum.Tail(d)
	case (s.kind == sequences || s.kind == functions) && datum.Len(d) > 0:
		i := in.random.IntN(datum.Len(d))
		return datum.WithAt(d, i, in.change(s.parts[len(s.parts)-1], datum.At(d, i)))
	case s.kind == records || s.kind == tuples:
		i := in.random.IntN(len(s.parts))
		old, _ := datum.Apply(d, s.key(i))
		changed, _ := datum.With(d, s.key(i), in.change(s.parts[i], old))
		return changed
	}
	return in.draw(s)
}

// key returns the argument that selects a part of a record or tuple.
func (s *shape) key(part int) datum.Datum {
	if s.kind == records {
		return datum.String(s.set.fields[part])
	}
	return datum.Int(int64(part + 1))
}

func (in *instance) pick(set datum.Datum) datum.Datum {
	if !set.IsSet() || datum.IsEmpty(set) {
		panic(&datum.Error{Message: "no value to draw"})
	}
	elements := datum.Elements(set)
	return elements[in.random.IntN(len(elements))]
}

// draw returns a small random value of a shape.
func (in *instance) draw(s *shape) datum.Datum {
	some := func(n int, of *shape) (values []datum.Datum) {
		for range n {
			values = append(values, in.draw(of))
		}
		return values
	}
	switch s.kind {
	case booleans:
		return datum.Bool(in.random.IntN(2) == 0)
	case integers:
		return datum.Int(in.random.Int64N(4))
	case sorted:
		return in.pick(in.value(s.sort.set))
	case listed:
		return in.pick(in.value(s.set))
	case union:
		return in.draw(s.parts[in.random.IntN(len(s.parts))])
	case sets:
		return datum.Set(some(in.random.IntN(3), s.parts[0]))
	case sequences:
		return datum.Tuple(some(in.random.IntN(3), s.parts[0]))
	case tuples, records:
		var keys, values []datum.Datum
		for i, part := range s.parts {
			keys, values = append(keys, s.key(i)), append(values, in.draw(part))
		}
		return datum.Pairs(keys, values)
	case functions:
		if domain := s.set.args[0]; domain.variables() == 0 {
			if points, ok := in.enumerate(domain); ok {
				return datum.Function(in.value(domain), some(len(points), s.parts[1]))
			}
		}
	}
	return in.pick(datum.EmptySet)
}

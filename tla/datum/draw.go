package datum

import "math/rand/v2"

// Drawer returns a function that draws elements of a finite set, each with the
// same probability. It does not enumerate intervals, SUBSET S, [S -> T], products
// and sets of records, so these may have any size. ok is false for a large set
// of another form, and for the empty set.
func Drawer(set Datum, random *rand.Rand) (draw func() Datum, ok bool) {
	needSet(set)
	if !set.node.isLarge() {
		elems := elements(set)
		return func() Datum { return elems[random.IntN(len(elems))] }, len(elems) > 0
	}
	switch s := set.node.lazy().set.(type) {
	case *interval:
		return func() Datum { return Int(s.low + random.Int64N(s.count())) }, s.count() != uncounted
	case *subsets:
		return func() Datum {
			return filterElements(sorted(elements(s.of)), func(Datum) bool { return random.IntN(2) == 0 })
		}, s.size < 0 && !s.of.node.isLarge()
	case *functions:
		value, ok := Drawer(s.rng, random)
		return func() Datum {
			f, values := NewFunction(s.dom)
			for i := range values {
				values[i] = value()
			}
			return f
		}, ok && !s.dom.node.isLarge()
	case *tuples:
		values := make([]func() Datum, len(s.sets))
		for i, factor := range s.sets {
			if values[i], ok = Drawer(factor, random); !ok {
				return nil, false
			}
		}
		return func() Datum {
			node := newFunction(s.dom(), len(values))
			for i, value := range values {
				node.elems[i] = value()
			}
			return Datum{node: node}
		}, true
	}
	return nil, false
}

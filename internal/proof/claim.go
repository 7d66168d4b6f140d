package proof

// Assert claims that ok is true. A function that calls Assert is a predicate:
// calling it proves it, and calling it inside Given assumes it.
func Assert(name string, ok bool) { running.Assert(name, ok) }

// Given assumes the assertions of hypothesis, and that it does not panic. In a
// package that declares a Kind, only lemmas may call it.
func Given(hypothesis func()) { running.Given(hypothesis) }

// Assume assumes what no theorem proves. The verifier's report lists what, which
// must be a constant. A Kind says which of its functions may call it.
func Assume(what string, ok bool) { running.Assume(what, ok) }

// Separately calls body. An assertion with a quantifier in it is proved as
// usual, but is not known afterwards, which keeps the solver's problems small.
func Separately(body func()) { body() }

// Hide calls body. The solver does not look into the quantified formulas that it
// asserts or assumes, so they prove only the very same formulas later.
func Hide(body func()) { body() }

// Aside calls body. The solver looks into the quantified formulas that it asserts
// or assumes only for the obligations of this and later calls of Aside. So one part
// of a proof does not slow down the others.
func Aside(body func()) { body() }

// Whichever makes the assertions of claim for p. If p depends on which branches the
// code has taken, the verifier makes them for each pointer that p may be. So they can be
// the very formulas that Hide has kept about one of those.
func Whichever[T any](p *T, claim func(p *T)) { claim(p) }

// Each makes the assertions of claim for all i with lo <= i < hi.
func Each[I Integer](lo, hi I, claim func(i I)) {
	for i := lo; i < hi; i++ {
		claim(i)
	}
}

// Every makes the assertions of claim for all values of T, which consists of
// integers, Booleans and strings.
func Every[T any](claim func(x T)) {
	for _, x := range universe[T]() {
		claim(x)
	}
}

// Forall reports whether holds(i) for all i with lo <= i < hi.
func Forall[I Integer](lo, hi I, holds func(i I) bool) bool {
	return !Exists(lo, hi, func(i I) bool { return !holds(i) })
}

// Exists reports whether holds(i) for some i with lo <= i < hi.
func Exists[I Integer](lo, hi I, holds func(i I) bool) bool {
	for i := lo; i < hi; i++ {
		if holds(i) {
			return true
		}
	}
	return false
}

// All reports whether holds(x) for all values of T, which is as for Every.
func All[T any](holds func(x T) bool) bool {
	return !Some(func(x T) bool { return !holds(x) })
}

// Some reports whether holds(x) for some value of T, which is as for Every.
func Some[T any](holds func(x T) bool) bool {
	_, found := Find(holds)
	return found
}

// Find returns any x for which holds(x), if there is one.
func Find[T any](holds func(x T) bool) (x T, found bool) {
	for _, candidate := range universe[T]() {
		if holds(candidate) {
			return candidate, true
		}
	}
	return x, false
}

// Split returns cond. The verifier proves the rest of the theorem once for each
// result, which gives the solver smaller problems.
func Split(cond bool) bool { return cond }

// Integer is any integer type.
type Integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

// Bit reports whether bit i of x is set. It is false unless 0 <= i < 64.
func Bit[I ~uint64](x I, i int) bool { return 0 <= i && i < 64 && x>>i&1 == 1 }

// Map is a pure, total function for ghost state. Unlike other function values,
// an arbitrary Map may be called. K is as for Every.
type Map[K comparable, V any] func(K) V

// With returns the map that has v at k, and is m elsewhere.
func (m Map[K, V]) With(k K, v V) Map[K, V] {
	return func(at K) V {
		if at == k {
			return v
		}
		return m(at)
	}
}

package smt

// A sequence is a function with a length. A tuple becomes one where it meets a
// function, or has a computed index.

func sequence(length scalar, at func(value) value) function {
	indices := interval(numeric(1), length)
	return function{from: indices.of, in: indices.has, domain: indices.has, length: &length, at: at}
}

// length returns n if the set is 1..n, and otherwise nil.
func (s set) length() *scalar {
	if s.low == nil || s.low.term != nil || s.low.offset != 1 {
		return nil
	}
	n := atLeastZero(*s.high)
	return &n
}

// functionOf returns a function or tuple as a function.
func functionOf(x value) function {
	r, ok := x.(record)
	if !ok || !isTuple(r.labels) {
		return as[function](x, "a function")
	}
	if len(r.fields) == 0 {
		return sequence(numeric(0), nil)
	}
	return sequence(numeric(len(r.fields)), func(i value) value {
		v := r.fields[0]
		for j, field := range r.fields[1:] {
			v = pick(equal(i, numeric(j+2)), field, v)
		}
		return v
	})
}

func sequenceOf(x value) function {
	f := functionOf(x)
	if f.length == nil {
		refuse("found a function, expected a sequence: give it the type Seq(S)")
	}
	return f
}

// alike makes a tuple a function if the other value is one.
func alike(x, y value) (value, value) {
	_, f := x.(function)
	_, g := y.(function)
	if f == g {
		return x, y
	}
	if _, ok := x.(record); ok {
		return functionOf(x), y
	}
	if f {
		return x, functionOf(y)
	}
	return x, y
}

// indexed makes a tuple a sequence if its index is computed.
func indexed(f, index value) value {
	i, _ := index.(scalar)
	if r, ok := f.(record); ok && isTuple(r.labels) && i.term != nil && i.of.kind == numbers {
		return functionOf(r)
	}
	return f
}

// sequenceSet translates Seq(S).
func sequenceSet(of set) set {
	t := &valueType{kind: functions, from: someNumbers(), to: of.of, sequence: true}
	samples := func(hasShape func(value) *term) *term {
		return all(t.from, func(n value) *term {
			return implies(atMost(numeric(0), numberOf(n), 0), functionSamples(sequence(numberOf(n), nil), of, hasShape))
		})
	}
	return set{of: t, samples: samples, contains: func(x value) *term {
		s := sequenceOf(x)
		return and(atMost(numeric(0), *s.length, 0), all(s.from, func(i value) *term {
			if s.at == nil {
				return yes
			}
			return implies(s.in(i), of.has(s.at(i)))
		}))
	}}
}

// equalSequences is equalFunctions for sequences.
func equalSequences(x, y function) *term {
	f := equal(*x.length, *y.length)
	if f == no || x.at == nil || y.at == nil {
		return f
	}
	return and(f, all(join(x.from, y.from), func(i value) *term {
		within := x.in(i)
		a, b := x.at(i), y.at(i)
		return implies(or(truth(x.takesPadding(b)), within), equal(a, b))
	}))
}

// either returns the elements of x where a condition holds, and otherwise those
// of y. The condition is false wherever x is empty, and true wherever y is.
func either(condition func(i value) *term, x, y func(value) value) func(value) value {
	switch {
	case x == nil:
		return y
	case y == nil:
		return x
	}
	return func(i value) value { return pick(condition(i), x(i), y(i)) }
}

func pickSequence(condition *term, x, y function) function {
	return sequence(pick(condition, *x.length, *y.length).(scalar), either(func(value) *term { return condition }, x.at, y.at))
}

// after returns the elements of s from index 1 + sign*skipped on.
func (s function) after(skipped scalar, sign int) func(value) value {
	if s.at == nil {
		return nil
	}
	return func(i value) value { return s.at(plus(numberOf(i), skipped, sign)) }
}

func appended(s function, x value) function {
	return concatenation(s, sequence(numeric(1), func(value) value { return x }))
}

func concatenation(x, y function) function {
	inFirst := func(i value) *term { return atMost(numberOf(i), *x.length, 0) }
	return sequence(plus(*x.length, *y.length, 1), either(inFirst, x.at, y.after(*x.length, -1)))
}

func tail(s function) function { return sequence(s.length.shifted(-1), s.after(numeric(1), 1)) }

func subSequence(s function, first, last scalar) function {
	skipped := first.shifted(-1)
	return sequence(atLeastZero(plus(last, skipped, -1)), s.after(skipped, 1))
}

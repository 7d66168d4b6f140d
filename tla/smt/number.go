package smt

// Numbers are an ordered sort with a successor, which keeps most obligations in
// a decidable fragment and within what the certificate checker knows. The
// operators of arithmetic are symbols of that sort, to which only a solver's
// theory of integers gives their meaning: see exactScript.

// maxOffset limits the literal that is added to a number by successors.
const maxOffset = 8

// numeric returns a literal number.
func numeric(n int) scalar { return scalar{of: someNumbers(), offset: n} }

// shifted returns x + n.
func (x scalar) shifted(n int) scalar {
	x.offset += n
	return x
}

// number returns the term of a number.
func (x scalar) number(of *valueType) *term {
	if x.term == nil {
		return number(of, x.offset)
	}
	op, steps := nextOp, x.offset
	if steps < 0 {
		op, steps = previousOp, -steps
	}
	if steps > maxOffset {
		return operate(plusOp, of, x.term, number(of, x.offset))
	}
	for range steps {
		x.term = operate(op, of, x.term)
	}
	return x.term
}

// operate applies a built-in function of numbers.
func operate(op string, of *valueType, args ...*term) *term {
	s := &symbol{role: builtin, name: op, sort: of}
	for range args {
		s.args = append(s.args, of)
	}
	return s.of(args...)
}

// isArithmetic reports whether a symbol means something only in the theory of
// integers.
func (s *symbol) isArithmetic() bool {
	return s != nil && s.role == builtin && s.sort != nil && len(s.args) == 2
}

// numbersOf returns the common type of two numbers.
func numbersOf(x, y scalar) *valueType {
	of := join(x.of, y.of)
	if of.kind != numbers {
		refuse("elements of %v are not numbers", of)
	}
	return of
}

// plus returns x + sign*y.
func plus(x, y scalar, sign int) scalar {
	if x.term == nil && sign > 0 {
		x, y = y, x
	}
	if y.term == nil && x.of.kind == numbers {
		return x.shifted(sign * y.offset)
	}
	of, op, offset := numbersOf(x, y), plusOp, x.offset+sign*y.offset
	if x.offset, y.offset = 0, 0; sign < 0 {
		op = minusOp
	}
	return scalar{of: of, term: operate(op, of, x.number(of), y.term), offset: offset}
}

// maxLiteral limits the products of literals that are computed at once.
const maxLiteral = 1 << 30

// arithmetic translates *, \div and %.
func arithmetic(op string, x, y scalar) scalar {
	of := numbersOf(x, y)
	if x.term == nil && y.term == nil && (op == timesOp || y.offset > 0) {
		if n := compute(op, int64(x.offset), int64(y.offset)); -maxLiteral < n && n < maxLiteral {
			return scalar{of: of, offset: int(n)}
		}
	}
	return scalar{of: of, term: operate(op, of, x.number(of), y.number(of))}
}

// compute applies an operator of arithmetic. Only positive divisors are defined.
func compute(op string, x, y int64) int64 {
	switch {
	case op == plusOp:
		return x + y
	case op == minusOp:
		return x - y
	case op == timesOp:
		return x * y
	case y <= 0:
		return 0
	case op == modOp:
		return (x%y + y) % y
	}
	return (x - compute(modOp, x, y)) / y
}

// interval translates low..high.
func interval(low, high scalar) set {
	return set{of: numbersOf(low, high), low: &low, high: &high, contains: func(x value) *term {
		return and(atMost(low, numberOf(x), 0), atMost(numberOf(x), high, 0))
	}}
}

// atLeastZero returns the greater of x and 0.
func atLeastZero(x scalar) scalar {
	if x.term == nil {
		x.offset = max(x.offset, 0)
		return x
	}
	zero := scalar{of: x.of}
	return pick(atMost(zero, x, 0), x, zero).(scalar)
}

// balanced moves the offsets of x and y to one side: to a literal, or else to y.
func balanced(x, y scalar) (scalar, scalar) {
	if numbersOf(x, y); x.term == nil {
		x.offset, y.offset = x.offset-y.offset, 0
	} else {
		x.offset, y.offset = 0, y.offset-x.offset
	}
	return x, y
}

// atMost says that x <= y + distance. With distance 0 and -1 this is <= and <.
func atMost(x, y scalar, distance int) *term {
	if x.term == nil && y.term == nil {
		return truth(x.offset <= y.offset+distance)
	}
	if distance == -1 {
		return not(atMost(y, x, 0))
	}
	if x, y = balanced(x, y); y.term != nil && y.offset == -1 {
		return not(relate(atMostOp, x.of, y.term, termOf(x, x.of)))
	}
	return relate(atMostOp, x.of, termOf(x, x.of), termOf(y, x.of))
}

func equalNumbers(x, y scalar) *term {
	if x.term == nil && y.term == nil {
		return truth(x.offset == y.offset)
	}
	// A relation, unlike the function +1, stays in the decidable fragment. But a
	// variable of the next state is better defined by a term.
	x, y = balanced(x, y)
	if x.term != nil && y.term != nil && !x.term.primed() {
		switch y.offset {
		case 1:
			return relate(followsOp, x.of, y.term, x.term)
		case -1:
			return relate(followsOp, x.of, x.term, y.term)
		}
	}
	return same(termOf(x, x.of), termOf(y, x.of))
}

// boundedBy says that a set of numbers has an upper bound or, if upper is false,
// a lower bound. With within, the bound is an element.
func (s set) boundedBy(upper, within bool) *term {
	return some(s.of, func(bound value) *term {
		f := all(s.of, func(x value) *term {
			if upper {
				return implies(s.has(x), atMost(numberOf(x), numberOf(bound), 0))
			}
			return implies(s.has(x), atMost(numberOf(bound), numberOf(x), 0))
		})
		if within {
			return and(s.has(bound), f)
		}
		return f
	})
}

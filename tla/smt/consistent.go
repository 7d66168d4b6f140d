package smt

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

// The model checker cannot evaluate an ASSUME about all numbers, and a false one
// would prove anything. This file helps to refute it.

// smallNumbers is how far from 0 the numbers are that a refutation tries.
const smallNumbers = 3

// withSmallNumbers adds the fact that the small numbers differ. The provers try
// only the terms that the facts have. Without these, a single number would
// satisfy \A a, b \in Nat : ~(a < b) <=> a <= b.
func withSmallNumbers(facts []definition) []definition {
	ordered := yes
	for _, t := range signatureOf(facts).sorts {
		for n := -1; t.kind == numbers && n < smallNumbers; n++ {
			ordered = and(ordered, not(relate(atMostOp, t, number(t, n+1), number(t, n))))
		}
	}
	return append(slices.Clip(facts), definition{name: "numbers.small", formula: ordered})
}

// isFalseOfSmallNumbers reports whether an ASSUME states a law of arithmetic to
// which small numbers are a counterexample. That needs no solver.
func isFalseOfSmallNumbers(a definition) bool {
	const maxNames = 5
	f := a.formula
	if a.source.expr == nil || f.op != "forall" || len(f.bound) > maxNames {
		return false
	}
	isNumber := func(s *symbol) bool { return s.sort.kind == numbers }
	// With a constant or a further quantifier, these numbers would decide nothing.
	needsMore := func(x *term) bool {
		return x.bound != nil || x.symbol != nil && !x.is(variable) && fixedMeaning(x.symbol) == nil
	}
	if slices.ContainsFunc(f.bound, func(s *symbol) bool { return !isNumber(s) }) || f.args[0].has(needsMore) {
		return false
	}
	overflows := false
	s := &structure{
		domain: func(*valueType, int) []datum.Datum { return around(nil, smallNumbers) },
		computes: func(_ *symbol, _ []datum.Datum, result datum.Datum) {
			overflows = overflows || result.Int() != int64(int32(result.Int()))
		},
	}
	return !s.compile(f, nil)().Bool() && !overflows
}

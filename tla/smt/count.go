package smt

import (
	"slices"
	"strconv"
)

// finite translates IsFiniteSet. Sets of model values are taken to be finite,
// which the result of a proof reports unless the ASSUMEs say so.
func (t *translator) finite(s set) *term {
	s = s.projected()
	switch {
	case s.of == nil || s.low != nil || s.of.kind == enumerations || s.of.kind == booleans:
		return yes
	case s.of.kind == numbers:
		return s.bounded()
	}
	for _, sort := range s.sorts() {
		if sort.kind == numbers || sort.kind == boxes || s.of.kind == functions {
			refuse("IsFiniteSet and Cardinality have no translation for a set of %v", s.of)
		}
		t.counted = append(t.counted, sort)
	}
	return yes
}

// sorts returns the scalar types in the elements of a set.
func (s set) sorts() []*valueType {
	if s.of == nil {
		return nil
	}
	found := s.of.sorts()
	if s.of.hasFunction() {
		// The type may lack that of the function's values: see typeOf.
		s.every(func(x value) *term {
			found = append(found, sortsIn(x)...)
			return yes
		})
	}
	return found
}

// sortsIn returns the scalar types in a value.
func sortsIn(x value) (found []*valueType) {
	switch x := x.(type) {
	case scalar:
		return x.of.sorts()
	case set:
		return x.sorts()
	case function:
		for _, arg := range instances("x", x.from) {
			found = append(found, sortsIn(arg.value)...)
			if x.at != nil && inDomain(x, arg.value) != no {
				found = append(found, sortsIn(x.at(arg.value))...)
			}
		}
	case record:
		for _, field := range x.fields {
			found = append(found, sortsIn(field)...)
		}
	case mixed:
		for _, a := range x {
			found = append(found, sortsIn(a.value)...)
		}
	}
	return found
}

// projected returns a set of the same size. If the elements are records that differ
// in only one field, as in Node \X {"echo"}, it is the set of that field's values.
func (s set) projected() set {
	if s.of == nil || s.of.kind != records || s.of.hasFunction() {
		return s
	}
	all := instances("x", s.of)
	if len(all) != 1 || len(all[0].bound) != 1 {
		return s
	}
	sort := all[0].bound[0].sort
	return set{of: sort, contains: func(x value) *term {
		return s.has(substituted(all[0].value, func(*symbol) *term { return termOf(x, sort) }))
	}}
}

// bounded says that a set is finite: see translator.finite.
func (s set) bounded() *term {
	if s.of.kind != numbers {
		return yes
	}
	return and(s.boundedBy(true, false), s.boundedBy(false, false))
}

// cardinality translates Cardinality. That the set is finite is a separate
// obligation.
func (t *translator) cardinality(s set) scalar {
	s = s.projected()
	switch t.finite(s); {
	case s.of == nil:
		return numeric(0)
	case s.low != nil:
		return atLeastZero(plus(*s.high, *s.low, -1).shifted(1))
	case s.of.kind > numbers:
		refuse("Cardinality is translated for sets of model values or numbers, and this is a set of %v: "+
			`count what identifies its elements, as in {n \in Node : ...}`, s.of)
	}
	if t.counts == nil {
		t.counts = someNumbers()
	}
	sort := &valueType{kind: setElements, of: s.of}
	return scalar{of: t.counts, term: size(sort, t.counts, s.as(sort))}
}

func size(sort, counts *valueType, s *term) *term {
	return (&symbol{role: builtin, name: sizeOp, args: []*valueType{sort}, sort: counts}).of(s)
}

func (x *term) isBuiltin(op string) bool { return x.is(builtin) && x.symbol.name == op }

// withoutSizes returns a copy of the facts. If they only ask for majorities and
// for very small sets, the copy needs no cardinalities, and so no arithmetic.
func withoutSizes(facts []definition) []definition {
	simple := slices.Clone(facts)
	for i, d := range simple {
		simple[i].formula = d.formula.transform(withoutSize)
		if simple[i].formula.has(func(x *term) bool { return x.isBuiltin(sizeOp) }) {
			return slices.Clone(facts)
		}
	}
	return simple
}

// withoutSize rewrites a comparison of cardinalities, if it can.
func withoutSize(x *term) *term {
	if x.op != "=" && !x.isBuiltin(atMostOp) {
		return x
	}
	var difference sum
	if !difference.add(x.args[1], 1) || !difference.add(x.args[0], -1) {
		return x
	}
	atLeast := difference.notNegative()
	difference.constant--
	switch greater := difference.notNegative(); {
	case atLeast != nil && x.op != "=":
		return atLeast
	case atLeast != nil && greater != nil:
		return and(atLeast, not(greater))
	}
	return x
}

// sum is a constant plus multiples of cardinalities, or of their halves.
type sum struct {
	constant int
	parts    []summand
}

type summand struct {
	factor int
	size   *term
	halved bool
}

// add adds a multiple of x, and reports whether x is such a sum.
func (s *sum) add(x *term, factor int) bool {
	literalAt := func(i int) (int, bool) {
		if !x.args[i].is(literal) {
			return 0, false
		}
		return x.args[i].symbol.number(), true
	}
	switch {
	case x.is(literal) && x.symbol.sort.kind == numbers:
		s.constant += factor * x.symbol.number()
		return true
	case !x.is(builtin):
		return false
	}
	switch x.symbol.name {
	case sizeOp:
		s.parts = append(s.parts, summand{factor, x, false})
		return true
	case nextOp:
		s.constant += factor
		return s.add(x.args[0], factor)
	case previousOp:
		s.constant -= factor
		return s.add(x.args[0], factor)
	case timesOp:
		for side := range 2 {
			if n, ok := literalAt(side); ok && n == 2 {
				return s.add(x.args[1-side], 2*factor)
			}
		}
	case divOp:
		if n, ok := literalAt(1); ok && n == 2 && x.args[0].isBuiltin(sizeOp) {
			s.parts = append(s.parts, summand{factor, x.args[0], true})
			return true
		}
	}
	return false
}

// below returns -s - 1, which is negative exactly if s is not.
func (s sum) below() sum {
	other := sum{constant: -s.constant - 1}
	for _, p := range s.parts {
		p.factor = -p.factor
		other.parts = append(other.parts, p)
	}
	return other
}

// notNegative says without cardinalities that s >= 0, or returns nil.
func (s sum) notNegative() *term {
	if f := s.large(); f != nil {
		return f
	}
	if f := s.below().large(); f != nil {
		return not(f)
	}
	return nil
}

// maxListed is the most elements that a formula lists to say that a set is large.
const maxListed = 3

// large returns s >= 0 if it says that a set is a majority, or has at least a few
// elements. Otherwise it returns nil.
func (s sum) large() *term {
	slices.SortStableFunc(s.parts, func(a, b summand) int { return b.factor - a.factor })
	if len(s.parts) == 0 || len(s.parts) > 2 || s.parts[0].halved {
		return nil
	}
	part, whole := s.parts[0], s.parts[len(s.parts)-1]
	sort := part.size.symbol.args[0]
	if len(s.parts) == 1 {
		if part.factor != 1 || -s.constant > maxListed || sort.of.kind == numbers {
			return nil
		}
		return hasDistinct(element(sort, part.size.args[0]).(set), -s.constant, nil)
	}
	// 2|A| - |B| - 1 >= 0 is the same as |A| - |B| \div 2 - 1 >= 0.
	doubled := part.factor == 2 && !whole.halved || part.factor == 1 && whole.halved
	if !doubled || whole.factor != -1 || s.constant != -1 || whole.size.symbol.args[0].sort() != sort.sort() {
		return nil
	}
	return majority(sort, part.size.args[0], whole.size.args[0])
}

func majority(sort *valueType, part, whole *term) *term {
	return (&symbol{role: builtin, name: majorityOp, args: []*valueType{sort, sort}}).of(part, whole)
}

// hasDistinct says that a set has n elements besides some others.
func hasDistinct(s set, n int, others []value) *term {
	if n <= 0 {
		return yes
	}
	return some(s.of, func(x value) *term {
		f := s.has(x)
		for _, y := range others {
			f = and(f, not(equal(x, y)))
		}
		return and(f, hasDistinct(s, n-1, append(slices.Clip(others), x)))
	})
}

// countingAxioms returns what is true of the majorities and cardinalities that
// the formulas use.
func (s *signature) countingAxioms() (axioms []definition) {
	for _, s := range s.symbols {
		var laws []*term
		switch {
		case s.role != builtin:
		case s.name == majorityOp:
			laws = majorityLaws(s.args[0])
		case s.name == sizeOp:
			laws = sizeLaws(s.args[0], s.sort)
		}
		for i, f := range laws {
			axioms = append(axioms, definition{name: s.args[0].sort() + "." + s.name + "." + strconv.Itoa(i+1), formula: f})
		}
	}
	return axioms
}

// forFinite says that a law holds for any n finite sets.
func forFinite(sort *valueType, n int, law func(s []set) *term) *term {
	var bound []*symbol
	var sets []set
	finite := yes
	for i := range n {
		bound = append(bound, &symbol{role: variable, name: "S", sort: sort})
		sets = append(sets, element(sort, bound[i].of()).(set))
		finite = and(finite, sets[i].bounded())
	}
	return quantified("forall", bound, implies(finite, law(sets)))
}

func overlap(a, b set) *term {
	return some(a.of, func(x value) *term { return and(a.has(x), b.has(x)) })
}

func majorityLaws(sort *valueType) []*term {
	most := func(part, whole set) *term { return majority(sort, part.term, whole.term) }
	return []*term{
		forFinite(sort, 3, func(s []set) *term {
			return implies(and(most(s[0], s[2]), most(s[1], s[2]), subset(s[0], s[2]), subset(s[1], s[2])), overlap(s[0], s[1]))
		}),
		forFinite(sort, 3, func(s []set) *term { return implies(and(most(s[0], s[2]), subset(s[0], s[1])), most(s[1], s[2])) }),
		forFinite(sort, 3, func(s []set) *term { return implies(and(most(s[0], s[2]), subset(s[1], s[2])), most(s[0], s[1])) }),
		forFinite(sort, 2, func(s []set) *term { return implies(most(s[0], s[1]), overlap(s[0], s[0])) }),
		forFinite(sort, 1, func(s []set) *term { return implies(overlap(s[0], s[0]), most(s[0], s[0])) }),
	}
}

func sizeLaws(sort, counts *valueType) []*term {
	of := func(s set) scalar { return scalar{of: counts, term: size(sort, counts, s.term)} }
	without := func(a, b set) set { return infixes[`\`](a, b).(set) }
	both := func(a, b set) set { return infixes[`\cup`](a, b).(set) }
	return []*term{
		forFinite(sort, 1, func(s []set) *term {
			return and(atMost(numeric(0), of(s[0]), 0), same(overlap(s[0], s[0]), atMost(numeric(1), of(s[0]), 0)))
		}),
		forFinite(sort, 1, func(s []set) *term { return same(hasDistinct(s[0], 2, nil), atMost(numeric(2), of(s[0]), 0)) }),
		forFinite(sort, 2, func(s []set) *term {
			return implies(subset(s[0], s[1]), and(atMost(of(s[0]), of(s[1]), 0), or(subset(s[1], s[0]), atMost(of(s[0]), of(s[1]), -1))))
		}),
		forFinite(sort, 2, func(s []set) *term {
			return or(hasDistinct(without(s[0], s[1]), 2, nil), atMost(of(s[0]), of(s[1]).shifted(1), 0))
		}),
		forFinite(sort, 3, func(s []set) *term {
			return implies(and(subset(both(s[0], s[1]), s[2]), not(overlap(s[0], s[1]))), atMost(plus(of(s[0]), of(s[1]), 1), of(s[2]), 0))
		}),
		forFinite(sort, 3, func(s []set) *term {
			return implies(subset(s[2], both(s[0], s[1])), atMost(of(s[2]), plus(of(s[0]), of(s[1]), 1), 0))
		}),
	}
}

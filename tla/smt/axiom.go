package smt

// stringAxioms says that the strings in the formulas differ.
func (s *signature) stringAxioms() (all []definition) {
	for _, t := range s.sorts {
		var different []*term
		for i, literals := 0, s.literals(t); i < len(literals) && t.kind != numbers; i++ {
			for _, other := range literals[:i] {
				different = append(different, connect("not", connect("=", literals[i].of(), other.of())))
			}
		}
		name := "strings.differ"
		if t.kind == elements {
			name = t.sort() + "." + name
		}
		if different != nil {
			all = append(all, definition{name: name, formula: and(different...)})
		}
	}
	return all
}

// remainderAxioms says that a remainder is less than its divisor.
func (s *signature) remainderAxioms() []definition {
	facts := yes
	for _, x := range s.computed {
		if !x.isBuiltin(modOp) {
			continue
		}
		t := x.symbol.sort
		remainder, divisor := scalar{of: t, term: x}, scalar{of: t, term: x.args[1]}
		f := implies(atMost(numeric(0), divisor, -1), interval(numeric(0), divisor.shifted(-1)).has(remainder))
		if f = quantified("forall", free(x), f); s.first(f.String()) {
			facts = and(facts, f)
		}
	}
	return []definition{{name: "numbers.remainder", formula: facts}}
}

// numberAxioms returns the laws of order and successor, as far as the formulas
// use them. The signature gains the symbols that this needs.
func (s *signature) numberAxioms() (all []definition) {
	for _, t := range s.sorts {
		if t.kind != numbers {
			continue
		}
		add := func(law string, f *term) {
			if f != yes {
				all = append(all, definition{name: t.sort() + "." + law, formula: f})
				s.add(f)
			}
		}
		uses := func(op string) bool { return s.seen[sortName(t)+"."+op] }
		x, y, z := numberVariable(t), numberVariable(t), numberVariable(t)
		atMost := func(x, y *term) *term { return relate(atMostOp, t, x, y) }
		counts := uses(followsOp) || uses(nextOp) || uses(previousOp)
		add("arithmetic", and(s.literalOrder(t), s.successors(t)))
		if counts {
			add("between", s.betweenLiterals(t))
		}
		if uses(followsOp) {
			between := or(atMost(z, x), atMost(y, z))
			add("successor", forall(implies(relate(followsOp, t, x, y), and(not(atMost(y, x)), forall(between, z))), x, y))
		}
		if uses(atMostOp) {
			add("total", forall(or(atMost(x, y), atMost(y, x)), x, y))
			add("antisymmetric", forall(implies(and(atMost(x, y), atMost(y, x)), same(x, y)), x, y))
			add("transitive", forall(implies(and(atMost(x, y), atMost(y, z)), atMost(x, z)), x, y, z))
		}
	}
	return all
}

func numberVariable(t *valueType) *term { return (&symbol{role: variable, name: "x", sort: t}).of() }

func forall(f *term, bound ...*term) *term {
	var names []*symbol
	for _, b := range bound {
		names = append(names, b.symbol)
	}
	return quantified("forall", names, f)
}

// literalOrder says how the literals of a sort are ordered.
func (s *signature) literalOrder(t *valueType) *term {
	var facts []*term
	for i, literals := 1, s.literals(t); i < len(literals); i++ {
		a, b := literals[i-1], literals[i]
		if facts = append(facts, not(relate(atMostOp, t, b.of(), a.of()))); a.number()+1 == b.number() {
			facts = append(facts, relate(followsOp, t, a.of(), b.of()))
		}
	}
	return and(facts...)
}

// betweenLiterals lists the numbers between literals that are close, which tells
// their distance.
func (s *signature) betweenLiterals(t *valueType) *term {
	var facts []*term
	for i, literals := 1, s.literals(t); i < len(literals); i++ {
		low, high := literals[i-1].number(), literals[i].number()
		for n := low; n < high && high-low > 1 && high-low <= maxOffset; n++ {
			facts = append(facts, relate(followsOp, t, number(t, n), number(t, n+1)))
		}
	}
	return and(facts...)
}

// successors says that x + 1 follows x, and x follows x - 1, for those terms in
// the formulas.
func (s *signature) successors(t *valueType) *term {
	var facts []*term
	for _, step := range s.computed {
		if step.symbol.sort.sort() != t.sort() || step.symbol.isArithmetic() {
			continue
		}
		// An axiom for all numbers would leave the decidable fragment.
		from, bound := step.args[0], []*term(nil)
		if len(free(from)) > 0 {
			from = numberVariable(t)
			bound = []*term{from}
		}
		a, b := from, step.symbol.of(from)
		if step.symbol.name == previousOp {
			a, b = b, a
		}
		if f := forall(relate(followsOp, t, a, b), bound...); s.first(f.String()) {
			facts = append(facts, f)
		}
	}
	return and(facts...)
}

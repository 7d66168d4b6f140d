package smt

import (
	"slices"
	"strconv"
)

// The laws of Cardinality in count.go are about all sets, and a solver rarely finds
// the right instances. This file states them for just the sets that an obligation
// counts, without a sort of sets. That decides most invariants of the form
// waiting = Cardinality({p \in Proc : pc[p] = "wait"}).

// maxCounted limits the sets of an obligation. Each pair of them has laws.
const maxCounted = 12

// counted is a set whose size the formulas use.
type counted struct {
	// inputs are the bound names on which the set depends.
	inputs []*symbol
	set    set
	size   scalar
	// finite says that the set is finite, and constant that no step changes it.
	finite   *term
	constant bool
}

// counter replaces each Cardinality with a function of the names in its set.
type counter struct {
	// ranges are the specification's constant intervals, such as 1..N.
	ranges    []set
	functions map[string]*symbol // by the text of the set
	// makers return each set anew, with its own bound names.
	makers []func() counted
	counts *valueType
}

// hasSizes reports whether the scripts of some facts have cardinalities.
func hasSizes(facts []definition) bool {
	return slices.ContainsFunc(withoutSizes(facts), func(d definition) bool {
		return d.formula.has(func(x *term) bool { return x.isBuiltin(sizeOp) })
	})
}

// withSizeLaws returns facts without Cardinality that have a model if the given
// ones have. It returns those if they count too many sets.
//
// Workers call it at the same time, so it must not merge types: it relates only
// sets and numbers whose types have the same root.
func withSizeLaws(facts []definition, ranges []set) []definition {
	c := &counter{ranges: ranges, functions: map[string]*symbol{}}
	replaced := slices.Clone(facts)
	for i, d := range replaced {
		replaced[i].formula = d.formula.transform(c.replace).transform(c.suggestBounds)
	}
	if len(c.makers) > maxCounted {
		return facts
	}
	for _, r := range ranges {
		// The size of a range is a number of its own sort, which all sizes must share.
		if c.counts != nil && r.of.root() == c.counts.root() {
			size := atLeastZero(plus(*r.high, *r.low, -1).shifted(1))
			c.makers = append(c.makers, func() counted { return counted{set: r, size: size, finite: yes, constant: true} })
		}
	}
	return append([]definition{{name: "sizes", formula: c.laws()}}, replaced...)
}

func (c *counter) replace(x *term) *term {
	if !x.isBuiltin(sizeOp) {
		return x
	}
	c.counts = x.symbol.sort
	inputs := free(x)
	generalized := func() ([]*symbol, *term) {
		var names []*symbol
		for _, s := range inputs {
			names = append(names, &symbol{role: variable, name: "y", sort: s.sort})
		}
		return names, x.args[0].with(inputs, termsOf(names))
	}
	names, general := generalized()
	text := (&term{op: "forall", bound: names, args: []*term{anonymous(general)}}).String()
	if c.functions[text] == nil {
		f := &symbol{role: lifted, name: "size." + strconv.Itoa(len(c.functions)+1), sort: c.counts}
		for _, s := range inputs {
			f.args = append(f.args, s.sort)
		}
		c.functions[text] = f
		c.makers = append(c.makers, func() counted {
			names, s := generalized()
			return c.describe(s, x.symbol.args[0], names, f)
		})
	}
	return c.functions[text].of(termsOf(inputs)...)
}

// suggestBounds adds some instances to a quantifier that asks for a bound of a set
// of numbers, which a solver does not guess. The formula stays equivalent.
func (c *counter) suggestBounds(q *term) *term {
	if q.op != "exists" && q.op != "forall" || len(q.bound) != 1 || q.bound[0].sort.kind != numbers {
		return q
	}
	body, sort := q.args[0], q.bound[0].sort
	if body.bound == nil {
		return q
	}
	var candidates []*term
	for _, r := range c.ranges {
		if r.of.root() == sort.root() {
			candidates = append(candidates, r.low.number(sort), r.high.number(sort))
		}
	}
	outer := free(q)
	isInner := func(s *symbol) bool { return !slices.Contains(outer, s) }
	body.each(func(x *term) {
		if !x.isBuiltin(atMostOp) || x.symbol.args[0].root() != sort.root() {
			return
		}
		for _, side := range x.args {
			if !slices.ContainsFunc(free(side), isInner) {
				candidates = append(candidates, side)
			}
		}
	})
	cases := []*term{q}
	for _, bound := range candidates {
		cases = append(cases, body.with(q.bound, []*term{bound}))
	}
	if q.op == "forall" {
		return and(cases...)
	}
	return or(cases...)
}

// describe returns the set that a term of a sort of sets stands for.
func (c *counter) describe(s *term, sort *valueType, inputs []*symbol, size *symbol) counted {
	x := counted{
		inputs:   inputs,
		set:      set{of: sort.of, contains: element(sort, s).(set).contains},
		size:     scalar{of: size.sort, term: size.of(termsOf(inputs)...)},
		constant: len(inputs) == 0 && !s.has((*term).isVariable),
	}
	if s.op == setOp {
		x.set.contains = func(e value) *term { return s.args[0].with(s.bound, []*term{termOf(e, sort.of)}) }
	}
	// As in translator.finite, only a set of numbers can be infinite.
	x.finite = truth(sort.of.kind != numbers || s.op == setOp && hasBounds(s))
	for _, r := range c.ranges {
		if r.of.root() == sort.of.root() {
			x.finite = or(x.finite, subset(x.set, r))
		}
	}
	return x
}

// hasBounds reports whether the conjuncts of a set of numbers include a lower and
// an upper bound.
func hasBounds(description *term) bool {
	name := description.bound[0]
	var lower, upper bool
	for _, f := range description.args[0].conjuncts() {
		small, large := 0, 1
		if f.op == "not" {
			f, small, large = f.args[0], 1, 0
		}
		if !f.isBuiltin(atMostOp) {
			continue
		}
		lower = lower || f.args[large].symbol == name && !slices.Contains(free(f.args[small]), name)
		upper = upper || f.args[small].symbol == name && !slices.Contains(free(f.args[large]), name)
	}
	return lower && upper
}

// laws returns what is true of each set, each pair, and each pair in a constant set.
func (c *counter) laws() *term {
	var laws []*term
	add := func(law *term, sets ...counted) {
		var inputs []*symbol
		for _, s := range sets {
			inputs = append(inputs, s.inputs...)
		}
		laws = append(laws, quantified("forall", inputs, law))
	}
	for i, makeA := range c.makers {
		a := makeA()
		add(a.ownLaw(), a)
		for j, makeB := range c.makers {
			b := makeB()
			if i == j && len(a.inputs) == 0 || a.set.of.root() != b.set.of.root() {
				continue
			}
			add(pairLaw(a, b), a, b)
			for _, makeWhole := range c.makers {
				whole := makeWhole()
				if i < j && whole.constant && !a.constant && !b.constant && whole.set.of.root() == a.set.of.root() {
					add(sumLaw(a, b, whole), a, b)
				}
			}
		}
	}
	return and(laws...)
}

func (a counted) ownLaw() *term {
	return implies(a.finite, and(
		atMost(numeric(0), a.size, 0),
		same(hasDistinct(a.set, 1, nil), atMost(numeric(1), a.size, 0)),
		same(hasDistinct(a.set, 2, nil), atMost(numeric(2), a.size, 0)),
	))
}

// pairLaw bounds the size of a by that of b, if a has at most one more element.
func pairLaw(a, b counted) *term {
	inside := subset(a.set, b.set)
	rest := restricted(b.set, a.set, false)
	return implies(b.finite, and(
		implies(inside, atMost(a.size, b.size, 0)),
		implies(and(inside, hasDistinct(rest, 1, nil)), atMost(a.size, b.size, -1)),
		implies(and(inside, hasDistinct(rest, 2, nil)), atMost(a.size.shifted(1), b.size, -1)),
		or(hasDistinct(restricted(a.set, b.set, false), 2, nil), atMost(a.size, b.size.shifted(1), 0)),
	))
}

// sumLaw relates two subsets of a whole to it.
func sumLaw(a, b, whole counted) *term {
	both, sum := setUnion(a.set, b.set), plus(a.size, b.size, 1)
	return implies(and(whole.finite, subset(both, whole.set)), and(
		or(overlap(a.set, b.set), atMost(sum, whole.size, 0)),
		implies(subset(whole.set, both), atMost(whole.size, sum, 0)),
	))
}

// noteRange adds an interval to the ranges, if it is constant.
func (t *translator) noteRange(r set) {
	ends := []*term{r.low.number(r.of), r.high.number(r.of)}
	varies := func(x *term) bool { return x.is(variable) || x.is(unknown) || x.isVariable() || x.bound != nil }
	if r.low.term == nil && r.high.term == nil && r.low.offset > r.high.offset || connect("", ends...).has(varies) {
		return
	}
	isSame := func(other set) bool {
		return other.of.root() == r.of.root() && slices.EqualFunc(ends, []*term{other.low.number(r.of), other.high.number(r.of)}, identical)
	}
	if !slices.ContainsFunc(t.ranges, isSame) {
		t.ranges = append(t.ranges, r)
	}
}

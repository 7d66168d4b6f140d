package smt

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// signature is what some formulas use, in the order of first use.
type signature struct {
	sorts   []*valueType
	symbols []*symbol
	// steps are the terms x + 1 and x - 1.
	steps []*term
	seen  map[string]bool
}

func signatureOf(all []definition) *signature {
	s := &signature{seen: map[string]bool{}}
	for _, d := range all {
		s.add(d.formula)
	}
	return s
}

func (s *signature) first(name string) bool {
	defer func() { s.seen[name] = true }()
	return !s.seen[name]
}

func (s *signature) addSorts(sorts ...*valueType) {
	for _, t := range sorts {
		if t != nil && s.first("sort "+t.sort()) {
			s.sorts = append(s.sorts, t)
		}
	}
}

func (s *signature) add(f *term) {
	f.each(func(x *term) {
		for _, b := range x.bound {
			s.addSorts(b.sort)
		}
		if x.symbol == nil || x.is(variable) {
			return
		}
		if s.first(x.symbol.String()) {
			s.addSorts(x.symbol.args...)
			s.addSorts(x.symbol.sort)
			s.symbols = append(s.symbols, x.symbol)
		}
		if x.is(builtin) && x.symbol.sort != nil {
			s.steps = append(s.steps, x)
		}
	})
}

// literals returns the literals of a sort, numbers in ascending order.
func (s *signature) literals(t *valueType) []*symbol {
	all := slices.DeleteFunc(slices.Clone(s.symbols), func(x *symbol) bool { return x.role != literal || x.sort.sort() != t.sort() })
	slices.SortStableFunc(all, func(a, b *symbol) int { return cmp.Compare(a.number(), b.number()) })
	return all
}

// number returns the value of a literal number, and 0 for other symbols.
func (s *symbol) number() int {
	n, _ := strconv.Atoi(s.name)
	return n
}

// axioms returns what the solver knows of strings and integers, as far as the
// formulas use them. The signature gains the symbols that this needs.
func (s *signature) axioms() (all []definition) {
	add := func(name string, f *term) {
		if f != yes {
			all = append(all, definition{name: name, formula: f})
			s.add(f)
		}
	}
	for _, t := range s.sorts {
		if t.kind == enumerations {
			var different []*term
			for i, literals := 0, s.literals(t); i < len(literals); i++ {
				for _, other := range literals[:i] {
					different = append(different, connect("not", connect("=", literals[i].of(), other.of())))
				}
			}
			add("strings.differ", and(different...))
		}
		if t.kind != numbers {
			continue
		}
		name := t.sort()
		x, y, z := numberVariable(t), numberVariable(t), numberVariable(t)
		forall := func(f *term, bound ...*term) *term {
			var names []*symbol
			for _, b := range bound {
				names = append(names, b.symbol)
			}
			return quantified("forall", names, f)
		}
		atMost := func(x, y *term) *term { return relate(atMostOp, t, x, y) }
		uses := func(op string) bool { return s.seen[sortName(t)+"."+op] }
		var facts []*term
		for i, literals := 1, s.literals(t); i < len(literals); i++ {
			a, b := literals[i-1], literals[i]
			if facts = append(facts, not(atMost(b.of(), a.of()))); a.number()+1 == b.number() {
				facts = append(facts, relate(followsOp, t, a.of(), b.of()))
			}
		}
		for _, step := range s.steps {
			if step.symbol.sort.sort() != name {
				continue
			}
			// An axiom for all numbers would leave the decidable fragment.
			from, bound := step.args[0], []*term(nil)
			if from.has(func(x *term) bool { return x.is(variable) }) {
				from, bound = x, []*term{x}
			}
			a, b := from, step.symbol.of(from)
			if step.symbol.name == previousOp {
				a, b = b, a
			}
			if f := forall(relate(followsOp, t, a, b), bound...); s.first(f.String()) {
				facts = append(facts, f)
			}
		}
		add(name+".arithmetic", and(facts...))
		if uses(followsOp) {
			between := or(atMost(z, x), atMost(y, z))
			add(name+".successor", forall(implies(relate(followsOp, t, x, y), and(not(atMost(y, x)), forall(between, z))), x, y))
		}
		if uses(atMostOp) {
			add(name+".total", forall(or(atMost(x, y), atMost(y, x)), x, y))
			add(name+".antisymmetric", forall(implies(and(atMost(x, y), atMost(y, x)), same(x, y)), x, y))
			add(name+".transitive", forall(implies(and(atMost(x, y), atMost(y, z)), atMost(x, z)), x, y, z))
		}
	}
	return all
}

func numberVariable(t *valueType) *term { return (&symbol{role: variable, name: "x", sort: t}).of() }

// declarations declares the sorts and symbols.
func (s *signature) declarations() string {
	var b strings.Builder
	for _, t := range s.sorts {
		fmt.Fprintf(&b, "(declare-sort %s 0)\n", sortName(t))
	}
	for _, x := range s.symbols {
		var args []string
		for _, t := range x.args {
			args = append(args, sortName(t))
		}
		fmt.Fprintf(&b, "(declare-fun %s (%s) %s)\n", x, strings.Join(args, " "), sortName(x.sort))
	}
	return b.String()
}

func assertions(all []definition) string {
	var b strings.Builder
	for _, d := range all {
		if d.formula != yes {
			fmt.Fprintf(&b, "(assert (! %s :named %%%s))\n", d.formula, d.name)
		}
	}
	return b.String()
}

// withAxioms returns the formulas after the axioms that they need, and the
// signature of both.
func withAxioms(facts []definition) ([]definition, *signature) {
	s := signatureOf(facts)
	return slices.Concat(s.axioms(), facts), s
}

// script returns a script that asks whether all facts can be true.
func script(facts []definition) string {
	facts, s := withAxioms(facts)
	return logic + s.declarations() + assertions(facts) + "(check-sat)\n"
}

const logic = "(set-logic UF)\n"

// allAmong says that a sort has no other elements than these.
func allAmong(t *valueType, elems []*symbol) *term {
	x := &symbol{role: variable, name: "x", sort: t}
	var any []*term
	for _, e := range elems {
		any = append(any, same(x.of(), e.of()))
	}
	return quantified("forall", []*symbol{x}, or(any...))
}

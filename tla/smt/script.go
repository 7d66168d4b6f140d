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
	// computed are the applications of the built-in functions of numbers.
	computed []*term
	seen     map[string]bool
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
		if s.addSorts(x.sort); x.symbol == nil || x.is(variable) {
			return
		}
		if s.first(x.symbol.String()) {
			s.addSorts(x.symbol.args...)
			s.addSorts(x.symbol.sort)
			s.symbols = append(s.symbols, x.symbol)
		}
		if x.is(builtin) && x.symbol.sort != nil && !x.isBuiltin(sizeOp) {
			s.computed = append(s.computed, x)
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

// declarations declares the sorts and symbols. If exact is set, numbers are the
// solver's integers.
func (s *signature) declarations(exact bool) string {
	var b strings.Builder
	for _, t := range s.sorts {
		if exact && t.kind == numbers {
			fmt.Fprintf(&b, "(define-sort %s () Int)\n", sortName(t))
		} else {
			fmt.Fprintf(&b, "(declare-sort %s 0)\n", sortName(t))
		}
	}
	for _, x := range s.symbols {
		var sorts, names, parameters []string
		for i, t := range x.args {
			sorts, names = append(sorts, sortName(t)), append(names, "x"+strconv.Itoa(i))
			parameters = append(parameters, "("+names[i]+" Int)")
		}
		if meaning := x.inIntegers(names); exact && meaning != "" {
			fmt.Fprintf(&b, "(define-fun %s (%s) %s %s)\n", x, strings.Join(parameters, " "), sortName(x.sort), meaning)
		} else {
			fmt.Fprintf(&b, "(declare-fun %s (%s) %s)\n", x, strings.Join(sorts, " "), sortName(x.sort))
		}
	}
	return b.String()
}

// inIntegers returns the application of a literal number or an operator of
// numbers in SMT-LIB's theory of integers, and "" for other symbols.
func (s *symbol) inIntegers(args []string) string {
	switch {
	case s.role == literal && s.sort.kind == numbers:
		return numeral(s.number())
	case s.role != builtin || s.args[0].kind != numbers:
		return ""
	case s.name == followsOp:
		return "(= (+ " + args[0] + " 1) " + args[1] + ")"
	case s.name == nextOp:
		return "(+ " + args[0] + " 1)"
	case s.name == previousOp:
		return "(- " + args[0] + " 1)"
	}
	return "(" + s.name + " " + strings.Join(args, " ") + ")"
}

func numeral(n int) string {
	if n < 0 {
		return fmt.Sprintf("(- %d)", -n)
	}
	return strconv.Itoa(n)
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

// withAxioms returns the formulas in first order, after the axioms that they
// need, and the signature of both.
func withAxioms(facts []definition) ([]definition, *signature) {
	return withLaws(facts,
		(*signature).boxAxioms, (*signature).countingAxioms, (*signature).stringAxioms, (*signature).remainderAxioms, (*signature).numberAxioms)
}

// withLaws is withAxioms for some kinds of axioms.
func withLaws(facts []definition, kinds ...func(*signature) []definition) ([]definition, *signature) {
	axioms, facts := lift(facts)
	s := signatureOf(slices.Concat(facts, axioms))
	for _, kind := range kinds {
		for _, d := range kind(s) {
			axioms = append(axioms, d)
			s.add(d.formula)
		}
	}
	return slices.Concat(axioms, facts), s
}

// script returns a script that asks whether all facts can be true. It has only
// uninterpreted symbols, so the certificate checker can read it.
func script(facts []definition) string {
	facts, s := withAxioms(facts)
	return logic + s.declarations(false) + assertions(facts) + "(check-sat)\n"
}

// exactScript is script with the solver's theory of integers.
func exactScript(facts []definition) string {
	facts, s := withLaws(facts, (*signature).boxAxioms, (*signature).countingAxioms, (*signature).stringAxioms)
	return exactLogic + s.declarations(true) + assertions(facts) + "(check-sat)\n"
}

const (
	logic      = "(set-logic UF)\n"
	exactLogic = "(set-logic ALL)\n"
)

// hasSort reports whether the formulas use a sort of some kind.
func (s *signature) hasSort(k kind) bool {
	return slices.ContainsFunc(s.sorts, func(t *valueType) bool { return t.kind == k })
}

// allAmong says that a sort has no other elements than these.
func allAmong(t *valueType, elems []*symbol) *term {
	x := &symbol{role: variable, name: "x", sort: t}
	var any []*term
	for _, e := range elems {
		any = append(any, same(x.of(), e.of()))
	}
	return quantified("forall", []*symbol{x}, or(any...))
}

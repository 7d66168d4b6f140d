package smt

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

// A symbol has a value for all arguments, and a function of TLA+ only for those
// in its domain. The other values are its padding. An assignment may set the
// padding too (see equalFunctions), so a translation allows a step if its formula
// is true for some padding of the next state. This file searches for that padding.
//
// The search is greedy: the first equation for a value sets it, and later ones
// compare it. Any other formula that reads a value that is not set counts as true.

// satisfier returns what reports whether some padding makes a formula true. If
// it reports false, it may have left some padding: see attempt.
func (r *replay) satisfier(f *term, around []*symbol) func() bool {
	if !r.mayGuess(f) {
		holds := r.compile(f, around)
		return func() bool { return holds().Bool() }
	}
	switch f.op {
	case "and", "or":
		return r.junction(f, around)
	case "=>":
		return r.branch(f.args[0], f.args[1], yes, around)
	case "ite":
		return r.branch(f.args[0], f.args[1], f.args[2], around)
	case "exists":
		return r.witness(f, around)
	case "forall":
		return r.everywhere(f, around)
	case "not":
		return r.pad(f, f.args[0], no, around)
	case "=":
		return r.pad(f, f.args[0], f.args[1], around)
	}
	return r.pad(f, f, yes, around)
}

// mayGuess reports whether a formula can read a value that nothing determines.
func (r *replay) mayGuess(f *term) bool {
	return f.has(func(x *term) bool {
		return x.is(unknown) || x.symbol != nil && r.isAssigned(x.symbol) && len(x.symbol.place.path) > 0
	})
}

// attempt runs a satisfier, and removes its padding if it fails.
func (r *replay) attempt(satisfy func() bool) bool {
	before := len(r.padded)
	if satisfy() {
		return true
	}
	for _, key := range r.padded[before:] {
		delete(r.padding, key)
	}
	r.padded = r.padded[:before]
	return false
}

func (r *replay) junction(f *term, around []*symbol) func() bool {
	var items []func() bool
	for _, x := range f.args {
		items = append(items, r.satisfier(x, around))
	}
	if f.op == "or" {
		return func() bool { return slices.ContainsFunc(items, r.attempt) }
	}
	return func() bool {
		return !slices.ContainsFunc(items, func(satisfy func() bool) bool { return !satisfy() })
	}
}

func (r *replay) branch(condition, then, otherwise *term, around []*symbol) func() bool {
	test := r.compile(condition, around)
	first := r.satisfier(then, around)
	second := r.satisfier(otherwise, around)
	return func() bool {
		r.guessed = false
		holds := test().Bool()
		switch {
		case r.guessed:
			return true
		case holds:
			return first()
		}
		return second()
	}
}

// witness is satisfier for \E.
func (r *replay) witness(f *term, around []*symbol) func() bool {
	// The conjuncts that cannot guess prune the search.
	var guards, rest []*term
	for _, x := range f.args[0].conjuncts() {
		if r.mayGuess(x) {
			rest = append(rest, x)
		} else {
			guards = append(guards, x)
		}
	}
	body := r.below(f, and(rest...), around)
	search := r.search(f.bound, guards, around, func([]datum.Datum) bool { return r.attempt(body) })
	return func() bool { return search().Bool() }
}

// everywhere is satisfier for \A.
func (r *replay) everywhere(f *term, around []*symbol) func() bool {
	var guards []*term
	claim := f.args[0]
	if claim.op == "=>" && !r.mayGuess(claim.args[0]) {
		guards, claim = claim.args[0].conjuncts(), claim.args[1]
	}
	body := r.below(f, claim, around)
	findException := r.search(f.bound, guards, around, func([]datum.Datum) bool { return !body() })
	return func() bool { return !findException().Bool() }
}

// below is satisfier for a formula below a quantifier.
func (r *replay) below(quantifier, f *term, around []*symbol) func() bool {
	r.depth++
	defer func() { r.depth-- }()
	return r.satisfier(f, slices.Concat(around, quantifier.bound))
}

// pad is satisfier for a formula f that says left = right.
func (r *replay) pad(f, left, right *term, around []*symbol) func() bool {
	holds := r.compile(f, around)
	unset := r.unsetKey(left, around)
	value := r.compile(right, around)
	return func() bool {
		r.guessed = false
		key := unset()
		if key == "" {
			return holds().Bool() || r.guessed
		}
		if d := value(); !r.guessed {
			r.padding[key] = d
			r.padded = append(r.padded, key)
		}
		return true
	}
}

// unsetKey returns what computes the key of a term in the padding. The key is ""
// if the term has a value.
func (r *replay) unsetKey(x *term, around []*symbol) func() string {
	if x.symbol == nil || !r.isAssigned(x.symbol) {
		return func() string { return "" }
	}
	read := r.reader(x.symbol)
	var args []code
	for _, arg := range x.args {
		args = append(args, r.compile(arg, around))
	}
	values := make([]datum.Datum, len(args))
	return func() string {
		for i, arg := range args {
			values[i] = arg()
		}
		if _, ok := read(values); ok {
			return ""
		}
		return paddingKey(x.symbol, values)
	}
}

func paddingKey(x *symbol, args []datum.Datum) string { return x.name + " " + tableKey(args) }

// Package checker verifies a certificate that an SMT-LIB script over
// uninterpreted sorts and functions is unsatisfiable. It is all the code that
// must be trusted for that: it also verifies the SAT solver's refutation.
//
// A certificate is one line: names of assertions, a semicolon, and steps.
//
//	AllMortal Goal;1 0:1
//
// The checker asserts the named formulas in that order. It numbers from 0 the
// quantified formulas that it meets outside other quantifiers, reading exists
// as not forall not, and likewise the ground terms of each sort, of which term
// 0 is an arbitrary element. The step "1" Skolemizes formula 1: if it is false,
// then fresh constants refute it. The step "0:1" instantiates formula 0 with
// term 1 of its variable's sort; commas separate several terms. Each step
// numbers the terms and the nested quantified formulas that it exposes.
//
// Every step is sound whatever its numbers are, so a stale or corrupt
// certificate can only fail to yield a contradiction. Edits to assertions that
// a certificate does not name leave it valid.
package checker

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/smt/internal/sat"
)

// MaxWork bounds the SAT solver's work on one certificate.
const MaxWork = 200_000_000

// Check returns nil only if certificate proves that script is unsatisfiable.
func Check(script, certificate string) error {
	s, err := Parse(script)
	if err != nil {
		return err
	}
	end := strings.LastIndexByte(certificate, ';')
	if end < 0 {
		return errors.New("certificate has no semicolon")
	}
	p := NewProblem(s)
	for _, name := range strings.Fields(certificate[:end]) {
		if s.Named[name] == nil {
			return fmt.Errorf("certificate uses assertion %q, which the script lacks", name)
		} else if !p.tooLarge() {
			p.Assert(name)
		}
	}
	for _, step := range strings.Fields(certificate[end+1:]) {
		if !p.tooLarge() && !p.step(step) {
			return fmt.Errorf("certificate step %q does not fit the script", step)
		}
	}
	if !p.AddEquality() {
		return errors.New("certificate is too large")
	}
	var solver sat.Solver
	solver.Grow(Ref(len(p.Nodes)))
	for _, c := range p.Clauses {
		solver.Add(c)
	}
	if _, refuted := solver.Solve(MaxWork); !refuted {
		return errors.New("certificate does not yield a contradiction")
	}
	if !refutes(p.Clauses, solver.Clauses, solver.Core()) {
		return errors.New("the SAT solver's refutation is invalid: please report this bug")
	}
	return nil
}

// step applies a step of a certificate, and reports whether it is well formed.
func (p *Problem) step(text string) bool {
	pick := func(from []Ref, number string) Ref {
		if i, err := strconv.Atoi(number); err == nil && 0 <= i && i < len(from) {
			return from[i]
		}
		return 0
	}
	number, list, instance := strings.Cut(text, ":")
	q, numbers := pick(p.Quantifiers, number), strings.Split(list, ",")
	if q != 0 && !instance {
		p.Skolemize(q)
		return true
	}
	if q == 0 || len(numbers) != len(p.Nodes[q].Bound) {
		return false
	}
	var terms []Ref
	for i, v := range p.Nodes[q].Bound {
		terms = append(terms, pick(p.Terms[v.Sort], numbers[i]))
	}
	if slices.Contains(terms, 0) {
		return false
	}
	p.Instantiate(q, terms)
	return true
}

// refutes reports whether proof derives the empty clause. A clause without
// hints stands for the next of given. Any other is skipped unless it is used,
// and must follow from its hints by unit propagation, as in the LRAT format.
func refutes(given [][]Ref, proof []sat.Clause, used []bool) bool {
	known := map[int32][]Ref{}
	for i, c := range proof {
		if c.Hints == nil && len(given) > 0 {
			c.Lits, given = given[0], given[1:]
		} else if used[i] && !follows(c, known) {
			return false
		}
		if used[i] {
			if known[int32(i)] = c.Lits; len(c.Lits) == 0 {
				return true
			}
		}
	}
	return false
}

func follows(c sat.Clause, known map[int32][]Ref) bool {
	isFalse := map[Ref]bool{}
	for _, l := range c.Lits {
		isFalse[l] = true
	}
	for _, hint := range c.Hints {
		lits, ok := known[hint]
		open := slices.Compact(slices.DeleteFunc(slices.Clone(lits), func(l Ref) bool { return isFalse[l] }))
		if !ok || len(open) != 1 {
			return ok && len(open) == 0
		}
		isFalse[-open[0]] = true
	}
	return false
}

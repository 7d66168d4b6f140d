package smt

import (
	"math/big"
	"math/bits"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// polarity says whether a formula may have to be true, false or either.
type polarity uint8

const (
	positive polarity = 1 << iota
	negative
	both = positive | negative
)

func (p polarity) flipped() polarity { return p>>1 | p<<1&both }

type occurrence struct {
	*term.Term
	polarity
}

func (s *Solver) assertClosed(t *term.Term) {
	if t != term.True {
		s.send("(assert %s)", s.print(t))
		s.defineQuantifiers(t, positive)
	}
}

// defineQuantifiers gives meaning to the closed quantified formulas in t. To the
// solver, each is a Boolean constant, so a formula that occurs again needs no
// instances. Only the direction that its polarity needs is asserted.
func (s *Solver) defineQuantifiers(t *term.Term, p polarity) {
	if !t.Quantified || s.options.Quantifiers == Ignore || !s.define(occurrence{t, p}, "") {
		return
	}
	switch {
	case p == both:
		s.defineQuantifiers(t, positive)
		s.defineQuantifiers(t, negative)
	case t.Op == term.OpForall && t.Free == 0 && p == positive:
		s.assertEither(term.Not(t), t)
	case t.Op == term.OpForall && t.Free == 0:
		s.assertEither(t, term.Not(t))
	case t.Op == term.OpNot:
		s.defineQuantifiers(t.Args[0], p.flipped())
	default:
		for i, a := range t.Args {
			if t.Op == term.OpAnd || t.Op == term.OpForall || t.Op == term.OpIte && t.Bool && i > 0 {
				s.defineQuantifiers(a, p)
			} else {
				s.defineQuantifiers(a, both)
			}
		}
	}
}

// assertEither asserts unless or quantified, of which it asserts the meaning.
func (s *Solver) assertEither(unless, quantified *term.Term) {
	for _, c := range clauses(open(quantified, 0)) {
		if c.Free == 0 {
			s.send("(assert (or %s %s))", s.print(unless), s.print(c))
		} else {
			s.assertUniversal(s.print(unless), c)
		}
		s.defineQuantifiers(c, positive)
	}
}

// open removes the quantifier of a universal formula or its negation. A
// universal variable gets a level that is not in use, and an existential one a
// Skolem function.
func open(t *term.Term, used uint64) *term.Term {
	if t.Op == term.OpForall {
		v := term.Var(bits.TrailingZeros64(^(used | t.Free)))
		return term.Substitute(t.Args[0], map[*term.Term]*term.Term{term.Var(t.Level): v})
	}
	q := t.Args[0]
	witness := term.Fresh(term.Func{Name: "some", Skolem: true}).Apply(term.Vars(q.Free)...)
	return term.Not(term.Substitute(q.Args[0], map[*term.Term]*term.Term{term.Var(q.Level): witness}))
}

// maxClauses bounds the clauses of one formula. The rest stays nested.
const maxClauses = 200

// Beyond maxCases clauses, a formula is split only to open a quantifier.
// Each element that was appended to a slice doubles the cases of a formula about it,
// and the solver then takes longer to read the clauses than to use them.
const maxCases = 8

// clauses returns formulas whose conjunction, for all values of their variables,
// is as satisfiable as t. Within the two bounds, they have no quantifier with free
// variables, and no variable whose value an equation gives.
func clauses(t *term.Term) (done []*term.Term) {
	todo := []*term.Term{t}
	for len(todo) > 0 {
		c := todo[0]
		todo = todo[1:]
		if c == term.True {
			continue
		}
		count := len(done) + len(todo)
		parts := rewrite(c)
		isWorthIt := len(parts) == 1 || count < maxCases || c.Quantified
		if parts != nil && isWorthIt && count < maxClauses {
			todo = append(todo, parts...)
		} else {
			done = append(done, c)
		}
	}
	return done
}

// rewrite takes one step toward clauses, or returns nil.
func rewrite(c *term.Term) []*term.Term {
	// The clause says that not all of these are true.
	denied := term.Not(c).Conjuncts()
	for _, d := range denied {
		if v, value := solved(d); v != nil {
			return []*term.Term{term.Substitute(c, map[*term.Term]*term.Term{v: value})}
		}
	}
	for _, split := range []bool{false, true} {
		for i, d := range denied {
			var parts []*term.Term
			for _, part := range cases(term.Not(d), c.Free) {
				parts = append(parts, term.Implies(term.And(slices.Delete(slices.Clone(denied), i, i+1)...), part))
			}
			if len(parts) == 1 || split && parts != nil {
				return parts
			}
		}
	}
	return nil
}

// cases returns simpler formulas whose conjunction can replace a literal.
func cases(literal *term.Term, used uint64) []*term.Term {
	atom, signed := literal, func(t *term.Term) *term.Term { return t }
	if literal.Op == term.OpNot {
		atom, signed = literal.Args[0], term.Not
	}
	switch {
	case !needsRewriting(literal, positive, map[occurrence]bool{}):
		return nil
	case atom.Op == term.OpForall:
		return []*term.Term{open(literal, used)}
	case literal.Op == term.OpAnd:
		return literal.Args
	case atom.Op == term.OpIte:
		return []*term.Term{term.Implies(atom.Args[0], signed(atom.Args[1])), term.Or(atom.Args[0], signed(atom.Args[2]))}
	}
	return nil
}

// needsRewriting reports whether the Boolean structure of t has an open
// quantifier, or denies an equation that gives a variable. The conditions of
// choices, which reads of memory have, do not count as such equations.
func needsRewriting(t *term.Term, p polarity, seen map[occurrence]bool) bool {
	if t.Free == 0 || seen[occurrence{t, p}] {
		return false
	}
	seen[occurrence{t, p}] = true
	inside := func(a *term.Term) bool { return needsRewriting(a, p, seen) }
	switch t.Op {
	case term.OpForall:
		return true
	case term.OpNot:
		return needsRewriting(t.Args[0], p.flipped(), seen)
	case term.OpAnd:
		return slices.ContainsFunc(t.Args, inside)
	case term.OpIte:
		return t.Args[0].Quantified && t.Args[0].Free != 0 || slices.ContainsFunc(t.Args[1:], inside)
	default:
		v, _ := solved(t)
		return v != nil && p == negative
	}
}

// solved returns a variable and its value, if an equation gives one.
func solved(equation *term.Term) (v, value *term.Term) {
	if equation.Op != term.OpZero {
		return nil, nil
	}
	args, coefs, _ := equation.Args[0].Linear()
	for i, a := range args {
		if a.Op == term.OpVar && coefs[i].CmpAbs(big.NewInt(1)) == 0 {
			if value := term.Sub(a, term.Mul(term.Big(coefs[i]), equation.Args[0])); value.Free&a.Free == 0 {
				return a, value
			}
		}
	}
	return nil, nil
}

package smt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/syntax"
)

// Theory is a specification as formulas of first order, with the questions to a
// solver that make up a proof.
type Theory struct {
	Queries []Query

	module      string
	types       map[string]*valueType // of the constants and variables
	sorts       []*valueType
	variables   []string
	assumptions []definition // about the constants
	definitions []definition
}

// definition is a formula about a state or a step.
type definition struct {
	name    string
	source  part // its expr is nil if the formula is not in the specification
	formula *term
}

// text returns the formula in TLA+.
func (d definition) text() string {
	if d.source.expr == nil {
		return d.name
	}
	if strings.HasSuffix(d.source.name, nextState) {
		return "(\n" + syntax.PrintExpr(d.source.expr) + ")'" // bulleted lists keep their columns
	}
	return syntax.PrintExpr(d.source.expr)
}

// definition returns the definition with a name.
func (th *Theory) definition(name string) definition {
	return th.definitions[slices.IndexFunc(th.definitions, func(d definition) bool { return d.name == name })]
}

// Query is a question to a solver: whether there are constants and states in
// which some formulas are true and another one is false.
type Query struct {
	Name string // what an expected answer shows
	// True and False name formulas of the theory. False may be empty.
	True  []string
	False string
	// Few asks only for examples in which each sort has at most four elements,
	// which solvers find soon. That there is none proves nothing.
	Few  bool
	Want Answer
}

// Answer is what a solver says to a query.
type Answer string

// Answers.
const (
	Sat     Answer = "sat"     // there is an example
	Unsat   Answer = "unsat"   // there is none, however many elements the sorts have
	Unknown Answer = "unknown" // the solver has given up
)

// Counterexample returns the query that asks for a small example of what q says
// cannot be.
func (q Query) Counterexample() Query {
	q.Name, q.Few, q.Want = "not: "+q.Name, true, Sat
	return q
}

// prove asks for a proof that some formulas imply another one.
func (th *Theory) prove(name string, premises []string, conclusion string) {
	th.Queries = append(th.Queries, Query{Name: name, True: premises, False: conclusion, Want: Unsat})
}

// find asks for a small example in which some formulas are true.
func (th *Theory) find(name string, formulas ...string) {
	th.Queries = append(th.Queries, Query{Name: name, True: formulas, Few: true, Want: Sat})
}

// declare adds a constant or variable, and the sorts of its type.
func (th *Theory) declare(name string, of *valueType) {
	of.check(of, false)
	if th.types == nil {
		th.types = map[string]*valueType{}
	}
	th.types[name] = of
	for _, t := range of.sorts() {
		if i := slices.IndexFunc(th.sorts, func(s *valueType) bool { return s.name == t.name }); i < 0 || t.inferred || t.name == "" {
			th.sorts = append(th.sorts, t)
		} else if th.sorts[i] != t {
			refuse("two types have the name %s", t.name)
		}
	}
}

// String returns the theory and all queries as a script.
func (th *Theory) String() string { return th.Script(th.Queries...) }

// Script returns the theory and some queries as a script in SMT-LIB 2.6. A
// solver that runs it prints the name of each query, and its answer on the next
// line.
func (th *Theory) Script(queries ...Query) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	all, s := withAxioms(slices.Concat(th.assumptions, th.definitions))
	asserted := len(all) - len(th.definitions)
	line("; %s.tla as formulas of first order, written by the Go package tla/smt.\n(set-logic UF)", th.module)
	line("%s%s", s.declarations(false), assertions(all[:asserted]))
	for _, d := range all[asserted:] {
		line("; %s", strings.ReplaceAll(d.text(), "\n", "\n; "))
		line("(define-fun %%%s () Bool\n  %s)\n", d.name, d.formula)
	}
	var small []*term
	for _, t := range s.sorts {
		if t.kind != enumerations {
			elems := make([]*symbol, few+len(s.literals(t))/2)
			for i := range elems {
				elems[i] = &symbol{role: variable, name: "x", sort: t}
			}
			small = append(small, quantified("exists", elems, allAmong(t, elems)))
		}
	}
	line("; Each sort has few elements.\n(define-fun few () Bool\n  %s)", and(small...))
	for _, q := range queries {
		line("\n(echo \"%s\")\n(push 1)", q.Name)
		if q.Few {
			line("(assert few)")
		}
		for _, name := range q.True {
			line("(assert %%%s)", name)
		}
		if q.False != "" {
			line("(assert (not %%%s))", q.False)
		}
		line("(check-sat)\n(pop 1)")
	}
	return b.String()
}

// few is how many elements each sort has at most if a query asks for few.
const few = 4

// Package opinion turns a certificate into a script without quantifiers, which
// any SMT solver decides. That gives a second opinion on a proof that the solver
// cannot find by itself.
//
// The new script is made from the text of the old one. Each quantified formula
// becomes a predicate of its free variables, and its body a macro. A step of the
// certificate then asserts that the predicate implies the macro for some terms,
// or that it follows from the macro for constants that are declared just then.
// Both preserve satisfiability whatever the terms are, and the solver does the
// substitution. So the checker, which only suggests the terms, is not trusted.
package opinion

import (
	"fmt"
	"slices"
	"strings"
)

// Script returns a script that is satisfiable if the given one is, and that is
// unsatisfiable if the certificate is right. It has no set-logic command.
func Script(script, certificate string) (string, error) {
	names, steps, err := replay(script, certificate)
	if err != nil {
		return "", err
	}
	w := &writer{}
	for _, command := range parse(script) {
		switch command.head() {
		case "declare-sort", "declare-fun":
			w.line("%s", command)
		case "assert": // (assert (! formula :named name))
			named := command.list[1].list
			if f := w.abstract(named[1], nil); slices.Contains(names, named[3].word) {
				w.line("(assert %s)", f)
			}
		}
	}
	for _, s := range steps {
		w.step(s)
	}
	w.line("(check-sat)")
	return w.text.String(), nil
}

type writer struct {
	text        strings.Builder
	quantifiers []*quantifier // in the order of the text
	steps       int
}

// quantifier is a quantified formula. Its variables are pairs (name sort).
type quantifier struct {
	universal   bool
	free, bound []expr
	body        expr
	defined     bool // its macro has been written
}

func (w *writer) line(format string, args ...any) { fmt.Fprintf(&w.text, format+"\n", args...) }

// abstract replaces each outermost quantified formula with its predicate. around
// are the variables that are bound around e, whose names differ.
func (w *writer) abstract(e expr, around []expr) expr {
	if e.head() != "forall" && e.head() != "exists" {
		e.list = slices.Clone(e.list)
		for i, part := range e.list {
			e.list[i] = w.abstract(part, around)
		}
		return e
	}
	q, predicate := &quantifier{universal: e.head() == "forall", bound: e.list[1].list}, fmt.Sprint("q!", len(w.quantifiers))
	w.quantifiers = append(w.quantifiers, q)
	var names, sorts []string
	for _, v := range around {
		if e.contains(v.head()) {
			q.free, names, sorts = append(q.free, v), append(names, v.head()), append(sorts, v.list[1].word)
		}
	}
	w.line("(declare-fun %s (%s) Bool)", predicate, strings.Join(sorts, " "))
	q.body = w.abstract(e.list[2], slices.Concat(around, q.bound))
	return expr{word: application(predicate, names)}
}

func (w *writer) step(s step) {
	if s.quantifier < 0 {
		w.line("(declare-fun %s () %s)", s.terms[0], s.sort)
		return
	}
	q := w.quantifiers[s.quantifier]
	if !q.defined {
		w.line("(define-fun body!%d %s Bool %s)", s.quantifier, expr{list: slices.Concat(q.free, q.bound)}, q.body)
		q.defined = true
	}
	var free []string
	for _, v := range q.free {
		free = append(free, s.free[v.head()])
	}
	// The solver rejects a constant that this line uses and the next ones declare,
	// and one that is declared twice. So the constants of a Skolemization are new.
	whole := fmt.Sprint("step!", w.steps)
	w.line("(define-fun %s () Bool %s)", whole, application(fmt.Sprint("q!", s.quantifier), free))
	for i := 0; s.skolem && i < len(q.bound); i++ {
		w.line("(declare-fun %s () %s)", s.terms[i], q.bound[i].list[1])
	}
	w.steps++
	instance := application(fmt.Sprint("body!", s.quantifier), slices.Concat(free, s.terms))
	if q.universal != s.skolem {
		w.line("(assert (=> %s %s))", whole, instance)
	} else {
		w.line("(assert (=> %s %s))", instance, whole)
	}
}

func application(symbol string, args []string) string {
	if len(args) == 0 {
		return symbol
	}
	return "(" + symbol + " " + strings.Join(args, " ") + ")"
}

// expr is a word or a list.
type expr struct {
	word string
	list []expr
}

// parse reads a script of package smt, which has no comments and no quotes.
func parse(script string) []expr {
	stack := [][]expr{nil}
	for _, token := range strings.Fields(strings.NewReplacer("(", " ( ", ")", " ) ").Replace(script)) {
		top := len(stack) - 1
		switch token {
		case "(":
			stack = append(stack, nil)
		case ")":
			stack = append(stack[:top-1], append(stack[top-1], expr{list: stack[top]}))
		default:
			stack[top] = append(stack[top], expr{word: token})
		}
	}
	return stack[0]
}

func (e expr) head() string {
	if len(e.list) == 0 {
		return ""
	}
	return e.list[0].word
}

func (e expr) contains(word string) bool {
	return e.word == word || slices.ContainsFunc(e.list, func(part expr) bool { return part.contains(word) })
}

func (e expr) String() string {
	if e.word != "" {
		return e.word
	}
	parts := make([]string, len(e.list))
	for i, part := range e.list {
		parts[i] = part.String()
	}
	return "(" + strings.Join(parts, " ") + ")"
}

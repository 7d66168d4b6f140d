package smt

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// theorems reads the THEOREMs of a module and of those that it extends. Some say
// what the proof of a lemma uses, and some state what the proof shows anyway. All
// others are reported as not proved.
func (p *proof) theorems(m *semantic.Module, visited map[*semantic.Module]bool) {
	if visited[m] || m.Standard {
		return
	}
	visited[m] = true
	for _, extended := range m.Extends {
		p.theorems(extended, visited)
	}
	for _, o := range m.Theorems {
		whole, shown := part{scope: scope{module: m}, expr: o.Body}, false
		// A THEOREM that cannot even be unfolded is not shown.
		if _ = p.attempt(func() { shown = p.theorem(o.Name, whole) }); !shown {
			p.uncovered = append(p.uncovered, "THEOREM "+cmp.Or(o.Name, shortText(o.Body))+" ("+whole.place()+")")
		}
	}
}

// theorem reports whether the proof shows a THEOREM.
func (p *proof) theorem(name string, whole part) bool {
	op, sides := p.applied(withoutParentheses(whole.expr))
	if op != "=>" {
		return false
	}
	premises, conclusion := p.parts(`/\`, part{scope: whole.scope, expr: sides[0]}), sides[1]
	op, args := p.applied(withoutParentheses(conclusion))
	if op == "'" || op == "[]" {
		conclusion = args[0]
	}
	shown, unknown := p.lemmasAmong(p.parts(`/\`, part{scope: whole.scope, expr: conclusion}))
	uses, others := p.lemmasAmong(premises)
	switch {
	case op == "[]":
		return unknown == nil && p.hasInit(others) && slices.ContainsFunc(others, p.isAlwaysNext)
	case op == "'":
		return p.isNext(others) && p.restrict(shown, uses) && unknown == nil
	case others != nil:
		return unknown == nil && p.hasInit(others)
	}
	return p.derive(shown, uses, strings.HasSuffix(name, "ByInduction")) && unknown == nil
}

func withoutParentheses(e syntax.Expr) syntax.Expr {
	if paren, ok := e.(*syntax.Paren); ok {
		return withoutParentheses(paren.X)
	}
	return e
}

// lemmasAmong divides conjuncts into lemmas and others.
func (p *proof) lemmasAmong(conjuncts []part) (lemmas []*lemma, others []part) {
	for _, c := range conjuncts {
		if i := slices.IndexFunc(p.lemmas, func(l *lemma) bool { return l.now.source.is(c) }); i >= 0 {
			lemmas = append(lemmas, p.lemmas[i])
		} else {
			others = append(others, c)
		}
	}
	return lemmas, others
}

// hasInit reports whether some conjuncts include the initial predicate.
func (p *proof) hasInit(conjuncts []part) bool {
	for _, name := range p.init {
		for _, c := range p.parts(`/\`, p.theory.definition(name).source) {
			if !slices.ContainsFunc(conjuncts, c.is) {
				return false
			}
		}
	}
	return true
}

// isNext reports whether some conjuncts are Next or [Next]_vars.
func (p *proof) isNext(conjuncts []part) bool {
	if len(conjuncts) == 1 {
		if box, ok := conjuncts[0].expr.(*syntax.Box); ok && p.unlisted(box, conjuncts[0].scope) == nil {
			conjuncts = p.parts(`/\`, part{scope: conjuncts[0].scope, expr: box.Action})
		}
	}
	return slices.EqualFunc(conjuncts, p.parts(`/\`, p.next), part.is)
}

func (p *proof) isAlwaysNext(c part) bool {
	box := always(c.expr)
	return box != nil && p.isNext([]part{{scope: c.scope, expr: box}})
}

// restrict makes the proof that actions preserve some lemmas use only others, as
// in THEOREM A /\ B /\ Next => C'. It reports whether the proof then shows that.
func (p *proof) restrict(lemmas, uses []*lemma) bool {
	shown := true
	for _, l := range lemmas {
		if !l.typing && !l.restricted {
			l.uses, l.restricted = append(slices.Clip(uses), l), true
		} else if slices.ContainsFunc(p.lemmas, func(h *lemma) bool { return !h.typing && !slices.Contains(uses, h) }) {
			shown = false
		}
	}
	return shown
}

// derive makes some lemmas follow from others in each state, as in
// THEOREM A /\ B => C. It reports whether the proof then shows that.
func (p *proof) derive(lemmas, uses []*lemma, byInduction bool) bool {
	shown := true
	for _, l := range lemmas {
		circular := slices.ContainsFunc(uses, func(u *lemma) bool { return u.follows(l) })
		switch {
		case slices.Contains(uses, l):
		case l.typing || l.restricted || circular:
			shown = false
		default:
			l.uses, l.restricted, l.derived, l.byInduction = uses, true, true, byInduction
		}
	}
	return shown
}

// follows reports whether l is derived from another lemma, directly or not.
func (l *lemma) follows(from *lemma) bool {
	return l.derived && slices.ContainsFunc(l.uses, func(u *lemma) bool { return u == from || u.follows(from) })
}

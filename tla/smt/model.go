package smt

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// proof is the translation of a model whose invariants are to be proved.
type proof struct {
	*writer
	// init and actions name definitions of the theory.
	init    []string
	actions []string
	lemmas  []*lemma
	// properties are the formulas [A]_v that each step must satisfy.
	properties []definition
}

// lemma is a conjunct of an invariant.
type lemma struct {
	now, next definition
	typing    bool // it gives a variable its type, and every obligation may use it
	// uses are the lemmas that its proof may use, if a THEOREM restricts them.
	uses       []*lemma
	restricted bool
	// derived says that it follows from uses in each state, and byInduction that
	// it may be assumed for smaller numbers.
	derived, byInduction bool
}

// translate translates a model, without one guard unless dropped is nil.
func translate(m *tla.Model, dropped syntax.Expr) (p *proof, err error) {
	w := &writer{translator: translator{info: m.Spec.Info, dropped: dropped}, theory: &Theory{module: m.Spec.Root.Name}, root: m.Spec.Root, deep: true}
	defer w.catch(&err)
	p = &proof{writer: w}
	for _, c := range m.Config.Constants {
		if o := w.root.Lookup(c.Name.Text); o != nil && o.Kind == semantic.Definition && o.Level > semantic.ConstantLevel {
			refuse("%s replaces the definition %s, but a proof is about the module as it is written: remove the replacement", m.Config.File, o.Name)
		}
	}
	var conjuncts []part
	for _, name := range m.Config.Invariants {
		for _, c := range w.parts(`/\`, w.whole(name.Text)) {
			if !slices.ContainsFunc(conjuncts, func(d part) bool { return d.expr == c.expr }) {
				conjuncts = append(conjuncts, c)
			}
		}
	}
	if len(conjuncts) == 0 {
		refuse("%s has no INVARIANT, so there is nothing to prove: list TypeOK, the properties and the lemmas", m.Config.File)
	}
	typing := infer(w, conjuncts)
	w.declare()
	for _, c := range conjuncts {
		p.lemmas = append(p.lemmas, &lemma{now: w.refuseChoose(c, w.add(c, false)), next: w.add(c, true), typing: slices.Contains(typing, c)})
	}
	init, next := p.behavior(m)
	for _, part := range init {
		p.init = append(p.init, w.premises("", part, nil)...)
	}
	p.actions = w.premises(`\/`, next, nil)
	for _, name := range m.Config.Properties {
		p.property(w.whole(name.Text))
	}
	p.theorems(w.root, map[*semantic.Module]bool{})
	return p, nil
}

// behavior returns the conjuncts of the initial predicate, and the next-state
// relation. Fairness does not matter to invariants.
func (p *proof) behavior(m *tla.Model) (init []part, next part) {
	c := m.Config
	if c.Specification == nil {
		if c.Init == nil || c.Next == nil {
			refuse("%s has no SPECIFICATION, and no INIT and NEXT", c.File)
		}
		return []part{p.whole(c.Init.Text)}, p.whole(c.Next.Text)
	}
	for _, conjunct := range p.parts(`/\`, p.whole(c.Specification.Text)) {
		switch box := always(conjunct.expr); {
		case box != nil && next.expr == nil:
			next = part{"Next", conjunct.module, box.Action}
			listed := p.listed(box.Subscript)
			for _, v := range p.root.Variables {
				if !slices.Contains(listed, v) {
					p.refuseAt(part{"", conjunct.module, box.Subscript}, "the subscript does not list the variable "+
						v.Name+", so a step may change it in any way: use a tuple of all variables")
				}
			}
		case p.info.Levels[conjunct.expr] <= semantic.StateLevel:
			init = append(init, conjunct)
		}
	}
	if next.expr == nil || init == nil {
		p.refuseAt(p.whole(c.Specification.Text), `expected a specification of the form Init /\ [][Next]_vars`)
	}
	return init, next
}

// listed returns the names in a tuple, through definitions and nested tuples.
func (p *proof) listed(e syntax.Expr) (all []*semantic.Object) {
	switch e := e.(type) {
	case *syntax.Paren:
		return p.listed(e.X)
	case *syntax.Tuple:
		for _, elem := range e.Elems {
			all = append(all, p.listed(elem)...)
		}
	case *syntax.Apply:
		o := p.info.Uses[e].Object
		if isAbbreviation(e, o) {
			return p.listed(o.Body)
		}
		return []*semantic.Object{o}
	}
	return all
}

// always returns [A]_v if e is [][A]_v.
func always(e syntax.Expr) *syntax.Box {
	if e, ok := e.(*syntax.Apply); ok && e.Name.Text == "[]" {
		if box, ok := e.Args[0].(*syntax.Box); ok && !box.Angle {
			return box
		}
	}
	return nil
}

func (p *proof) property(whole part) {
	for _, c := range p.parts(`/\`, whole) {
		box := always(c.expr)
		if box == nil {
			p.refuseAt(c, "only invariants and properties of the form [][A]_v can be proved: move this one to another model")
		}
		c.expr = box
		p.properties = append(p.properties, p.refuseChoose(c, p.add(c, false)))
	}
}

// theorems reads the THEOREMs that say what the proof of a lemma uses:
// A /\ B => C and A /\ B /\ Next => C'. It ignores all others.
func (p *proof) theorems(m *semantic.Module, visited map[*semantic.Module]bool) {
	if visited[m] {
		return
	}
	visited[m] = true
	for _, extended := range m.Extends {
		p.theorems(extended, visited)
	}
	for _, o := range m.Theorems {
		e, ok := o.Body.(*syntax.Apply)
		if !ok || e.Name.Text != "=>" || p.info.Levels[e] == semantic.TemporalLevel {
			continue
		}
		conclusion, step := e.Args[1], false
		if c, ok := conclusion.(*syntax.Apply); ok && c.Name.Text == "'" {
			conclusion, step = c.Args[0], true
		}
		var uses []*lemma
		var missing []part
		for _, c := range p.parts(`/\`, part{"", m, e.Args[0]}) {
			if l := p.lemma(c); l != nil {
				uses = append(uses, l)
			} else if !step || p.info.Levels[c.expr] != semantic.ActionLevel {
				missing = append(missing, part{c.name, m, e})
			}
		}
		for _, c := range p.parts(`/\`, part{"", m, conclusion}) {
			switch l := p.lemma(c); {
			case l == nil || l.typing:
			case missing != nil:
				p.refuseAt(missing[0], "the THEOREM uses "+missing[0].name+", which is not among the model's INVARIANTS")
			case l.restricted:
				p.refuseAt(part{"", m, e}, "a second THEOREM says how to prove "+l.now.name)
			case step:
				l.uses, l.restricted = append(slices.Clip(uses), l), true
			case !slices.Contains(uses, l):
				l.uses, l.restricted, l.derived, l.byInduction = uses, true, true, strings.HasSuffix(o.Name, "ByInduction")
				if l.follows(l) {
					p.refuseAt(part{"", m, e}, "the THEOREMs derive "+l.now.name+" from itself")
				}
			}
		}
	}
}

// follows reports whether l is derived from another lemma, directly or not.
func (l *lemma) follows(from *lemma) bool {
	return l.derived && slices.ContainsFunc(l.uses, func(u *lemma) bool { return u == from || u.follows(from) })
}

// lemma returns the lemma that a conjunct is, or nil.
func (p *proof) lemma(c part) *lemma {
	if i := slices.IndexFunc(p.lemmas, func(l *lemma) bool { return l.now.source.expr == c.expr }); i >= 0 {
		return p.lemmas[i]
	}
	return nil
}

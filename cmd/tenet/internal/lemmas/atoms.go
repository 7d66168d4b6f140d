package lemmas

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
)

// atom is a predicate with parameters. Lemmas are clauses of atoms.
type atom struct {
	id     int // its place among the atoms in use
	body   *term
	params []*variable // ordered by sort
	origin origin
	reads  eval.Variables
	// cost is lower for simpler literals. It is indexed by the truth value that a
	// lemma forbids: see literal.
	cost [2]int
	// unusable is set when the engine or the prover rejects the atom.
	unusable bool
}

// origin says where an atom comes from.
type origin uint8

const (
	equality origin = iota // x = y, for two variables of one sort
	written                // a type or a formula of the spec
	closure                // \E x : p, for another atom p
)

// Limits of the vocabulary.
const (
	maxAtoms    = 2000
	maxParams   = 5
	maxAtomSize = 60      // nodes
	maxVisits   = 200_000 // subformulas, with operators expanded
	maxWays     = 64      // disjuncts of one action
)

// vocabulary collects the atoms of a spec.
type vocabulary struct {
	*typing
	atoms  []*atom
	seen   map[string]bool
	visits int
}

// collect returns the atoms of the types and of some formulas, simplest first.
func collect(y *typing, formulas []*term) []*atom {
	v := &vocabulary{typing: y, seen: map[string]bool{}}
	v.fromTypes()
	for _, f := range formulas {
		v.guards(f)
	}
	v.fromSorts()
	for _, a := range slices.Clone(v.atoms) {
		if a.origin == written && a.reads != 0 {
			v.close(a.body, a.params)
			for _, x := range a.params {
				v.add(exists(x, not(a.body)), closure)
			}
		}
	}
	slices.SortStableFunc(v.atoms, func(a, b *atom) int {
		return cmp.Or(cmp.Compare(a.origin, b.origin), cmp.Compare(a.cost[0]+a.cost[1], b.cost[0]+b.cost[1]))
	})
	return v.atoms
}

func exists(x *variable, body *term) *term { return binder(quantifier, `\E`, x, x.sort.set, body) }

// close adds \E over each subset of some parameters.
func (v *vocabulary) close(body *term, params []*variable) {
	for i, x := range params {
		v.add(exists(x, body), closure)
		v.close(exists(x, body), params[:i])
	}
}

// add adds a formula as an atom. A name that the spec binds around it is replaced
// by each pattern of its shape.
func (v *vocabulary) add(t *term, from origin) {
	for t.is(prefix, "~") || t.is(infix, "#", `\notin`) {
		t = not(t)
	}
	params := t.free()
	if len(v.atoms) >= maxAtoms && from != equality || t.level > semantic.StateLevel || !t.printable() || t.size() > maxAtomSize {
		return
	}
	if i := slices.IndexFunc(params, func(x *variable) bool { return x.sort == nil }); i >= 0 {
		for _, p := range v.elements(params[i].set).patterns() {
			v.add(t.with(params[i], p), from)
		}
		return
	}
	slices.SortStableFunc(params, func(a, b *variable) int { return cmp.Compare(a.sort.id, b.sort.id) })
	p := newPrinter(v.base.model.Spec.Root)
	key := p.bounds(params) + " : " + p.text(t)
	if len(params) > maxParams || v.seen[key] && from != equality {
		return
	}
	a := &atom{body: t, params: params, origin: from, reads: t.variables()}
	for forbidden := range a.cost {
		a.cost[forbidden] = 10 + min(t.size()/4, 5)
		if t.unfolded().has(func(x *term) bool { return x.form == quantifier }) {
			a.cost[forbidden] += 2
		}
		if t.existential(forbidden == 0) {
			a.cost[forbidden] += 6
		}
	}
	if from == equality {
		a.cost = [2]int{3, 3}
	}
	v.atoms, v.seen[key] = append(v.atoms, a), true
}

// fromSorts adds the relations between the elements of sorts.
func (v *vocabulary) fromSorts() {
	for _, s := range slices.Clone(v.sorts) {
		x := s.variable().term()
		v.add(binary(x, "=", s.variable().term()), equality)
		if s.ordered {
			v.add(binary(x, "<", s.variable().term()), written)
		}
		for _, p := range v.members(&shape{kind: sorted, sort: s}).patterns() {
			v.add(binary(p, `\in`, x), written)
		}
		elements, _ := v.base.enumerate(s.set)
		for _, whole := range v.sorts {
			if whole != s && !s.ordered && v.base.includes(whole, elements) {
				v.add(binary(whole.variable().term(), "=", x), written)
				v.add(binary(whole.variable().term(), `\in`, s.set), written)
			}
		}
	}
}

// part is a state variable, or a point or field of one, that has no parts itself.
type part struct {
	term  *term
	shape *shape
}

func (v *vocabulary) parts() (all []part) {
	var split func(t *term, s *shape)
	split = func(t *term, s *shape) {
		switch s.kind {
		case functions:
			for _, p := range s.parts[0].patterns() {
				split(newTerm(index, "", t, p), s.parts[1])
			}
		case records:
			for i, name := range s.set.fields {
				split(newTerm(field, name, t), s.parts[i])
			}
		case tuples:
			for i, component := range s.parts {
				split(newTerm(index, "", t, number(i+1)), component)
			}
		case sequences:
			all = append(all, part{t, s}, part{newTerm(call, "Len", t), &shape{kind: integers}})
		default:
			all = append(all, part{t, s})
		}
	}
	for i, name := range v.base.model.Program.Variables {
		split(reader{model: v.base.model}.definition(name), v.variables[i])
	}
	return all
}

// fromTypes adds atoms that tell the values of each part apart, and that compare
// two parts.
func (v *vocabulary) fromTypes() {
	parts, others := v.parts(), v.parts() // the same, with other variables
	for _, p := range parts {
		v.describe(p.term, p.shape)
	}
	for i, a := range parts {
		for _, b := range others[i:] {
			numeric := a.shape.numeric() && b.shape.numeric()
			alike := slices.ContainsFunc(a.shape.sorts(), func(s *sort) bool { return slices.Contains(b.shape.sorts(), s) })
			if alike || numeric && (a.shape.kind == integers || b.shape.kind == integers) {
				v.add(binary(a.term, "=", b.term), written)
				if numeric {
					v.add(binary(a.term, "<", b.term), written)
					v.add(binary(b.term, "<", a.term), written)
				}
			}
		}
	}
}

func (v *vocabulary) describe(t *term, s *shape) {
	switch s.kind {
	case booleans:
		v.add(t, written)
		return
	case integers:
		v.add(binary(t, "=", number(0)), written)
	case sequences:
		i := &variable{name: "i"}
		for _, p := range s.parts[0].patterns() {
			indexes := binary(number(1), "..", newTerm(call, "Len", t))
			v.add(binder(quantifier, `\E`, i, indexes, binary(newTerm(index, "", t, i.term()), "=", p)), written)
		}
	}
	for _, p := range v.members(s).patterns() {
		v.add(binary(p, `\in`, t), written)
	}
	for _, p := range s.patterns() {
		v.add(binary(t, "=", p), written)
		if p.form == bound && p.v.sort.ordered {
			v.add(binary(t, "<", p), written)
			v.add(binary(p, "<", t), written)
		}
	}
}

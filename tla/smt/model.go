package smt

import (
	"cmp"
	"math/bits"
	"slices"
	"sync"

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
	next    part
	lemmas  []*lemma
	// initially are what the initial states must satisfy, and properties what each
	// step must. Those with a problem say that the others are well-defined.
	initially, properties []condition
	// constantConditions must follow from the assumptions, and stateConditions
	// from those and the lemmas.
	constantConditions, stateConditions []condition

	knownFinite []*semantic.Object // the constants of which an ASSUME says so
	// assumed is what the proof takes from the model, and unused are the ASSUMEs
	// that have no translation.
	assumed, unused []string
	// temporal names the properties that no obligation covers, and uncovered the
	// THEOREMs.
	temporal, uncovered []string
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

// variant says how a translation differs from the module as it is written.
type variant struct {
	dropped  syntax.Expr // a guard that is translated as TRUE
	replaced map[*semantic.Object]*semantic.Object
	// hidden has the variables without symbols, each with the refusal of a use.
	hidden map[*semantic.Object]*untranslatable
	// numbersAreNames says that constants such as root = 1 are only compared.
	numbersAreNames bool
}

// reading is held while a model is read. Evaluating its constants adds to its
// semantic.Info, which other proofs of that model read.
var reading sync.Mutex

// maxStructured limits the constants for which translate tries two types.
const maxStructured = 6

// translate translates a model. The elements of a set such as {1, 2, 3} may be
// numbers or mere names, and only the formulas tell. Names assume less, so
// translate takes as few sets for more than names as it can.
func translate(m *tla.Model, v variant) (*proof, error) {
	reading.Lock()
	defer reading.Unlock()
	p, candidates, err := translateWith(m, v, 0)
	choices := make([]uint, 1<<min(candidates, maxStructured))
	for i := range choices {
		choices[i] = uint(i)
	}
	slices.SortStableFunc(choices, func(a, b uint) int { return bits.OnesCount(a) - bits.OnesCount(b) })
	for i := 1; i < len(choices) && err != nil; i++ {
		p, _, err = translateWith(m, v, choices[i])
	}
	if err == nil {
		return p, nil
	}
	v.numbersAreNames = true
	if p, _, namesErr := translateWith(m, v, 0); namesErr == nil {
		return p, nil
	}
	return nil, err
}

// translateWith has a bit in structured for each candidate: see untyped.infer.
func translateWith(m *tla.Model, v variant, structured uint) (p *proof, candidates int, err error) {
	v.hidden = map[*semantic.Object]*untranslatable{}
	var cause error // of hiding the first variable
	for {
		p, candidates, err = translateOnce(m, v, structured)
		if p.toHide == nil {
			break
		}
		cause = cmp.Or(cause, err)
		v.hidden[p.toHide] = &untranslatable{p.toHide.Name, "the values of " + refusal(p.toHide.Name) + " have no translation"}
	}
	if err != nil {
		err = cmp.Or(cause, err)
	}
	return p, candidates, err
}

func translateOnce(m *tla.Model, v variant, structured uint) (p *proof, candidates int, err error) {
	w := &writer{translator: translator{info: m.Spec.Info, variant: v, approximates: true}, theory: &Theory{module: m.Spec.Root.Name}, root: m.Spec.Root, deep: true}
	w.read = map[*semantic.Object]bool{}
	defer w.catch(&err)
	p = &proof{writer: w}
	assumptions := w.assumptions()
	invariants, properties := p.claims(m)
	init, next := p.specification(m)
	types := newInference(w, m, assumptions, invariants, init)
	var constants []*untyped
	for _, o := range w.root.Constants {
		if _, typed := types.typing[o]; typed || o.Arity > 0 {
			continue
		}
		u := &untyped{object: o, value: modelValue(m, o)}
		if u.value.IsFunction() {
			continue
		}
		u.infer(u.isStructured() && structured>>candidates&1 == 1, v.numbersAreNames)
		if u.isStructured() {
			candidates++
		}
		constants, types.types[o] = append(constants, u), u.of
	}
	for _, o := range w.root.Constants {
		if types.isModelValueOutside(o) {
			u := &untyped{object: o, value: modelValue(m, o)}
			u.infer(false, false)
			constants = append(constants, u)
			types.types[o] = u.of
		}
	}
	p.declarations(assumptions)
	for _, c := range invariants {
		l := &lemma{now: w.add(c, false), next: w.add(c, true), typing: types.isTyping(c)}
		p.lemmas, c.name = append(p.lemmas, l), l.now.name
		p.stateConditions = append(p.stateConditions, w.conditions(c)...)
	}
	p.behavior(init, next)
	for _, c := range properties {
		p.property(c)
	}
	p.theorems(w.root, map[*semantic.Module]bool{})
	p.assumeFromModel(constants)
	p.assumeModelValues(types, constants)
	for _, name := range p.unchecked {
		p.assumeOnce(name + " is well-defined")
	}
	for _, text := range p.assignedUnseen {
		p.assumeOnce(text)
	}
	return p, candidates, nil
}

// assumeOnce lists an assumption that no formula states.
func (p *proof) assumeOnce(text string) {
	if !slices.Contains(p.assumed, text) {
		p.assumed = append(p.assumed, text)
	}
}

// claims returns the conjuncts of the invariants, and of the other properties. A
// property []P is the invariant P.
func (p *proof) claims(m *tla.Model) (invariants, properties []part) {
	add := func(whole part) {
		for _, c := range p.parts(`/\`, whole) {
			if !slices.ContainsFunc(invariants, c.is) {
				invariants = append(invariants, c)
			}
		}
	}
	for _, name := range m.Config.Invariants {
		add(p.whole(name.Text))
	}
	for _, name := range m.Config.Properties {
		for _, c := range p.parts(`/\`, p.whole(name.Text)) {
			if op, args := p.applied(c.expr); op == "[]" && p.info.Levels[args[0]] <= semantic.StateLevel {
				add(part{c.name, c.scope, args[0]})
			} else {
				properties = append(properties, c)
			}
		}
	}
	if len(invariants) == 0 {
		refuse("%s has no INVARIANT, so there is nothing to prove: list TypeOK, the properties and the lemmas", m.Config.File)
	}
	return invariants, properties
}

// declarations declares the constants and variables, and translates the ASSUMEs.
// A proof that can do without an ASSUME or a constant shows more, so one that has
// no translation is left out.
func (p *proof) declarations(assumptions []part) {
	for _, o := range p.root.Constants {
		_ = p.attempt(func() { p.declare(o) }) // a use of the constant repeats the error
	}
	for _, o := range p.root.Variables {
		if p.hidden[o] != nil {
			continue
		}
		if construct := p.try(func() { p.declare(o) }); construct != nil {
			p.hidden[o] = &untranslatable{o.Name, construct.why}
		}
	}
	for _, a := range assumptions {
		if err := p.attempt(func() { p.assumption(a) }); err != nil {
			p.unused = append(p.unused, "ASSUME "+shortText(a.expr)+" ("+a.place()+")")
		}
	}
}

func (p *proof) assumption(a part) {
	counted := p.counted
	f, conditions := p.formula(a, false), p.conditions(a)
	if op, args := p.applied(a.expr); op == "IsFiniteSet" {
		o, _ := p.declaration(args[0], a.scope)
		p.knownFinite, p.counted = append(p.knownFinite, o), counted
	}
	p.theory.assumptions = append(p.theory.assumptions, definition{a.name, a, f})
	p.constantConditions = append(p.constantConditions, conditions...)
}

// behavior translates the initial predicate and the next-state relation.
func (p *proof) behavior(init []part, next part) {
	p.allVariables = p.root.Variables
	p.next, p.init, p.actions = next, p.initial(init), p.writer.actions(next)
	p.constantConditions = append(p.constantConditions, p.stepConditions("Init", init, p.root.Variables, false)...)
	for _, name := range p.actions {
		action := p.theory.definition(name).source
		p.stateConditions = append(p.stateConditions, p.stepConditions(name, []part{action}, p.root.Variables, true)...)
	}
}

// specification returns the conjuncts of the initial predicate, and the
// next-state relation. Fairness does not matter to invariants.
func (p *proof) specification(m *tla.Model) (init []part, next part) {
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
			next = part{"Next", conjunct.scope, box.Action}
			if v := p.unlisted(box, conjunct.scope); v != nil {
				p.refuseAt(part{"", conjunct.scope, box.Subscript}, "the subscript does not list the variable "+
					v.Name+", so a step may change it in any way: use a tuple of all variables")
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

// unlisted returns a variable that the subscript of [A]_v lacks, or nil.
func (p *proof) unlisted(box *syntax.Box, c scope) *semantic.Object {
	var listed []*semantic.Object
	for _, x := range p.components(box.Subscript, c) {
		o, _ := p.declaration(x.expr, x.of)
		listed = append(listed, o)
	}
	if i := slices.IndexFunc(p.root.Variables, func(v *semantic.Object) bool { return !slices.Contains(listed, v) }); i >= 0 {
		return p.root.Variables[i]
	}
	return nil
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

// property translates a conjunct of a property: a formula about the initial
// state, or [][A]_v. Any other is not proved.
func (p *proof) property(c part) {
	goals := &p.initially
	if box := always(c.expr); box != nil {
		goals, c.expr = &p.properties, box
	} else if p.info.Levels[c.expr] > semantic.StateLevel {
		p.temporal = append(p.temporal, "the temporal property "+c.name+" ("+c.place()+")")
		return
	}
	d := p.add(c, false)
	c.name = d.name
	*goals = append(append(*goals, condition{definition: d}), p.conditions(c)...)
}

package smt

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Induction says what is to be proven of a specification: that a formula holds
// in the beginning, that each step preserves it, and what follows from it.
//
// Its types have no domains, so unlike [Prove] it does not show that the
// specification is well-defined, except that an action's CHOOSE has an element.
type Induction struct {
	Spec *semantic.Spec
	// Types has the type of each constant and variable, by name.
	Types map[string]*Type
	// Init and Next name the initial predicate and the next-state relation. If
	// they are empty, the names are Init and Next.
	Init, Next string
	// Invariant names the definitions that together are the inductive
	// invariant. Each of their conjuncts has queries of its own.
	Invariant []string
	// Implies names definitions that follow from the invariant.
	Implies []string
	// Possible names definitions that are true in some state in which the
	// invariant holds: this shows that what follows from it says something.
	Possible []string
	// Given names definitions that are true in each state for a reason which no
	// formula of first order can say: that sets are finite. The solver uses them
	// to prove that a CHOOSE in Init or Next has an element.
	Given []string
}

// Theory translates the specification. Errors about a place in it are of type
// *syntax.Error.
func (in *Induction) Theory() (th *Theory, err error) {
	th = &Theory{module: in.Spec.Root.Name}
	w := &writer{translator: translator{info: in.Spec.Info}, theory: th, root: in.Spec.Root}
	converted := map[*Type]*valueType{}
	w.typeOf = func(o *semantic.Object) *valueType {
		if in.Types[o.Name] == nil {
			refuse("no type is given for %s", o.Name)
		}
		return in.Types[o.Name].convert(converted)
	}
	defer func() {
		if err != nil {
			th = nil
		}
	}()
	defer w.catch(&err)
	for _, o := range slices.Concat(w.root.Constants, w.root.Variables) {
		w.declare(o)
	}
	for _, p := range w.assumptions() {
		th.assumptions = append(th.assumptions, definition{p.name, p, w.formula(p, false)})
	}
	invariant, preserved := w.define(`/\`, false, in.Invariant), w.define(`/\`, true, in.Invariant)
	given := w.define("", false, in.Given)
	begin, actions := w.initial([]part{w.whole(cmp.Or(in.Init, "Init"))}), w.actions(w.whole(cmp.Or(in.Next, "Next")))
	for _, name := range slices.Concat(begin, actions) {
		w.proveChoices(th.definition(name), given)
	}
	for _, p := range invariant {
		th.prove("Init implies "+p, begin, p)
	}
	for _, a := range actions {
		for i, p := range invariant {
			th.prove(a+" preserves "+p, append([]string{a}, invariant...), preserved[i])
		}
	}
	for _, f := range w.define("", false, in.Implies) {
		th.prove("the invariant implies "+f, invariant, f)
	}
	for _, f := range slices.Concat(begin, actions, w.define("", false, in.Possible)) {
		th.find(f+" is possible", append([]string{f}, invariant...)...)
	}
	if w.counted != nil {
		refuse("IsFiniteSet and Cardinality of a sort's elements are translated only by Prove")
	}
	return th, nil
}

// proveChoices asks for a proof that each CHOOSE in a formula has an element.
func (w *writer) proveChoices(d definition, given []string) {
	if !d.formula.has(func(x *term) bool { return x.op == chooseOp }) {
		return
	}
	defined := definition{name: d.name + ".any", formula: yes}
	for _, c := range w.conditions(d.source) {
		if _, ok := c.source.expr.(*syntax.Choose); ok {
			defined.formula = and(defined.formula, c.formula)
		}
	}
	w.theory.definitions = append(w.theory.definitions, defined)
	w.theory.prove(d.name+" finds what it chooses", given, defined.name)
}

package symbolic

import (
	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// A lemma is a theorem that others call. It is proved for all arguments, so a
// call needs to prove only what the lemma is given. The call has the lemma's
// effects and learns its assertions, but not the invariants that it uses.

// citation is a call of a lemma that has not returned.
type citation struct {
	outer    *citation
	assuming bool // the mode of the caller
}

func (x *executor) cite(fn *ssa.Function, args tuple) (result value) {
	if x.prune(); x.dead() {
		return nil
	}
	x.uses(lemmaCall)
	x.rely(fn)
	for i, p := range fn.Params {
		if !x.plain(p.Type(), args[i]) {
			panic(refuse("a pointer to a field or to a local variable is passed to a lemma"))
		}
	}
	x.report.noteAxiom(fn)
	c, context := &citation{x.citing, x.assuming}, x.context
	defer func() { x.citing, x.context = c.outer, context }()
	x.citing, x.context = c, "lemma "+fn.Name()+": "
	x.inMode(true, func() { result = x.inline(fn, args, nil, nil) })
	return result
}

// hypothesis implements proof.Given.
func (x *executor) hypothesis(body func()) {
	defer x.suppose()()
	c := x.citing
	if c == nil {
		x.inMode(true, body)
		return
	}
	defer func() { x.citing = c }()
	x.citing = c.outer
	x.inMode(c.assuming, body)
}

func separately(x *executor, c invocation) value {
	defer func(before bool) { x.apart = before }(x.apart)
	x.apart = true
	x.test(c, 0)
	return tuple{}
}

func hide(x *executor, c invocation) value {
	defer func(before bool) { x.hiding = before }(x.hiding)
	x.hiding = true
	x.test(c, 0)
	return tuple{}
}

func aside(x *executor, c invocation) value {
	defer func(before bool) { x.aside = before }(x.aside)
	x.aside = true
	x.test(c, 0)
	return tuple{}
}

// withAsides adds the facts of proof.Aside among some events to a formula. The
// solver has been told them only as it is told hidden ones.
func withAsides(events []*event, formula *term.Term) *term.Term {
	for _, e := range events {
		if e.kind == fact && e.aside && !e.retired && e.formula.Quantified {
			formula = term.And(formula, e.formula)
		}
	}
	return formula
}

// whichever implements proof.Whichever.
func whichever(x *executor, c invocation) value {
	var visit func(p choice)
	visit = func(p choice) {
		if len(p) != 1 || targetOf(p[0]).ref.Op != term.OpIte {
			x.test(c, 1, p)
			return
		}
		at := targetOf(p[0])
		taken := at.ref.Args[0]
		for branch, holds := range []*term.Term{taken, term.Not(taken)} {
			index := at.index
			if index.Op == term.OpIte && index.Args[0] == taken {
				index = index.Args[1+branch]
			}
			x.quantify(0, func([]*term.Term) {
				x.state = x.given(holds)
				visit(choice{{p[0].when, at.place, tuple{at.ref.Args[1+branch], index}}})
			})
		}
	}
	visit(as[choice](c.args[0]))
	return tuple{}
}

// beforeSort only names a function. All that is known of it comes from sortSlice.
func beforeSort(x *executor, c invocation) value {
	if x.sorted == nil {
		panic(refuse("BeforeSort without a call of slices.Sort"))
	}
	i := x.sorted(c.number(0))
	x.safe("the index was sorted", lengths.Has(i))
	return i
}

package eval

import (
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Variables is a set of variables. All variables from the 64th on count as one.
type Variables uint64

// AllVariables contains every variable.
const AllVariables = ^Variables(0)

// With returns the set with one more variable.
func (v Variables) With(variable int) Variables { return v | 1<<min(variable, 63) }

// conjunctTest is a conjunct of a predicate.
type conjunctTest struct {
	test  test
	reads Variables // its truth depends on nothing else
	file  string
	span  syntax.Span
}

// HoldsAfter reports whether a predicate is true of t. It must be true of some
// state in which only the variables in changed may have other values than in t.
func (e *Evaluator) HoldsAfter(p *Predicate, t State, changed Variables) (holds bool, err error) {
	defer e.recover(&err)
	var f *frame
	for i := range p.conjuncts {
		if p.conjuncts[i].reads&changed == 0 {
			continue
		}
		if f == nil {
			f = e.frame(p.unit)
			f.s, f.t = t, nil
		}
		if !p.conjuncts[i].test(f) {
			return false, nil
		}
	}
	return true, nil
}

// FalseConjunct returns the place of the first conjunct of a state predicate
// that is false in s. It looks into definitions without parameters. found is
// false if the predicate holds or cannot be evaluated.
func (e *Evaluator) FalseConjunct(p *Predicate, s State) (file string, span syntax.Span, found bool) {
	var err error
	defer e.recover(&err)
	f := e.frame(p.unit)
	f.s, f.t = s, nil
	for _, c := range p.conjuncts {
		if !c.test(f) {
			return c.file, c.span, true
		}
	}
	return "", syntax.Span{}, false
}

// definedConjuncts returns the parts of a conjunction. It enters definitions
// without parameters.
func (c *compiler) definedConjuncts(e syntax.Expr, sc *scope) (all []argument) {
	for _, item := range c.conjuncts(e, sc) {
		inner, scope, ok := c.bodyOf(item)
		if !ok {
			all = append(all, item)
			continue
		}
		all = append(all, c.definedConjuncts(inner, scope)...)
	}
	return all
}

// bodyOf returns the body of the definition that an expression names, if the
// definition has no parameters and is about states.
func (c *compiler) bodyOf(a argument) (syntax.Expr, *scope, bool) {
	apply, ok := a.expr.(*syntax.Apply)
	if !ok {
		return nil, nil, false
	}
	use := c.info.Uses[apply]
	o := use.Object
	if o == nil || use.Sub != nil || o.Kind != semantic.Definition || len(o.Params) > 0 || o.Inner != nil || o.Level != semantic.StateLevel ||
		a.scope.lookup(o) != nil || !c.isEntered(o) || c.overrides[o] != nil {
		return nil, nil, false
	}
	return o.Body, c.definitionScope(o, a.scope), true
}

// readsOf returns the variables that code with these dependencies reads.
func (c *compiler) readsOf(d deps) (reads Variables) {
	if d.has(onWorld) || d.has(onChance) || d.has(onCall) || d.has(onNext) {
		return AllVariables
	}
	for _, e := range d.on {
		if e >= 0 {
			break
		}
		variable := c.readings[-e-1].variable
		if n := variable - len(c.program.Variables); n >= 0 {
			reads |= c.derived[n].reads
		} else {
			reads = reads.With(variable)
		}
	}
	return reads
}

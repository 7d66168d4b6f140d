package eval

import (
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/liveness"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// A temporal formula has no value to compute, so a recursive operator that
// defines one is unfolded while it is compiled. The recursion must therefore end
// at a constant condition.

// maxUnfoldings is the number of calls of recursive operators in the temporal
// formulas of a model.
const maxUnfoldings = 1000

// unfolded compiles the call of a recursive operator, or returns nil if e is no
// such call.
func (t *temporalCompiler) unfolded(e *syntax.Apply, use semantic.Use, sc *scope) *liveness.Formula {
	c := t.compiler
	o, args, outer := use.Object, arguments(use.Args, sc), sc
	if b := sc.lookup(o); b == nil {
		o, args, outer = c.meant(o, args, sc)
		outer = c.definitionScope(o, outer)
	} else if b.kind == localDef {
		o, outer = b.def, b.scope
	}
	if !o.Recursive || o.Function != nil || o.Body == nil {
		return nil
	}
	if t.unfoldings++; t.unfoldings > maxUnfoldings {
		c.unsupported(e, sc, "the RECURSIVE operator %s defines a temporal formula, and has not ended after %d calls: "+
			"its recursion must end at a constant condition of an IF or a CASE", o.Name, maxUnfoldings)
	}
	for i, a := range args {
		// By name, an argument would grow with each call.
		if o.Params[i].Arity == 0 {
			if v, ok := t.constant(a.expr, a.scope); ok {
				args[i].bound = &binding{kind: isLiteral, literal: v}
			}
		}
	}
	return t.formula(o.Body, unremembering(c.withArguments(o.Params, args, outer), outer))
}

// branch compiles IF, and only the branch that is taken if the condition is
// constant.
func (t *temporalCompiler) branch(e *syntax.If, sc *scope) *liveness.Formula {
	switch v, ok := t.constant(e.Cond, sc); {
	case !ok || !v.IsBool():
		return ifThenElse(t.formula(e.Cond, sc), t.formula(e.Then, sc), t.formula(e.Else, sc))
	case v.Bool():
		return t.formula(e.Then, sc)
	}
	return t.formula(e.Else, sc)
}

// arm compiles the arm of a CASE that constant conditions select, or returns nil.
func (t *temporalCompiler) arm(e *syntax.Case, sc *scope) *liveness.Formula {
	for _, arm := range e.Arms {
		switch v, ok := t.constant(arm.Cond, sc); {
		case !ok || !v.IsBool():
			return nil
		case v.Bool():
			return t.formula(arm.Body, sc)
		}
	}
	if e.Other == nil {
		return nil
	}
	return t.formula(e.Other, sc)
}

// constant returns the value of an expression, if it is constant and has one.
func (t *temporalCompiler) constant(e syntax.Expr, sc *scope) (datum.Datum, bool) {
	c := t.compiler
	if c.temporal(e, sc) {
		return datum.Datum{}, false
	}
	c.unit = newUnit(judging)
	x := c.expr(e, sc, false)
	if !x.deps.closed() {
		return datum.Datum{}, false
	}
	v, err := c.program.Evaluator(Host{}).Value(&Expression{unit: c.unit, value: x.asValue()}, nil, nil)
	return v, err == nil
}

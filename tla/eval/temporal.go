package eval

import (
	"slices"

	"github.com/tenet-go/tenet/tla/liveness"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Behaviors has the formulas of a model that are about whole behaviors.
type Behaviors struct {
	// Atoms are the parts of the formulas that have no temporal operator.
	Atoms []Atom
	// Fairness and Assumed are what the specification says besides Init and Next.
	Fairness []liveness.Fairness
	Assumed  []*liveness.Formula
	// Properties has one formula for each of Program.Temporal.
	Properties []*liveness.Formula
}

// Atom is a formula about a state or a step.
type Atom struct {
	*Predicate
	// OfSteps says that it needs the next state.
	OfSteps bool
	// Taken says that it is <<A>>_v, and that the atom before it is ENABLED <<A>>_v.
	Taken bool
	// ObservesRun reports that it uses an operator such as TLCGet.
	ObservesRun bool
}

// Behaviors compiles the formulas about whole behaviors. A form that it does not
// know is an *Error of the kind Unsupported. The method changes the program, so
// no other goroutine may use the program during the call.
func (p *Program) Behaviors() (_ *Behaviors, err error) {
	defer p.compiling(&err)
	t := &temporalCompiler{compiler: p.compiler, name: "the specification"}
	for _, q := range p.assumed {
		if q.kind == fairnessPart {
			t.Fairness = append(t.Fairness, t.fairness(q.expr.(*syntax.Fairness), q.scope))
		} else {
			t.Assumed = append(t.Assumed, t.conjunct(q))
		}
	}
	for i, q := range p.temporal {
		if len(p.Symmetry) > 0 { // a cycle of symmetric states need not be a behavior, and the other way round
			t.compiler.unsupported(q.expr, q.scope, "liveness cannot be checked with SYMMETRY: remove it from the configuration")
		}
		t.name = p.Temporal[i].Property
		t.Properties = append(t.Properties, t.conjunct(q))
	}
	return &t.Behaviors, nil
}

type temporalCompiler struct {
	compiler *compiler
	Behaviors
	name       string // of what is being compiled
	unfoldings int    // of recursive operators, so far
}

func (t *temporalCompiler) formula(e syntax.Expr, sc *scope) *liveness.Formula {
	var all []*liveness.Formula
	for _, q := range t.compiler.parts(e, sc) {
		all = append(all, t.conjunct(q))
	}
	return liveness.And(all...)
}

func (t *temporalCompiler) formulas(args []argument) (all []*liveness.Formula) {
	for _, a := range args {
		all = append(all, t.formula(a.expr, a.scope))
	}
	return all
}

func (t *temporalCompiler) conjunct(q part) *liveness.Formula {
	switch q.kind {
	case initialPart:
		return liveness.Atom(t.atom(q.expr, q.scope, func() code { return t.compiler.expr(q.expr, q.scope, false) }))
	case alwaysPart, stepPart, alwaysTemporalPart:
		return liveness.Always(t.formula(q.expr, q.scope))
	case fairnessPart:
		return t.fairness(q.expr.(*syntax.Fairness), q.scope).Formula()
	}
	f := t.compound(q.expr, q.scope)
	if f == nil {
		t.compiler.unsupported(q.expr, q.scope, "the engine cannot check a temporal formula of this form")
	}
	return f
}

// compound compiles a formula that is no conjunction and no []F, or returns nil.
func (t *temporalCompiler) compound(e syntax.Expr, sc *scope) *liveness.Formula {
	switch e := e.(type) {
	case *syntax.Junction:
		return liveness.Or(t.formulas(arguments(e.Items, sc))...)
	case *syntax.If:
		return t.branch(e, sc)
	case *syntax.Case:
		return t.arm(e, sc)
	case *syntax.Quantifier:
		if e.Op != `\E` || e.Bounds[0].Set == nil {
			break
		}
		if bodies, ok := t.compiler.bodies(e, sc); ok {
			return liveness.Or(t.formulas(bodies)...)
		}
	case *syntax.Apply:
		use := t.compiler.info.Uses[e]
		if o := use.Object; o != nil && o.Kind == semantic.Builtin && slices.Contains(connectives, o.Name) {
			return connect(o.Name, t.formulas(arguments(use.Args, sc)))
		}
		if use.Object != nil && use.Sub == nil {
			return t.unfolded(e, use, sc)
		}
	}
	return nil
}

var connectives = []string{"~", "=>", "<=>", "<>", "~>", `\/`}

func connect(name string, f []*liveness.Formula) *liveness.Formula {
	switch name {
	case "~":
		return liveness.Not(f[0])
	case "=>":
		return liveness.Or(liveness.Not(f[0]), f[1])
	case "<=>":
		return ifThenElse(f[0], f[1], liveness.Not(f[1]))
	case "<>":
		return liveness.Eventually(f[0])
	case "~>":
		return liveness.Always(liveness.Or(liveness.Not(f[0]), liveness.Eventually(f[1])))
	}
	return liveness.Or(f...)
}

func ifThenElse(cond, yes, no *liveness.Formula) *liveness.Formula {
	return liveness.Or(liveness.And(cond, yes), liveness.And(liveness.Not(cond), no))
}

func (t *temporalCompiler) fairness(e *syntax.Fairness, sc *scope) liveness.Fairness {
	step := &syntax.Box{Span: e.Span, Angle: true, Action: e.Action, Subscript: e.Subscript}
	t.compiler.info.Levels[step] = semantic.ActionLevel
	f := liveness.Fairness{Strong: e.Strong}
	t.compiler.inFairness = true
	f.Enabled = t.atom(e, sc, func() code { return t.compiler.enabled(argument{expr: step, scope: sc}, e, sc, false) })
	t.compiler.inFairness = false
	f.Taken = t.atom(step, sc, func() code { return t.compiler.expr(step, sc, false) })
	t.Atoms[f.Taken].Taken = true
	return f
}

// atom compiles an atom in a unit of its own, and returns its number.
func (t *temporalCompiler) atom(e syntax.Expr, sc *scope, compile func() code) int {
	t.compiler.unit = newUnit(judging)
	x := compile()
	p := &Predicate{Name: t.name, File: sc.file, Span: e.Place(), unit: t.compiler.unit, test: t.compiler.recalled(x.sealed()).asTest(t.name)}
	t.Atoms = append(t.Atoms, Atom{Predicate: p, ObservesRun: x.deps.has(onWorld), OfSteps: t.compiler.info.Levels[e] == semantic.ActionLevel || x.deps.has(onNext)})
	return len(t.Atoms) - 1
}

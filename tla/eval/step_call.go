package eval

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Call is an action whose first arguments are given. Its steps are the steps of
// the next-state relation that use the action with these arguments. If an
// argument is a name that \E binds, the set is tested for the argument instead
// of enumerated, so it may be large or infinite.
type Call struct {
	successors *Step // its formula yields states, and holds when yield returns false
	whole      *Step
	guards     *Step // whole, without the conjuncts about the next state
}

// Call compiles an action for n given arguments. It must be called before the
// judges that evaluate the result are created. The error is an
// *UnknownActionError, an *Error, or reports that n is too large.
func (s *Steps) Call(action string, n int) (call *Call, err error) {
	if _, err := s.Find(action); err != nil {
		return nil, err
	}
	if failed := s.extend(func() { call, err = s.compileCalls(action, n) }); failed != nil {
		return nil, failed
	}
	return call, err
}

// compileCalls compiles the three forms of a call.
func (s *Steps) compileCalls(action string, n int) (call *Call, err error) {
	call = &Call{}
	if call.successors, err = s.compileCall(action, n, stepping); err != nil {
		return nil, err
	}
	if call.whole, err = s.compileCall(action, n, judging); err != nil {
		return nil, err
	}
	if call.guards, err = s.compileCall(action, n, judging); err != nil {
		return nil, err
	}
	call.guards.formula = s.program.compiler.guards(call.guards.formula)
	return call, nil
}

// compileCall compiles each use of the action separately, since two uses below
// one quantifier may pass its names in different positions.
func (s *Steps) compileCall(action string, n int, m mode) (*Step, error) {
	p, c := s.program, s.program.compiler
	c.unit = newUnit(m)
	step := &Step{Name: action, unit: c.unit}
	var uses []node
	parameters := 0
	for skip := 0; ; skip++ {
		use := &actionUse{compiler: c, skip: skip, given: n, pinned: map[int]int{}}
		branch := (&pruning{compiler: c, name: action, divided: map[string]bool{}, use: use}).of(p.nextExpr, p.nextScope)
		if branch == nil {
			break
		}
		uses, parameters = append(uses, branch), use.parameters
	}
	switch {
	case n > parameters:
		return nil, fmt.Errorf("too many arguments for the action %s: got %d, expected at most %d", action, n, parameters)
	case len(uses) > 0:
		step.formula = or(uses)
	case m == stepping: // "Next", for a relation with another name
		step.formula = yielding(c.generate(p.nextExpr, p.nextScope, then{act: p.yieldNext}))
	default:
		step.formula = (&formulas{compiler: c, within: &within{name: action}}).of(p.nextExpr, p.nextScope)
	}
	return step, nil
}

func (p *Program) yieldNext(f *frame) bool {
	if f.evaluator.missing > 0 {
		p.incomplete(f)
	}
	return f.evaluator.yield(0, f.t)
}

// yielding returns a node that generates states. It is false unless yield
// returns false, so the disjunctions and quantifiers around it try every branch.
func yielding(generate act) node {
	return &leaf{test: func(f *frame) bool { return !generate(f) }}
}

// actionUse compiles one use of an action in the next-state relation.
type actionUse struct {
	compiler   *compiler
	skip       int         // the number of uses before this one
	given      int         // the number of arguments that are given
	parameters int         // of the action
	pinned     map[int]int // for the slot of a bound name, the argument that it is passed as
}

// compile returns nil for all uses but the chosen one.
func (u *actionUse) compile(o *semantic.Object, args []argument, e *syntax.Apply, sc *scope) node {
	if u.skip--; u.skip != -1 {
		return nil
	}
	u.parameters = len(args)
	var all []node
	emit := u.compiler.program.yieldNext
	for i, a := range args[:min(u.given, len(args))] {
		slot, bound := u.slotOf(a.expr, a.scope)
		if bound {
			u.pinned[slot] = i
		}
		passed, given := u.compiler.argumentCode(a, false).sealed().asValue(), givenArgument(i)
		same := func(f *frame) bool { return datum.Identical(given(f), passed(f)) }
		if next := emit; !bound && u.compiler.unit.mode == stepping {
			// An argument such as Head(queue) has a value only after the guards hold.
			emit = func(f *frame) bool { return !same(f) || next(f) }
			continue
		}
		all = append(all, &leaf{same, conjunct{prefix: fmt.Sprintf("argument %d = ", i+1), expr: a.expr, scope: a.scope, left: given, right: passed}})
	}
	if u.compiler.unit.mode == stepping {
		return and(append(all, yielding(u.compiler.generateObject(o, args, e, sc, then{act: emit}))))
	}
	return and(append(all, (&formulas{compiler: u.compiler}).definition(o, args, e, sc)))
}

func givenArgument(i int) expr {
	return func(f *frame) datum.Datum { return f.evaluator.arguments[i] }
}

// slotOf returns the slot of the bound name that an expression stands for.
func (u *actionUse) slotOf(e syntax.Expr, sc *scope) (int, bool) {
	name, ok := e.(*syntax.Apply)
	if !ok {
		return 0, false
	}
	switch b := sc.lookup(u.compiler.info.Uses[name].Object); {
	case b == nil || u.compiler.info.Uses[name].Sub != nil:
	case b.kind == inSlot:
		return b.slot, true
	case b.kind == byName && b.expr != nil:
		return u.slotOf(b.expr, b.scope)
	}
	return 0, false
}

// pin makes the generators of names that are passed as arguments yield only the
// given argument. It returns the body, preceded by the membership tests.
func (u *actionUse) pin(gens []generator, bounds []*syntax.Bound, sc *scope, body node) node {
	if u == nil {
		return body
	}
	var all []node
	for _, b := range bounds {
		if b.Tuple {
			gens = gens[1:]
			continue
		}
		for _, name := range b.Names {
			g := &gens[0]
			gens = gens[1:]
			i, ok := u.pinned[g.slots[0]]
			if !ok {
				continue
			}
			set, given, at := g.set.asValue(), givenArgument(i), g.at
			g.set = code{deps: dependsOn(onWorld), site: at, value: func(f *frame) datum.Datum { return datum.Singleton(given(f)) }}
			all = append(all, &leaf{func(f *frame) bool {
				s := set(f)
				f.evaluator.at = at
				return datum.Contains(s, given(f))
			}, conjunct{prefix: name.Text + ` \in `, expr: b.Set, scope: sc, left: given, right: set}})
		}
	}
	return and(append(all, body))
}

// guards removes the conjuncts about the next state from a formula, in place.
// The result is only good for explanations.
func (c *compiler) guards(n node) node {
	each := func(nodes []node) {
		for i := range nodes {
			nodes[i] = c.guards(nodes[i])
		}
	}
	switch n := n.(type) {
	case conjunction:
		each(n)
	case disjunction:
		each(n)
	case *choice:
		each(n.arms)
	case *entry:
		n.body = c.guards(n.body)
	case *some:
		n.body = c.guards(n.body)
	case *every:
		n.body = c.guards(n.body)
	case *leaf:
		if n.kind != Condition || n.expr != nil && c.aboutSteps(n.expr) {
			return truth{}
		}
	}
	return n
}

// Successors calls yield with each state to which the call leads from s, until
// yield returns false. A state may be yielded several times. yield may use it
// only until it returns. args has the length that the call was compiled for.
func (j *Judge) Successors(call *Call, args []datum.Datum, s State, yield func(t State) bool) (err error) {
	e := j.evaluator
	defer e.recover(&err)
	f := e.frame(call.successors.unit)
	if f.t == nil {
		f.t = make(State, len(s))
	}
	clear(f.t)
	f.s, e.missing, e.action, e.arguments = s, len(s), 0, args
	e.yield = func(_ int, t State) bool { return yield(t) }
	call.successors.formula.holds(f)
	return nil
}

// ExplainCall is like Explain for a call. If t is nil, it reports only the
// conjuncts about s, which tell why the call is not enabled.
func (j *Judge) ExplainCall(call *Call, args []datum.Datum, s, t State) *Explanation {
	j.evaluator.arguments = args
	if t == nil {
		return j.Explain(call.guards, s, slices.Clone(s))
	}
	return j.Explain(call.whole, s, t)
}

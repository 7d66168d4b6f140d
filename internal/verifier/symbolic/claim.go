package symbolic

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/term"
)

// event is what an execution yields, in order: a fact, a goal that must follow
// from the facts before it, or a condition that must be satisfiable with them.
type event struct {
	kind    eventKind
	formula *term.Term
	name    string
	stack   []token.Pos // innermost first
	// dropped is set if the fact was taken back, or its quantifier has ended.
	dropped bool
	guard   []*term.Term // of a fact: under which it is known
	hidden  bool         // see proof.Hide
	aside   bool         // see proof.Aside

	iteration *iteration // that begins or ends here
	retired   bool       // the solver no longer needs the fact: see iteration
}

type eventKind int

const (
	fact eventKind = iota
	goal
	witness
	quiet // a fact that the solver does not need
	local // a fact that ends with its quantifier
	iterationBegins
	iterationEnds
)

// knowledge indexes the facts, so that much is decided without the solver.
type knowledge struct {
	formulas  map[*term.Term][]*event
	constants map[*term.Term][]*term.Term // the known equations "x = constant", by x
}

func (k knowledge) add(formula *term.Term, e *event) {
	k.formulas[formula] = append(k.formulas[formula], e)
	if variable := fixedBy(formula); variable != nil && !slices.Contains(k.constants[variable], formula) {
		k.constants[variable] = append(k.constants[variable], formula)
	}
}

// fixedBy returns x if the formula is "x = constant".
func fixedBy(formula *term.Term) *term.Term {
	if formula.Op != term.OpZero {
		return nil
	}
	if args, coefs, _ := formula.Args[0].Linear(); len(args) == 1 && coefs[0].IsInt64() && coefs[0].Int64() == 1 {
		return args[0]
	}
	return nil
}

// literals returns the conjuncts of the guard.
func (x *executor) literals() (all []*term.Term) {
	for _, g := range x.guard {
		all = append(all, g.Conjuncts()...)
	}
	return all
}

// decide returns True or False if the guard and the facts obviously say so, and
// otherwise c.
func (x *executor) decide(c *term.Term) *term.Term {
	if c == term.True || c == term.False {
		return c
	}
	if decided := x.simplify(c, x.literals(), 4); decided == term.True || decided == term.False {
		return decided
	}
	return c
}

func (x *executor) simplify(c *term.Term, literals []*term.Term, depth int) *term.Term {
	known := func(c *term.Term) bool {
		return slices.Contains(literals, c) || slices.ContainsFunc(x.known.formulas[c], func(e *event) bool {
			return !e.dropped && !slices.ContainsFunc(e.guard, func(g *term.Term) bool { return !slices.Contains(literals, g) })
		})
	}
	switch variable := fixedBy(c); {
	case known(c):
		return term.True
	case known(term.Not(c)):
		return term.False
	case variable != nil:
		if slices.ContainsFunc(x.known.constants[variable], known) ||
			slices.ContainsFunc(literals, func(l *term.Term) bool { return fixedBy(l) == variable }) {
			return term.False
		}
	case depth > 0 && (c.Op == term.OpAnd || c.Op == term.OpNot || c.Op == term.OpIte):
		return c.Map(func(part *term.Term) *term.Term { return x.simplify(part, literals, depth-1) })
	}
	return c
}

// closed returns what a formula says in the current quantifiers, for all values of
// their variables, and the part of the guard that does not depend on them.
func (x *executor) closed(c *term.Term) (formula *term.Term, outer []*term.Term) {
	var inner []*term.Term
	for _, l := range x.literals() {
		if l.Free == 0 {
			outer = append(outer, l)
		} else {
			inner = append(inner, l)
		}
	}
	return term.Bind(term.Implies(term.And(inner...), c), term.Scope()...), outer
}

// learn adds the fact that c holds here.
func (x *executor) learn(kind eventKind, c *term.Term) {
	for _, c := range c.Conjuncts() {
		if x.dead() || x.decide(c) == term.True {
			continue
		}
		formula, outer := x.closed(c)
		if len(term.Scope()) > 0 {
			local := &event{formula: term.Implies(x.condition(), c), guard: x.literals()}
			x.local = append(x.local, local)
			x.known.add(c, local)
		}
		if kind == local {
			continue
		}
		e := &event{kind: kind, formula: term.Implies(term.And(outer...), formula), guard: outer, hidden: x.hiding || x.aside, aside: x.aside}
		x.events = append(x.events, e)
		x.known.add(formula, e)
	}
	if c == term.False {
		x.state = x.given(c)
	}
}

func (x *executor) assume(c *term.Term) { x.learn(fact, c) }

// demand adds the goal that c holds here.
func (x *executor) demand(name string, c *term.Term) {
	if x.dead() {
		return
	}
	x.report.Obligations++
	goals := []*term.Term{term.True} // the first has all that is without quantifiers
	for _, c := range c.Conjuncts() {
		formula, outer := x.closed(c)
		switch {
		case x.decide(c) == term.True || x.decide(formula) == term.True:
		case x.hiding: // in the form in which it may be known
			x.events = append(x.events, &event{kind: goal, formula: term.Implies(term.And(outer...), formula), name: x.context + name, stack: x.stack()})
		case c.Quantified:
			goals = append(goals, c)
		default:
			goals[0] = term.And(goals[0], c)
		}
	}
	hypotheses := slices.Clone(x.guard)
	for _, e := range x.local {
		hypotheses = append(hypotheses, e.formula)
	}
	for _, g := range goals {
		if g != term.True {
			formula := term.Bind(term.Implies(term.And(hypotheses...), g), term.Scope()...)
			x.events = append(x.events, &event{kind: goal, formula: formula, name: x.context + name, stack: x.stack(), aside: x.aside})
		}
	}
}

// prove demands c, and knows it from then on.
func (x *executor) prove(name string, c *term.Term) {
	x.demand(name, c)
	switch {
	case !x.apart:
		x.assume(c)
	case len(term.Scope()) > 0:
		x.learn(local, c)
	default:
		x.assume(term.And(slices.DeleteFunc(slices.Clone(c.Conjuncts()), func(c *term.Term) bool { return c.Quantified })...))
	}
}

// safe states a condition without which the program panics or overflows. In a
// hypothesis it is assumed, as the assertions are.
func (x *executor) safe(name string, c *term.Term) {
	switch {
	case c == term.True:
	case x.assuming:
		x.assume(c)
	case len(term.Scope()) > 0:
		x.demand(name, c)
		x.learn(quiet, c)
	default:
		x.prove(name, c)
	}
}

// reach notes that this point must be reachable in some case of some theorem.
func (x *executor) reach(name string) {
	x.events = append(x.events, &event{kind: witness, formula: x.condition(), name: name, stack: x.stack()})
}

func (x *executor) stack() (positions []token.Pos) {
	for f := x.frame; f != nil; f = f.caller {
		positions = append(positions, f.position)
	}
	return positions
}

// inMode runs body with its assertions assumed or proved.
func (x *executor) inMode(assuming bool, body func()) {
	before := x.assuming
	defer func() { x.assuming = before }()
	x.assuming = assuming
	body()
}

// feasible reports whether c may hold here, as far as the facts without their
// quantifiers tell.
func (x *executor) feasible(c *term.Term) bool {
	c = term.And(x.condition(), c)
	if c == term.True || c == term.False || c.Free != 0 {
		return c != term.False
	}
	x.tell()
	scope := x.pruner.Push()
	defer x.pruner.PopTo(scope)
	x.pruner.Assert(c)
	return x.pruner.Check() != smt.Unsat
}

// tell passes the new facts to the pruner.
func (x *executor) tell() {
	for _, e := range x.events[x.told:] {
		if e.kind == fact {
			x.pruner.Assert(e.formula)
		}
	}
	x.told = len(x.events)
}

// prune ends the execution here if it is impossible. That keeps the code that a
// theorem's hypotheses exclude out of the formulas. A hidden formula must be the same
// whether it is assumed or proved, so nothing is pruned from it.
func (x *executor) prune() {
	c := x.condition()
	if x.possible[c] || x.assuming || x.hiding || len(term.Scope()) > 0 {
		return
	}
	if x.possible[c] = x.feasible(term.True); !x.possible[c] {
		x.assume(term.False)
	}
}

// checkpoint returns a function that takes back all events from now on.
func (x *executor) checkpoint() (undo func()) {
	x.tell()
	events, local, scope, counted := len(x.events), len(x.local), x.pruner.Push(), x.report.Counts
	calls, tracing := len(x.calls), cmp.Or(x.tracing, &traced{})
	branches := len(tracing.branches)
	return func() {
		x.pruner.PopTo(scope)
		x.calls, tracing.branches = x.calls[:calls], tracing.branches[:branches]
		for _, e := range slices.Concat(x.events[events:], x.local[local:]) {
			e.dropped = true
		}
		x.events, x.local, x.told, x.report.Counts = x.events[:events], x.local[:local], events, counted
	}
}

// script selects a case of a theorem: it has the result of each call of pick.
type script []decision

type decision struct {
	stack  []token.Pos
	result int
}

// diverged guards the claim that the cases are exhaustive.
const diverged = "symbolic: a case does not repeat the execution from which it was split"

// pick returns a number below n. The theorem is executed once for each of those
// that are possible.
func (x *executor) pick(n int, possible func(i int) bool) int {
	if len(x.picked) < len(x.script) {
		d := x.script[len(x.picked)]
		if !slices.Equal(d.stack, x.stack()) {
			panic(diverged)
		}
		x.picked = append(x.picked, d)
		x.proved = len(x.events) // an earlier case has had the same events
		return d.result
	}
	first := -1
	for i := range n {
		switch {
		case !possible(i):
		case first < 0:
			first = i
		default:
			x.others = append(x.others, append(slices.Clone(x.picked), decision{x.stack(), i}))
		}
	}
	x.picked = append(x.picked, decision{x.stack(), max(first, 0)})
	return max(first, 0)
}

// split decides c by cases, where that is possible.
func (x *executor) split(c *term.Term) *term.Term {
	if c = x.decide(c); c == term.True || c == term.False || len(x.loops) > 0 || len(term.Scope()) > 0 {
		return c
	}
	cases := []*term.Term{c, term.Not(c)}
	i := x.pick(2, func(i int) bool { return x.feasible(cases[i]) })
	x.assume(cases[i])
	if i == 0 {
		x.label = append(x.label, x.program.line(x.frame.position))
	}
	if label := strings.Join(x.label, "; "); !strings.HasPrefix(label, x.wanted) && !strings.HasPrefix(x.wanted, label) {
		x.assume(term.False) // Options.Case matches none of the cases below this one
	}
	return term.Bool(i == 0)
}

// quantify runs body once, for all values of n variables. Its effects on memory
// end with it.
func (x *executor) quantify(n int, body func(vars []*term.Term)) {
	defer x.suppose()()
	before, local, changes, start := x.state, len(x.local), len(x.changes), x.mark()
	defer func() {
		for _, e := range x.local[local:] {
			e.dropped = true
		}
		x.state, x.local, x.changes = before, x.local[:local], x.changes[:changes]
	}()
	term.With(n, body)
	for _, c := range x.changes[changes:] {
		if start.since(c.ref) != term.True {
			panic(refuse("a quantified function writes to %s", c.leaf.name))
		}
	}
}

// maxUnrolled is the constant length up to which loops and quantifiers are
// executed for each element.
const maxUnrolled = 16

// forall returns the formula that body holds for all i with lo <= i < hi.
func (x *executor) forall(lo, hi *term.Term, body func(i *term.Term) *term.Term) *term.Term {
	all := term.True
	if n := term.Sub(hi, lo); n.Constant() && term.Le(n, term.Int(maxUnrolled)) == term.True {
		for i := lo; term.Lt(i, hi) == term.True; i = term.Add(i, term.Int(1)) {
			x.quantify(0, func([]*term.Term) { all = term.And(all, body(i)) })
		}
		return all
	}
	x.quantify(1, func(vars []*term.Term) {
		within := term.Between(lo, vars[0], hi)
		x.state = x.given(within)
		all = term.Bind(term.Implies(within, body(vars[0])), vars...)
	})
	return all
}

func (x *executor) exists(lo, hi *term.Term, body func(i *term.Term) *term.Term) *term.Term {
	return term.Not(x.forall(lo, hi, func(i *term.Term) *term.Term { return term.Not(body(i)) }))
}

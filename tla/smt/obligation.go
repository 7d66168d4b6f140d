package smt

import (
	"fmt"
	"slices"
	"strconv"
)

// obligation is a part of a proof: its facts cannot all be true.
type obligation struct {
	name, action, lemma string
	// problem says what is wrong if an obligation of well-definedness fails.
	problem string
	// limit, unless it is empty, says why the obligation cannot be tried.
	limit string
	proof *proof
	// facts are what the solver gets. A variable that the step defines by an
	// equation is replaced in them.
	facts []definition
	// unlikely names facts that the proof probably does not need.
	unlikely []string
	// unchanged says that the step does not touch the lemma. There are no facts then.
	unchanged bool
	// original are equivalent facts that still have all variables, for counterexamples.
	original   []definition
	parameters []*symbol // of the action
	witnesses  []*symbol // the elements for which the lemma is false
	step       bool
}

// obligations returns all that must be shown.
func (p *proof) obligations() []obligation {
	all := p.initialObligations()
	for _, name := range p.actions {
		for _, c := range casesOf(p.theory.definition(name), true) {
			all = append(all, p.stepObligations(c)...)
		}
	}
	for _, l := range p.lemmas {
		if l.derived {
			all = append(all, p.derivation(l))
		}
	}
	for _, c := range p.constantConditions {
		all = append(all, p.wellDefined(c, nil))
	}
	// The lemmas hold whatever an ill-defined expression means, so a condition may
	// use them all, even the lemma that it is about.
	for _, c := range p.stateConditions {
		all = append(all, p.wellDefined(c, p.hypotheses(nil)))
	}
	for i := range all {
		all[i].proof = p
	}
	return all
}

// scriptsOf returns the scripts of the obligations that need a proof. The others
// have no facts, like an obligation that is plainly false.
func scriptsOf(all []obligation) map[string]bool {
	scripts := map[string]bool{}
	for _, x := range all {
		if !x.unchanged {
			scripts[script(x.facts)] = true
		}
	}
	return scripts
}

func (p *proof) initialObligations() (all []obligation) {
	th, init := p.theory, definition{name: "Init", formula: yes}
	for _, name := range p.init {
		init.formula = and(init.formula, th.definition(name).formula)
	}
	for _, c := range casesOf(init, false) {
		for _, l := range p.lemmas {
			if !l.derived {
				all = append(all, c.obligation(c.name+" implies "+l.now.name, th.assumptions, l.now.name, l.now.formula))
			}
		}
		for _, goal := range p.initially {
			all = append(all, c.satisfies(goal, th.assumptions))
		}
	}
	return all
}

func (p *proof) stepObligations(c *stepCase) (all []obligation) {
	for _, l := range p.lemmas {
		if l.derived {
			continue
		}
		o := obligation{name: c.name + " preserves " + l.now.name, action: c.action, lemma: l.now.name}
		if o.unchanged = c.replace(l.next.formula).String() == l.now.formula.String(); !o.unchanged {
			o = c.obligation(o.name, slices.Concat(p.theory.assumptions, p.hypotheses(l)), o.lemma, l.next.formula)
		}
		if l.typing {
			o.unlikely = p.besidesTypes()
		}
		all = append(all, o)
	}
	for _, goal := range p.properties {
		// The lemmas hold after the step too, which a refinement often needs.
		var after []definition
		for _, l := range p.lemmas {
			after = append(after, definition{l.next.name, l.next.source, c.replace(l.next.formula)})
		}
		o := c.satisfies(goal, slices.Concat(p.theory.assumptions, p.hypotheses(nil), after))
		for _, d := range after {
			o.unlikely = append(o.unlikely, d.name)
		}
		all = append(all, o)
	}
	return all
}

// satisfies returns the obligation of a property, or of one of its conditions.
func (c *stepCase) satisfies(goal condition, hypotheses []definition) obligation {
	if goal.problem == "" {
		return c.obligation(c.name+" satisfies "+goal.name, hypotheses, goal.name, goal.formula)
	}
	o := c.obligation("after "+c.name+", "+goal.name, hypotheses, "", goal.formula)
	o.problem = goal.source.place() + ": " + goal.problem
	return o
}

// wellDefined returns the obligation of a condition.
func (p *proof) wellDefined(c condition, lemmas []definition) obligation {
	o := obligation{name: c.name, problem: c.source.place() + ": " + c.problem, unlikely: p.besidesTypes()}
	o.facts = slices.Concat(p.theory.assumptions, lemmas, []definition{{name: "goal", formula: open(not(c.formula), "goal", &o.witnesses)}})
	o.original = o.facts
	return o
}

// besidesTypes returns the names of the lemmas that give no type.
func (p *proof) besidesTypes() (names []string) {
	for _, l := range p.lemmas {
		if !l.typing {
			names = append(names, l.now.name)
		}
	}
	return names
}

// hypotheses returns the lemmas that the proof of l may use. nil may use all.
func (p *proof) hypotheses(l *lemma) (all []definition) {
	for _, h := range p.lemmas {
		if l == nil || !l.restricted || h.typing || slices.Contains(l.uses, h) {
			all = append(all, h.now)
		}
	}
	return all
}

// derivation is the obligation of a THEOREM about one state.
func (p *proof) derivation(l *lemma) obligation {
	o := obligation{name: "THEOREM " + l.now.name, lemma: l.now.name, facts: slices.Concat(p.theory.assumptions, p.hypotheses(l))}
	f := l.now.formula
	goal := not(f)
	if l.byInduction && f.op == "forall" { // not may eliminate names, and each needs its witness
		goal = &term{op: "exists", bound: f.bound, args: []*term{not(f.args[0])}}
	}
	goal = open(goal, "goal", &o.witnesses)
	if l.byInduction {
		// Tuples of natural numbers have no infinite descending chain, so a lemma that
		// is false has a counterexample with no smaller one.
		natural, smaller, equalSoFar := yes, no, yes
		for i := 0; f.op == "forall" && i < len(f.bound) && f.bound[i].sort.kind == numbers; i++ {
			t, x, limit := f.bound[i].sort, f.bound[i].of(), o.witnesses[i].of()
			natural = and(natural, relate(atMostOp, t, number(t, 0), x))
			smaller = or(smaller, and(equalSoFar, not(relate(atMostOp, t, limit, x))))
			equalSoFar = and(equalSoFar, same(x, limit))
		}
		if smaller != no {
			hypothesis := quantified("forall", f.bound, implies(and(natural, smaller), f.args[0]))
			o.facts = append(o.facts, definition{name: "induction.hypothesis", formula: hypothesis})
		}
	}
	o.facts = append(o.facts, definition{name: "goal", formula: goal})
	o.original = o.facts
	return o
}

// open replaces the names that a formula binds by its outermost \E with
// constants, and appends these to parameters.
func open(f *term, prefix string, parameters *[]*symbol) *term {
	switch f.op {
	case "exists":
		var constants []*term
		for _, b := range f.bound {
			c := &symbol{role: parameter, name: prefix + "." + strconv.Itoa(len(*parameters)+1) + "." + b.name, sort: b.sort}
			*parameters, constants = append(*parameters, c), append(constants, c.of())
		}
		return open(f.args[0].with(f.bound, constants), prefix, parameters)
	case "and":
		var all []*term
		for _, x := range f.args {
			all = append(all, open(x, prefix, parameters))
		}
		return and(all...)
	}
	return f
}

// stepCase is one way in which an action or the initial predicate can be true.
type stepCase struct {
	name, action string
	step         bool
	parameters   []*symbol
	whole        *term
	// equations define variables. guard is the rest, with those replaced.
	equations []equation
	guard     *term
}

// equation says that symbol(bound...) is body.
type equation struct {
	symbol *symbol
	bound  []*symbol
	body   *term
}

func (e equation) defines(s *symbol) bool {
	return s != nil && s.role == declared && s.name == e.symbol.name
}

func (e equation) replace(f *term) *term {
	if !f.has(func(x *term) bool { return e.defines(x.symbol) }) {
		return f
	}
	return f.rewrite(func(s *symbol, args []*term) *term {
		if e.defines(s) {
			return e.body.with(e.bound, args)
		}
		return nil
	})
}

func (c *stepCase) replace(f *term) *term {
	for _, e := range c.equations {
		f = e.replace(f)
	}
	return f
}

func (c *stepCase) obligation(name string, hypotheses []definition, lemma string, goal *term) obligation {
	o := obligation{name: name, action: c.action, lemma: lemma, parameters: c.parameters, step: c.step}
	goal = open(not(goal), "goal", &o.witnesses)
	o.facts = append(slices.Clip(hypotheses), definition{name: "step", formula: c.guard}, definition{name: "goal", formula: c.replace(goal)})
	o.original = append(slices.Clip(hypotheses), definition{name: "step", formula: c.whole}, definition{name: "goal", formula: goal})
	return o
}

// maxSplit is the number of cases from which an action is not split further.
const maxSplit = 32

// casesOf splits an action at the disjunctions and conditions around its
// equations. Unless step is set, it is the initial predicate.
func casesOf(d definition, step bool) (all []*stepCase) {
	defined := func(x *term) bool { return x.isVariable() && x.primed() == step }
	for todo := []*stepCase{{whole: d.formula}}; len(todo) > 0; {
		c := todo[0]
		todo = todo[1:]
		c.whole = open(c.whole, "step", &c.parameters)
		conjuncts := c.whole.conjuncts()
		i := slices.IndexFunc(conjuncts, func(x *term) bool { return (x.op == "or" || x.op == "ite") && step && x.has(defined) })
		if i < 0 || len(all)+len(todo) >= maxSplit {
			c.name, c.action, c.step = d.name, d.name, step
			c.solve(defined)
			all = append(all, c)
			continue
		}
		ways := conjuncts[i].args
		if conjuncts[i].op == "ite" {
			ways = []*term{and(ways[0], ways[1]), and(not(ways[0]), ways[2])}
		}
		for _, way := range ways {
			todo = append(todo, &stepCase{parameters: slices.Clone(c.parameters), whole: and(slices.Replace(slices.Clone(conjuncts), i, i+1, way)...)})
		}
	}
	for i := 0; len(all) > 1 && i < len(all); i++ {
		all[i].name = fmt.Sprintf("%s (case %d)", d.name, i+1)
	}
	return all
}

// solve takes the equations for defined symbols out of the case.
func (c *stepCase) solve(defined func(*term) bool) {
	c.guard = yes
	var walk func(f *term, bound []*symbol, guard *term)
	walk = func(f *term, bound []*symbol, guard *term) {
		switch f.op {
		case "and":
			for _, x := range f.args {
				walk(x, bound, guard)
			}
			return
		case "forall":
			walk(f.args[0], slices.Concat(bound, f.bound), guard)
			return
		case "=>":
			walk(f.args[1], bound, and(guard, f.args[0]))
			return
		}
		sides := [][2]*term{{f, yes}}
		switch f.op {
		case "not":
			sides = [][2]*term{{f.args[0], no}}
		case "=":
			sides = [][2]*term{{f.args[0], f.args[1]}, {f.args[1], f.args[0]}}
		}
		for _, side := range sides {
			if e, ok := c.equation(side[0], side[1], bound, guard, defined); ok {
				c.equations, c.guard = append(c.equations, e), e.replace(c.guard)
				return
			}
		}
		c.guard = and(c.guard, c.replace(quantified("forall", bound, implies(guard, f))))
	}
	walk(c.whole, nil, yes)
}

// equation returns the equation that \A bound : guard => left = right is, if it
// defines a symbol that has no equation yet.
func (c *stepCase) equation(left, right *term, bound []*symbol, guard *term, defined func(*term) bool) (equation, bool) {
	if !defined(left) || len(left.args) != len(bound) {
		return equation{}, false
	}
	e := equation{symbol: left.symbol}
	for _, arg := range left.args {
		if !slices.Contains(bound, arg.symbol) || slices.Contains(e.bound, arg.symbol) {
			return equation{}, false
		}
		e.bound = append(e.bound, arg.symbol)
	}
	right, guard = c.replace(right), c.replace(guard)
	if slices.ContainsFunc(c.equations, func(other equation) bool { return e.defines(other.symbol) }) ||
		connect("", right, guard).has(func(x *term) bool { return e.defines(x.symbol) }) {
		return equation{}, false
	}
	e.body = choose(guard, right, left) // where the guard is false, the symbol stays free
	return e, true
}

package eval

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// enabling describes an ENABLED that stands in an instantiated module, or under
// a prime. ENABLED binds the primed variables of its module before an INSTANCE
// substitutes for them (Specifying Systems, 17.8). So its next state has further
// variables, after those of the root module: one for each variable of the
// instance, and of the instances around it. All methods accept nil.
type enabling struct {
	first    int          // the number of the first further variable
	bound    []*scope     // the substitution of each further variable
	assigned map[int]bool // the variables that the action may assign
	ahead    int64        // the number of primes around the ENABLED
}

// newEnabling returns nil for an unprimed ENABLED of the root module.
func (c *compiler) newEnabling(sc *scope, primed bool) *enabling {
	n := &enabling{first: len(c.program.Variables), assigned: map[int]bool{}, ahead: c.ahead(primed)}
	for module := sc.module; module != nil; module = module.outer {
		n.bound = append(n.bound, substitutedVariables(module)...)
	}
	if len(n.bound) == 0 && n.ahead == 0 {
		return nil
	}
	return n
}

// substitutedVariables returns the entries of a module scope that bind the
// variables of an instance.
func substitutedVariables(module *scope) (all []*scope) {
	for at := module; at != nil; at = at.parent {
		if at.object != nil && at.object.Kind == semantic.Variable {
			all = append(all, at)
		}
	}
	return all
}

// variable returns the number of the further variable that b substitutes.
func (n *enabling) variable(b *binding) (int, bool) {
	if n == nil {
		return 0, false
	}
	i := slices.IndexFunc(n.bound, func(s *scope) bool { return s.binding == b })
	return n.first + i, i >= 0
}

// binding is the inverse of variable. It returns nil for other variables.
func (n *enabling) binding(variable int) *binding {
	if n == nil || variable < n.first {
		return nil
	}
	return n.bound[variable-n.first].binding
}

// assigns records that the action may assign a variable.
func (n *enabling) assigns(variable int) {
	if n != nil {
		n.assigned[variable] = true
	}
}

// ahead returns how many steps after the current state an expression is
// evaluated.
func (c *compiler) ahead(primed bool) (steps int64) {
	if c.enabling != nil {
		steps = c.enabling.ahead
	}
	if primed {
		steps++
	}
	return steps
}

// boundPrime compiles x' for a further variable x.
func (c *compiler) boundPrime(variable int) code {
	x := c.enabling.bound[variable-c.enabling.first]
	unknown := c.unknownPrime(x.object.Name, c.site(x.binding.expr, x.binding.scope))
	return code{cheap: true, deps: dependsOn(onNext), value: func(f *frame) datum.Datum {
		if f.t[variable].IsZero() {
			panic(unknown)
		}
		return f.t[variable]
	}}
}

// enabled compiles ENABLED A, which is true if A has a successor state. It
// generates successors until it finds the first.
func (c *compiler) enabled(a argument, e syntax.Node, sc *scope, primed bool) code {
	if a.expr == nil || primed && c.enabling != nil {
		return c.failing(e, sc, Unsupported, "the engine cannot evaluate ENABLED here")
	}
	current, around := c.unit, c.enabling
	u := newUnit(stepping)
	u.parent, u.called, u.apart = current, true, true
	c.unit, c.enabling = u, c.newEnabling(sc, primed)
	shuffled := c.shuffled
	c.shuffled = false // any successor will do
	body := c.generate(a.expr, a.scope, then{act: func(f *frame) bool { return f.resume() }})
	c.shuffled = shuffled
	width, missing := len(c.program.Variables), len(c.program.Variables)
	if c.enabling != nil {
		width, missing = width+len(c.enabling.bound), len(c.enabling.assigned)
	}
	c.unit, c.enabling = current, around
	at, variables := c.site(e, sc), len(c.program.Variables)
	holds := func(f *frame) bool {
		if len(f.s) < variables {
			f.fail(at, noState, "ENABLED")
		}
		found := false
		f.within(u, make(State, width), missing, body, func() bool {
			found = true
			return false
		})
		return found
	}
	// The other dependencies of the action are not collected. onWorld stands
	// for them, so that the value is remembered only where it is bound.
	if !primed {
		return code{deps: dependsOn(onState).or(dependsOn(onWorld)), truth: holds}
	}
	return code{deps: dependsOn(onNext).or(dependsOn(onWorld)), truth: func(f *frame) bool {
		if f.t == nil || slices.ContainsFunc(f.t, datum.Datum.IsZero) {
			panic(&failure{Unsupported, at, "the engine cannot evaluate ENABLED of the next state before all its variables have values"})
		}
		next := *f
		next.s = (&Successor{evaluator: f.evaluator, s: f.s, t: f.t}).State()
		return holds(&next)
	}}
}

// onlyRenames reports whether the variables of the instances around a scope stand
// for distinct variables of the root module.
func (c *compiler) onlyRenames(sc *scope) bool {
	var taken []int
	for _, x := range substitutedVariables(sc.module) {
		v, ok := c.asVariable(x.binding.expr, x.binding.scope)
		if !ok || slices.Contains(taken, v) {
			return false
		}
		taken = append(taken, v)
	}
	return true
}

// within generates next states in a new frame, and does not disturb the
// generation of states around it. The states are written to t, in which some
// variables have no value yet; without is their number.
func (f *frame) within(u *unit, t State, without int, body act, found func() bool) bool {
	e := f.evaluator
	missing, action := e.missing, e.action
	g := newFrame(u, e)
	g.s, g.t, g.outer, g.depth, g.resume = f.s, t, f, f.depth+1, found
	e.missing = without
	more := body(g)
	e.missing, e.action = missing, action
	return more
}

// generateComposition compiles A \cdot B: a step of A to some state, followed
// by a step of B from this state. Like ENABLED, \cdot binds variables before an
// INSTANCE substitutes for them, so it is refused unless they are only renamed.
func (c *compiler) generateComposition(args []argument, sc *scope, k then) act {
	if args[0].expr == nil || args[1].expr == nil || c.unit.mode != stepping || c.enabling != nil || !c.onlyRenames(sc) {
		return c.generateTest(c.failing(args[0].expr, args[0].scope, Unsupported, `the engine cannot evaluate \cdot here`), k)
	}
	c.forgoes()
	c.program.unsteady = true
	first, firstUnit := c.generateApart(args[0])
	second, secondUnit := c.generateApart(args[1])
	next, n := k.act, len(c.program.Variables)
	return func(f *frame) bool {
		missing := f.evaluator.missing
		middle := make(State, n)
		return f.within(firstUnit, middle, n, first, func() bool {
			f.evaluator.composed++
			from := *f
			from.s = append(State(nil), middle...)
			return from.within(secondUnit, f.t, missing, second, func() bool { return next(f) })
		})
	}
}

// generateApart compiles an action in its own unit.
func (c *compiler) generateApart(a argument) (act, *unit) {
	current := c.unit
	c.unit = newUnit(stepping)
	c.unit.parent, c.unit.called, c.unit.apart = current, true, true
	u := c.unit
	body := c.generate(a.expr, a.scope, then{act: func(f *frame) bool { return f.resume() }})
	c.unit = current
	return body, u
}

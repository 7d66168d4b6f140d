package lemmas

import (
	"slices"

	"github.com/tenet-go/tenet/tla/semantic"
)

// guards adds the atoms of a formula of any level. It returns, for each way in
// which an action can be true, its conjuncts without primes.
func (v *vocabulary) guards(t *term) (ways [][]*term) {
	if t.level <= semantic.StateLevel {
		v.predicate(t)
		return [][]*term{{t}}
	}
	if v.visits++; v.visits > maxVisits {
		return [][]*term{nil}
	}
	switch t = t.unfolded(); {
	case t.is(infix, `/\`):
		ways = [][]*term{nil}
		for _, x := range t.args {
			ways = combine(ways, v.guards(x))
		}
		return ways
	case t.is(infix, `\/`):
		for _, x := range t.args {
			ways = append(ways, v.guards(x)...)
		}
		return ways
	case t.form == conditional:
		yes := combine(v.guards(t.args[0]), v.guards(t.args[1]))
		return append(yes, combine([][]*term{{not(t.args[0])}}, v.guards(t.args[2]))...)
	case t.is(quantifier, `\E`):
		v.value(t.args[0])
		for _, way := range v.guards(t.args[1]) {
			ways = append(ways, v.hide(t.v, way))
		}
		return ways
	case t.is(infix, "=") && t.args[0].form == primed:
		v.effect(t.args[0].args[0], t.args[1])
	case t.form == quantifier:
		v.guards(t.args[1])
	case t.is(infix, "=>", "<=>"), t.is(prefix, "~"), t.is(opaque, "[]", "[]_"):
		for _, x := range t.args {
			v.guards(x)
		}
	}
	return [][]*term{nil}
}

// combine returns the ways of a conjunction.
func combine(left, right [][]*term) (ways [][]*term) {
	for _, a := range left {
		for _, b := range right {
			ways = append(ways, slices.Concat(a, b))
		}
	}
	return ways[:min(len(ways), maxWays)]
}

// hide replaces the guards about a parameter of an action by one atom: that some
// value satisfies them. This is where "a quorum has voted" comes from.
func (v *vocabulary) hide(x *variable, guards []*term) (rest []*term) {
	var about []*term
	for _, g := range guards {
		if g.mentions(x) {
			about = append(about, g)
		} else {
			rest = append(rest, g)
		}
	}
	if len(about) == 0 {
		return rest
	}
	if i := slices.IndexFunc(about, func(g *term) bool { return g.equated(x) != nil }); i >= 0 {
		value := about[i].equated(x)
		for _, g := range append(slices.Delete(about, i, i+1), binary(x.term(), `\in`, x.set)) {
			rest = append(rest, g.with(x, value))
			v.predicate(g.with(x, value))
		}
		return rest
	}
	from, t := closure, binder(quantifier, `\E`, x, x.set, join(`/\`, about))
	if s := v.elements(x.set); s.kind == unknown || v.members(s).kind != unknown {
		from = written // a lemma can hardly speak of such values in another way
	}
	v.add(t, from)
	return append(rest, t)
}

// equated returns e if t is x = e or e = x.
func (t *term) equated(x *variable) *term {
	for i := 0; t.is(infix, "=") && i < 2; i++ {
		if side := t.args[i]; side.form == bound && side.v == x && !t.args[1-i].mentions(x) {
			return t.args[1-i]
		}
	}
	return nil
}

// predicate adds a formula without primes, and its subformulas.
func (v *vocabulary) predicate(t *term) {
	if v.visits++; v.visits > maxVisits {
		return
	}
	switch {
	case t.is(infix, `/\`, `\/`, "=>", "<=>"), t.is(prefix, "~"), t.form == conditional:
		for _, x := range t.args {
			v.predicate(x)
		}
	case t.define != nil:
		v.add(t, written)
		v.predicate(t.define(t.args))
	case t.form == quantifier:
		v.add(t, written)
		v.value(t.args[0])
		v.predicate(t.args[1])
	case t.is(infix, "=") && t.args[1].unfolded().form == function:
		v.effect(t.args[0], t.args[1]) // a lemma speaks of points
	default:
		v.add(t, written)
		v.value(t)
	}
}

// value adds the conditions inside an expression that need not be a formula.
func (v *vocabulary) value(t *term) {
	if v.visits++; v.visits > maxVisits || t.level == semantic.ConstantLevel {
		return
	}
	t = t.unfolded()
	for i, x := range t.args {
		if t.form == conditional && i == 0 || (t.form == filter || t.form == quantifier) && i == 1 {
			v.predicate(x)
		} else {
			v.value(x)
		}
	}
}

// effect adds what is true after place' = e.
func (v *vocabulary) effect(place, e *term) {
	v.value(e)
	switch body := e.unfolded(); {
	case body.form == except:
		for i := 1; i < len(body.args); i += 2 {
			v.effect(body.args[i], body.args[i+1])
		}
	case body.form == conditional:
		v.effect(place, body.args[1])
		v.effect(place, body.args[2])
	case body.form == function:
		v.effect(newTerm(index, "", place, body.v.term()), body.args[1])
	case body.is(infix, `\cup`) && body.args[1].form == enumeration:
		for _, x := range body.args[1].args {
			v.add(binary(x, `\in`, place), written)
		}
	case e.variables()&place.variables() == 0:
		v.add(binary(place, "=", e), written)
	}
}

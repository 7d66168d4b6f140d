package eval

import (
	"math"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/syntax"
)

// generator binds names to each element of a set in turn.
type generator struct {
	set   code
	slots []int // one slot, or one for each component of the tuple
	tuple bool
	// held is the slot of the set if this is not the first generator. Like TLC,
	// the engine evaluates all sets first.
	held int
	at   site
}

const notHeld = -1

// bounds compiles x, y \in S, <<a, b>> \in T. It returns the generators, and
// the scope in which the names are bound.
func (c *compiler) bounds(bounds []*syntax.Bound, sc *scope, primed bool) ([]generator, *scope) {
	var gens []generator
	inner := sc
	for _, b := range bounds {
		set := c.expr(b.Set, sc, primed)
		at := c.site(b, sc)
		if b.Tuple {
			g := generator{set: set, tuple: true, held: c.heldAfter(gens), at: at}
			for i := range b.Names {
				g.slots = append(g.slots, c.slot())
				inner = c.bind(&b.Names[i], g.slots[i], inner)
			}
			gens = append(gens, g)
			continue
		}
		for i := range b.Names {
			slot := c.slot()
			inner = c.bind(&b.Names[i], slot, inner)
			gens = append(gens, generator{set: set, slots: []int{slot}, held: c.heldAfter(gens), at: at})
		}
	}
	return gens, inner
}

// heldAfter returns the slot for the set of the next generator, or notHeld if
// it is the first one.
func (c *compiler) heldAfter(gens []generator) int {
	if len(gens) == 0 {
		return notHeld
	}
	return c.slot()
}

// values returns the code that gets the set of a generator for a loop.
func (g generator) values() expr {
	if g.held == notHeld {
		return g.set.asValue()
	}
	held := g.held
	return func(f *frame) datum.Datum { return f.slots[held] }
}

// hold returns code that evaluates the sets of all generators except the first,
// whose set is evaluated by its own loop.
func hold(gens []generator) func(f *frame) {
	if len(gens) < 2 {
		return nil
	}
	sets, slots := make([]expr, 0, len(gens)), make([]int, 0, len(gens))
	for _, g := range gens[1:] {
		sets, slots = append(sets, g.set.asValue()), append(slots, g.held)
	}
	return func(f *frame) {
		for i, s := range sets {
			f.slots[slots[i]] = s(f)
		}
	}
}

// bind binds a name to a slot.
func (c *compiler) bind(n *syntax.Name, slot int, sc *scope) *scope {
	return sc.with(c.info.Bounds[n], &binding{kind: inSlot, unit: c.unit, slot: slot})
}

// loops is the assumed number of times that the body of a loop is evaluated.
const loops = 4

// loopWork returns the estimated work of a loop.
func loopWork(gens []generator, body *code) int {
	work := loops * (1 + body.deps.working())
	for _, g := range gens {
		work += g.set.deps.working()
	}
	return min(work, mostWork)
}

// enclose returns the dependencies of a loop: those of the sets and of the
// body, without the names that the generators bind.
func (c *compiler) enclose(gens []generator, body *code) deps {
	inner := body.deps
	for _, g := range gens {
		for _, s := range g.slots {
			inner = c.without(inner, c.unit.numbers[s])
		}
	}
	all := inner
	for _, g := range gens {
		all = all.or(g.set.deps)
	}
	for i := range gens {
		gens[i].set = c.settled(gens[i].set, all)
	}
	*body = c.settled(*body, all.or(dependsOn(firstSlot))) // because it is in a loop
	all.work = loopWork(gens, body)
	return all
}

// loop returns code that runs the body for all bindings, in order, until the
// body returns false. It reports whether the body always returned true.
func loop(gens []generator, body func(f *frame) bool) func(f *frame) bool {
	for i := len(gens) - 1; i >= 0; i-- {
		body = gens[i].loop(body)
	}
	prepare := hold(gens)
	if prepare == nil {
		return body
	}
	return func(f *frame) bool {
		prepare(f)
		return body(f)
	}
}

func (g generator) loop(body func(f *frame) bool) func(f *frame) bool {
	set, at := g.values(), g.at
	bind := g.bind()
	if !g.tuple {
		slot := g.slots[0]
		return func(f *frame) bool {
			s := set(f)
			f.evaluator.poll(at)
			if elems, ok := datum.Enumerated(s); ok {
				for _, x := range elems {
					f.slots[slot] = x
					if !body(f) {
						return false
					}
				}
				return true
			}
			if low, high, ok := datum.Bounds(s); ok {
				return f.interval(low, high, slot, at, body)
			}
			f.evaluator.at = at
			return datum.Each(s, func(x datum.Datum) bool {
				f.evaluator.poll(at) // a set that is not in memory may have any size
				f.slots[slot] = x
				return body(f)
			})
		}
	}
	return func(f *frame) bool {
		s := set(f)
		f.evaluator.at = at
		return datum.Each(s, func(x datum.Datum) bool {
			f.evaluator.poll(at)
			bind(f, x)
			return body(f)
		})
	}
}

// interval runs the body for all integers from low to high.
func (f *frame) interval(low, high int64, slot int, at site, body func(f *frame) bool) bool {
	for n := low; n <= high; n++ {
		f.evaluator.poll(at)
		f.slots[slot] = datum.Int(n)
		if !body(f) {
			return false
		}
		if n == math.MaxInt64 {
			break
		}
	}
	return true
}

// bind returns code that stores an element in the slots of the generator.
func (g generator) bind() func(f *frame, x datum.Datum) {
	if !g.tuple {
		slot := g.slots[0]
		return func(f *frame, x datum.Datum) { f.slots[slot] = x }
	}
	slots, at := g.slots, g.at
	return func(f *frame, x datum.Datum) {
		if !datum.IsSequence(x) || datum.Len(x) != len(slots) {
			f.fail(at, "%s is not a tuple of %d values", x, len(slots))
		}
		for i, s := range slots {
			f.slots[s] = datum.At(x, i)
		}
	}
}

func (c *compiler) quantifier(e *syntax.Quantifier, sc *scope, primed bool) code {
	if e.Op == `\AA` || e.Op == `\EE` {
		return c.failing(e, sc, Unsupported, "temporal quantification cannot be evaluated")
	}
	if e.Bounds[0].Set == nil {
		return c.failing(e, sc, Unsupported, "quantification over all values cannot be evaluated: give a set, %s x \\in S", e.Op)
	}
	gens, inner := c.bounds(e.Bounds, sc, primed)
	body := c.expr(e.Body, inner, primed)
	if e.Op == `\E` {
		c.narrowRepeated(gens, e.Body, inner, body)
	}
	all := c.enclose(gens, &body)
	holds := body.asTest(e.Op)
	if e.Op == `\A` {
		return code{deps: all, truth: loop(gens, holds)}
	}
	none := loop(gens, func(f *frame) bool { return !holds(f) })
	return code{deps: all, truth: func(f *frame) bool { return !none(f) }}
}

func (c *compiler) choose(e *syntax.Choose, sc *scope, primed bool) code {
	if e.Bound.Set == nil {
		return c.failing(e, sc, Unsupported, "CHOOSE among all values cannot be evaluated: give a set, or assign a model value in the configuration")
	}
	gens, inner := c.bounds([]*syntax.Bound{e.Bound}, sc, primed)
	body := c.expr(e.Body, inner, primed)
	all := c.enclose(gens, &body)
	set, bind, holds, at := gens[0].set.asValue(), gens[0].bind(), body.asTest("CHOOSE"), c.site(e, sc)
	return code{deps: all, value: func(f *frame) datum.Datum {
		s := set(f)
		var chosen datum.Datum
		f.evaluator.at = at
		none := datum.EachInOrder(s, func(x datum.Datum) bool {
			f.evaluator.poll(at)
			bind(f, x)
			if holds(f) {
				chosen = x
				return false
			}
			return true
		})
		if none {
			f.fail(at, "no element of the set satisfies the condition of this CHOOSE")
		}
		return chosen
	}}
}

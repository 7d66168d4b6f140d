package eval

import (
	"slices"
	"sync/atomic"

	"github.com/tenet-go/tenet/tla/datum"
)

// code is a compiled expression. It has a value, or a truth if it is Boolean by
// its form; each can be had from the other.
type code struct {
	value   expr
	truth   test
	deps    deps
	literal datum.Datum // the value, if it is known when compiling
	site    site        // where it is in the specification
	cheap   bool        // it costs no more than to remember it
	// change computes the value as a change of another one. It is nil if the
	// value does not have this form.
	change func(f *frame, c *datum.Change)
	// changes is 1 + the number of the variable whose value is changed, or 0 if
	// the change is one of another value. changeDeps is what the change depends
	// on, if it is applied to any value of that variable.
	changes    int
	changeDeps deps
	// variable is the number of the reading that the code is, if it is a
	// variable, and point what it is, if it is a point.
	variable int32
	point    *point
	// partial computes a function only as far as f[path[0]][path[1]]... needs it.
	// It is set for recursive calls: see applyPartial.
	partial func(f *frame, path []datum.Datum) datum.Datum
}

func literal(v datum.Datum) code {
	return code{value: func(*frame) datum.Datum { return v }, literal: v}
}

func (c code) isLiteral() bool { return !c.literal.IsZero() }

// asValue returns the code as one that computes a value.
func (c code) asValue() expr {
	if c.value != nil {
		return c.value
	}
	truth := c.truth
	return func(f *frame) datum.Datum { return datum.Bool(truth(f)) }
}

// slotOf returns the slot of this unit's frames that code reads, if it does
// nothing else. The most frequent operators read such a slot without a call.
func (c *compiler) slotOf(x code) (slot int, ok bool) {
	if x.point == nil || !x.point.field.IsZero() {
		return 0, false
	}
	return slices.BinarySearch(c.unit.numbers, x.point.slot)
}

// asChange returns the code as one that computes a change.
func (c code) asChange() func(f *frame, c *datum.Change) {
	if c.change != nil {
		return c.change
	}
	value := c.asValue()
	return func(f *frame, change *datum.Change) { change.Be(value(f)) }
}

// asTest returns the code as one that computes a Boolean; other values are an
// error that says what needed the Boolean.
func (c code) asTest(who string) test {
	if c.truth != nil {
		return c.truth
	}
	value, at := c.value, c.site
	return func(f *frame) bool {
		v := value(f)
		if v.Kind() != datum.KindBool {
			f.fail(at, "%s expects a Boolean, and this is %s", who, v)
		}
		return v.Bool()
	}
}

// sealed returns code that is evaluated at most once if it depends on nothing.
func (c code) sealed() code {
	if c.isLiteral() || !c.deps.closed() {
		return c
	}
	if c.value == nil {
		c.truth = onceTest(c.truth)
		return c
	}
	c.value, c.truth = once(c.value), nil
	return c
}

// once remembers the value of e. Several goroutines may evaluate e at the same
// time; all get the same value.
func once(e expr) expr {
	var cell atomic.Pointer[datum.Datum]
	return func(f *frame) datum.Datum {
		if v := cell.Load(); v != nil {
			return *v
		}
		v := e(f)
		cell.Store(&v)
		return v
	}
}

func onceTest(t test) test {
	var cell atomic.Int32
	return func(f *frame) bool {
		if v := cell.Load(); v != 0 {
			return v == 1
		}
		v := int32(2)
		if t(f) {
			v = 1
		}
		cell.Store(v)
		return v == 1
	}
}

// join returns the dependencies of all operands together. It makes sure that
// the largest parts of an expression that do not change are evaluated only
// once. These are operands that depend on nothing, if the whole depends on
// something, and operands that depend only on the states, if the whole is in a
// loop.
func (c *compiler) join(operands ...*code) deps {
	var all deps
	for _, o := range operands {
		all = all.or(o.deps)
	}
	all.work = 1
	for _, o := range operands {
		*o = c.settled(*o, all)
		all.work = min(all.work+o.deps.working(), mostWork)
	}
	return all
}

// settled returns the code of a part of an expression. whole is the
// dependencies of the whole expression.
func (c *compiler) settled(x code, whole deps) code {
	switch {
	case whole.closed():
		return x
	case x.deps.closed():
		return x.sealed()
	case whole.onSlots() && c.lasts(x):
		return c.lasting(c.recalled(x))
	case len(x.deps.on) < len(whole.on):
		return c.recalled(x)
	}
	return x
}

// reused returns code for use in several places of a unit, or in a place that
// is reached on several ways.
func (c *compiler) reused(x code) code {
	if x = c.recalled(x.sealed()); !x.deps.closed() && c.lasts(x) {
		return c.lasting(x)
	}
	return x
}

// lasts reports whether code has the same value during a whole evaluation in
// its unit, and is worth remembering.
func (c *compiler) lasts(x code) bool {
	if x.cheap || x.deps.onSlots() || x.deps.has(onWorld) || x.deps.has(onChance) || x.deps.has(onCall) || c.unit.called {
		return false
	}
	return c.unit.mode == judging || c.unit.mode == stepping && !x.deps.has(onNext)
}

// lasting returns code whose value is remembered until the next evaluation in
// its unit.
func (c *compiler) lasting(x code) code {
	return c.remembering(x, c.slot(), true)
}

// remembering returns code that keeps its value in a slot. If lasts is true,
// the value is forgotten when the next evaluation begins.
func (c *compiler) remembering(x code, slot int, lasts bool) code {
	value := x.asValue()
	remembered := code{deps: x.deps, site: x.site, cheap: true, point: x.point}
	remembered.value = func(f *frame) datum.Datum {
		v := f.slots[slot]
		if v.IsZero() {
			v = value(f)
			f.slots[slot] = v
			if lasts {
				*f.lasting = append(*f.lasting, slot)
			}
		}
		return v
	}
	if x.truth != nil {
		get := remembered.value
		remembered.truth = func(f *frame) bool { return get(f).Bool() }
	}
	return remembered
}

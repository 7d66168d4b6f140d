package eval

import "github.com/tenet-go/tenet/tla/datum"

// A next-state relation generates most states more than once. So Successors
// yields states whose new values are not made yet: x' = [x EXCEPT ![i] = e] and
// x' = x \cup {e} give x' a datum.Change. The value is made when the rest of
// the action needs it, or when the caller of Successors does.

// deferral holds the values of a successor that are not made yet.
type deferral struct {
	on      bool           // Successors runs
	changes []datum.Change // by variable, for those that are datum.Unmade
	sources []source       // by variable, for those that have a value
	// again has the changes that are those of a remembered effect, by variable.
	// They are used instead of changes if they are not nil.
	again []*assignment
	// recent has values that were made, by their hashes. Most new states have no
	// new value, only another combination of values.
	recent *[recentValues]madeValue
}

const recentValues = 1 << 12

type madeValue struct {
	hash  uint64
	value datum.Datum
}

// Successor is a state that Successors yields. It may be used only until yield
// returns.
type Successor struct {
	evaluator *Evaluator
	s, t      State
}

// Changed reports whether a variable may have another value than in the state
// before. If it is false, the value is the same.
func (x *Successor) Changed(variable int) bool { return x.s[variable] != x.t[variable] }

// Hash returns the hash of the value of a variable.
func (x *Successor) Hash(variable int) uint64 {
	if v := x.t[variable]; !v.IsUnmade() {
		return v.Hash()
	}
	return x.evaluator.deferred.hash(x.s, variable)
}

// State makes all values.
func (x *Successor) State() State {
	for i := range x.t {
		x.evaluator.made(x.s, x.t, i)
	}
	return x.t
}

// Saved is a copy of a Successor that stays valid after yield returns. Only the
// goroutine that uses the evaluator may use it.
type Saved struct {
	deferred *deferral
	s        State
	changed  []savedValue
}

type savedValue struct {
	variable int
	value    datum.Datum // if it is datum.Unmade, again or change makes it
	again    *assignment
	change   datum.Change
}

// Save copies the successor without making its values. changed must contain all
// variables for which Changed is true.
func (x *Successor) Save(to *Saved, changed Variables) {
	d := &x.evaluator.deferred
	if to.changed == nil {
		to.changed = make([]savedValue, len(x.t))
	}
	to.deferred, to.s, to.changed = d, x.s, to.changed[:0]
	for i, v := range x.t {
		if changed.With(i) != changed {
			continue
		}
		to.changed = to.changed[:len(to.changed)+1]
		c := &to.changed[len(to.changed)-1]
		if c.variable, c.value, c.again = i, v, d.again[i]; c.again == nil && v.IsUnmade() {
			c.change = d.changes[i]
		}
	}
}

// State makes all values, and writes them to t.
func (x *Saved) State(t State) {
	copy(t, x.s)
	for i := range x.changed {
		c := &x.changed[i]
		switch old := x.s[c.variable]; {
		case !c.value.IsUnmade():
			t[c.variable] = c.value
		case c.again != nil:
			t[c.variable] = x.deferred.make(c.again.delta.Hash(old), old, c.again, nil)
		default:
			t[c.variable] = x.deferred.make(c.change.Hash(), old, nil, &c.change)
		}
	}
}

// IsSteady reports whether the results of the evaluator depend only on the
// states, and whether it has no other effects: the program uses no TLCGet, Print,
// random numbers or the like, and has no compositions to count.
func (e *Evaluator) IsSteady() bool { return !e.program.unsteady }

// Successors is like Next, but it does not make values that nobody needs.
func (e *Evaluator) Successors(s State, yield func(action int, x *Successor) bool) error {
	if e.deferred.changes == nil {
		e.deferred.changes = make([]datum.Change, len(s))
		e.deferred.recent = new([recentValues]madeValue)
	}
	x := &e.successor
	x.evaluator = e
	e.deferred.on = true
	clear(e.deferred.again)
	defer func() { e.deferred.on = false }()
	return e.Next(s, func(action int, t State) bool {
		x.s, x.t = s, t
		return yield(action, x)
	})
}

// made returns the value of a variable in a successor, and makes it if
// necessary.
func (e *Evaluator) made(s, t State, variable int) datum.Datum {
	if !t[variable].IsUnmade() {
		return t[variable]
	}
	d := &e.deferred
	t[variable] = d.make(d.hash(s, variable), s[variable], d.again[variable], &d.changes[variable])
	return t[variable]
}

// make returns the value with a hash: old after the assignment a, or the value of
// the change if a is nil.
func (d *deferral) make(hash uint64, old datum.Datum, a *assignment, change *datum.Change) datum.Datum {
	recent := &d.recent[hash%recentValues]
	switch {
	case recent.hash == hash && recent.value.IsPlain():
	case a != nil:
		*recent = madeValue{hash, a.change.MakeOf(old)}
	default:
		*recent = madeValue{hash, change.Make()}
	}
	return recent.value
}

// hash returns the hash of a value that is not made yet.
func (d *deferral) hash(s State, variable int) uint64 {
	if a := d.again[variable]; a != nil {
		return a.delta.Hash(s[variable])
	}
	return d.changes[variable].Hash()
}

// after returns the value of a variable in the next state, or the zero Datum if
// it has none.
func (f *frame) after(variable int) datum.Datum {
	if v := f.t[variable]; !v.IsUnmade() {
		return v
	}
	return f.evaluator.made(f.s, f.t, variable)
}

// defers reports whether the value of x' = e should be made later. Only the
// outermost unit generates the states that Successors yields. A value that does
// not depend on slots is the same for many successors, so it is made once.
func (c *compiler) defers(x code) bool {
	return x.change != nil && c.outermost() && x.deps.onSlots()
}

// assignLater compiles x' = e for an e that is a change of another value. now
// is the code that gives x' its value at once.
func assignLater(v int, x code, from sourceKind, at site, next, now act) act {
	change := x.change
	return func(f *frame) bool {
		e := f.evaluator
		if !e.deferred.on || !f.t[v].IsZero() {
			return now(f)
		}
		change(f, &e.deferred.changes[v])
		e.at = at
		e.deferred.sources[v] = source{from, at}
		f.t[v] = e.deferred.changes[v].Known()
		e.missing--
		more := next(f)
		f.t[v] = datum.Datum{}
		e.missing++
		return more
	}
}

package eval

import (
	"slices"

	"github.com/tenet-go/tenet/tla/datum"
)

// Most actions read little of a state. So an evaluator remembers the effects of
// the last conjuncts of an action, from the first one about the next state on,
// by what they read: all ways in which they give variables their values. Here
// [x EXCEPT ![i] = e] does not read x but x[i], and x \cup {e} reads only e,
// because these changes can be applied to other values of x again.

// actionPart is a part of an action that is being compiled.
type actionPart struct {
	unit *unit
	deps deps // what it depends on, as far as it is compiled
}

// heeds notes that the part of an action that is being compiled depends on d.
func (c *compiler) heeds(d deps) {
	if c.part != nil && c.part.unit == c.unit {
		c.part.deps = c.part.deps.or(d)
	}
}

// forgoes notes that it is not known what the part depends on.
func (c *compiler) forgoes() { c.heeds(dependsOn(onCall)) }

// heeding compiles a part of an action, and returns what it depends on.
func (c *compiler) heeding(compile func() act) (act, deps) {
	outer, own := c.part, &actionPart{unit: c.unit}
	c.part = own
	a := compile()
	c.part = outer
	return a, own.deps
}

// outermost reports whether the code that is being compiled generates the
// states that Successors yields.
func (c *compiler) outermost() bool {
	return c.unit.mode == stepping && c.unit.parent == nil && !c.unit.called
}

// effective compiles a part of an action that next follows, and remembers its
// effects.
func (c *compiler) effective(next act, compile func(next act) act) act {
	site := c.program.recalls
	c.program.recalls++
	part, d := c.heeding(func() act {
		return compile(func(f *frame) bool { return f.evaluator.recall.way(site, f, next) })
	})
	c.heeds(d)
	if d.has(onNext) || d.has(onWorld) || d.has(onChance) || d.has(onCall) {
		return part
	}
	in, ok := c.inputsOf(d)
	if !ok {
		return part
	}
	in.site, in.work = site, effectWork
	return func(f *frame) bool {
		e := f.evaluator
		if !e.deferred.on || e.missing != len(f.t) {
			return part(f)
		}
		k, ok := e.recall.key(in, f)
		if !ok {
			return part(f)
		}
		known, found := e.recall.findEffect(k, in)
		if !found {
			return e.recall.learn(k, site, f, part)
		}
		e.recall.effects.repeated++
		ways, more := known.ways, true
		for i := 0; more && i < len(ways); i++ {
			more = ways[i].take(f, next)
		}
		if len(ways) > 0 {
			clear(f.t)
		}
		return more
	}
}

// effectWork is the work that a remembered effect saves.
const effectWork = 4 * worthRecalling

// source says how a variable got its value in the next state, and where.
type source struct {
	kind sourceKind
	at   site
}

type sourceKind uint8

const (
	given    sourceKind = iota // a value
	kept                       // it is unchanged
	deferred                   // a datum.Change of a value, which depends on what the expression depends on
	repeated                   // a datum.Change of the variable's value before, which may not depend on that value
)

// effect has the ways in which a part of an action gives variables their values.
type effect struct {
	key  recallKey
	ways []way
}

// way has the variables that get a value in one way.
type way struct {
	unset   []int // they get no value; all others that are not in changed keep theirs
	changed []*assignment
}

type assignment struct {
	variable int
	source   source
	value    datum.Datum // if it is given
	delta    datum.Delta
	change   *datum.Change // if it is repeated
	number   uint64        // among effects.assignments
}

// take overwrites the next state, and runs what follows. The caller clears the
// next state after the last way.
func (w *way) take(f *frame, next act) bool {
	e, s, t := f.evaluator, f.s, f.t
	copy(t, s)
	for _, v := range w.unset {
		t[v] = datum.Datum{}
	}
	if e.recall.effects.learning > 0 { // only lessons read the sources
		for v := range t {
			e.deferred.sources[v].kind = kept
		}
		for _, a := range w.changed {
			e.deferred.sources[a.variable] = a.source
		}
	}
	for _, a := range w.changed {
		v := a.variable
		switch {
		case a.change == nil:
			t[v] = a.value
		case a.delta.Fits(s[v]):
			e.deferred.again[v], t[v] = a, datum.Unmade
		default:
			e.at = a.source.at
			change := &e.deferred.changes[v]
			change.Again(a.change, s[v])
			t[v] = change.Known()
		}
	}
	e.missing = len(w.unset)
	more := next(f)
	for _, a := range w.changed {
		e.deferred.again[a.variable] = nil
	}
	e.missing = len(t)
	return more
}

// effects has the effects that an evaluator remembers.
type effects struct {
	known    []effect
	stored   int // ways in lists
	repeated int // how often an effect was repeated
	// assignments has those of the known ways. Most ways share theirs.
	assignments map[assignmentKey]*assignment
	// lists has the ways of the known effects, by a hash. Most effects share theirs,
	// so that they stay in fast memory.
	lists map[recallKey][]way
	// learned has the effect that is being learned for each site, or nil.
	learned  []*lesson
	learning int // how many effects are being learned
}

// lesson is an effect that is being learned.
type lesson struct {
	ways    []way
	useless bool
	tests   int64 // Evaluator.tests that are not of the part
}

const (
	mostEffects = 1 << 13
	mostStored  = 1 << 15 // ways and assignments
	mostWays    = 1 << 6  // of an effect
)

func (r *recall) findEffect(k recallKey, in *inputs) (x *effect, found bool) {
	if r.effects.known == nil {
		r.effects.known, r.effects.lists = make([]effect, mostEffects), map[recallKey][]way{}
	}
	x = &r.effects.known[k.placeOf(mostEffects)]
	r.habits[in.site].note(x.key == k, in.work)
	return x, x.key == k
}

// learn runs a part of an action, and remembers its effect.
func (r *recall) learn(k recallKey, site int, f *frame, part act) bool {
	all := &r.effects
	if site >= len(all.learned) {
		all.learned = append(all.learned, make([]*lesson, f.evaluator.program.recalls-len(all.learned))...)
	}
	outer, own, tests := all.learned[site], &lesson{}, f.evaluator.tests
	all.learned[site], all.learning = own, all.learning+1
	more := part(f)
	all.learned[site], all.learning = outer, all.learning-1
	if !more || own.useless || f.evaluator.tests-tests != own.tests {
		return more
	}
	if all.stored+len(all.assignments) > mostStored {
		all.forget()
	}
	all.known[k.placeOf(mostEffects)] = effect{k, all.sharedWays(own.ways)}
	return true
}

// forget drops all effects.
func (all *effects) forget() {
	clear(all.known)
	clear(all.assignments)
	clear(all.lists)
	all.stored = 0
}

// sharedWays returns the first list of ways that is the same.
func (all *effects) sharedWays(ways []way) []way {
	var key recallKey
	for _, w := range ways {
		key.add(uint64(len(w.unset)))
		for _, a := range w.changed {
			key.add(a.number)
		}
	}
	same := func(a, b way) bool { return slices.Equal(a.unset, b.unset) && slices.Equal(a.changed, b.changed) }
	if known := all.lists[key]; slices.EqualFunc(known, ways, same) {
		return known
	}
	all.lists[key] = ways
	all.stored += len(ways)
	return ways
}

// way notes the values that a part of an action has given to variables, if its
// effect is being learned, and runs what follows.
func (r *recall) way(site int, f *frame, next act) bool {
	if r == nil || site >= len(r.effects.learned) || r.effects.learned[site] == nil {
		return next(f)
	}
	own, tests := r.effects.learned[site], f.evaluator.tests
	own.note(f)
	r.effects.learned[site] = nil // what follows may run the same part again
	more := next(f)
	r.effects.learned[site] = own
	own.tests += f.evaluator.tests - tests
	return more
}

// note adds a way to the lesson.
func (l *lesson) note(f *frame) {
	if l.useless = l.useless || len(l.ways) == mostWays; l.useless {
		return
	}
	var w way
	for v := range f.t {
		if f.t[v].IsZero() {
			w.unset = append(w.unset, v)
			continue
		}
		if f.evaluator.deferred.sources[v].kind == kept {
			continue
		}
		a, ok := f.assignment(v)
		if !ok {
			l.useless = true
			return
		}
		w.changed = append(w.changed, a)
	}
	l.ways = append(l.ways, w)
}

// assignment returns how a variable has got its value. ok is false if this way
// cannot be repeated in other states.
func (f *frame) assignment(v int) (a *assignment, ok bool) {
	d := &f.evaluator.deferred
	if d.again[v] != nil {
		return d.again[v], true
	}
	a = &assignment{variable: v, source: d.sources[v], value: f.t[v]}
	if a.source.kind != given {
		change := &d.changes[v]
		if change.Repeats(f.s[v]) {
			pattern, key, plain := change.Pattern()
			if !plain {
				return nil, false
			}
			a.source.kind, a.change, a.delta, a.value = repeated, pattern, change.Delta(), datum.Datum{}
			return f.evaluator.recall.effects.shared(a, key), true
		}
		if a.source.kind != deferred {
			return nil, false
		}
		a.source.kind, a.value = given, change.Make()
	}
	if !a.value.IsPlain() { // other values keep frames
		return nil, false
	}
	return f.evaluator.recall.effects.shared(a, a.value.Hash()), true
}

// assignmentKey identifies an assignment.
type assignmentKey struct {
	variable int
	source   source
	hash     uint64
}

// shared returns the first assignment that is the same.
func (all *effects) shared(a *assignment, hash uint64) *assignment {
	key := assignmentKey{a.variable, a.source, hash}
	if known := all.assignments[key]; known != nil {
		return known
	}
	if all.assignments == nil {
		all.assignments = map[assignmentKey]*assignment{}
	}
	a.number = uint64(len(all.assignments))
	all.assignments[key] = a
	return a
}

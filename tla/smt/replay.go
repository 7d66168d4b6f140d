package smt

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// Limits of a replay. They count work and not time, so that its result is the
// same on each machine.
const (
	maxReplayWork = 1_000_000 // values of bound names, in all steps together
	maxWidenings  = 3         // of the ranges of quantifiers, for one step
	maxNumbers    = 1000      // that a widening adds
)

var (
	errTooMuchWork = errors.New("the quantifiers range over too many values")
	errChoice      = errors.New("a CHOOSE has several values, and the translation does not say which one the model checker takes")
	errRange       = errors.New("a quantifier ranges over more values than can be tried")
)

// replay evaluates a translation on steps of the model checker.
type replay struct {
	structure
	proof     *proof
	variables []string
	// constants has the values of the constants and of the outsiders, by name.
	constants map[string]datum.Datum
	used      *signature
	// fitConditions say that the assigned values fit the types.
	fitConditions []condition

	step step
	// padding is what the step has put outside the domains of the variables that it
	// assigns, and padded lists the keys in order. See pad.
	padding map[string]datum.Datum
	padded  []string
	// guessed says that an evaluation has read a value that nothing determines.
	guessed bool

	// wide says that quantifiers range beyond the values in the states.
	wide bool
	// computed are the numbers that evaluations have met since the last widening.
	computed map[computedNumber]bool
	// compiled has the code of definitions for the current ranges.
	compiled map[string]func() bool
	// likely has, for an action of the model checker, the one of the translation
	// that has allowed its last step.
	likely map[int]string
	// doubt, unless it is nil, says why a formula that is false may be true in TLA+.
	doubt error
	work  int
}

type computedNumber struct {
	sort  string
	value int64
}

func newReplay(ctx context.Context, m *tla.Model, p *proof) (*replay, error) {
	r := &replay{proof: p, variables: m.Program.Variables, likely: map[int]string{}}
	formulas := slices.Clone(p.theory.definitions)
	for _, c := range slices.Concat(p.constantConditions, p.stateConditions) {
		if c.fit {
			r.fitConditions = append(r.fitConditions, c)
			formulas = append(formulas, c.definition)
		}
	}
	r.used = signatureOf(formulas)
	r.meaning = r.meaningOf
	r.domain = r.rangeOf
	r.stop = func() bool {
		r.work++
		if r.work%1024 == 0 && ctx.Err() != nil {
			r.work = maxReplayWork
		}
		return r.work >= maxReplayWork
	}
	r.computes = func(x *symbol, args []datum.Datum, result datum.Datum) {
		r.computed[computedNumber{x.sort.sort(), result.Int()}] = true
	}
	r.undetermined = func(description *term) {
		r.doubt = errChoice
		if description.op == boxOp {
			r.doubt = errRange
		}
	}
	return r, r.readConstants(m)
}

// readConstants takes the constants that the formulas use from the model.
func (r *replay) readConstants(m *tla.Model) error {
	reading.Lock()
	defer reading.Unlock()
	r.constants = map[string]datum.Datum{}
	for _, o := range r.proof.root.Constants {
		if r.proof.theory.types[o.Name] == nil || !mentions(r.used, o) {
			continue
		}
		d := modelValue(m, o)
		if d.IsZero() || !r.proof.theory.types[o.Name].holds(d, false) {
			return fmt.Errorf("the model's %s is not a value of the type %v", o.Name, r.proof.theory.types[o.Name])
		}
		r.constants[o.Name] = d
	}
	for _, o := range r.proof.outsiders {
		i := slices.IndexFunc(m.Config.Constants, func(c config.Constant) bool {
			definition := m.Spec.Root.Lookup(c.Name.Text)
			return c.Replacement == nil && definition != nil && definition.Body == o.source
		})
		if i < 0 {
			return fmt.Errorf("the model gives %s no value", shortText(o.source))
		}
		r.constants[o.value.term.symbol.name] = m.Config.Constants[i].Value.Datum()
	}
	return nil
}

// represents reports whether the symbols of the variables can hold a state.
func (r *replay) represents(state eval.State, assigned bool) bool {
	for i, name := range r.variables {
		if t := r.proof.theory.types[name]; t != nil && !t.holds(state[i], assigned) {
			return false
		}
	}
	return true
}

// begin gives the sorts the elements that some steps need.
func (r *replay) begin(steps []step) {
	r.elements = map[string][]datum.Datum{}
	r.computed = map[computedNumber]bool{}
	r.compiled = map[string]func() bool{}
	r.wide = false
	for _, t := range r.used.sorts {
		switch t.kind {
		case numbers:
			r.add(t, datum.Int(0))
		case elements: // a sort may have elements that are in no set
			r.add(t, datum.Model("another "+t.sort()))
		case setElements:
			r.add(t, datum.EmptySet)
		case boxes:
			r.add(t, emptyValue(t.of))
		}
	}
	for _, x := range r.used.symbols {
		switch x.role {
		case literal:
			r.add(x.sort, fixedMeaning(x)(nil))
		case parameter:
			r.add(x.sort, r.constants[x.name])
		}
	}
	for _, o := range r.proof.root.Constants {
		if d, ok := r.constants[o.Name]; ok {
			r.collect(r.proof.theory.types[o.Name], d)
		}
	}
	for _, s := range steps {
		for i, name := range r.variables {
			if t := r.proof.theory.types[name]; t != nil && t.holds(s.to[i], true) {
				r.collect(t, s.from[i])
				r.collect(t, s.to[i])
			}
		}
	}
}

// emptyValue returns the empty set or sequence.
func emptyValue(t *valueType) datum.Datum {
	if t.kind == sets {
		return datum.EmptySet
	}
	return datum.Tuple(nil)
}

// allows reports whether the translation allows a step. The error says why the
// evaluation cannot tell.
func (r *replay) allows(s step) (bool, error) {
	r.step, r.doubt = s, nil
	for widenings := 0; ; widenings++ {
		allowed := r.evaluate()
		switch {
		case r.work >= maxReplayWork:
			return false, errTooMuchWork
		case allowed:
			return true, nil
		case len(r.computed) > maxNumbers:
			return false, errRange
		case widenings == maxWidenings:
			return r.isMisfit(), r.doubt
		}
		r.widen()
	}
}

// isMisfit reports whether the step may assign a value that does not fit. The
// translation need not allow such a step, because an obligation then fails.
func (r *replay) isMisfit() bool {
	return slices.ContainsFunc(r.fitConditions, func(c condition) bool {
		return r.attempt(r.satisfier(not(c.formula), nil))
	})
}

// evaluate reports whether the translation allows the step, with the current
// ranges of quantifiers.
func (r *replay) evaluate() bool {
	if !r.represents(r.step.to, true) {
		return false
	}
	r.padding, r.padded = map[string]datum.Datum{}, nil
	if r.step.action == initialAction {
		return !slices.ContainsFunc(r.proof.init, func(name string) bool { return !r.satisfies(name) })
	}
	if name, ok := r.likely[r.step.action]; ok && r.satisfies(name) {
		return true
	}
	for _, name := range r.proof.actions {
		if r.satisfies(name) {
			r.likely[r.step.action] = name
			return true
		}
	}
	return false
}

func (r *replay) satisfies(name string) bool {
	if r.compiled[name] == nil {
		f := r.proof.theory.definition(name).formula
		if f.has(needsBox) {
			r.doubt = errRange
		}
		r.compiled[name] = r.satisfier(f, nil)
	}
	return r.attempt(r.compiled[name])
}

// needsBox reports whether a term may need a box that is in no state.
func needsBox(x *term) bool {
	return x.op == "exists" && slices.ContainsFunc(x.bound, func(b *symbol) bool { return b.sort.kind == boxes })
}

// widen extends the ranges of quantifiers. The witness of \E k \in 1..(x + y)
// need not be in any state, but it is near a number that the formula computes.
func (r *replay) widen() {
	for n := range r.computed {
		if d := datum.Int(n.value); !slices.Contains(r.elements[n.sort], d) {
			r.elements[n.sort] = append(r.elements[n.sort], d)
		}
	}
	for _, t := range r.used.sorts {
		if t.kind == numbers {
			r.elements[t.sort()] = around(r.elements[t.sort()], maxOffset/2)
		}
	}
	clear(r.computed)
	clear(r.compiled)
	r.wide = true
}

// rangeOf returns the values that a bound name takes.
func (r *replay) rangeOf(t *valueType, depth int) []datum.Datum {
	known := r.elements[t.sort()]
	switch {
	case t.kind == numbers && r.wide:
		// A name that is bound further inside reaches further out, so that no number
		// is the last.
		all := around(known, depth)
		if all[len(all)-1].Int()-all[0].Int() >= int64(len(all)) {
			r.doubt = errRange
		}
		return all
	case t.kind == setElements && (r.wide || t.name == ""):
		members := r.elements[t.of.sort()]
		if len(members) <= maxMembers {
			return datum.Elements(datum.Powerset(datum.Set(slices.Clone(members))))
		}
		r.doubt = errRange
	}
	return known
}

// meaningOf returns the meaning of a symbol in the current step.
func (r *replay) meaningOf(x *symbol) func([]datum.Datum) datum.Datum {
	read := r.reader(x)
	return func(args []datum.Datum) datum.Datum {
		d, ok := read(args)
		if ok {
			return d
		}
		if r.isAssigned(x) || x.role == unknown {
			r.guessed = true
		}
		return r.arbitrary(x, args)
	}
}

// reader returns what reads a symbol, and reports whether it has a value for some
// arguments.
func (r *replay) reader(x *symbol) func([]datum.Datum) (datum.Datum, bool) {
	if x.role == parameter {
		return func([]datum.Datum) (datum.Datum, bool) { return r.constants[x.name], true }
	}
	if x.role == unknown {
		return func([]datum.Datum) (datum.Datum, bool) { return datum.Datum{}, false }
	}
	constant := r.constants[x.place.root]
	variable := slices.Index(r.variables, x.place.root)
	return func(args []datum.Datum) (datum.Datum, bool) {
		whole := constant
		if x.place.primed {
			whole = r.step.to[variable]
		} else if variable >= 0 {
			whole = r.step.from[variable]
		}
		if whole.IsZero() && x.place.box == nil { // see anyElement
			return whole, false
		}
		d, ok := x.place.follow(whole, args)
		if !ok && r.isAssigned(x) {
			d, ok = r.padding[paddingKey(x, args)]
		}
		return d, ok
	}
}

// isAssigned reports whether the step gives a symbol its value.
func (r *replay) isAssigned(x *symbol) bool {
	return x.role == declared && x.place.assigned
}

// arbitrary returns the value of a symbol outside its domain. A step must be
// allowed whatever these values are, so they vary with the arguments.
func (r *replay) arbitrary(x *symbol, args []datum.Datum) datum.Datum {
	h := fnv.New32a()
	fmt.Fprint(h, x.name, args)
	n := int(h.Sum32() >> 8)
	switch {
	case x.sort == nil:
		return datum.Bool(n%2 == 0)
	case x.sort.kind == enumerations:
		return datum.String(x.sort.labels[n%len(x.sort.labels)])
	case x.sort.kind == numbers:
		return datum.Int(int64(n % 3))
	}
	all := r.elements[x.sort.sort()]
	return all[n%len(all)]
}

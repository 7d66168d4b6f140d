package smt

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/datum"
)

// Counterexample shows why an obligation fails. Its state satisfies the lemmas,
// but need not be reachable. Values are in TLA+.
type Counterexample struct {
	Constants []Assignment `json:"constants"`
	// Parameters are those of the action, and Witnesses the values of the lemma's
	// bound names for which it is false.
	Parameters []Assignment `json:"parameters,omitempty"`
	Witnesses  []Assignment `json:"witnesses,omitempty"`
	State      []Assignment `json:"state"`
	// Next is the state after the step, if the obligation is about a step.
	Next []Assignment `json:"next,omitempty"`
}

// Assignment is a name with a value.
type Assignment struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// thin removes elements from the sets of the state while the facts stay true.
func (e *example) thin(ctx context.Context, facts []definition) {
	used := signatureOf(facts)
	var all []code
	for _, d := range slices.Backward(facts) { // the goal and the step fail most often
		all = append(all, e.compile(d.formula, nil))
	}
	for removed := true; removed; {
		removed = false
		for _, x := range used.symbols {
			if x.role != declared || x.sort != nil || !x.place.variable || x.place.primed {
				continue
			}
			now, next := e.table(x.String()), e.table(x.String()+nextState)
			for _, k := range slices.Sorted(maps.Keys(now)) {
				before, after := now[k], next[k]
				if !before.Bool() || ctx.Err() != nil {
					continue
				}
				now[k], next[k] = datum.Bool(false), datum.Bool(false)
				if slices.ContainsFunc(all, func(holds code) bool { return !holds().Bool() }) {
					now[k], next[k] = before, after
				} else {
					removed = true
				}
			}
		}
	}
}

// read returns the TLA+ value of x, in which the names around have the values
// that the structure has bound.
func (e *example) read(x value, t *valueType, around []*symbol) datum.Datum {
	each := func(of *valueType, has func(value) *term, visit func(x value, around []*symbol)) {
		for _, i := range instances("x", of) {
			inner := slices.Concat(around, i.bound)
			if i.bound != nil {
				e.search(i.bound, has(i.value).conjuncts(), around, func([]datum.Datum) bool {
					visit(i.value, inner)
					return false
				})()
			} else if e.compile(has(i.value), around)().Bool() {
				visit(i.value, inner)
			}
		}
	}
	var keys, values []datum.Datum
	switch x := x.(type) {
	case *term:
		return e.compile(x, around)()
	case mixed:
		i := slices.IndexFunc(x, func(a alternative) bool { return e.compile(a.when, around)().Bool() })
		return e.read(x[i].value, t.parts[i], around)
	case scalar:
		return e.compile(x.term, around)()
	case set:
		each(x.of, x.has, func(y value, around []*symbol) { values = append(values, e.read(y, typeOf(y), around)) })
		return datum.Set(values)
	case function:
		each(t.from, function{in: x.domain}.defined, func(y value, around []*symbol) {
			keys, values = append(keys, e.read(y, typeOf(y), around)), append(values, e.read(x.at(y), t.to, around))
		})
		return datum.Pairs(keys, values)
	}
	r := x.(record)
	for i, field := range r.fields {
		values = append(values, e.read(field, t.parts[i], around))
	}
	return recordDatum(r.labels, values)
}

// counterexample returns a smallest counterexample, or nil if the solver finds none.
func (o obligation) counterexample(ctx context.Context, s *Solver, most int) (*Counterexample, error) {
	p := o.proof
	e, err := o.smallest(ctx, s, most)
	if e == nil {
		return nil, err
	}
	e.thin(ctx, o.original)
	read := func(at place) Assignment {
		t := p.theory.types[at.root]
		return Assignment{at.root, e.read(at.value(t), t, nil).String()}
	}
	bound := func(names []*symbol) (all []Assignment) {
		for _, s := range names {
			all = append(all, Assignment{s.name[strings.LastIndex(s.name, ".")+1:], e.compile(s.of(), nil)().String()})
		}
		return all
	}
	c := &Counterexample{Parameters: bound(o.parameters), Witnesses: bound(o.witnesses)}
	for _, constant := range p.root.Constants {
		if p.theory.types[constant.Name] != nil {
			c.Constants = append(c.Constants, read(place{root: constant.Name}))
		}
	}
	for _, name := range p.theory.variables {
		if c.State = append(c.State, read(place{root: name})); o.step {
			c.Next = append(c.Next, read(place{root: name, primed: true}))
		}
	}
	return c, nil
}

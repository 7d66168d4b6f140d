package smt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// Comparison says how many states and steps were compared.
type Comparison struct {
	States, Steps int
	// True has how often each definition was true, by name.
	True map[string]int
}

// Compare evaluates the definitions of the theory twice in a finite model of the
// specification: as the theory has them, and as the engine of package tla
// evaluates their text. The states are the model's initial states, and the
// steps are all pairs of them. So the model's initial predicate must allow more
// than the specification reaches, best all states of the right types. The error
// says in which states the two differ.
func (th *Theory) Compare(m *tla.Model) (*Comparison, error) {
	states, err := initialStates(m)
	if err != nil {
		return nil, err
	}
	return th.compare(m, states, nil, func(int) []eval.State { return states })
}

// CompareOnWalks is Theory.Compare for the translation that Prove uses. It takes
// about so many random steps of the model. Each state before a step is paired
// with the state after it, and with those after the neighboring steps.
func CompareOnWalks(ctx context.Context, m *tla.Model, steps int) (*Comparison, error) {
	p, err := translate(m, variant{})
	if err != nil {
		return nil, err
	}
	taken, err := walk(ctx, m, 1, func(n, actions int) bool { return n >= steps })
	if err != nil {
		return nil, err
	}
	var before, after []eval.State
	for _, s := range taken {
		before, after = append(before, s.from), append(after, s.to)
	}
	return p.theory.compare(m, before, after, func(i int) []eval.State { return after[max(i-1, 0):min(i+2, len(after))] })
}

func initialStates(m *tla.Model) (states []eval.State, err error) {
	err = m.Program.Evaluator(eval.Host{}).Initial(func(state eval.State) bool {
		states = append(states, slices.Clone(state))
		return true
	})
	if err == nil && len(states) == 0 {
		err = errors.New("the model has no initial states")
	}
	return states, err
}

func (th *Theory) compare(m *tla.Model, states, others []eval.State, after func(i int) []eval.State) (*Comparison, error) {
	var from, to eval.State
	s, err := th.structure(m, slices.Concat(states, others), &from, &to)
	if err != nil {
		return nil, err
	}
	result := &Comparison{States: len(states), True: map[string]int{}}
	for i := range states {
		result.Steps += len(after(i))
	}
	evaluator := m.Program.Evaluator(eval.Host{})
	for _, d := range th.definitions {
		if d.source.expr == nil || d.source.names != nil { // it has no text in the root module
			continue
		}
		expr, err := m.Spec.Expr(d.text())
		if err != nil {
			return nil, err
		}
		original, err := m.Program.Expression(d.name, expr)
		if err != nil {
			return nil, err
		}
		translated := s.compile(d.formula, nil)
		current := d.formula.has(func(x *term) bool { return x.isVariable() && !x.primed() })
		next := d.formula.has((*term).primed)
		for i := 0; i < len(states) && (current || i == 0); i++ {
			successors := after(i)
			if !current {
				successors = states
			}
			if !next {
				successors = successors[:1]
			}
			for _, to = range successors {
				from = states[i]
				want, err := evaluator.Value(original, from, to)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", d.name, err)
				}
				holds := translated().Bool()
				if holds != want.Bool() {
					return nil, fmt.Errorf("%s: the translation is %t, and the specification %v, in the step from %v to %v", d.name, holds, want, from, to)
				}
				if holds {
					result.True[d.name]++
				}
			}
		}
	}
	return result, nil
}

// structure returns the structure whose elements are those in the model's
// constants and in some states. Its variables are those of *from and *to.
func (th *Theory) structure(m *tla.Model, states []eval.State, from, to *eval.State) (*structure, error) {
	if !slices.Equal(th.variables, m.Program.Variables) {
		return nil, fmt.Errorf("the model has the variables %v, and the theory %v", m.Program.Variables, th.variables)
	}
	s, constants := &structure{elements: map[string][]datum.Datum{}}, map[string]datum.Datum{}
	used := signatureOf(th.definitions)
	for _, x := range used.symbols {
		if x.role == parameter {
			return nil, errors.New(`CHOOSE x : x \notin S cannot be compared: declare a CONSTANT instead`)
		}
		if x.role == unknown {
			return nil, fmt.Errorf("%s has no translation, and so cannot be compared", x.standsFor)
		}
		if x.role == literal {
			s.add(x.sort, fixedMeaning(x)(nil))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(th.types)) {
		if i := slices.Index(th.variables, name); i >= 0 {
			for _, state := range states {
				s.collect(th.types[name], state[i])
			}
			continue
		}
		value, err := m.Evaluate(name)
		if err != nil {
			return nil, err
		}
		if value.IsSet() && !datum.IsFinite(value) {
			return nil, fmt.Errorf("%s is infinite: all elements are needed for a comparison", name)
		}
		constants[name] = value
		s.collect(th.types[name], value)
	}
	for _, t := range used.sorts {
		if t.kind == setElements && t.name == "" { // \E S \in SUBSET T
			for _, subset := range datum.Elements(datum.Powerset(datum.Set(slices.Clone(s.elements[t.of.sort()])))) {
				s.add(t, subset)
			}
		}
	}
	for _, t := range slices.Concat(th.sorts, used.sorts) {
		if t.kind == numbers {
			s.add(t, datum.Int(0))
		}
		if t.kind == setElements && len(s.elements[t.sort()]) == 0 {
			s.add(t, datum.EmptySet)
		}
		if t.kind != enumerations && len(s.elements[t.sort()]) == 0 {
			return nil, fmt.Errorf("the model has no %s: in a theory no sort is empty", t)
		}
	}
	s.meaning = func(x *symbol) func([]datum.Datum) datum.Datum {
		p, state := x.place, from
		if p.primed {
			state = to
		}
		constant, i := constants[p.root], slices.Index(th.variables, p.root)
		return func(args []datum.Datum) datum.Datum {
			d := constant
			if i >= 0 {
				d = (*state)[i]
			}
			d, defined := p.follow(d, args)
			if !defined {
				return s.any(x.sort)
			}
			return d
		}
	}
	return s, nil
}

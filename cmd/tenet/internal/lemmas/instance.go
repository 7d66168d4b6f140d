package lemmas

import (
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/smt"
)

// instance is a model of the spec with small constants.
type instance struct {
	model  *tla.Model
	engine *eval.Evaluator
	random *rand.Rand
	// constants has the assignments in which it differs from the user's model.
	constants []smt.Assignment

	compiled map[string]*eval.Expression
	values   map[*term]datum.Datum

	// states are reachable. complete says that they are all within the constraints.
	states   []*visit
	complete bool
	layout
	// reached has the rows of states. conceded has rows that no invariant in the
	// current language excludes, although they may be unreachable.
	reached, conceded table
}

func newInstance(m *tla.Model, host eval.Host) *instance {
	random := rand.New(rand.NewPCG(1, 1))
	host.Random = random
	return &instance{
		model: m, engine: m.Program.Evaluator(host), random: random,
		compiled: map[string]*eval.Expression{}, values: map[*term]datum.Datum{},
	}
}

// safely runs operations on values, which panic if they have no result.
func safely(operations func()) (err error) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *datum.Error:
			err = reason
		default:
			panic(reason)
		}
	}()
	operations()
	return nil
}

// evaluate returns the value of an expression in a state.
func (in *instance) evaluate(text string, s eval.State) (datum.Datum, error) {
	x := in.compiled[text]
	if x == nil {
		e, err := in.model.Spec.Expr(text)
		if err != nil {
			return datum.Datum{}, err
		}
		if x, err = in.model.Program.Expression(tla.ExpressionFile, e); err != nil {
			return datum.Datum{}, err
		}
		in.compiled[text] = x
	}
	return in.engine.Value(x, s, nil)
}

// value returns the value of a constant term, or the zero Datum if it has none.
func (in *instance) value(t *term) datum.Datum {
	d, known := in.values[t]
	if !known && t.printable() {
		if result, err := in.evaluate(newPrinter(in.model.Spec.Root).text(t), nil); err == nil {
			d = result
		}
		in.values[t] = d
	}
	return d
}

// enumerate returns the elements of a constant set, unless it is too large.
func (in *instance) enumerate(set *term) (elements []datum.Datum, ok bool) {
	d := in.value(set)
	err := safely(func() {
		if d.IsSet() {
			if n, finite := datum.Cardinality(d); finite && n <= maxSort {
				elements, ok = datum.Elements(d), true
			}
		}
	})
	return elements, ok && err == nil
}

// includes reports whether a sort has all of some values, and there is one.
func (in *instance) includes(s *sort, values []datum.Datum) bool {
	elements, _ := in.enumerate(s.set)
	return len(values) > 0 && !slices.ContainsFunc(values, func(d datum.Datum) bool {
		return !slices.ContainsFunc(elements, func(e datum.Datum) bool { return datum.Identical(d, e) })
	})
}

func (in *instance) all(predicates []*eval.Predicate, s, t eval.State) bool {
	for _, p := range predicates {
		if holds, err := in.engine.Holds(p, s, t); !holds || err != nil {
			return false
		}
	}
	return true
}

// safe reports whether a state satisfies the model's invariants, given that some
// state does which differs only in the changed variables.
func (in *instance) safe(s eval.State, changed eval.Variables) bool {
	for _, list := range [][]*eval.Predicate{in.model.Program.Invariants, in.model.Program.StateProperties} {
		for _, p := range list {
			if holds, err := in.engine.HoldsAfter(p, s, changed); !holds || err != nil {
				return false
			}
		}
	}
	return true
}

func (in *instance) bounded(s eval.State) bool { return in.all(in.model.Program.Constraints, s, nil) }

// step leads from some state to another one.
type step struct {
	action  int
	to      eval.State
	changed eval.Variables
}

// allowed reports whether a step from a safe state satisfies the model's formulas.
func (in *instance) allowed(from eval.State, next step) bool {
	return in.safe(next.to, next.changed) && in.all(in.model.Program.StepProperties, from, next.to)
}

// maxSuccessors limits the steps from one state that are considered.
const maxSuccessors = 5000

// steps returns the steps that change a state. undefined says that the
// next-state relation has an error there.
func (in *instance) steps(from eval.State) (all []step, undefined bool) {
	err := in.engine.Successors(from, func(action int, x *eval.Successor) bool {
		var changed eval.Variables
		for i := range from {
			if x.Changed(i) && x.Hash(i) != from[i].Hash() {
				changed = changed.With(i)
			}
		}
		if changed != 0 {
			all = append(all, step{action, slices.Clone(x.State()), changed})
		}
		return len(all) < maxSuccessors
	})
	return all, err != nil && !inconclusive(err)
}

// inconclusive reports whether an error is a limit of the engine.
func inconclusive(err error) bool {
	var failed *eval.Error
	return errors.As(err, &failed) && failed.IsInconclusive()
}

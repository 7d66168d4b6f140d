package rules

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/verifier/term"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// Rule is a disjunct of Next: an action applied to names that Next binds.
type Rule struct {
	action  *semantic.Object
	domains []syntax.Expr // of the arguments
}

// Name returns the name of the action.
func (r *Rule) Name() string { return r.action.Name }

// Parameters returns the names of the action's parameters.
func (r *Rule) Parameters() (names []string) {
	for _, p := range r.action.Params {
		names = append(names, p.Name)
	}
	return names
}

// binder is a name that Next binds.
type binder struct {
	name *semantic.Object
	set  syntax.Expr
}

func (m *Module) findRules(e syntax.Expr, binders []binder) error {
	for _, e := range m.operands(`\/`, e) {
		var err error
		q, _ := e.(*syntax.Quantifier)
		switch o := m.object(e); {
		case q != nil && q.Op == `\E`:
			inner := slices.Clone(binders)
			for _, b := range q.Bounds {
				if b.Tuple || b.Set == nil {
					return fmt.Errorf("in Next: %s: expected names with sets", oneLine(e))
				}
				for i := range b.Names {
					inner = append(inner, binder{m.info.Bounds[&b.Names[i]], b.Set})
				}
			}
			err = m.findRules(q.Body, inner)
		case o == nil || o.Kind != semantic.Definition || o.Body == nil:
			err = fmt.Errorf("in Next: %s: expected the name of an action", oneLine(e))
		case o.Arity == 0 && len(m.operands(`\/`, o.Body)) > 1:
			err = m.findRules(o.Body, binders)
		default:
			err = m.addRule(e, binders)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *Module) addRule(call syntax.Expr, binders []binder) error {
	r, left := &Rule{action: m.object(call)}, slices.Clone(binders)
	args := m.uses(r.Name(), call)
	for _, arg := range args {
		if at := slices.IndexFunc(left, func(b binder) bool { return b.name == m.object(arg) }); at >= 0 {
			r.domains = append(r.domains, left[at].set)
			left = slices.Delete(left, at, at+1)
		}
	}
	if len(left) > 0 || len(r.domains) != len(args) {
		return fmt.Errorf("in Next: %s: expected each bound name once as an argument", oneLine(call))
	}
	m.Rules = append(m.Rules, r)
	return nil
}

// Step is a rule with arguments, in a state.
type Step struct {
	Rule *Rule
	Args []Value
	// If the guards hold, Next allows the step, and it changes these variables.
	Guards  []Guard
	Changes State
}

// Guard is a condition of a step.
type Guard struct {
	Text  string
	Holds *term.Term
}

// Call returns the step that a text such as "Vote($1, $2, $3)" names.
func (t *Theory) Call(state State, text string, args []Value) *Step {
	s, e := t.parse(state, nil, text, args)
	for _, r := range t.Rules {
		if r.action == t.object(e) {
			return t.step(state, r, s.list(t.uses(r.Name(), e)))
		}
	}
	panic(Error{text + " is not a disjunct of Next"})
}

// Any returns a step of the rule with arbitrary arguments.
func (t *Theory) Any(state State, r *Rule) *Step {
	s := scope{Theory: t, state: state}
	defer s.locate(r.action.Body)
	var args []Value
	for i, name := range r.Parameters() {
		args = append(args, s.set(r.domains[i]).element.unknown(name, nil))
	}
	return t.step(state, r, args)
}

func (t *Theory) step(state State, r *Rule, args []Value) *Step {
	s := scope{Theory: t, state: state}
	defer s.locate(r.action.Body)
	step := &Step{Rule: r, Args: args, Changes: State{}}
	for i, p := range r.action.Params {
		text := fmt.Sprintf(`%s \in %s`, p.Name, oneLine(r.domains[i]))
		step.Guards = append(step.Guards, Guard{text, scope{Theory: t, state: state}.set(r.domains[i]).has(args[i])})
		s = s.with(p, args[i])
	}
	determined := s.act(r.action.Body, step)
	slices.Sort(determined)
	if !slices.Equal(determined, state.Names()) {
		panic(refuse("expected the action to determine each variable once"))
	}
	return step
}

// act adds the conjuncts of an action to a step, and returns the variables that
// they determine.
func (s scope) act(action syntax.Expr, step *Step) (determined []string) {
	for _, e := range s.operands(`/\`, action) {
		let, _ := e.(*syntax.Let)
		equation := s.uses("=", e)
		switch o := s.object(e); {
		case s.info.Levels[e] < semantic.ActionLevel:
			step.Guards = append(step.Guards, Guard{oneLine(e), s.formula(e)})
		case let != nil:
			determined = append(determined, s.act(let.Body, step)...)
		case s.uses("UNCHANGED", e) != nil:
			determined = append(determined, s.variables(s.uses("UNCHANGED", e)[0])...)
		case len(equation) == 2 && s.uses("'", equation[0]) != nil:
			primed := s.object(s.uses("'", equation[0])[0])
			if primed == nil || primed.Kind != semantic.Variable {
				panic(refuse("%s: expected a primed variable", oneLine(e)))
			}
			step.Changes[primed.Name] = s.eval(equation[1])
			determined = append(determined, primed.Name)
		case o != nil && o.Kind == semantic.Definition && o.Body != nil:
			determined = append(determined, s.enter(s.info.Uses[e.(*syntax.Apply)]).act(o.Body, step)...)
		default:
			panic(refuse("%s: expected a guard, an assignment or UNCHANGED", oneLine(e)))
		}
	}
	return determined
}

// variables returns the variables in the operand of UNCHANGED.
func (s scope) variables(e syntax.Expr) (names []string) {
	tuple, _ := e.(*syntax.Tuple)
	switch o := s.object(e); {
	case tuple != nil:
		for _, part := range tuple.Elems {
			names = append(names, s.variables(part)...)
		}
		return names
	case o != nil && o.Kind == semantic.Variable:
		return []string{o.Name}
	case o != nil && o.Kind == semantic.Definition && o.Arity == 0 && o.Body != nil:
		return s.variables(o.Body)
	}
	panic(refuse("UNCHANGED %s: expected variables", oneLine(e)))
}

package tlamodel

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// objectModel is the model.Model of an Object for one check.
//
// The engines need a deterministic model, so its state is the set of all states
// that the object may be in (the subset construction). An order of operations
// leads to a nonempty set if and only if the object has a behavior with these
// results. No action is ReadOnly, because the result of a read narrows the set.
type objectModel struct {
	*Object
	actions    map[string]*action // by Operation.F
	null       datum.Datum        // zero if the object has no Nil
	initial    *states
	evaluators sync.Pool

	stop    atomic.Bool // interrupts the evaluators
	cancel  context.CancelFunc
	failure atomic.Pointer[error] // of the first step that failed
}

// prepare computes the initial states and compiles the actions that h uses.
func (m *objectModel) prepare(h *history.History) error {
	if err := m.initialize(); err != nil {
		return err
	}
	m.actions = map[string]*action{}
	for i := range h.Operations {
		if op := &h.Operations[i]; m.actions[op.F] == nil {
			a, err := m.find(op.F)
			if err == nil && h.OneValue && a.hasResult && len(a.params) > 0 {
				err = fmt.Errorf("%s has an argument and a result, but the table does not separate them: expected the columns input and output; choose them with --field input=NAME --field output=NAME", a.name)
			}
			if err != nil {
				return &history.Error{Name: h.Name, Line: int(op.CallLine), Msg: err.Error()}
			}
			m.actions[op.F] = a
		}
	}
	p, err := m.compile("tenet_caller", m.caller(m.actions), config.Config{File: m.config.File, Constants: m.config.Constants, Next: &config.Name{Text: "tenet_next"}})
	m.evaluators.New = func() any { return p.Evaluator(eval.Host{Stop: &m.stop}) }
	return err
}

// initialize checks the assumptions, and evaluates Nil and the initial states.
func (m *objectModel) initialize() (err error) {
	defer catch(&err)
	c := m.config
	if m.spec.Root.Lookup(nilName) != nil {
		c.View = &config.Name{Text: nilName} // makes Nil an expression of the program
	}
	p, err := m.compile(m.spec.Root.Name, "", c)
	if err != nil {
		return err
	}
	e := p.Evaluator(eval.Host{Stop: &m.stop})
	for _, a := range p.Assumptions {
		if holds, err := e.Holds(a, nil, nil); err != nil {
			return err
		} else if !holds {
			return fmt.Errorf("%s:%v: the assumption is false: change the constants in the configuration", a.File, a.Span.Start)
		}
	}
	if m.models[nilName] {
		m.null = datum.Model(nilName)
	}
	if p.View != nil {
		if m.null, err = e.Value(p.View, nil, nil); err != nil {
			return fmt.Errorf("%w; write CONSTANT Nil instead of this definition", err)
		}
	}
	found := stateSet{}
	if err := e.Initial(found.add); err != nil {
		return err
	}
	if m.initial, err = m.collect(found); err == nil && len(found) == 0 {
		return fmt.Errorf("%s has no initial state: check the initial predicate and the constants", m.file)
	}
	return err
}

func (m *objectModel) Name() string { return m.spec.Root.Name }

func (m *objectModel) Init() model.State { return m.initial }

func (m *objectModel) Shape() model.Shape { return model.Opaque }

// Decode returns an action with the input in A, the result in B and the name of
// the operation in C.
func (m *objectModel) Decode(op *history.Operation) (decoded model.Action, err error) {
	defer catch(&err)
	a := m.actions[op.F]
	if a == nil {
		return decoded, fmt.Errorf("the operation %.60q is not in the history that was checked", op.F)
	}
	if op.Status == history.Fail {
		return decoded, nil
	}
	args, err := a.arguments(op.Input)
	if err != nil {
		return decoded, err
	}
	decoded = model.Action{Op: model.Other, Known: op.Status == history.OK, C: history.String(op.F)}
	if len(args) > 0 {
		decoded.A = op.Input
	}
	switch {
	case !decoded.Known:
	case len(args) == 0 && !op.Input.IsNil() && (!a.hasResult || op.Input != op.Output):
		err = fmt.Errorf("%s has the argument %.60s, but %s takes none: add a parameter, or use --independent if it is a key", op.F, op.Input, a.name)
	case a.hasResult:
		m.convert(op.Output)
		decoded.B = op.Output
	case !acknowledges(op):
		err = fmt.Errorf("%s returned %.60s, but %s has no result: add a last parameter named result", op.F, op.Output, a.name)
	}
	if err == nil {
		m.convertAll(args) // reports a bad value before the search, with its line
	}
	return decoded, err
}

// Describe returns a form such as "withdraw 4 -> 6".
func (m *objectModel) Describe(a model.Action) string {
	f, _ := a.C.Text()
	act, text := m.actions[f], strings.Trim(a.C.String(), `"`) // with control characters escaped
	if act == nil {
		return "nothing"
	}
	if len(act.params) > 0 {
		text += " " + a.A.String()
	}
	switch {
	case act.hasResult && a.Known:
		text += " -> " + a.B.String()
	case act.hasResult:
		text += " -> ?"
	}
	return text
}

// stateSet collects states by their encodings.
type stateSet map[string]eval.State

// add adds a copy of s, and reports whether the set is within MaxStates.
func (set stateSet) add(s eval.State) bool {
	var key []byte
	for _, d := range s {
		key = appendKey(key, d)
	}
	set[string(key)] = slices.Clone(s)
	return len(set) <= MaxStates
}

// states is the set of states that the object may be in.
type states struct {
	model *objectModel
	all   []eval.State
	key   string
}

func (m *objectModel) collect(set stateSet) (*states, error) {
	if len(set) > MaxStates {
		return nil, fmt.Errorf("%s allows more than %d states at once: make its choices smaller, or defer them until a result reveals them", m.file, MaxStates)
	}
	keys := slices.Sorted(maps.Keys(set))
	s := &states{model: m, key: strings.Join(keys, "")}
	for _, key := range keys {
		s.all = append(s.all, set[key])
	}
	return s, nil
}

// Step returns the successors that have a's result, or all of them if the
// result is unknown. An error ends the check.
func (s *states) Step(a model.Action) (model.State, bool) {
	m := s.model
	e := m.evaluators.Get().(*eval.Evaluator)
	found := stateSet{}
	for _, from := range s.all {
		if err := m.successors(e, from, a, found); err != nil {
			return nil, m.fail(fmt.Errorf("cannot evaluate %.200s in the state %.200s: %w", m.Describe(a), m.format(from), advise(err)))
		}
	}
	m.evaluators.Put(e)
	next, err := m.collect(found)
	if err != nil {
		return nil, m.fail(fmt.Errorf("after %.200s: %w", m.Describe(a), err))
	}
	return next, len(found) > 0
}

// fail records the first error, ends the check and returns false.
func (m *objectModel) fail(err error) bool {
	m.failure.CompareAndSwap(nil, &err)
	m.cancel()
	return false
}

// successors adds the states to which a leads from one state.
func (m *objectModel) successors(e *eval.Evaluator, from eval.State, a model.Action, found stateSet) (err error) {
	defer catch(&err)
	f, _ := a.C.Text()
	act := m.actions[f]
	args, err := act.arguments(a.A)
	if err != nil {
		return err
	}
	var result string // empty if any result matches
	if a.Known && act.hasResult {
		result = string(appendKey(nil, m.convert(a.B)))
	}
	call := slices.Concat(from, eval.State{datum.String(act.name), datum.Tuple(m.convertAll(args)), datum.Bool(true)})
	return e.Next(call, func(_ int, to eval.State) bool {
		return result != "" && result != string(appendKey(nil, to[len(to)-1])) || found.add(to[:len(from)])
	})
}

// advise adds a remedy to an evaluation error.
func advise(err error) error {
	var failed *eval.Error
	if errors.As(err, &failed) && strings.Contains(failed.Message, resultVariable) {
		plain := *failed
		plain.Message = strings.NewReplacer(resultVariable+"'", "result", resultVariable, "result").Replace(failed.Message)
		return fmt.Errorf(`%w; each branch must have result = e or result \in S before any other use of result`, &plain)
	}
	return fmt.Errorf("%w; correct the action, or add a guard that disables it in this state", err)
}

func (s *states) AppendKey(b []byte) []byte { return append(b, s.key...) }

func (s *states) String() string {
	var each []string
	for _, state := range s.all {
		each = append(each, s.model.format(state))
	}
	return strings.Join(each, ` \/ `)
}

func (m *objectModel) format(s eval.State) string {
	var each []string
	for i, v := range m.spec.Root.Variables {
		each = append(each, v.Name+" = "+s[i].String())
	}
	if len(each) == 1 {
		return each[0]
	}
	return "(" + strings.Join(each, ` /\ `) + ")"
}

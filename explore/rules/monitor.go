package rules

import (
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/step"
	"github.com/tenet-go/tenet/tla/value"
)

// ErrOutside is returned for a system that the rules do not cover.
var ErrOutside = errors.New("the system uses a feature outside the rules")

// Monitor checks the steps of one system against the rules, and counts them. It
// implements explore.Monitor.
type Monitor struct {
	program *program
	binding *Binding
	system  *explore.System
	steps   atomic.Uint64
	fired   []atomic.Uint64 // by rule
}

// Monitor compiles the rules for a system. It returns [ErrOutside] if Bind
// returns nil.
func (t *Tie) Monitor(system *explore.System) (*Monitor, error) {
	b := t.Bind(system)
	if b == nil {
		return nil, ErrOutside
	}
	if b.Apply == nil || b.Project == nil {
		return nil, fmt.Errorf("rules: %s: the binding needs both Apply and Project", t.Module)
	}
	p, err := compile(t, b)
	if err != nil {
		return nil, fmt.Errorf("rules: %s: %w", t.Module, err)
	}
	return &Monitor{program: p, binding: b, system: system, fired: make([]atomic.Uint64, len(p.rules))}, nil
}

// Steps returns how many steps of the code were accepted.
func (m *Monitor) Steps() uint64 { return m.steps.Load() }

// Fired returns how often each rule of Next was applied in accepted steps.
func (m *Monitor) Fired() map[string]uint64 {
	fired := map[string]uint64{}
	for i, r := range m.program.rules {
		fired[r.name] = m.fired[i].Load()
	}
	return fired
}

// state has the variables of the rules, and the nodes that they match.
type state struct {
	variables eval.State
	nodes     []*projection
}

// projection is the state of a node.
type projection struct {
	input  datum.Datum // <<self, code>>
	names  []string
	given  []value.Value // the values before their conversion
	values []datum.Datum
}

// call is an application in the engine's values.
type call struct {
	Application
	rule  int
	input datum.Datum
}

// move is a step of the code in terms of the rules.
type move struct {
	calls []call
	place int
	after *projection
}

// Start implements explore.Monitor.
func (m *Monitor) Start(initial *explore.World) (_ explore.MonitorState, err error) {
	defer recovered(&err)
	calls, err := m.calls(m.binding.Start)
	if err != nil {
		return nil, err
	}
	first := &state{nodes: make([]*projection, len(initial.Nodes))}
	for i, n := range initial.Nodes {
		if first.nodes[i], err = m.project(n, nil); err != nil {
			return nil, err
		}
	}
	var after *state
	why := errors.New("no state satisfies Init")
	err = m.program.Evaluator(eval.Host{}).Initial(func(s eval.State) bool {
		first.variables = slices.Clone(s)
		after, why = m.take(first, &move{calls, 0, first.nodes[0]})
		return why != nil
	})
	if err = errors.Join(err, why); err != nil {
		return nil, fmt.Errorf("in the initial state, %w", err)
	}
	return after, nil
}

// Step implements explore.Monitor.
func (m *Monitor) Step(before explore.MonitorState, s *explore.Step) (_ explore.MonitorState, err error) {
	defer recovered(&err)
	after := before.(*state)
	v, err := m.move(after, s)
	if err != nil {
		return nil, err
	}
	if !v.stutters(after) {
		if after, err = m.take(after, v); err != nil {
			return nil, err
		}
	}
	m.count(v)
	return after, nil
}

func (v *move) stutters(s *state) bool {
	return len(v.calls) == 0 && v.after.input.Hash() == s.nodes[v.place].input.Hash()
}

func (m *Monitor) count(v *move) {
	m.steps.Add(1)
	for i := range v.calls {
		m.fired[v.calls[i].rule].Add(1)
	}
}

func (m *Monitor) move(before *state, s *explore.Step) (*move, error) {
	calls, err := m.calls(m.binding.Apply(s))
	if err != nil {
		return nil, err
	}
	place := m.system.Place(s.After.ID)
	after, err := m.project(s.After, before.nodes[place])
	return &move{calls, place, after}, err
}

func (m *Monitor) calls(all []Application) ([]call, error) {
	calls := make([]call, len(all))
	for i, a := range all {
		at := slices.IndexFunc(m.program.rules, func(r rule) bool { return r.name == a.Rule && r.arity == len(a.Args) })
		if at < 0 {
			return nil, fmt.Errorf("%v is not a step of Next, which has no action %s with %d parameters", a, a.Rule, len(a.Args))
		}
		in := append(make([]datum.Datum, 0, len(a.Args)+1), datum.Int(int64(at)))
		for _, arg := range a.Args {
			in = append(in, datum.FromValue(arg))
		}
		calls[i] = call{a, at, datum.Tuple(in)}
	}
	return calls, nil
}

// project returns the state of a node. A step changes few fields, so the others
// are taken from the node's earlier state, unless that is nil.
func (m *Monitor) project(n *explore.Node, earlier *projection) (*projection, error) {
	fields := m.binding.Project(n)
	p := &projection{given: make([]value.Value, len(fields))}
	if earlier.hasNamesOf(fields) {
		p.names = earlier.names
	} else {
		earlier = nil
		p.names = slices.Sorted(maps.Keys(fields))
		for _, name := range p.names {
			if m.program.views[name] == nil {
				return nil, fmt.Errorf("the field %s of node %d is not a variable of the rules, and has no view", name, n.ID)
			}
		}
	}
	for i, name := range p.names {
		p.given[i] = Value(fields[name])
	}
	if earlier != nil && slices.Equal(p.given, earlier.given) {
		return earlier, nil
	}
	keys := make([]datum.Datum, len(p.names))
	p.values = make([]datum.Datum, len(p.names))
	for i, v := range p.given {
		keys[i] = datum.String(p.names[i])
		if earlier != nil && v == earlier.given[i] {
			p.values[i] = earlier.values[i]
		} else {
			p.values[i] = datum.FromValue(v)
		}
	}
	code := datum.Pairs(keys, slices.Clone(p.values))
	p.input = datum.Tuple([]datum.Datum{datum.Int(int64(n.ID)), code})
	return p, nil
}

// hasNamesOf reports whether p is not nil, and has exactly these fields.
func (p *projection) hasNamesOf(fields Fields) bool {
	if p == nil || len(p.names) != len(fields) {
		return false
	}
	for _, name := range p.names {
		if _, found := fields[name]; !found {
			return false
		}
	}
	return true
}

// take executes the calls of a move, and compares the result with all nodes.
func (m *Monitor) take(before *state, v *move) (_ *state, err error) {
	e := m.program.evaluators.Get().(*eval.Evaluator)
	defer m.program.evaluators.Put(e)
	after := &state{before.variables, slices.Clone(before.nodes)}
	after.nodes[v.place] = v.after
	for i := range v.calls {
		if after.variables, err = m.program.execute(e, after.variables, v.calls[:i+1]); err != nil {
			return nil, err
		}
	}
	s := slices.Clone(after.variables)
	for place, p := range after.nodes {
		s[len(s)-1] = p.input
		for i, name := range p.names {
			view := m.program.views[name]
			want, err := e.Value(view, s, nil)
			if err != nil {
				return nil, fmt.Errorf("the view %s cannot be evaluated: %w", view.Name, err)
			}
			if got := p.values[i]; got.Hash() != want.Hash() {
				return nil, fmt.Errorf("%snode %d differs from the rules: %s", following(v.calls), m.system.Nodes[place],
					strings.Join(step.Differences(name, got, want, "the rules require"), "; "))
			}
		}
	}
	return after, nil
}

// following names the calls that led to an error.
func following(calls []call) string {
	if len(calls) == 0 {
		return ""
	}
	text := "after"
	for i := range calls {
		text += " " + calls[i].String() + ","
	}
	return text + " "
}

// recovered turns a panic of a binding into an error: faulty code may reach
// states that the binding does not expect.
func recovered(err *error) {
	if cause := recover(); cause != nil {
		*err = fmt.Errorf("the step cannot be mapped to the rules: panic: %v\n%s", cause, debug.Stack())
	}
}

package rules_test

import (
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/machine"
)

const module = `---- MODULE Terms ----
EXTENDS Naturals
CONSTANTS Node, Term, None
ASSUME 0 \in Term
VARIABLES term, seen
Init == term = [n \in Node |-> 0] /\ seen \in {{None}, {}}
Raise(n, t) ==
    /\ t > term[n]
    /\ term' = [term EXCEPT ![n] = t] /\ seen' = seen \cup {t}
Copy(n, m, why) == term' = [term EXCEPT ![m] = term[n]] /\ UNCHANGED seen
Cheat(n) == term' = [term EXCEPT ![n] = 0] /\ UNCHANGED seen
Idle == UNCHANGED <<term, seen>>
Rest == Idle \/ \E <<n, m>> \in {<<1, 2>>} : Copy(n, m, "late")
Next == Rest \/ \E n \in Node, t \in Term : Raise(n, t)
====`

// The nodes of these tests have no machine: their clocks stand for their terms.
func node(id machine.NodeID, term int) *explore.Node {
	return &explore.Node{ID: id, Clock: explore.Clock{Now: time.Duration(term)}}
}

func monitor(text string, change func(*rules.Binding)) (*rules.Monitor, error) {
	b := &rules.Binding{
		Constants: map[string]string{"Node": "{1, 2}", "Term": "0..1000000000", "None": "None"},
		Apply:     func(*explore.Step) []rules.Application { return nil },
		Project:   func(n *explore.Node) rules.Fields { return rules.Fields{"term": n.Clock.Now} },
	}
	change(b)
	tie := rules.Tie{Files: fstest.MapFS{"Terms.tla": {Data: []byte(text)}}, Module: "Terms.tla", Bind: func(*explore.System) *rules.Binding { return b }}
	return tie.Monitor(&explore.System{Nodes: []machine.NodeID{1, 2}})
}

var initial = &explore.World{Nodes: []*explore.Node{node(1, 0), node(2, 0)}}

func TestStep(t *testing.T) {
	type all = []rules.Application
	raise := rules.Do("Raise", 1, 7)
	for name, c := range map[string]struct {
		applied all
		term    int // of node 1 afterwards
		err     string
	}{
		"stutter":          {nil, 0, ""},
		"rules":            {all{raise, rules.Do("Idle"), rules.Do("Raise", 1, 999999999)}, 999999999, ""},
		"false guard":      {all{raise, raise}, 7, "after Raise(1, 7), Raise(1, 7) is not enabled: Terms.tla:8: t > term[n] is false"},
		"unreported step":  {nil, 7, "node 1 differs from the rules: term"},
		"other state":      {all{raise}, 8, "after Raise(1, 7), node 1 differs from the rules: term"},
		"other node":       {all{raise, rules.Do("Copy", 1, 2, "late")}, 7, "node 2 differs"},
		"not in Next":      {all{rules.Do("Cheat", 1)}, 0, "Cheat(1) is not a step of Next"},
		"arity":            {all{rules.Do("Raise", 1)}, 0, "no action Raise with 1 parameters"},
		"outside of a set": {all{rules.Do("Raise", 1, 1000000001)}, 1000000001, `is not a step of Next, which requires t \in`},
		"other tuple":      {all{rules.Do("Copy", 2, 1, "late")}, 0, "is not a step of Next"},
		"other literal":    {all{rules.Do("Copy", 1, 2, "early")}, 0, "is not a step of Next"},
		"other type":       {all{rules.Do("Raise", 1, "seven")}, 0, `Raise(1, "seven")`},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := monitor(module, func(b *rules.Binding) { b.Apply = func(*explore.Step) all { return c.applied } })
			require.NoError(t, err)
			first, err := m.Start(initial)
			require.NoError(t, err)
			cached, step := m.Remembering(), &explore.Step{After: node(1, c.term)}
			for _, each := range []explore.Monitor{m, cached, cached} {
				if _, err = each.Step(first, step); c.err != "" {
					require.ErrorContains(t, err, c.err)
					require.Zero(t, m.Steps())
				} else {
					require.NoError(t, err)
				}
			}
			if name == "rules" {
				require.EqualValues(t, 3, m.Steps())
				require.Equal(t, map[string]uint64{"Raise": 6, "Idle": 3, "Copy": 0}, m.Fired())
			}
		})
	}
}

func TestBinding(t *testing.T) {
	project := func(b *rules.Binding, f rules.Fields) { b.Project = func(*explore.Node) rules.Fields { return f } }
	for name, c := range map[string]struct {
		change func(*rules.Binding)
		err    string
	}{
		"assumption":       {func(b *rules.Binding) { b.Constants["Term"] = "1..5" }, "violate the ASSUME at Terms.tla:4"},
		"missing constant": {func(b *rules.Binding) { delete(b.Constants, "Term") }, "the constant Term has no value"},
		"no function":      {func(b *rules.Binding) { b.Apply = nil }, "needs both"},
		"unknown field":    {func(b *rules.Binding) { project(b, rules.Fields{"trem": 0}) }, "trem of node 1 is not a variable"},
		"no value":         {func(b *rules.Binding) { project(b, rules.Fields{"term": 0.5}) }, "a float64 has no TLA+ value"},
		"not initial":      {func(b *rules.Binding) { project(b, rules.Fields{"term": 1}) }, "in the initial state, node 1 differs"},
		"start and views": {func(b *rules.Binding) {
			b.Start = []rules.Application{rules.Do("Raise", 1, 3), rules.Do("Raise", 2, 3)}
			b.Views = map[string]string{"term": "term[self] + code.extra", "extra": "code.extra", "seen": "seen"}
			project(b, rules.Fields{"term": 5, "extra": 2, "seen": []int{3}})
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := monitor(module, c.change)
			if err == nil {
				_, err = m.Start(initial)
			}
			if c.err == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.err)
			}
		})
	}
}

func TestNextMustConsistOfCalls(t *testing.T) {
	_, err := monitor("---- MODULE Terms ----\nVARIABLE x\nNext == x' = x\n====", func(*rules.Binding) {})
	require.ErrorContains(t, err, "line 3: found x' = x in Next, expected a call of an action")
}

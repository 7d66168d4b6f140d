package prooftest

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"runtime/debug"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/eval"
)

// Cluster is the nodes of a proof, with their ghost state. Its methods call the
// theorems.
type Cluster interface {
	// Clone returns a cluster that shares nothing mutable with this one.
	Clone() Cluster
	// Start brings a node to the state in which the explorer begins.
	Start(n *explore.Node)
	// Step gives a node an input.
	Step(id machine.NodeID, in machine.Input)
	// Sync makes a node's oldest record in flight durable.
	Sync(id machine.NodeID, r machine.Record)
	// Recover starts a node that has crashed. Until then, it is merely slow.
	Recover(id machine.NodeID)
	// Finish ends each step. It passes the effects that have left the node to the
	// theorems, and asserts the invariants of all nodes.
	Finish(s *explore.Step)
	// Machine returns the machine of a node.
	Machine(id machine.NodeID) machine.Machine
}

// Options describe a proof for one system.
type Options struct {
	Rules proof.Rules
	// Constants has a finite value for each constant of the rules, in TLA+. It may
	// also replace definitions. Majorities_(S) is the majorities of a set.
	Constants map[string]string
	// Largest bounds the integers over which proof.All and the like range, from 0.
	// For a type with values that proof.Name has seen, they range over those.
	Largest int
	// Cluster has no nodes yet.
	Cluster Cluster
}

// Monitor is an explore.Monitor that follows each step with the theorems. Because
// of proof.Run, only one goroutine of the process may use monitors.
type Monitor struct {
	// Asserted, Assumed and Applied count the evaluations of each assertion,
	// assumption and rule, and Steps the steps.
	Asserted, Assumed, Applied map[string]int
	Steps                      int

	options Options
	engine  *engine
	atoms   map[any]proof.Atom
	named   map[reflect.Type][]reflect.Value
}

type state struct {
	cluster Cluster
	rules   eval.State
	// persisted counts each node's batches since its recovery. The explorer's own
	// numbers may be those of another path to the same state.
	persisted map[machine.NodeID]machine.Seq
}

// NewMonitor returns a monitor for explore.System.Monitor.
func NewMonitor(o Options) (*Monitor, error) {
	e, err := newEngine(o.Rules, o.Constants)
	return &Monitor{
		Asserted: map[string]int{}, Assumed: map[string]int{}, Applied: map[string]int{},
		options: o, engine: e, atoms: map[any]proof.Atom{}, named: map[reflect.Type][]reflect.Value{},
	}, err
}

// Remembering implements explore.Monitor.
func (m *Monitor) Remembering() explore.Monitor { return m }

// Start implements explore.Monitor.
func (m *Monitor) Start(initial *explore.World) (explore.MonitorState, error) {
	rules, err := m.engine.initial()
	if err != nil {
		return nil, err
	}
	return m.run(state{m.options.Cluster, rules, map[machine.NodeID]machine.Seq{}}, func(c Cluster) {
		for _, n := range initial.Nodes {
			c.Start(n)
			agree(c, n)
		}
	})
}

// Step implements explore.Monitor.
func (m *Monitor) Step(before explore.MonitorState, s *explore.Step) (explore.MonitorState, error) {
	next, id := before.(state), s.Event.Node
	next.persisted = maps.Clone(next.persisted)
	return m.run(next, func(c Cluster) {
		m.Steps++
		for _, r := range s.Synced() {
			c.Sync(id, r)
		}
		switch in := Input(s); {
		case s.Event.Kind == explore.Recover:
			next.persisted[id] = 0
			c.Recover(id)
		case s.Event.Kind == explore.Persist:
			next.persisted[id]++
			c.Step(id, machine.Persisted{Seq: next.persisted[id]})
		case in != nil:
			c.Step(id, in)
		}
		c.Finish(s)
		agree(c, s.After)
	})
}

// Input returns what the machine was given in a step, or nil. It has no reading
// of a clock.
func Input(s *explore.Step) machine.Input {
	switch e := s.Event; e.Kind {
	case explore.Deliver:
		return machine.Receive{From: e.Envelope.From, Message: e.Envelope.Message}
	case explore.Fire:
		return machine.Fire{Timer: e.Timer}
	case explore.Flush:
		return machine.Flush{}
	case explore.Ask:
		return e.Request
	case explore.Persist:
		return machine.Persisted{Seq: s.Before.Unsynced[0].Seq}
	default:
		return nil
	}
}

// agree shows that the invariants are evaluated on the explorer's states.
func agree(c Cluster, n *explore.Node) {
	if n.Up() && !bytes.Equal(c.Machine(n.ID).AppendTo(nil), n.Innermost().AppendTo(nil)) {
		must(fmt.Errorf("node %d of the proof differs from that of the explorer", n.ID))
	}
}

func (m *Monitor) run(before state, theorems func(Cluster)) (after state, err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case failure:
			err = errors.Join(cause, errors.New(string(debug.Stack())))
		default:
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	r, c := &runtime{m, before.rules}, before.cluster.Clone()
	proof.Run(r, func() { theorems(c) })
	return state{c, r.rules, before.persisted}, nil
}

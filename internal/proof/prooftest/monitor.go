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

// Options describe a proof for one system.
type Options struct {
	Rules proof.Rules
	// Constants has a finite value for each constant of the rules, in TLA+. It may
	// also replace definitions. Majorities_(S) is the majorities of a set.
	Constants map[string]string
	// Largest bounds the integers over which proof.All and the like range, from 0.
	// For a type with values that proof.Name has seen, they range over those.
	Largest int
	// Network is that of the kinds.
	Network proof.Network
	// Node returns the node of the proof for one of the explorer.
	Node func(n *explore.Node) Node
	// Prepare, if it is set, brings a node from its first start to the state in
	// which the explorer begins.
	Prepare func(id machine.NodeID, n Node)
	// Finish, if it is set, makes further assertions after each step.
	Finish func(s *explore.Step)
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
	cluster cluster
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
	return m.run(state{cluster{}, rules, map[machine.NodeID]machine.Seq{}}, func(c cluster) {
		for _, n := range initial.Nodes {
			c[n.ID] = m.options.Node(n)
			c[n.ID].host().ID = n.ID
			c[n.ID].host().Epochs = func(machine.NodeID) uint64 { return 0 }
			c[n.ID].start()
			if m.options.Prepare != nil {
				m.options.Prepare(n.ID, c[n.ID])
			}
			agree(c, n)
		}
	})
}

// Step implements explore.Monitor.
func (m *Monitor) Step(before explore.MonitorState, s *explore.Step) (explore.MonitorState, error) {
	next, id := before.(state), s.Event.Node
	next.persisted = maps.Clone(next.persisted)
	return m.run(next, func(c cluster) {
		m.Steps++
		for _, r := range s.Synced() {
			c[id].Sync(r)
		}
		switch in := Input(s); {
		case s.Event.Kind == explore.Recover:
			next.persisted[id] = 0
			c[id].Recover()
		case s.Event.Kind == explore.Persist:
			next.persisted[id]++
			c[id].Step(machine.Persisted{Seq: next.persisted[id]})
		case in != nil:
			c[id].Step(in)
		}
		c.finish(s, m.options.Network)
		if m.options.Finish != nil {
			m.options.Finish(s)
		}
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
func agree(c cluster, n *explore.Node) {
	if n.Up() && !bytes.Equal(c[n.ID].machine().AppendTo(nil), n.Innermost().AppendTo(nil)) {
		must(fmt.Errorf("node %d of the proof differs from that of the explorer", n.ID))
	}
}

func (m *Monitor) run(before state, theorems func(cluster)) (after state, err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case failure:
			err = errors.Join(cause, errors.New(string(debug.Stack())))
		default:
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	r, c := &runtime{m, before.rules}, before.cluster.clone()
	proof.Run(r, func() { theorems(c) })
	return state{c, r.rules, before.persisted}, nil
}

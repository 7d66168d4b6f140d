package evidence

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Planted is an injected bug that must violate a given property. It shows that
// the property can fail.
type Planted struct {
	// Name describes the bug in hyphenated words.
	Name string
	// Property names the property that the bug violates.
	Property string
	// Sound builds the system without the bug. A search of it should take about
	// a second.
	Sound func() (*explore.System, error)
	// Bug is the faulty wrapper that injects the bug.
	Bug Disguise
}

// System builds the system with only b.Property, and injects the bug if planted
// is true.
func (b *Planted) System(planted bool) (*explore.System, error) {
	s, err := b.Sound()
	if err != nil {
		return nil, err
	}
	Only(s, b.Property)
	if planted {
		s.Protocol = b.Bug.Plant(s.Protocol)
	}
	return s, nil
}

// Only removes all properties of the system except one.
func Only(s *explore.System, property string) {
	s.Properties = slices.DeleteFunc(slices.Clone(s.Properties), func(p explore.Property) bool { return p.Name != property })
}

// Disguise is a faulty wrapper that changes a machine's inputs or outputs. It
// injects a bug without changing the code. Fields may be nil.
type Disguise struct {
	// In replaces an input before the machine receives it.
	In func(id machine.NodeID, in machine.Input) machine.Input
	// Out modifies the machine's output. During recovery, in is nil.
	Out func(id machine.NodeID, in machine.Input, out *machine.Output)
}

// Plant returns the protocol with the bug.
func (d Disguise) Plant(p machine.Protocol) machine.Protocol { return &disguised{p, &d} }

type disguised struct {
	machine.Protocol
	bug *Disguise
}

// Recover implements machine.Protocol.
func (p *disguised) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	m := &disguisedMachine{p.Protocol.Recover(id, storage, out), id, p.bug}
	if p.bug.Out != nil {
		p.bug.Out(id, nil, out)
	}
	return m
}

type disguisedMachine struct {
	machine.Machine
	id  machine.NodeID
	bug *Disguise
}

// Unwrap returns the wrapped machine.
func (m *disguisedMachine) Unwrap() machine.Machine { return m.Machine }

// Clone implements machine.Machine.
func (m *disguisedMachine) Clone() machine.Machine {
	return &disguisedMachine{m.Machine.Clone(), m.id, m.bug}
}

// Step implements machine.Machine.
func (m *disguisedMachine) Step(in machine.Input, out *machine.Output) {
	if m.bug.In != nil {
		in = m.bug.In(m.id, in)
	}
	m.Machine.Step(in, out)
	if m.bug.Out != nil && out.Action != "" {
		m.bug.Out(m.id, in, out)
	}
}

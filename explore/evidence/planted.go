package evidence

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Planted is a bug that a property must find. It shows that the property can
// fail.
type Planted struct {
	// Name says what is wrong, in words with hyphens between them.
	Name string
	// Property is the one that the bug violates.
	Property string
	// Sound makes a system without the bug, and small enough to be searched in a
	// second.
	Sound func() (*explore.System, error)
	// Bug is what is wrong.
	Bug Disguise
}

// System makes the system in which only the property is checked, with the bug
// or without it.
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
	// In returns what the machine is given in place of an input.
	In func(id machine.NodeID, in machine.Input) machine.Input
	// Out changes what the machine asks for. The input is nil when the machine
	// recovers.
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

// Unwrap returns the machine below the disguise.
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

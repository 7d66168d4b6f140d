// Package generated is a node for kind_test.go. A request chooses its fault.
package generated

import (
	"errors"

	"github.com/tenet-go/tenet/machine"
)

type data struct{}

func (data) AppendTo(b []byte) []byte { return b }
func (data) String() string           { return "" }

type (
	// Op is the request.
	Op struct {
		data
		Fault int
	}
	// Known is an output of any role, and Stranger one that no list has.
	Known struct {
		data
		Number int
		List   []int
		Lists  [][]int
	}
	Stranger struct{ data }
	// Wrapper could hide a node's memory.
	Wrapper struct {
		data
		Inner machine.Message
	}
	// Hasty is a message that overtakes others as a Known.
	Hasty struct{ data }
)

func (Hasty) Express() (machine.Message, bool) { return Known{Number: 1}, true }

const (
	noFault = iota
	strangeMessage
	pointerMessage
	strangeRecord
	strangeReply
	strangeCommand
	strangeError
	wrongMessage
	wrongRecord
	wrongNumber
	twoRecords
	writesProtocol
	writesInCheck
	adoptsProtocol
	lendsMemory
	lendsNestedMemory
	lendsMemoryInCapacity
	keepsRecords
	breaksInvariant
)

type Protocol struct{ list []int }

func New(list []int) (*Protocol, error) { return &Protocol{list}, nil }

func (p *Protocol) Empty(machine.NodeID) machine.Durable { return &Storage{} }

func (p *Protocol) Recover(_ machine.NodeID, _ machine.Durable, _ *machine.Output) machine.Machine {
	return &Node{protocol: p}
}

type Storage struct{ stored []int }

func (*Storage) AppendTo(b []byte) []byte { return b }

func (s *Storage) Add(r machine.Record) error {
	if known, _ := r.(Known); known.Number != 1 {
		return errors.New("corrupt")
	}
	return nil
}

func (s *Storage) Clone() machine.Durable { return s }

type Node struct {
	protocol *Protocol
	journal  machine.Journal
	broken   bool
	list     []int
	records  []machine.Record
}

func (*Node) AppendTo(b []byte) []byte { return b }

func (n *Node) Clone() machine.Machine { return n }

func (n *Node) isWhole() bool { return !n.broken }

type strange struct{}

func (strange) Error() string { return "" }

func (n *Node) Check(op machine.Op) error {
	switch op, _ := op.(Op); op.Fault {
	case strangeError:
		return strange{}
	case writesInCheck:
		n.list = nil
	}
	return errors.New("refused")
}

func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Persisted:
		n.journal.Acknowledge(in.Seq)
	case machine.Request:
		op, _ := in.Op.(Op)
		n.request(op.Fault, out)
	}
}

func (n *Node) request(fault int, out *machine.Output) {
	one := Known{Number: 1}
	switch fault {
	case noFault:
		n.list = append(n.list, 1)
		out.Persist(n.journal.Next(), one)
		out.Send(1, one, 0)
		out.Reply(1, one, 0)
	case strangeMessage:
		out.Send(1, Stranger{}, 0)
	case pointerMessage:
		out.Send(1, &Known{Number: 1}, 0)
	case strangeRecord:
		out.Persist(n.journal.Next(), Stranger{})
	case strangeReply:
		out.Reply(1, Stranger{}, 0)
	case strangeCommand:
		out.Apply(one, 0)
	case wrongMessage:
		out.Send(1, Known{Number: 2}, 0)
	case wrongRecord:
		out.Persist(n.journal.Next(), Known{Number: 2})
	case wrongNumber:
		out.Persist(n.journal.Next()-1, one)
	case twoRecords:
		out.Persist(n.journal.Next(), one, one)
	case writesProtocol:
		clear(n.protocol.list)
	case adoptsProtocol:
		n.list = n.protocol.list
	case lendsMemory:
		out.Send(1, Known{Number: 1, List: n.list}, 0)
	case lendsNestedMemory:
		out.Send(1, Known{Number: 1, Lists: [][]int{n.list}}, 0)
	case lendsMemoryInCapacity:
		out.Send(1, Known{Number: 1, Lists: [][]int{nil, n.list}[:1]}, 0)
	case keepsRecords:
		n.records = out.Records
	case breaksInvariant:
		n.broken = true
	}
}

// Keeper has a field for its storage.
type Keeper struct {
	Node
	storage *Storage
}

// Sharer gives its node the memory of the storage.
type Sharer struct{ Protocol }

func (p *Sharer) Recover(_ machine.NodeID, s machine.Durable, _ *machine.Output) machine.Machine {
	return &Node{list: s.(*Storage).stored}
}

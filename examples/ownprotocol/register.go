// Package ownprotocol is a complete example of a verified protocol, for
// protocol authors: a register that a primary replicates to its backups. See
// [docs/check/own-protocol.md].
//
// [docs/check/own-protocol.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/own-protocol.md
package ownprotocol

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Fact is every request, message, record, response and timer of this protocol.
type Fact struct {
	What           string
	Version, Value uint64
}

func (f Fact) String() string {
	if f == (Fact{What: f.What}) {
		return f.What
	}
	return fmt.Sprintf("%s %d=%d", f.What, f.Version, f.Value)
}

// AppendTo appends the encoding of f to b. Different facts encode differently.
func (f Fact) AppendTo(b []byte) []byte {
	b = append(binary.AppendUvarint(b, uint64(len(f.What))), f.What...)
	return binary.AppendUvarint(binary.AppendUvarint(b, f.Version), f.Value)
}

// Storage is the durable state of a node: the last fact that it wrote.
type Storage struct{ Kept Fact }

// Add applies a record. A version that does not increase means corruption.
func (s *Storage) Add(r machine.Record) error {
	f, ok := r.(Fact)
	if !ok || f.Version <= s.Kept.Version {
		return fmt.Errorf("%v after %v", r, s.Kept)
	}
	s.Kept = f
	return nil
}

// Clone returns a copy.
func (s *Storage) Clone() machine.Durable { c := *s; return &c }

func (s *Storage) String() string { return s.Kept.String() }

// AppendTo appends the encoding of the storage to b.
func (s *Storage) AppendTo(b []byte) []byte { return s.Kept.AppendTo(b) }

// Primary is the node that clients write to.
const Primary machine.NodeID = 1

// Protocol creates the nodes: the primary and these backups.
type Protocol struct{ Backups []machine.NodeID }

// Empty returns the storage of a node that has never written.
func (Protocol) Empty(machine.NodeID) machine.Durable { return &Storage{Fact{What: "nothing"}} }

// Recover starts a node from its storage. The primary resends its value,
// because the backups may not have it.
func (p Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	n := &Node{backups: p.Backups, id: id, last: storage.(*Storage).Kept}
	out.Action = "Recover"
	if id == Primary && n.last.Version > 0 {
		n.missing = slices.Clone(p.Backups)
		n.copy(out)
	}
	return n
}

// Node is the state machine of one node.
type Node struct {
	backups []machine.NodeID // never changes, so clones share it
	id      machine.NodeID
	journal machine.Journal
	last    Fact
	client  machine.RequestID // the request that wrote last, or 0
	missing []machine.NodeID  // at the primary: backups that may lack last
}

// Step handles an input. It refuses an input by setting no action and changing
// nothing.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		if n.id == Primary && n.journal.Outstanding() == 0 && len(n.missing) == 0 {
			out.Action = "Put"
			n.client = in.ID
			n.keep(Fact{"value", n.last.Version + 1, in.Op.(Fact).Value}, out)
		}
	case machine.Receive:
		switch f := in.Message.(Fact); f.What {
		case "value":
			n.handleValue(in.From, f, out)
		case "ack":
			n.handleAck(in.From, f, out)
		}
	case machine.Fire:
		if len(n.missing) > 0 {
			out.Action = "CopyAgain"
			n.copy(out)
		}
	case machine.Persisted:
		n.journal.Acknowledge(in.Seq)
		out.Action = "Persist"
		if n.id == Primary { // only what is durable here is sent
			n.missing = slices.Clone(n.backups)
			n.copy(out)
		}
	case machine.Flush:
	}
}

func (n *Node) keep(f Fact, out *machine.Output) {
	n.last = f
	out.Persist(n.journal.Next(), f)
}

// copy sends the last value to the backups that may lack it.
func (n *Node) copy(out *machine.Output) {
	for _, id := range n.missing {
		out.Send(id, n.last, 0)
	}
	out.SetTimer(Fact{What: "copy again"})
}

// handleValue stores a value, and acknowledges it once it is durable. It
// refuses duplicates while the write is in flight.
func (n *Node) handleValue(from machine.NodeID, f Fact, out *machine.Output) {
	if f.Version < n.last.Version || n.journal.Outstanding() > 0 {
		return
	}
	out.Action = "HandleValue"
	if f.Version > n.last.Version {
		n.keep(f, out)
	}
	out.Send(from, Fact{"ack", f.Version, f.Value}, n.journal.Last())
}

// handleAck responds to the client once all backups have its value.
func (n *Node) handleAck(from machine.NodeID, f Fact, out *machine.Output) {
	at := slices.Index(n.missing, from)
	if at < 0 || f.Version != n.last.Version {
		return
	}
	out.Action = "HandleAck"
	if n.missing = slices.Delete(n.missing, at, at+1); len(n.missing) > 0 {
		return
	}
	out.StopTimer(Fact{What: "copy again"})
	if n.client > 0 {
		out.Reply(n.client, Fact{"done", f.Version, f.Value}, 0)
		n.client = 0
	}
}

// Clone returns a copy that shares no mutable state.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.missing = slices.Clone(n.missing)
	return &c
}

// AppendTo appends the encoding of the state to b. Nodes with equal encodings
// must behave identically.
func (n *Node) AppendTo(b []byte) []byte {
	b = n.last.AppendTo(n.journal.AppendTo(b))
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(n.client)), uint64(len(n.missing)))
	for _, id := range n.missing {
		b = binary.AppendUvarint(b, uint64(id))
	}
	return b
}

// Describe is optional: transcripts show these lines when they change.
func (n *Node) Describe() []string {
	return []string{fmt.Sprintf("has %v", n.last), fmt.Sprintf("missing at %v", n.missing)}
}

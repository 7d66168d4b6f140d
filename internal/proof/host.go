package proof

import "github.com/tenet-go/tenet/machine"

// Node is a machine with its storage and its host. Only the theorems of a Kind
// change it.
type Node[P Protocol, M Machine, S Storage] struct {
	Host
	Protocol P
	Machine  M
	Storage  S
}

// The production code of a node. Each type is a pointer.
type (
	// Protocol creates the node.
	Protocol interface {
		comparable
		machine.Protocol
	}
	// Machine is the node. A host returns the error of Check to a client.
	Machine interface {
		comparable
		machine.Machine
		Check(op machine.Op) error
	}
	// Storage has the durable records.
	Storage interface {
		comparable
		machine.Durable
	}
)

// Host is what the contract of package machine says about a node's host.
type Host struct {
	ID machine.NodeID
	// Since its recovery, the node has issued batches. Some of them are durable,
	// and it has been told so for some of those.
	Issued, Synced, Acknowledged machine.Seq
	// Partial counts the durable records of the batch after Synced.
	Partial int
	// Epochs are those of the whole cluster.
	Epochs Epochs
}

// Epochs has a number for each node that only its own disk raises, and nothing
// lowers. It is for what nodes know of each other beyond the rules.
type Epochs = Map[machine.NodeID, uint64]

// Write is record Index of the Count records of batch Seq.
type Write struct {
	Record       machine.Record
	Seq          machine.Seq
	Index, Count int
}

// Held stands for any outputs that the host has not executed yet: one of each
// role, or none if its data is nil. Persisted is any batch.
type Held struct {
	Write     Write
	Send      machine.Send
	Reply     machine.Reply
	Apply     machine.Apply
	Persisted machine.Seq
}

// Member is a pointer to a struct that embeds Node.
type Member interface {
	host() *Host
	protocol() any
	machine() any
	storage() any
	isConfigured()
	isRunning()

	// The only calls of production code in a proof.
	empty()
	recover(out *machine.Output)
	step(in machine.Input, out *machine.Output)
	add(r machine.Record) error
	check(op machine.Op) error
}

func (n *Node[P, M, S]) host() *Host   { return &n.Host }
func (n *Node[P, M, S]) protocol() any { return n.Protocol }
func (n *Node[P, M, S]) machine() any  { return n.Machine }
func (n *Node[P, M, S]) storage() any  { return n.Storage }

func (n *Node[P, M, S]) isConfigured() {
	var none P
	hosted(n.Protocol != none)
}

// isRunning is the invariant of the host.
func (n *Node[P, M, S]) isRunning() {
	var none Node[P, M, S]
	Assert("the node exists", n.Protocol != none.Protocol && n.Machine != none.Machine && n.Storage != none.Storage)
	Assert("batches become durable in order", n.Acknowledged <= n.Synced && n.Synced <= n.Issued)
	Assert("only a batch in flight is partly durable", n.Partial == 0 || n.Partial > 0 && n.Synced < n.Issued)
}

func (n *Node[P, M, S]) empty() { n.Storage = n.Protocol.Empty(n.ID).(S) }

func (n *Node[P, M, S]) recover(out *machine.Output) {
	n.Machine = n.Protocol.Recover(n.ID, n.Storage, out).(M)
}

func (n *Node[P, M, S]) step(in machine.Input, out *machine.Output) { n.Machine.Step(in, out) }
func (n *Node[P, M, S]) add(r machine.Record) error                 { return n.Storage.Add(r) }
func (n *Node[P, M, S]) check(op machine.Op) error                  { return n.Machine.Check(op) }

// hosted assumes a part of the host's side of the contract.
func hosted(ok bool) { Assume("the host keeps the contract of package `machine`", ok) }

// cleared assumes that out is empty. The assignments change nothing, but spare
// the solver the lengths.
func cleared(out *machine.Output) {
	hosted(out != nil)
	hosted(out.Action == "" && len(out.Records) == 0 && len(out.Sends) == 0)
	hosted(len(out.Replies) == 0 && len(out.Applies) == 0 && len(out.Timers) == 0)
	out.Action = ""
	out.Records = out.Records[:0]
	out.Sends = out.Sends[:0]
	out.Replies = out.Replies[:0]
	out.Applies = out.Applies[:0]
	out.Timers = out.Timers[:0]
}

// unwrapped returns an input as a value, and without the clock's reading.
func unwrapped(in machine.Input, clocked bool) machine.Input {
	if clocked {
		switch at := in.(type) {
		case machine.At:
			in = at.Input
		case *machine.At:
			in = at.Input
		}
	}
	switch in := in.(type) {
	case *machine.Receive:
		return *in
	case *machine.Request:
		return *in
	case *machine.Persisted:
		return *in
	case *machine.Fire:
		return *in
	case *machine.Flush:
		return *in
	}
	return in
}

// issue notes the batch of a step.
func (h *Host) issue(out *machine.Output) {
	if len(out.Records) > 0 {
		h.Issued++
		Assert("a batch has the next number", out.Seq == h.Issued)
	}
}

// sync notes that the oldest record in flight is durable.
func (h *Host) sync(w Write) {
	if w.Index+1 < w.Count {
		h.Partial++
		return
	}
	h.Synced++
	h.Partial = 0
}

// isInFlight says that a record was issued, and is not durable.
func (h *Host) isInFlight(w Write) {
	Assert("a record is part of its batch", 0 <= w.Index && w.Index < w.Count)
	Assert("a record is in flight", h.Synced < w.Seq && w.Seq <= h.Issued && (w.Seq-1 > h.Synced || w.Index >= h.Partial))
}

// follows reports whether w was written after another record.
func (w Write) follows(other Write) bool {
	return w.Seq > other.Seq || w.Seq == other.Seq && w.Count == other.Count && w.Index > other.Index
}

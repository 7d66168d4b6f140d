package machine

import "fmt"

// NodeID identifies a node within its cluster.
type NodeID uint32

// Action is the name of the rule that fired, as in the protocol's TLA+ spec.
type Action string

// Data is an immutable value with one canonical encoding: two values are equal
// exactly if their encodings are. String is for humans, and must also differ
// for different values.
type Data interface {
	// AppendTo appends the encoding to b and returns the extended slice.
	AppendTo(b []byte) []byte
	fmt.Stringer
}

// The roles in which data passes between a machine and its host.
type (
	// Message travels from one node to another. It may be lost, duplicated and
	// reordered.
	Message interface{ Data }
	// Record is written to the storage of one node.
	Record interface{ Data }
	// Op is the operation that a client requests.
	Op interface{ Data }
	// Result is the response to a client.
	Result interface{ Data }
	// Command is an instruction to the application on the machine's own node.
	Command interface{ Data }
	// Timer identifies a timer. Timers are compared with ==.
	Timer interface{ Data }
)

// Machine is one node of a protocol.
type Machine interface {
	// Step processes an input, and adds the effects to out, which must be empty
	// (see Output.Reset). The result depends only on the machine's state and
	// the input, which may be a pointer (see Value). Step retains neither in
	// nor out.
	Step(in Input, out *Output)
	// Clone returns a copy that shares no mutable state with the machine.
	Clone() Machine
	// AppendTo appends the canonical encoding of the state to b. Machines with
	// equal encodings behave alike, except for the absolute values of a Seq:
	// these are encoded relative to the last one that was acknowledged (see
	// Journal).
	AppendTo(b []byte) []byte
}

// Durable is a node's persistent state: the fold of the records it has written.
type Durable interface {
	// Add adds a record. It fails if the record cannot follow the earlier ones,
	// which happens only when the storage is corrupt.
	Add(r Record) error
	// Clone returns an independent copy.
	Clone() Durable
	// AppendTo appends the canonical encoding to b.
	AppendTo(b []byte) []byte
}

// Protocol creates the nodes of a cluster. Its methods panic for a node that is
// not in the cluster, or for storage of another protocol, because both are bugs
// in the host.
type Protocol interface {
	// Empty returns the storage of a node that has never written.
	Empty(id NodeID) Durable
	// Recover creates a node from its storage, and adds the node's initial
	// effects to out. It does not retain storage.
	Recover(id NodeID, storage Durable, out *Output) Machine
}

// Codec decodes a protocol's messages and records. Decoders must accept
// arbitrary bytes: they return a descriptive error, never panic, and allocate
// at most a small multiple of their input.
type Codec interface {
	DecodeMessage(b []byte) (Message, error)
	DecodeRecord(b []byte) (Record, error)
}

package proof

import "github.com/tenet-go/tenet/machine"

// Kind declares the proof for one kind of node. A function with the directive
// //proof:node returns it, and the verifier proves the theorems of induction.go
// for it. A nil function claims nothing, and an empty list allows nothing.
//
// W is a pointer to a struct that embeds [Node]. Its other fields are ghost
// state. K is a key, such as a transaction: a predicate with a key is proved for
// each key, which spares the solver a quantifier.
type Kind[W Member, K any] struct {
	// Network is the same for all kinds of a package.
	Network Network
	// New says what each start may rely on from the Protocol.
	New Constructor

	// Invariant is true of a node between its transitions.
	Invariant func(n W, key K)
	// Stored is the part of the invariant that a step cannot falsify: the rules
	// that Stepped applies must keep it true from any state.
	Stored func(n W, key K)
	// Persisted is true of each durable batch. It is like Stored otherwise.
	Persisted func(n W, seq machine.Seq)
	// Subject returns a second key at which the step for an input needs the
	// invariant. It may cite lemmas that relate the two.
	Subject func(n W, in machine.Input, key K) K
	// Epoch returns the node's entry in Host.Epochs after a record is durable.
	Epoch func(n W) uint64

	// The outputs. Errors are those of Check.
	Records  Outputs[W, K, Write]
	Messages Outputs[W, K, machine.Send]
	Replies  Outputs[W, K, machine.Reply]
	Commands Outputs[W, K, machine.Apply]
	Errors   Outputs[W, K, Refusal]
	// MaxRecords bounds the records of a batch.
	MaxRecords int

	// MachineMemory and StorageMemory call [Own] for each slice that the machine or
	// the storage writes to, if others use elements of the same type.
	MachineMemory, StorageMemory func(n W)

	// Only these may call Assume, and they run before a transition. Begins is for
	// the first start, Configured for each start, Assumes for all transitions after
	// the first, and Expects for an input.
	Begins, Configured, Assumes func(n W)
	Expects                     func(n W, in machine.Input)

	// Cases divides the proof of a step with Split, before anything is known.
	Cases func(n W, in machine.Input)
	// These may write ghost state.
	BeforeStep func(n W, in machine.Input)
	BeforeSync func(n W, w Write)
	Recovered  func(n W, out *machine.Output)
	// These may also apply rules.
	Stepped func(n W, in machine.Input, out *machine.Output)
	Synced  func(n W, w Write)
	Crash   func(n W)

	// Clocked says that the machine takes its inputs out of a machine.At.
	Clocked bool
}

// Constructor is what is proved of the function that makes a Protocol.
type Constructor struct {
	prove   func()
	ensures func(protocol any)
}

// Constructs claims that ensures is true of each Protocol that construct returns
// without an error. That stays true, because nothing writes to a Protocol. accepts
// may make assumptions about the configuration, and may be nil.
func Constructs[C any, P Protocol](construct func(C) (P, error), accepts func(C), ensures func(P)) Constructor {
	prove := func() {
		config := arbitrary[C]()
		permit(assumptions, func() { call(accepts, config) })
		var p P
		var err error
		confine(neitherSide, nowhere, func() { p, err = construct(config) })
		if err == nil {
			ensures(p)
		}
	}
	return Constructor{prove, func(p any) { ensures(p.(P)) }}
}

// arbitrary returns any value of a type.
func arbitrary[T any]() T { panic(symbolicOnly) }

// Network is what the nodes of a cluster rely on from each other.
type Network struct {
	// Sent is true of a message from the time when it leaves its sender.
	Sent func(e Envelope)
	// Decoded returns a message as it was sent, if a host may pass it in another
	// form, such as a pointer.
	Decoded func(m machine.Message) machine.Message
	// Owner tells whether a step of the rules is reserved for a node.
	Owner func(step Step, id machine.NodeID) Owner
	// Lemmas calls Use for what the proofs about any step of the rules need.
	Lemmas func(step Step)
}

// Envelope is a message in the network.
type Envelope struct {
	From, To machine.NodeID
	Message  machine.Message
	Epochs   Epochs // of the cluster
}

// Owner says who may take a step of the rules, as one node sees it.
type Owner int

const (
	// Anyone may take the step, so it must keep the node's invariant true.
	Anyone Owner = iota
	// Memory means that only the node takes the step.
	Memory
	// Disk is like Memory, and Kind.Stepped does not take the step either.
	Disk
)

// Outputs accounts for the outputs of one role, which are of type E. An output
// whose type is in neither list fails the proof.
type Outputs[W Member, K, E any] struct {
	// Ruled has the types that Rule, Due and Release are called for. Harmless has
	// those that may have any content; the verifier's report lists them.
	Ruled, Harmless Types
	// Rule is true of an output while the host holds it. It is like Kind.Stored.
	Rule func(n W, output E, key K)
	// Subject is like Kind.Subject, for the sync or the release of an output.
	Subject func(output E, key K) K
	// Release applies the rules of a message, reply or command that leaves.
	Release func(n W, output E)

	// Waits, if it is set, reports whether the host still holds a message, reply
	// or command. One that does not wait leaves before any other transition: a
	// host that is slower is like a slow network. Due is true of it, in place of
	// Rule, and only releases must keep that true.
	Waits func(h Host, output E) bool
	Due   func(n W, output E)
}

// Refusal is the error of Check for a request.
type Refusal struct {
	Op  machine.Op
	Err error
}

func (o Outputs[W, K, E]) isEmpty() bool { return o.Ruled == nil && o.Harmless == nil }

func (o Outputs[W, K, E]) subject(output E, key K) K {
	if o.Subject == nil {
		return key
	}
	return o.Subject(output, key)
}

// waits reports whether the host may hold an output across other transitions.
func (o Outputs[W, K, E]) waits(n W, output E) bool {
	return o.Waits == nil || o.Waits(*n.host(), output)
}

// lists says that the data of an output is accounted for.
func (o Outputs[W, K, E]) lists(data any) {
	Assert("the type of an output is in the list Ruled or Harmless", o.Ruled.Has(data) || o.Harmless.Has(data))
}

// holds is true of an output from its step until its release.
func (o Outputs[W, K, E]) holds(n W, output E, data any, key K) {
	o.lists(data)
	switch {
	case !o.Ruled.Has(data):
	case o.waits(n, output):
		o.Rule(n, output, key)
	default:
		o.Due(n, output)
	}
}

// held is holds for an output that waits.
func (o Outputs[W, K, E]) held(n W, output E, data any, key K) {
	o.lists(data)
	Assert("an output waits until its batch is durable", o.waits(n, output))
	if o.Ruled.Has(data) {
		o.Rule(n, output, key)
	}
}

package model

import "github.com/tenet-go/tenet/linearizability/history"

// Model is the sequential specification of an object: what its operations mean
// when they happen one at a time. A Model is immutable and safe for concurrent
// use.
//
// Models are deterministic: the state and the operation's input determine the
// next state and the output. So an operation of unknown outcome needs no more
// than an Action whose Known is false.
type Model interface {
	// Name returns the model's name on the command line.
	Name() string
	// Init returns the initial state.
	Init() State
	// Decode translates an operation to an action. An error describes what the
	// model expected; the caller adds the position in the history.
	//
	// Set Action.Op for every operation that counts, because its zero value is
	// Skip. Other suits any operation of an Opaque model. The rest depends on
	// the operation's Status:
	//
	//   - OK: set Known.
	//   - Info: leave Known false. The action may happen at any time after its
	//     call, or never. A read can be skipped.
	//   - Fail: return the zero Action. Any action with Known false is skipped
	//     too: see [Decode]. Set Known only if the failure itself shows something
	//     about the state, as with CASFailed. Step must then change nothing.
	Decode(op *history.Operation) (Action, error)
	// Shape returns the family of the model, which selects the engines.
	Shape() Shape
}

// Decode returns the action of op under m. Checkers call it instead of
// m.Decode, because it skips a failed operation whose action is not Known. Such
// an operation has no effect and observes nothing, but Step cannot tell it from
// one of unknown outcome, and would apply it.
func Decode(m Model, op *history.Operation) (Action, error) {
	action, err := m.Decode(op)
	if op.Status == history.Fail && !action.Known {
		return Action{}, err
	}
	return action, err
}

// State is a state of an object. States are immutable: Step returns another.
type State interface {
	// Step returns the state after a, or false if a cannot happen in this state
	// with the output that was seen.
	Step(a Action) (State, bool)
	// AppendKey appends an encoding of the state to b: equal states have equal
	// encodings and different states different ones.
	AppendKey(b []byte) []byte
	// String describes the state for users.
	String() string
}

// Shape is a family of objects for which special algorithms exist.
type Shape uint8

// The shapes, each with the Ops that the model's actions may have.
const (
	Opaque           Shape = iota // any; only Step is known
	Register                      // Read, Write, CAS, CASFailed
	Queue                         // Insert, Remove, RemoveEmpty, Read: first in, first out
	Stack                         // Insert, Remove, RemoveEmpty, Read: last in, first out
	PriorityQueue                 // Insert, Remove, RemoveEmpty, Read: least first
	Set                           // Insert, Remove, RemoveEmpty (absent), Contains, ReadAll
	Log                           // Append, ReadAll: a list that only grows
	Bag                           // Insert, Remove, RemoveEmpty: any value
	Counter                       // Read, and Other, which adds the integer A; states are Summed
	Transactions                  // Other, of a Transactor: several registers at once
	Revisions                     // Other, of model etcd
	MaxPriorityQueue              // as PriorityQueue, but greatest first
	// Bank has states that are a [Ledger]. Other moves the integer C from account
	// A to account B, either of which is nil for money that enters or leaves.
	// Read shows the balances in the map A. ReadAll also shows that all other
	// accounts have the usual balance. A read whose B is not nil is impossible.
	Bank
)

// Op is what an action does, in the terms of its model's shape.
type Op uint8

const (
	// Skip marks an operation that does not affect the check, such as a failed
	// one.
	Skip Op = iota
	// Read returns A. In a container it is a peek: A is the next value to remove.
	Read
	// Write sets the register to A.
	Write
	// CAS sets the register from A to B. When Known is false and the register
	// is not A, it changes nothing.
	CAS
	// CASFailed saw that the register was not A.
	CASFailed
	// Insert adds A to a container. For sets, B is a boolean if the operation
	// reported whether the set changed, and otherwise nil.
	Insert
	// Remove removes A from a container. If Known is false, it removes
	// whichever value is next, or nothing. For sets, A is the argument, and B
	// is as for Insert.
	Remove
	// RemoveEmpty found the container empty.
	RemoveEmpty
	// Contains tests whether a set has A. B is the boolean result.
	Contains
	// ReadAll returned A, the whole set or list.
	ReadAll
	// Append adds A at the end of a list.
	Append
	// Other is an operation that only Step understands. Its meaning is in A, B
	// and Code.
	Other
)

// Action is an operation as a model interprets it. Actions that are equal under
// == have the same effect.
type Action struct {
	Op Op
	// Code distinguishes a model's Other actions. For the remaining Ops it only
	// records the original function name, for Describe.
	Code uint8
	// Known is false if the outcome is unknown: Step then allows any output.
	Known bool
	// ReadOnly is true if the action never changes the state, whatever the
	// state is.
	ReadOnly bool
	A, B, C  history.Value
	// Key is the object on which a Product acts; Nil in other models.
	Key history.Value
}

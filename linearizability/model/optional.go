package model

import "github.com/tenet-go/tenet/linearizability/history"

// Describer is a Model that can describe its actions briefly.
type Describer interface {
	// Describe returns a short form such as "write 3", "read -> 3" or
	// "dequeue -> empty".
	Describe(a Action) string
}

// Describe returns m's short form of a. If m is not a Describer, it makes one
// from the parts of a.
func Describe(m Model, a Action) string {
	if d, ok := m.(Describer); ok {
		return d.Describe(a)
	}
	return "operation " + a.A.String() + " " + a.B.String() + " " + a.C.String()
}

// Keyed is a Model that specifies one key of a store. Operations of different
// Key belong to different objects: a history must be split by Operation.Key
// before it is checked.
type Keyed interface {
	// Keyed reports whether histories must be split by Operation.Key.
	Keyed() bool
}

// Starter is a Model whose keys may have different initial values.
type Starter interface {
	// OfKey returns the model of the object with the given key, which is an
	// Operation.Key.
	OfKey(key history.Value) Model
}

// OfKey returns the model of the object with the given key: m itself, unless it
// is a Starter.
func OfKey(m Model, key history.Value) Model {
	if s, ok := m.(Starter); ok {
		return s.OfKey(key)
	}
	return m
}

// Partitioner is a Model of an object that is a product of independent objects,
// such as the elements of a set or the registers of a multi-register. If
// PartitionKey is ok for all actions of a problem, then the problem is
// linearizable if and only if each of its parts is, because linearizability is
// local (Herlihy & Wing 1990, theorem 1).
type Partitioner interface {
	// PartitionKey returns the part to which an action belongs; ok is false
	// if the action concerns more than one part.
	PartitionKey(a Action) (key history.Value, ok bool)
	// Part returns the model of the part. It may be the model itself.
	Part(key history.Value) Model
	// PartAction translates an action with a PartitionKey to the model of
	// its part.
	PartAction(a Action) Action
}

// ValueRemover is a Model whose histories may be made smaller by leaving out
// whole values.
//
// Let actions be linked if they touch a common value. If Touches is ok for all
// actions of a problem, then leaving out all actions that touch any value of a
// linked group keeps a linearizable problem linearizable. So if the rest is not
// linearizable, neither is the whole. Actions that touch no value stay. Each
// model says in a comment why this holds.
type ValueRemover interface {
	// Touches returns the values that an action touches. ok is false if no
	// value may be removed as long as the action is kept; if such an action
	// is ReadOnly it may be left out first.
	Touches(a Action) (values []history.Value, ok bool)
}

// Transactor is a Model of several registers that one action can read and write
// at once.
type Transactor interface {
	// Accesses returns the registers that an action read, with their values
	// before it, and the registers that it wrote, with their values after it.
	// Both are empty if the action cannot happen in any state.
	Accesses(a Action) (reads, writes []history.Entry)
	// InitOf returns the initial value of a register.
	InitOf(register history.Value) history.Value
}

// Summed is a State that is an integer.
type Summed interface{ Sum() int64 }

// Ledger is a State of the shape [Bank].
type Ledger interface {
	// Balances returns the usual balance, and the accounts that have another.
	Balances() (others []history.Entry, usual int64)
}

// Inferrer is a Model that can find its initial state in a history whose
// recording began with an object already in use.
type Inferrer interface {
	// InferInit returns the model with the initial values that h shows, and a
	// sentence with the reason. If h shows none, or the options set an initial
	// value, it returns a model with the same initial state, and "".
	InferInit(h *history.History) (m Model, why string)
}

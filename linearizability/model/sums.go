package model

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Sums says how the additions of a counter report its value.
type Sums struct {
	// Before means that an addition returns the value before it, as fetch-and-add
	// does. Otherwise it returns the value after it, as Redis's INCR does.
	Before bool
	// InferInit takes the initial value of each key from its first results,
	// unless the counter has Options.Init.
	InferInit bool
}

// WithSums returns the built-in counter m, changed to check each integer that an
// addition returns. It returns any other model unchanged. Checks call it when a
// history has such results.
func WithSums(m Model, s Sums) Model {
	if c, ok := m.(counter); ok {
		return &sumCounter{plain: c, sums: s}
	}
	return m
}

// sumCounter is neither of the shape Counter nor an Accumulator, since additions
// with results do not commute.
type sumCounter struct {
	plain counter
	sums  Sums
	inits map[history.Value]int64 // of keys with their own initial value; never changed
}

func (m *sumCounter) Name() string { return m.plain.Name() }

func (m *sumCounter) Init() State { return m.plain.Init() }

func (m *sumCounter) Shape() Shape { return Opaque }

// OfKey returns the model of a key, with its initial value.
func (m *sumCounter) OfKey(key history.Value) Model {
	if init, known := m.inits[key]; known {
		return &sumCounter{plain: counter{init: init, hasInit: true}, sums: m.sums}
	}
	return WithSums(m.plain.OfKey(key), m.sums)
}

// Decode puts the value before an addition in B, and its result in C.
func (m *sumCounter) Decode(op *history.Operation) (Action, error) {
	a, err := m.plain.Decode(op)
	sum, isInt := op.Output.Int()
	if err != nil || op.Status != history.OK || !isInt {
		return a, err
	}
	if a.Op != Other { // a read, or an addition of 0
		return Action{Op: Read, Known: true, ReadOnly: true, A: op.Output}, nil
	}
	if n, _ := a.A.Int(); !m.sums.Before {
		sum -= n
	}
	a.B, a.C = history.Int(sum), op.Output
	return a, nil
}

func (m *sumCounter) Describe(a Action) string {
	if a.C.IsNil() {
		return m.plain.Describe(a)
	}
	return m.plain.Describe(a) + " -> " + a.C.String()
}

// InferInit infers the initial value from a first read, as for any counter, and
// with Sums.InferInit also from the first additions.
func (m *sumCounter) InferInit(h *history.History) (Model, string) {
	plain, why := m.plain.InferInit(h)
	inferred := &sumCounter{plain.(counter), m.sums, m.inits}
	if !m.sums.InferInit || m.plain.hasInit {
		return inferred, why
	}
	inferred.inits = m.firstValues(h)
	for i := range h.Operations {
		if init := inferred.inits[h.Operations[i].Key]; init != 0 {
			return inferred, fmt.Sprintf("initial values, such as %d, follow from the results of the first additions", init)
		}
	}
	return inferred, why
}

// firstValues returns the value that the first addition to each key found. Of
// concurrent increments, the first has found the least.
func (m *sumCounter) firstValues(h *history.History) map[history.Value]int64 {
	values, firstReturn := map[history.Value]int64{}, map[history.Value]int64{}
	for i := range h.Operations {
		op := &h.Operations[i]
		end, some := firstReturn[op.Key]
		if op.Status != history.OK || some && end < op.Call {
			continue
		}
		a, _ := m.Decode(op) // the check reports errors
		if a.Op != Other {   // a read does not end the first additions
			continue
		}
		if !some || op.Return < end {
			firstReturn[op.Key] = op.Return
		}
		n, _ := a.A.Int()
		found, hasResult := a.B.Int()
		if other, seen := values[op.Key]; hasResult && (!seen || (found < other) == (n > 0)) {
			values[op.Key] = found
		}
	}
	return values
}

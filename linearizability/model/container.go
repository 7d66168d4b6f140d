package model

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/spelling"
)

// container is the common part of queue, stack and priority-queue: operations
// that insert a value, and operations that remove or peek at a value, which the
// container chooses.
type container struct {
	name    string
	shape   Shape
	verbs   verbs
	expects string
	insert  string // what Describe calls insertions and removals
	remove  string
	empty   State
}

// peek returns the value that a removal would return, and leaves it inside.
const peek = "peek"

// peeked is the Code of a RemoveEmpty that is a peek. On an empty container, a
// peek and a removal are the same.
const peeked = 1

func (m *container) Name() string { return m.name }

func (m *container) Init() State { return m.empty }

func (m *container) Shape() Shape { return m.shape }

func (m *container) Decode(op *history.Operation) (Action, error) {
	verb, err := m.verbs.find(op.F, m.expects)
	if err != nil || op.Status == history.Fail {
		return Action{}, err
	}
	known := op.Status == history.OK
	switch {
	case verb == Insert:
		if isEmpty(op.Input) {
			return Action{}, fmt.Errorf("%s of %s: expected a value that cannot be mistaken for the result of an empty %s", op.F, op.Input, m.name)
		}
		if hasOrder := m.shape == PriorityQueue || m.shape == MaxPriorityQueue; hasOrder && spelling.IsFraction(op.Input) {
			return Action{}, fmt.Errorf(`%s of the text %s, in which "10.5" comes before "9.5": expected a number, in one spelling, and in JSON if there are several files`,
				op.F, op.Input)
		}
		return Action{Op: Insert, Known: known, A: op.Input}, nil
	case verb == Read && !known:
		return Action{}, nil
	case verb == Read && isEmpty(op.Output):
		return Action{Op: RemoveEmpty, Code: peeked, Known: true, ReadOnly: true}, nil
	case verb == Read:
		return Action{Op: Read, Known: true, ReadOnly: true, A: op.Output}, nil
	case !known:
		return Action{Op: Remove}, nil
	case isEmpty(op.Output):
		return Action{Op: RemoveEmpty, Known: true, ReadOnly: true}, nil
	}
	return Action{Op: Remove, Known: true, A: op.Output}, nil
}

// isEmpty reports whether v is what systems return when a container is empty:
// nil or the word empty.
func isEmpty(v history.Value) bool {
	s, _ := v.Text()
	return v.IsNil() || s == "empty" && v.Kind() != history.KindBigInt
}

func (m *container) Describe(a Action) string {
	switch {
	case a.Op == Insert:
		return m.insert + " " + a.A.String()
	case a.Op == Read:
		return peek + " -> " + a.A.String()
	case a.Op == RemoveEmpty && a.Code == peeked:
		return peek + " -> empty"
	case a.Op == RemoveEmpty:
		return m.remove + " -> empty"
	case a.Op == Remove && a.Known:
		return m.remove + " -> " + a.A.String()
	case a.Op == Remove:
		return m.remove + " -> ?"
	}
	return "nothing"
}

// Touches returns the value that is inserted, removed or peeked at.
//
// Leaving out values is sound for this reason: take an order that explains the
// whole history, and leave out all actions on a set of values. By induction, at
// each moment the container holds the same values as before except those of the
// set, in the same order. So a removal of another value, or a peek at it, still
// finds it at the front, on top, or least. A removal that found nothing still
// finds nothing. A removal of unknown outcome that took one of the values in the
// set may be left out.
func (m *container) Touches(a Action) ([]history.Value, bool) {
	if a.Op == Insert || a.Op == Read || a.Op == Remove && a.Known {
		return []history.Value{a.A}, true
	}
	return nil, true
}

// collect reads the output of a read of a whole container; nil means an empty one.
func collect(op *history.Operation) ([]history.Value, error) {
	switch op.Output.Kind() {
	case history.KindNil:
		return nil, nil
	case history.KindList, history.KindSet:
		return op.Output.Elems(), nil
	}
	return nil, fmt.Errorf("%s returns a collection, got %s", op.F, clip(op.Output))
}

var errNilElement = errors.New("expected a value to add, got nil")

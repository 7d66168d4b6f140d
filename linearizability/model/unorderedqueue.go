package model

import (
	"encoding/binary"

	"github.com/tenet-go/tenet/linearizability/history"
)

// unorderedQueue is a queue that returns its elements in any order: a multiset.
type unorderedQueue struct{ container }

func newUnorderedQueue(Options) Model {
	return &unorderedQueue{container{
		name: "unordered-queue", shape: Bag, expects: "enqueue or dequeue",
		insert: "enqueue", remove: "dequeue", empty: &bagState{}, verbs: unorderedQueueFunctions.verbs(),
	}}
}

// Decode does the same as for other containers, except that an empty result
// changes the state: see bagState.
func (m *unorderedQueue) Decode(op *history.Operation) (Action, error) {
	a, err := m.container.Decode(op)
	if a.Op == RemoveEmpty {
		a.ReadOnly = false
	}
	return a, err
}

// PartitionKey returns the value that is inserted or removed. Operations on
// different values are independent, unless a removal found the queue empty. If
// there is no such removal, removals of unknown outcome can be ignored.
func (m *unorderedQueue) PartitionKey(a Action) (history.Value, bool) {
	return a.A, a.Op == Insert || a.Op == Remove
}

// Part returns the model itself.
func (m *unorderedQueue) Part(history.Value) Model { return m }

// PartAction returns the action itself.
func (m *unorderedQueue) PartAction(a Action) Action { return a }

// bagState is a multiset of values. A removal of unknown outcome may have taken
// any of them. This matters only to a removal that finds the queue empty: all
// remaining values must have been taken by removals of unknown outcome. The
// state counts these removals instead of choosing their values. This is exact,
// since each of them may also take effect at any later moment.
type bagState struct {
	counts      *treap[int]
	size, taken int // taken is the number of removals of unknown outcome, at most size
}

func (s *bagState) Step(a Action) (State, bool) {
	switch a.Op {
	case Insert:
		n, _ := s.counts.get(a.A)
		return &bagState{s.counts.with(a.A, n+1), s.size + 1, s.taken}, true
	case Remove:
		if !a.Known {
			return &bagState{s.counts, s.size, min(s.taken+1, s.size)}, true
		}
		n, _ := s.counts.get(a.A)
		switch {
		case n == 0 || s.size == s.taken:
			return s, false
		case n == 1:
			return &bagState{s.counts.without(a.A), s.size - 1, s.taken}, true
		}
		return &bagState{s.counts.with(a.A, n-1), s.size - 1, s.taken}, true
	case RemoveEmpty:
		return &bagState{}, s.size == s.taken
	}
	return s, false
}

func (s *bagState) AppendKey(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(s.taken))
	return (&heapState{counts: s.counts, size: s.size}).AppendKey(b)
}

func (s *bagState) String() string {
	text := (&heapState{counts: s.counts, size: s.size}).String()
	if s.taken > 0 {
		text += " without " + history.Int(int64(s.taken)).String()
	}
	return text
}

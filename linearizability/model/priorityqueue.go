package model

import (
	"encoding/binary"

	"github.com/tenet-go/tenet/linearizability/history"
)

func newPriorityQueue(Options) Model {
	return &container{
		name: "priority-queue", shape: PriorityQueue, expects: "insert, delete-min or peek",
		insert: "insert", remove: "delete-min", empty: &heapState{},
		verbs: priorityQueueFunctions.verbs(),
	}
}

func newMaxPriorityQueue(Options) Model {
	return &container{
		name: "max-priority-queue", shape: MaxPriorityQueue, expects: "insert, delete-max or peek",
		insert: "insert", remove: "delete-max", empty: &heapState{greatestFirst: true},
		verbs: maxPriorityQueueFunctions.verbs(),
	}
}

// heapState is a multiset of values, in the order of history.Compare. The treap
// holds the number of copies of each value.
type heapState struct {
	counts        *treap[int]
	size          int
	greatestFirst bool
}

// next returns the node of the value that is removed next, or nil.
func (s *heapState) next() *treap[int] {
	if s.greatestFirst {
		return s.counts.greatest()
	}
	return s.counts.least()
}

func (s *heapState) Step(a Action) (State, bool) {
	switch a.Op {
	case Insert:
		n, _ := s.counts.get(a.A)
		return &heapState{s.counts.with(a.A, n+1), s.size + 1, s.greatestFirst}, true
	case Remove:
		next := s.next()
		if next == nil {
			return s, !a.Known
		}
		if a.Known && next.key != a.A {
			return s, false
		}
		if next.value > 1 {
			return &heapState{s.counts.with(next.key, next.value-1), s.size - 1, s.greatestFirst}, true
		}
		return &heapState{s.counts.without(next.key), s.size - 1, s.greatestFirst}, true
	case Read:
		return s, s.size > 0 && s.next().key == a.A
	case RemoveEmpty:
		return s, s.size == 0
	}
	return s, false
}

func (s *heapState) AppendKey(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(s.size))
	s.counts.each(func(v history.Value, n int) {
		b = binary.AppendUvarint(v.AppendBinary(b), uint64(n))
	})
	return b
}

// String lists the values, least first.
func (s *heapState) String() string {
	values := make([]history.Value, 0, s.size)
	s.counts.each(func(v history.Value, n int) {
		for range n {
			values = append(values, v)
		}
	})
	return history.List(values...).String()
}

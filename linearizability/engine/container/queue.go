package container

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Queue returns the engine named "queue", which decides queues, first in first
// out, whose values differ, in linear time.
//
// # Theory
//
// Cut the history where operations found the queue empty, as the package
// comment shows. Values must then be inserted in one order and removed in the
// same order, each insert before its remove. Write a < b if the insert of a
// returned before that of b was called, or if the remove of a returned before
// that of b was called. The history is linearizable if and only if < has no
// cycle.
//
// This is necessary, since the common order extends <. It is sufficient: take
// an order that extends <, and give the i-th insert and remove the slots
//
//	e(i) = max(first slot of insert i, e(i-1)),  d(i) = max(first slot of remove i, e(i), d(i-1)).
//
// e(i) is the first slot of the insert of some j at or before i; it lies in the
// span of insert i, since otherwise i < j. The same holds for d(i): it is the
// first slot of the remove or of the insert of some j, and the first slot of an
// insert is no later than that of its remove.
//
// A shortest cycle has two values. Two neighboring inequalities in it do not
// both come from inserts, or both from removes, since these relations are
// transitive. So a longer cycle contains a < b from inserts, b < c from
// removes, and c < d from inserts. If a < d from inserts, the cycle can be
// shortened. Otherwise the insert of d was called before that of a returned, so
// the insert of c returned before that of b was called, and c < b < c. This is
// the pattern of Henzinger, Sezgin and Vafeiadis: b was inserted after a, and
// removed before it.
//
// With peeks, a < b also holds if a peek at a returned before the remove of b,
// or a peek at b, was called. The peeks at value i then fit between d(i-1) and
// d(i).
//
// The engine is undecided if there are other operations than inserting,
// removing and peeking, if a value is inserted twice, if the queue is not empty
// at first, or if its context ends. It also gives up if many ways to assign the
// removes of unknown outcome have failed.
func Queue() engine.Engine { return queueEngine{} }

type queueEngine struct{}

func (queueEngine) Name() string { return "queue" }

func (queueEngine) Solve(ctx context.Context, p *engine.Problem) engine.Result {
	return decide(ctx, p, "queue", model.Queue, solveQueue, demandsOfQueue)
}

func solveQueue(ctx context.Context, in *instance) (order []int32, bad *violation) {
	cuts, bad := in.cuts()
	if bad != nil {
		return nil, bad
	}
	raw := in.values
	if len(cuts) > 0 {
		in.values = append([]value(nil), raw...)
		in.clamp(cuts)
		defer func() { in.values = raw }()
	}
	served := in.serve(ctx)
	switch {
	case ctx.Err() != nil:
		return nil, nil
	case len(served) < len(in.values) && in.peeks != nil:
		return nil, in.cycle(served)
	case len(served) < len(in.values):
		in.values = raw // cuts make no cycles where there were none
		return nil, in.reordered()
	}
	return in.merge(served, cuts), nil
}

// serve orders the values. If there is a cycle it returns fewer values than
// there are.
func (in *instance) serve(ctx context.Context) (served []int32) {
	n := len(in.values)
	sweeps := [2]sweep{
		newSweep(in, func(v *value) span { return v.ins }),
		newSweep(in, in.atFront),
	}
	served = make([]int32, 0, n)
	taken := make([]bool, n)
	reached := make([]int8, n) // how many sweeps have found that no other value has to come before it
	var ready []int32
	for len(served) < n {
		if len(served)&0xffff == 0 && ctx.Err() != nil {
			return nil
		}
		for s := range sweeps {
			for _, k := range sweeps[s].advance(taken) {
				if reached[k]++; reached[k] == 2 {
					ready = append(ready, k)
				}
			}
		}
		if len(ready) == 0 {
			return served
		}
		k := ready[len(ready)-1]
		ready = ready[:len(ready)-1]
		taken[k] = true
		served = append(served, k)
	}
	return served
}

// sweep goes through the values in one of the two interval orders.
type sweep struct {
	in         *instance
	of         func(*value) span
	byLo, byHi []int32
	// early is the last value that reversedFirst has returned.
	early int32
}

// atFront returns the latest call and the earliest return of the operations that
// find a value at the front. With peeks, the return may be before the call.
func (in *instance) atFront(v *value) span {
	front := v.rem
	for _, peek := range in.peeks[v.insert] {
		front.hi = min(front.hi, in.spanOf(peek).hi)
	}
	return front
}

func newSweep(in *instance, of func(*value) span) sweep {
	return sweep{
		in: in, of: of, early: none,
		byLo: in.sorted(func(v *value) int32 { return of(v).lo }),
		byHi: in.sorted(func(v *value) int32 { return of(v).hi }),
	}
}

// advance returns the values that can come before all values not taken, except
// those that it returned earlier.
func (s *sweep) advance(taken []bool) (found []int32) {
	for len(s.byHi) > 0 && taken[s.byHi[0]] {
		s.byHi = s.byHi[1:]
	}
	limit := int32(math.MaxInt32)
	if len(s.byHi) > 0 {
		limit = s.of(&s.in.values[s.byHi[0]]).hi
	}
	k := 0
	for k < len(s.byLo) && s.of(&s.in.values[s.byLo[k]]).lo <= limit {
		k++
	}
	found, s.byLo = s.byLo[:k], s.byLo[k:]
	if s.in.peeks == nil {
		return found
	}
	found = slices.DeleteFunc(slices.Clone(found), func(k int32) bool { return taken[k] }) // by reversedFirst
	return append(found, s.reversedFirst(taken)...)
}

// reversedFirst returns the value with the least hi, if only its own span keeps it
// from coming next. A value need not come before itself.
func (s *sweep) reversedFirst(taken []bool) []int32 {
	for len(s.byHi) > 1 && taken[s.byHi[1]] {
		s.byHi[1] = s.byHi[0]
		s.byHi = s.byHi[1:]
	}
	if len(s.byHi) == 0 || s.byHi[0] == s.early {
		return nil
	}
	first := s.of(&s.in.values[s.byHi[0]])
	if first.lo <= first.hi || len(s.byHi) > 1 && s.of(&s.in.values[s.byHi[1]]).hi < first.lo {
		return nil
	}
	s.early = s.byHi[0]
	return []int32{s.early}
}

// cycle returns values that serve could not order. Each value that is left must come
// after the one that is first inserted, or after one of the two that are first at the
// front. So these three have a cycle.
func (in *instance) cycle(served []int32) *violation {
	taken := make([]bool, len(in.values))
	for _, k := range served {
		taken[k] = true
	}
	left := func(slot func(*value) int32) []int32 {
		return slices.DeleteFunc(in.sorted(slot), func(k int32) bool { return taken[k] })
	}
	byInsert := left(func(v *value) int32 { return v.ins.hi })
	byFront := left(func(v *value) int32 { return in.atFront(v).hi })
	return &violation{values: []value{in.values[byInsert[0]], in.values[byFront[0]], in.values[byFront[1]]}}
}

// sorted returns the values sorted by a slot.
func (in *instance) sorted(slot func(*value) int32) []int32 {
	first := make([]int32, in.end+2)
	for k := range in.values {
		first[slot(&in.values[k])+1]++
	}
	for s := 1; s < len(first); s++ {
		first[s] += first[s-1]
	}
	list := make([]int32, len(in.values))
	for k := range in.values {
		s := slot(&in.values[k])
		list[first[s]] = int32(k)
		first[s]++
	}
	return list
}

// merge orders inserts, removes and cuts by the slots of the package comment.
// At a cut the queue is emptied first; otherwise it does not matter what comes
// first in a slot.
func (in *instance) merge(served []int32, cuts []cut) []int32 {
	order := make([]int32, 0, 2*len(served)+len(cuts))
	var inserted, removed int
	var lastInsert, lastRemove int32
	for removed < len(served) || len(cuts) > 0 {
		insert, remove, empty := int32(math.MaxInt32), int32(math.MaxInt32), int32(math.MaxInt32)
		if inserted < len(served) {
			insert = max(lastInsert, in.values[served[inserted]].ins.lo)
		}
		if removed < inserted {
			remove = max(lastRemove, in.values[served[removed]].rem.lo)
		}
		if len(cuts) > 0 {
			empty = cuts[0].slot
		}
		switch {
		case removed < inserted && remove <= insert: // and no later than the next cut, by clamp
			order = append(order, in.removeOf(served[removed]))
			lastRemove = remove
			removed++
		case empty <= insert:
			order = append(order, cuts[0].op)
			cuts = cuts[1:]
		default:
			order = append(order, in.values[served[inserted]].insert)
			lastInsert = insert
			lastRemove = max(lastRemove, insert)
			inserted++
		}
	}
	return order
}

// removeOf returns the number that stands for the remove of value k in an
// order: the operation, or the complement of the value's insert if no known
// operation removed it.
func (in *instance) removeOf(k int32) int32 {
	v := &in.values[k]
	if v.remove == none {
		return ^v.insert
	}
	return v.remove
}

// reordered finds two values that were inserted in one order and removed in the
// other.
func (in *instance) reordered() *violation {
	byCall := in.sorted(func(v *value) int32 { return v.ins.lo })
	byReturn := in.sorted(func(v *value) int32 { return v.ins.hi })
	last := int32(none) // of those inserted before b, the one whose remove was called last
	for _, b := range byCall {
		for len(byReturn) > 0 && in.values[byReturn[0]].ins.hi < in.values[b].ins.lo {
			if last == none || in.values[byReturn[0]].rem.lo > in.values[last].rem.lo {
				last = byReturn[0]
			}
			byReturn = byReturn[1:]
		}
		if last != none && in.values[b].rem.hi < in.values[last].rem.lo {
			return in.reorderedPair(&in.values[last], &in.values[b])
		}
	}
	return nil
}

func (in *instance) reorderedPair(a, b *value) *violation {
	p := in.p
	tail := fmt.Sprintf("although %v was not removed before", p.Action(a.insert).A)
	if a.remove != none {
		tail = fmt.Sprintf("and that before %s was called", p.Describe(a.remove))
	}
	return &violation{
		pattern: reorderedValues,
		reason: fmt.Sprintf("%s returned before %s was called, but %s returned, %s.",
			p.Describe(a.insert), p.Describe(b.insert), p.Describe(b.remove), tail),
		values: []value{*a, *b},
	}
}

package container

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// PriorityQueue returns the engine named "priority-queue", which decides
// priority queues that serve the least value first, by history.Compare, and
// whose values differ. Apart from sorting the values it takes almost linear
// time. It also decides those that serve the greatest value first: for them,
// "smaller" and "greater" change places in this file.
//
// # Theory
//
// The greatest value is removed when no other value is inside. So for the other
// values, its remove is like an operation that found the container empty, and
// its insert does not matter. The history is linearizable if and only if the
// history of the other values is, where the remove of the greatest value counts
// as an operation that found the container empty. The greatest value can be
// inserted as early as possible.
//
// By the cut lemma (see the package comment) such an operation needs a slot of
// its span that is in no inner range of the other, smaller values. Any such
// slot is good, and it cuts the history of the smaller values in two. Now treat
// first the operations that found the queue empty, and then the values one
// after the other, from the greatest to the least. Each value lies between two
// cuts: after the last one that is no later than its insert's span, and before
// the next one. If a cut limits the remove's span, the slot of the cut itself
// is free and in the span. Therefore the cuts never decide whether there is a
// slot, and:
//
// The history is linearizable if and only if the span of the remove of each
// value has a slot that is in no inner range of a smaller value, and that of
// each operation that found the queue empty has one that is in no inner range
// at all.
//
// This can be tested from the least value to the greatest, adding the inner
// ranges one by one; the next free slot is kept in a forest, as in union-find,
// since free slots only become fewer. An order is then made from the greatest
// to the least, as above.
//
// A peek needs a free slot as a remove does, and likewise cuts the history of
// the smaller values.
//
// The engine is undecided in the same cases as that of Queue, and if two
// different values compare as equal.
func PriorityQueue() engine.Engine { return priorityQueueEngine{} }

type priorityQueueEngine struct{}

func (priorityQueueEngine) Name() string { return "priority-queue" }

func (priorityQueueEngine) Solve(ctx context.Context, p *engine.Problem) engine.Result {
	if why := ties(p); why != "" {
		return engine.Result{Why: why}
	}
	shape := model.PriorityQueue
	if servesGreatest(p) {
		shape = model.MaxPriorityQueue
	}
	return decide(ctx, p, "priority queue", shape, solvePriority, demandsOfPriorityQueue)
}

func servesGreatest(p *engine.Problem) bool { return p.Model.Shape() == model.MaxPriorityQueue }

// ties says which two different inserted values compare as equal, if there are
// any.
func ties(p *engine.Problem) (why string) {
	var inserted []history.Value
	for class := range p.Classes {
		a := &p.Classes[class]
		if _, isInt := a.A.Int(); a.Op == model.Insert && !isInt {
			inserted = append(inserted, a.A)
		}
	}
	slices.SortFunc(inserted, history.Compare)
	for k := 1; k < len(inserted); k++ {
		if a, b := inserted[k-1], inserted[k]; a != b && history.Compare(a, b) == 0 {
			return fmt.Sprintf("%v and %v have the same priority", a, b)
		}
	}
	return ""
}

func solvePriority(ctx context.Context, in *instance) (order []int32, bad *violation) {
	least := in.leastFirst()
	free := make([]int32, len(in.values)) // a free slot for each remove
	peekSlots := map[int32][]int32{}      // and for each peek at a value
	next := newNextFree(in.end + 1)
	for rank, k := range least {
		if rank&0xffff == 0 && ctx.Err() != nil {
			return nil, nil
		}
		v := &in.values[k]
		if free[k] = next.from(v.rem.lo); free[k] > v.rem.hi {
			return nil, in.overtaken(least[:rank], k)
		}
		for _, peek := range in.peeks[v.insert] {
			where := in.spanOf(peek)
			where = span{max(where.lo, v.ins.lo), min(where.hi, v.rem.hi)}
			slot := next.from(where.lo)
			if slot > where.hi {
				return nil, in.hidden(least[:rank], k, where)
			}
			peekSlots[k] = append(peekSlots[k], slot)
		}
		next.take(v.inner())
	}
	var cuts []cut
	for _, op := range in.empties {
		where := in.spanOf(op)
		slot := next.from(where.lo)
		if slot > where.hi {
			return nil, in.neverEmpty(op)
		}
		cuts = append(cuts, cut{op, slot})
	}
	slices.Reverse(least)
	l := newLine(in, cuts)
	for _, k := range least {
		l.place(k, free[k], peekSlots[k])
	}
	return l.order(), nil
}

// leastFirst returns the values from the least to the greatest.
func (in *instance) leastFirst() []int32 {
	type keyed struct {
		key int64
		k   int32
	}
	list := make([]keyed, len(in.values))
	ints := true
	for k := range in.values {
		key, ok := in.p.Action(in.values[k].insert).A.Int()
		ints = ints && ok
		list[k] = keyed{key, int32(k)}
	}
	byValue := func(a, b keyed) int { return cmp.Compare(a.key, b.key) }
	if !ints {
		byValue = func(a, b keyed) int {
			return history.Compare(in.p.Action(in.values[a.k].insert).A, in.p.Action(in.values[b.k].insert).A)
		}
	}
	slices.SortFunc(list, byValue)
	if servesGreatest(in.p) {
		slices.Reverse(list)
	}
	sorted := make([]int32, len(list))
	for rank := range list {
		sorted[rank] = list[rank].k
	}
	return sorted
}

// nextFree finds free slots: next[s] is s if s is free, and otherwise a later
// slot, with no free slot between s and it.
type nextFree struct{ next []int32 }

func newNextFree(slots int32) *nextFree {
	f := &nextFree{make([]int32, slots+1)}
	for s := range f.next {
		f.next[s] = int32(s)
	}
	return f
}

// from returns the first free slot from s on.
func (f *nextFree) from(s int32) int32 {
	for f.next[s] != s {
		f.next[s] = f.next[f.next[s]]
		s = f.next[s]
	}
	return s
}

// take marks the slots of where as not free.
func (f *nextFree) take(where span) {
	for s := f.from(min(where.lo, where.hi+1)); s <= where.hi; s = f.from(s) {
		f.next[s] = s + 1
	}
}

func (in *instance) overtaken(smaller []int32, k int32) *violation {
	v := in.values[k]
	use := make([]bool, len(in.values))
	for _, s := range smaller {
		use[s] = true
	}
	chain := in.chain(v.rem, func(k int) bool { return use[k] })
	pattern, comparative := smallerInside, "smaller"
	if servesGreatest(in.p) {
		pattern, comparative = greaterInside, "greater"
	}
	return &violation{
		pattern: pattern,
		reason: fmt.Sprintf("%s took out %v, but all that time something %s was inside: %s.",
			in.p.Describe(v.remove), in.p.Action(v.insert).A, comparative, in.listValues(chain)),
		values: append(chain, v),
	}
}

// hidden returns value k, and smaller values that are inside in all slots of where.
func (in *instance) hidden(smaller []int32, k int32, where span) *violation {
	use := make([]bool, len(in.values))
	for _, s := range smaller {
		use[s] = true
	}
	return &violation{values: append(in.chain(where, func(k int) bool { return use[k] }), in.values[k])}
}

// line is the order in which values are removed. It is built from the greatest
// value to the least. The removes in a slot are a linked list of places: places
// 0 to len(values)-1 are values, and the places after that are the operations
// that found the queue empty. The last places are the peeks.
type line struct {
	in          *instance
	cuts        []cut
	slots       *slotSet // those with removes
	first, last []int32  // the list of each slot, or none
	next        []int32
	insertAt    []int32 // the slot of the insert of each value
	peeked      []int32 // the value of each peek
}

func newLine(in *instance, cuts []cut) *line {
	slots, places := int(in.end)+1, len(in.values)+len(cuts)
	l := &line{
		in: in, cuts: cuts, slots: newSlotSet(slots),
		first: make([]int32, slots), last: make([]int32, slots),
		next: make([]int32, places), insertAt: make([]int32, len(in.values)),
	}
	for s := range slots {
		l.first[s], l.last[s] = none, none
	}
	for k := range cuts {
		l.push(cuts[k].slot, int32(len(in.values)+k), false)
	}
	return l
}

// push puts a place at the front or at the back of a slot's list.
func (l *line) push(slot, place int32, front bool) {
	switch l.next[place] = none; {
	case l.first[slot] == none:
		l.first[slot], l.last[slot] = place, place
		l.slots.add(slot)
	case front:
		l.next[place], l.first[slot] = l.first[slot], place
	default:
		l.next[l.last[slot]], l.last[slot] = place, place
	}
}

// place puts value k in the line. Its remove must lie between two of the
// removes that are already there: the last one that is not after the last slot
// of its insert, and the next one. The remove gets the slot free, or the
// nearest slot within these limits. So do the peeks at it.
func (l *line) place(k, free int32, peekSlots []int32) {
	v := &l.in.values[k]
	from, to := l.slots.atOrBefore(v.ins.hi), l.slots.after(v.ins.hi)
	slot := max(free, from)
	if to != none {
		slot = min(slot, to)
	}
	// In each slot, the peeks come before the remove.
	if slot != to {
		l.placePeeks(k, peekSlots, from, to)
	}
	l.push(slot, k, slot == to)
	if slot == to {
		l.placePeeks(k, peekSlots, from, to)
	}
	l.insertAt[k] = max(v.ins.lo, from)
}

// placePeeks keeps places for the peeks at value k, between the slots from and to.
func (l *line) placePeeks(k int32, slots []int32, from, to int32) {
	for _, slot := range slots {
		if slot = max(slot, from); to != none {
			slot = min(slot, to)
		}
		place := int32(len(l.next))
		l.next = append(l.next, none)
		l.peeked = append(l.peeked, k)
		l.push(slot, place, slot == to)
	}
}

// order lists the operations by slots, except for the peeks. An insert
// whose remove or first peek is in the same slot comes just before it, and other
// inserts come last.
func (l *line) order() []int32 {
	in := l.in
	inserts := make([]int32, len(l.first)) // a list for each slot
	nextInsert := make([]int32, len(in.values))
	for s := range inserts {
		inserts[s] = none
	}
	for k := range in.values {
		s := l.insertAt[k]
		nextInsert[k], inserts[s] = inserts[s], int32(k)
	}
	removed := make([]bool, len(in.values))
	inserted := make([]bool, len(in.values)) // for a peek
	order := make([]int32, 0, 2*len(in.values)+len(l.cuts))
	for s := range l.first {
		for place := l.first[s]; place != none; place = l.next[place] {
			if peek := int(place) - len(in.values) - len(l.cuts); peek >= 0 {
				if k := l.peeked[peek]; int(l.insertAt[k]) == s && !inserted[k] {
					order = append(order, in.values[k].insert)
					inserted[k] = true
				}
				continue
			}
			if int(place) >= len(in.values) {
				order = append(order, l.cuts[int(place)-len(in.values)].op)
				continue
			}
			if int(l.insertAt[place]) == s && !inserted[place] {
				order = append(order, in.values[place].insert)
			}
			order = append(order, in.removeOf(place))
			removed[place] = true
		}
		for k := inserts[s]; k != none; k = nextInsert[k] {
			if !removed[k] && !inserted[k] {
				order = append(order, in.values[k].insert)
			}
		}
	}
	return order
}

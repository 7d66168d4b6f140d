package container

import (
	"cmp"
	"context"
	"slices"
)

// This file finds the slots by which orphans must be removed; see orphans.go.
//
// Each deadline is necessary, whatever happens to the other orphans: it follows from
// an instance in which they may all leave after the first remove of unknown outcome.

// demand says that some orphans must be removed in slot by, or earlier. They are those
// with a key of at least minKey whose insert cannot be after slot insertedBy.
type demand struct {
	minKey, insertedBy, by int32
	// cause returns the values and operations that make the demand.
	cause func() *violation
}

// demands are the demands of a kind of container, and the key of each value.
type demands struct {
	list []demand
	key  func(k int32) int32
}

// demander finds the demands of a relaxed instance that has an order. It leaves out
// those of operations that found the container empty.
type demander func(ctx context.Context, in *instance) demands

func noKey(int32) int32 { return 0 }

// demandsOfBag returns none, since any value may leave a bag first.
func demandsOfBag(context.Context, *instance) demands { return demands{key: noKey} }

// demandsOfQueue says that a value reaches the front only after those inserted before it.
func demandsOfQueue(_ context.Context, in *instance) demands {
	all := demands{key: noKey}
	for k := range in.values {
		v := &in.values[k]
		cause := func() *violation { return &violation{values: []value{*v}} }
		all.list = append(all.list, demand{insertedBy: v.ins.lo - 1, by: in.atFront(v).hi, cause: cause})
	}
	return all
}

// demandsOfPriorityQueue says that a remove or peek waits for the smaller values that
// are inside by its first free slot. The key of a value is the number of greater ones.
func demandsOfPriorityQueue(_ context.Context, in *instance) demands {
	keys := make([]int32, len(in.values))
	all := demands{key: func(k int32) int32 { return keys[k] }}
	next := newNextFree(in.end + 1)
	for rank, k := range in.leastFirst() {
		keys[k] = int32(len(in.values) - 1 - rank)
		v := &in.values[k]
		add := func(where span) {
			first := next.from(where.lo)
			cause := func() *violation {
				isSmaller := func(other int) bool { return keys[other] > keys[k] }
				return &violation{values: append(in.chain(span{where.lo, first - 1}, isSmaller), *v)}
			}
			all.list = append(all.list, demand{keys[k] + 1, first - 1, where.hi, cause})
		}
		add(v.rem)
		for _, peek := range in.peeks[v.insert] {
			where := in.spanOf(peek)
			add(span{max(where.lo, v.ins.lo), min(where.hi, v.rem.hi)})
		}
		next.take(v.inner())
	}
	return all
}

// demandsOfStack says that a value which is inserted during a segment lies above the
// segment's outermost value, whichever that is, and so leaves first. The key of a value
// is the first slot of its insert.
func demandsOfStack(ctx context.Context, in *instance) demands {
	all := demands{key: func(k int32) int32 { return in.values[k].ins.lo }}
	n := newNesting(in)
	n.nest(ctx, nil)
	segments, turnOf := n.segmentsByTurn()
	for turn, segment := range segments {
		// The values of earlier turns are outside the segment, or around it.
		isMember := func(k int) bool { return turnOf[k] >= int32(turn) }
		var by int32
		n.stabbing.find(segment.lo-1, func(k int32) bool {
			if v := &in.values[k]; isMember(int(k)) && v.rem.has(segment.hi+1) {
				by = max(by, v.rem.hi)
			}
			return false // to see all values that may be outermost
		})
		cause := func() *violation { return &violation{values: in.chain(segment, isMember)} }
		all.list = append(all.list, demand{segment.lo, segment.hi, by, cause})
	}
	for k := range in.values {
		v := &in.values[k]
		for _, peek := range in.peeks[v.insert] {
			where := in.spanOf(peek)
			cause := func() *violation { return &violation{values: []value{*v}} }
			all.list = append(all.list, demand{v.ins.hi + 1, where.lo - 1, where.hi, cause})
		}
	}
	return all
}

// segmentsByTurn returns the slots of the segments in the order in which nest has
// taken their outermost values, and the turn of each value, or none.
func (n *nesting) segmentsByTurn() (segments []span, turnOf []int32) {
	turnOf = slices.Repeat([]int32{none}, len(n.in.values))
	var open []int32 // turns
	for _, at := range n.placed {
		k, isInsert := n.in.valueOf(at.op)
		if isInsert {
			turnOf[k] = int32(len(segments))
			open = append(open, turnOf[k])
			segments = append(segments, span{lo: at.slot + 1})
			continue
		}
		last := len(open) - 1
		segments[open[last]].hi = at.slot - 1
		open = open[:last]
	}
	return segments, turnOf
}

// valueOf returns the value that an operation inserts, if it is an insert.
func (in *instance) valueOf(op int32) (k int, isInsert bool) {
	return slices.BinarySearchFunc(in.values, op, func(v value, op int32) int { return cmp.Compare(v.insert, op) })
}

// demandsOfEmpties says that an operation which found nothing waits for all values that
// are inside by its first free slot.
func demandsOfEmpties(in *instance) []demand {
	cuts, _ := in.cuts() // the instance has an order
	var list []demand
	for _, c := range cuts {
		where := in.spanOf(c.op)
		cause := func() *violation {
			return &violation{values: in.chain(span{where.lo, c.slot - 1}, func(int) bool { return true }), ops: []int32{c.op}}
		}
		list = append(list, demand{insertedBy: c.slot - 1, by: where.hi, cause: cause})
	}
	return list
}

// earliest returns the demand with the earliest slot for each of some values, or nil.
// The values are in the order of the last slots of their inserts.
func (d demands) earliest(in *instance, values []int32) []*demand {
	// Go through the values by their keys, and add the demands that have begun to
	// apply to a Fenwick tree. A demand covers a prefix of the values.
	slices.SortFunc(d.list, func(a, b demand) int { return cmp.Compare(a.minKey, b.minKey) })
	places := make([]int, len(values))
	for place := range places {
		places[place] = place
	}
	slices.SortFunc(places, func(a, b int) int { return cmp.Compare(d.key(values[a]), d.key(values[b])) })
	tree := make([]*demand, len(values)+1)
	found := make([]*demand, len(values))
	waiting := d.list
	for _, place := range places {
		for ; len(waiting) > 0 && waiting[0].minKey <= d.key(values[place]); waiting = waiting[1:] {
			covered, _ := slices.BinarySearchFunc(values, waiting[0].insertedBy+1, func(k, slot int32) int {
				return cmp.Compare(in.values[k].ins.hi, slot)
			})
			for node := covered; node > 0; node -= node & -node {
				tree[node] = earlier(tree[node], &waiting[0])
			}
		}
		for node := place + 1; node < len(tree); node += node & -node {
			found[place] = earlier(found[place], tree[node])
		}
	}
	return found
}

func earlier(a, b *demand) *demand {
	if a == nil || b != nil && b.by < a.by {
		return b
	}
	return a
}

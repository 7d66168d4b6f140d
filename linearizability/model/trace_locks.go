package model

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file says which operations on a lock may be left out.
//
// Call some operations of one owner covered if, at every moment, the releases that
// were called give back no more than the acquisitions that have returned took. In any
// order, covered operations together hold nothing or more. Let both the marked and the
// other operations of an owner be covered. Without the others, the owner then holds no
// more than before, so every acquisition stays possible. The marked releases stay
// possible too, since marked acquisitions cover them.

// Trace marks the acquisitions that belong to marked releases, and the reverse.
func (mutex) Trace(ops []Timed, keep []bool) bool {
	byOwner := map[history.Value][]permitEvent{}
	for i, op := range ops {
		byOwner[op.Action.A] = append(byOwner[op.Action.A], permitEventOf(i, op, 1))
	}
	for _, events := range byOwner {
		traceOwner(events, keep)
	}
	return true
}

// Trace is that of a mutex, with one owner of all permits.
func (semaphore) Trace(ops []Timed, keep []bool) bool {
	events := make([]permitEvent, len(ops))
	for i, op := range ops {
		permits, _ := op.Action.A.Int()
		events[i] = permitEventOf(i, op, permits)
	}
	traceOwner(events, keep)
	return true
}

// permitEvent is the moment from which an operation has certainly taken permits, or
// may have given them back.
type permitEvent struct {
	op      int
	time    int64
	permits int64 // negative for a release
}

func permitEventOf(i int, op Timed, permits int64) permitEvent {
	switch {
	case op.Action.Code == codeRelease:
		return permitEvent{i, op.Call, -permits}
	case op.Optional: // it covers nothing
		return permitEvent{i, history.Never, 0}
	}
	return permitEvent{i, op.Return, permits}
}

// traceOwner marks operations of one owner until the marked and the others are both
// covered, or all are marked.
func traceOwner(events []permitEvent, keep []bool) {
	// Operations that share a clock reading are concurrent, so releases come first.
	slices.SortFunc(events, func(a, b permitEvent) int {
		return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.permits, b.permits))
	})
	if areBothCovered(events, keep) {
		return
	}
	markPartners(events, keep)
	if areBothCovered(events, keep) {
		return
	}
	for _, e := range events {
		keep[e.op] = true
	}
}

func areBothCovered(events []permitEvent, keep []bool) bool {
	var marked, others int64
	for _, e := range events {
		if keep[e.op] {
			marked += e.permits
		} else {
			others += e.permits
		}
		if marked < 0 || others < 0 {
			return false
		}
	}
	return true
}

// markPartners lets each release give back the permits that were taken last. It marks
// the operations that are linked in this way to a marked one, and the acquisitions
// that are never released: they often cause the violation.
func markPartners(events []permitEvent, keep []bool) {
	partners := map[int][]int{}
	var held []permitEvent
	for _, e := range events {
		if e.permits > 0 {
			held = append(held, e)
		}
		for owed := -e.permits; owed > 0 && len(held) > 0; {
			last := &held[len(held)-1]
			partners[e.op] = append(partners[e.op], last.op)
			partners[last.op] = append(partners[last.op], e.op)
			given := min(owed, last.permits)
			owed -= given
			if last.permits -= given; last.permits == 0 {
				held = held[:len(held)-1]
			}
		}
	}
	for _, e := range held {
		keep[e.op] = true
	}
	var work []int
	for _, e := range events {
		if keep[e.op] {
			work = append(work, e.op)
		}
	}
	for k := 0; k < len(work); k++ {
		for _, partner := range partners[work[k]] {
			if !keep[partner] {
				keep[partner] = true
				work = append(work, partner)
			}
		}
	}
}

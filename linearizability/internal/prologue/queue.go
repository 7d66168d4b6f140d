package prologue

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file is about a FIFO queue in which an earlier run has left values that the
// history inserts too. A removal may then return the old copy, while the new one stays.

// during returns c with another time.
func (c call) during(start, end int64) call {
	return call{&history.Operation{Call: start, Return: end}, c.action}
}

// inTurn takes the removals of one value in the order of their returns. It gives the
// nth of them the time in which the nth copy has left, whichever removal took it.
func inTurn(removals []call) []call {
	byCall := slices.SortedFunc(slices.Values(removals), func(a, b call) int { return cmp.Compare(a.Call, b.Call) })
	turns := make([]call, len(removals))
	for n, c := range removals {
		turns[n] = c.during(byCall[n].Call, c.Return)
	}
	return turns
}

// callsOf returns the calls of one kind whose outcome is known.
func (o *object) callsOf(kind model.Op) []call {
	return slices.DeleteFunc(slices.Clone(o.calls), func(c call) bool { return c.action.Op != kind || !c.action.Known })
}

// longerContents returns what the queue may have held, with more than the elements old.
func (o *object) longerContents(old []call) [][]call {
	empties := o.callsOf(model.RemoveEmpty)
	if len(empties) == 0 {
		return o.everythingSeen()
	}
	first := slices.MinFunc(empties, func(a, b call) int { return cmp.Compare(a.Return, b.Return) })
	return o.goneBefore(first, old)
}

// everythingSeen is for a queue that was never empty. It may have held every element
// that the history has seen, so these contents explain it if any does.
func (o *object) everythingSeen() [][]call {
	removals, peeks := o.callsOf(model.Remove), o.callsOf(model.Read)
	if len(peeks) == 0 {
		// Any order of the removals will do, so the check need not search for one.
		for n, c := range removals {
			removals[n] = c.during(int64(n), int64(n))
		}
	}
	var all [][]call
	if len(removals) > 0 {
		all = append(all, removals)
	}
	// A peek after the last removal sees one more element.
	var lastCall, lastReturn int64
	for _, c := range removals {
		lastCall = max(lastCall, c.Call)
		lastReturn = max(lastReturn, c.Return)
	}
	tried := map[history.Value]bool{}
	for _, c := range peeks {
		if c.Return >= lastCall && !tried[c.action.A] && len(all) <= limit {
			tried[c.action.A] = true
			all = append(all, append(slices.Clip(removals), c.during(lastReturn+1, lastReturn+1)))
		}
	}
	return all
}

// goneBefore returns old with more and more of the next elements that were removed.
// An element counts only if its new copies too may have left before empty returned.
func (o *object) goneBefore(empty call, old []call) [][]call {
	spare := map[history.Value]int{} // removals that no new copy needs
	unknown := 0                     // removals that may have taken any value
	for _, c := range o.calls {
		switch {
		case c.Call > empty.Return:
		case c.action.Op == model.Insert && c.Return < empty.Call:
			spare[c.action.A]--
		case c.removes():
			spare[c.action.A]++
		case c.action.Op == model.Remove:
			unknown++
		}
	}
	isOld := map[history.Value]int{}
	for _, c := range old {
		isOld[c.action.A]++
		spare[c.action.A]--
	}
	var all [][]call
	end := empty.Return // old elements have left by then
	for _, c := range o.callsOf(model.Remove) {
		switch v := c.action.A; {
		case c.Call > end || len(all) > limit:
			return all
		case isOld[v] > 0:
			isOld[v]--
			continue
		case spare[v] > 0:
			spare[v]--
		case unknown > 0:
			unknown--
		default: // c has taken a new element
			end = min(end, c.Return)
			continue
		}
		old = append(slices.Clip(old), c)
		all = append(all, old)
	}
	return all
}

package prologue

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// The fast engines of containers need each value to be inserted once, and the search is
// exponential. So an old copy gets another value than a new one, and so do the results
// of the calls that saw it. If several calls may have, each choice is a prologue.

// maxChoices limits those prologues. Further values stay as they are.
const maxChoices = 16

// choice says which calls saw the old elements.
type choice struct {
	// old has a call for each element. marked has the calls whose results change.
	old, marked []call
}

// withMarks returns prologues that insert what the calls old have seen.
func (o *object) withMarks(old []call, inserted map[history.Value]bool) []Prologue {
	repeats := slices.ContainsFunc(old, func(c call) bool { return inserted[c.action.A] })
	choices := []choice{{old: old}}
	if repeats && !o.AnyOrder && o.model.Shape() != model.PriorityQueue && o.model.Shape() != model.MaxPriorityQueue { // which compares values
		choices = o.choices(old, inserted)
	}
	var all []Prologue
	for _, c := range choices {
		p := o.insertions(c.old)
		p.Repeats = repeats
		p.mark(c.marked)
		all = append(all, p)
	}
	return all
}

// choices returns the ways in which the calls may have seen the old elements.
func (o *object) choices(old []call, inserted map[history.Value]bool) []choice {
	oldOf, callsOf := byValue(old), byValue(o.calls)
	isStack := o.model.Shape() == model.Stack
	isEverything := o.model.Shape() == model.Queue && len(old) >= len(o.callsOf(model.Remove)) && len(o.callsOf(model.RemoveEmpty)) == 0
	all := []choice{{old: old}}
	var certain []call
	for at, c := range old {
		v := c.action.A
		copies := oldOf[v]
		if !inserted[v] || c.Operation != copies[0].Operation {
			continue
		}
		observers := slices.DeleteFunc(slices.Clone(callsOf[v]), func(c call) bool { return c.action.Op == model.Insert })
		switch {
		case isEverything:
			certain = append(certain, observers...)
		case slices.ContainsFunc(observers, func(c call) bool { return !c.removes() }): // a peek may see either
		case !isStack && comeFirst(observers, len(copies)):
			certain = append(certain, observers[:len(copies)]...)
		case isStack && !overlapsOthers(copies, callsOf[v]): // each found no new copy
			certain = append(certain, copies...)
		case len(copies) == 1 && len(all)*len(observers) <= maxChoices:
			all = withEach(all, at, observers)
		}
	}
	for i := range all {
		all[i].marked = slices.Concat(all[i].marked, certain)
	}
	return all
}

// withEach returns each choice with each removal as the one that saw an old element.
func withEach(choices []choice, element int, removals []call) []choice {
	var all []choice
	for _, c := range choices {
		for _, removal := range removals {
			old := slices.Clone(c.old)
			old[element] = removal
			all = append(all, choice{old: old, marked: append(slices.Clip(c.marked), removal)})
		}
	}
	return all
}

// mark gives another value to the elements that some calls have seen.
func (p *Prologue) mark(calls []call) {
	p.seesOld = map[history.Operation]bool{}
	isMarked := map[history.Value]bool{}
	for _, c := range calls {
		p.seesOld[*c.Operation] = true
		isMarked[c.action.A] = true
	}
	for i, op := range p.ops {
		if isMarked[op.Input] {
			p.ops[i].Input = asOld(op.Input)
		}
	}
}

func byValue(calls []call) map[history.Value][]call {
	groups := map[history.Value][]call{}
	for _, c := range calls {
		groups[c.action.A] = append(groups[c.action.A], c)
	}
	return groups
}

// comeFirst reports whether the first n removals of a value may be taken for the first
// to take effect. They may, unless another returns earlier than one of them.
func comeFirst(removals []call, n int) bool {
	if n > len(removals) {
		return false
	}
	last := slices.MaxFunc(removals[:n], func(a, b call) int { return cmp.Compare(a.Return, b.Return) })
	return !slices.ContainsFunc(removals[n:], func(c call) bool { return c.Return < last.Return })
}

// overlapsOthers reports whether one of some calls is concurrent with another of all.
func overlapsOthers(some, all []call) bool {
	return slices.ContainsFunc(some, func(c call) bool {
		return slices.ContainsFunc(all, func(other call) bool {
			return other.Operation != c.Operation && other.Call <= c.Return && c.Call <= other.Return
		})
	})
}

// markResults changes the results that mark has chosen.
func (p Prologue) markResults(ops []history.Operation) {
	if len(p.seesOld) == 0 {
		return
	}
	for i, op := range ops {
		if p.seesOld[op] {
			ops[i].Output = asOld(op.Output)
		}
	}
}

func asOld(v history.Value) history.Value { return history.Tagged("old", v) }

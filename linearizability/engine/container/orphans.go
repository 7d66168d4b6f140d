package container

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// This file decides which remove of unknown outcome has taken which value.
//
// An orphan is a value that was inserted, and that no known operation removed. In a
// linearization it either stays inside, or has a remove of unknown outcome to itself.
// Such a remove may happen at any time after its call, so an earlier one is at least
// as good as a later one. Once each orphan has its remove, or none, a solver decides.
//
// The search gives the removes, in the order of their calls, to the orphans in the
// order of their deadlines (deadlines.go). If that gives one a remove which is called
// after its deadline, then so does every other assignment. Otherwise the solver
// usually finds an order. If it returns a violation instead, some orphan of that
// violation needs an earlier remove, and the search tries each.

// orphan is a value that no known operation removed.
type orphan struct {
	value int32
	// demand gives its deadline, and is nil if it has none.
	demand *demand
	// choices is the number of removes, from the first, that may take it. If that
	// is more than there are, it may also stay inside.
	choices int
	// turn is the position of its remove, or the number of removes if it stays.
	turn int
	// isBlamed is true if the removes did not suffice for some orphans with this one.
	isBlamed bool
}

// assignment is the search for the removes of the orphans.
type assignment struct {
	relaxed *instance
	// in has the spans that follow from the current turns.
	in      *instance
	solve   solver
	orphans []*orphan
	// byInsert finds an orphan by the operation that inserted it.
	byInsert map[int32]*orphan
	// tries is the number of times that the solver may still run.
	tries int
	// conflicts has the violations that the solver has returned.
	conflicts violation
}

// newAssignment takes a relaxed instance that has an order.
func newAssignment(ctx context.Context, relaxed *instance, solve solver, find demander) *assignment {
	in := *relaxed
	in.values = slices.Clone(relaxed.values)
	a := &assignment{relaxed: relaxed, in: &in, solve: solve, byInsert: map[int32]*orphan{}}
	var values []int32
	for k := range in.values {
		if in.values[k].remove == none {
			values = append(values, int32(k))
		}
	}
	slices.SortFunc(values, func(a, b int32) int { return cmp.Compare(in.values[a].ins.hi, in.values[b].ins.hi) })
	all := find(ctx, relaxed)
	all.list = append(all.list, demandsOfEmpties(relaxed)...)
	// Being removed after all operations is the same as staying.
	all.list = slices.DeleteFunc(all.list, func(d demand) bool { return d.by >= in.end })
	for place, d := range all.earliest(relaxed, values) {
		o := &orphan{value: values[place], demand: d, choices: len(in.pending) + 1}
		if d != nil {
			o.choices, _ = slices.BinarySearchFunc(in.pending, d.by+1, func(op, slot int32) int { return cmp.Compare(in.p.Call[op], slot) })
		}
		a.orphans = append(a.orphans, o)
		a.byInsert[in.values[o.value].insert] = o
	}
	const baseTries = 200
	a.tries = baseTries + len(in.pending)
	return a
}

// search returns an order if some assignment has one. It is undecided if its tries
// or ctx have run out.
func (a *assignment) search(ctx context.Context) ([]int32, engine.Outcome) {
	if !a.takeTurns() {
		return nil, engine.Invalid
	}
	if a.tries--; a.tries < 0 {
		return nil, engine.Undecided
	}
	order, bad := a.solve(ctx, a.in)
	switch {
	case ctx.Err() != nil:
		return nil, engine.Undecided
	case bad == nil:
		return a.withRemoves(order), engine.Valid
	}
	a.conflicts.add(bad)
	// The search below changes the turns, so copy them first.
	turns := map[*orphan]int{}
	var suspects []*orphan
	for _, v := range bad.values {
		if o := a.byInsert[v.insert]; o != nil && a.isDelayed(o) {
			suspects = append(suspects, o)
			turns[o] = o.turn
		}
	}
	for _, o := range suspects {
		before := o.choices
		o.choices = turns[o]
		if order, outcome := a.search(ctx); outcome != engine.Invalid {
			return order, outcome
		}
		o.choices = before
	}
	return nil, engine.Invalid
}

// isDelayed reports whether an earlier remove would let an orphan leave earlier.
func (a *assignment) isDelayed(o *orphan) bool {
	return a.in.values[o.value].rem.lo > a.relaxed.values[o.value].rem.lo
}

// takeTurns gives each orphan a remove, the most urgent first. It returns false if
// the removes do not suffice.
func (a *assignment) takeTurns() bool {
	in := a.in
	deadline := func(o *orphan) int32 {
		if o.demand == nil {
			return in.end
		}
		return o.demand.by
	}
	slices.SortFunc(a.orphans, func(o, p *orphan) int {
		return cmp.Or(cmp.Compare(o.choices, p.choices), cmp.Compare(deadline(o), deadline(p)),
			cmp.Compare(in.values[o.value].ins.hi, in.values[p.value].ins.hi), cmp.Compare(o.value, p.value))
	})
	for place, o := range a.orphans {
		o.turn = min(place, len(in.pending))
		if o.turn >= o.choices {
			for _, rival := range a.orphans[:place+1] {
				rival.isBlamed = true
			}
			return false
		}
		release := in.end
		if o.turn < len(in.pending) {
			release = in.p.Call[in.pending[o.turn]]
		}
		in.values[o.value].rem.lo = max(release, a.relaxed.values[o.value].rem.lo)
	}
	return true
}

// withRemoves puts the remove of each orphan into an order, or drops it if the
// orphan stays.
func (a *assignment) withRemoves(order []int32) []int32 {
	for place, op := range order {
		if op >= 0 {
			continue
		}
		if turn := a.byInsert[^op].turn; turn < len(a.in.pending) {
			order[place] = a.in.pending[turn]
		}
	}
	return known(order)
}

// violation returns all that a search has used to show that no assignment has an order.
func (a *assignment) violation() *violation {
	v := &violation{pattern: lostValues}
	v.add(&a.conflicts)
	var lost []*orphan
	causes := map[*demand]bool{}
	for _, o := range a.orphans {
		if !o.isBlamed {
			continue
		}
		lost = append(lost, o)
		v.values = append(v.values, a.in.values[o.value])
		if o.demand != nil && !causes[o.demand] {
			causes[o.demand] = true
			v.add(o.demand.cause())
		}
	}
	v.reason = a.reason(lost)
	return v
}

// reason says that the removes of unknown outcome do not suffice for some orphans.
func (a *assignment) reason(lost []*orphan) string {
	p := a.in.p
	isByDeadlines := len(a.conflicts.values) == 0
	if !isByDeadlines {
		return "Some values were inserted but never returned, and the removes of unknown outcome are too few, or too late, to have taken them."
	}
	// The orphans are in the order of their deadlines, and the last has found no remove.
	last := lost[len(lost)-1]
	const named = 4
	var names []string
	if len(lost) > named {
		names = append(names, "…")
	}
	for _, o := range lost[max(0, len(lost)-named):] {
		names = append(names, engine.Shorten(p.Action(a.in.values[o.value].insert).A.String()))
	}
	waiting := int32(slices.Index(p.Return, last.demand.by+1))
	return fmt.Sprintf("By the end of %s, %s that no call returned must have left (%s), but only %s of unknown outcome had been called.",
		p.Describe(waiting), display.Plural(len(lost), "value"), strings.Join(names, ", "), display.Plural(last.choices, "remove"))
}

package container

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/model"
)

// solver orders the operations of an instance, or returns a violation if there
// is no order. If no known operation removed a value, the complement of its
// insert stands for its remove in the order. If ctx ends, the results have no
// meaning.
type solver func(ctx context.Context, in *instance) (order []int32, bad *violation)

// decide solves p.
//
// A remove of unknown outcome may have removed any value that no known
// operation removed, or none. If there is an order without such removes, the
// history is linearizable. Otherwise there are two cases.
//
// In the first case, every value whose insert returned has a known remove. Then
// removes of unknown outcome can only have removed values whose inserts have
// unknown outcomes too. Without both, the problem is the one that has no order,
// so the history is not linearizable.
//
// In the second case, there are values whose insert returned, but which have no
// known remove. In any linearization, each of them either stays inside, and can
// then be removed after all operations, or is removed by a remove of unknown
// outcome, after the call of the first such remove. So if there is no order
// although all these values can be removed at any time after that call, the
// history is not linearizable. If there is an order, the search of orphans.go
// decides which remove has taken which value.
func decide(ctx context.Context, p *engine.Problem, name string, shape model.Shape, solve solver, find demander) engine.Result {
	if why := applies(p, name, shape); why != "" {
		return engine.Result{Why: why}
	}
	if _, empty := p.Model.Init().Step(model.Action{Op: model.RemoveEmpty, Known: true, ReadOnly: true}); !empty {
		return engine.Result{Why: "it is not empty at first"}
	}
	// Peeks change nothing, so a violation without them is one with them. The
	// engines have sentences only for such violations.
	r := decideLoaded(ctx, p, load, solve, find)
	hasPeeks := slices.ContainsFunc(p.Classes, func(a model.Action) bool { return a.Op == model.Read })
	if r.Outcome == engine.Invalid || !hasPeeks {
		return r
	}
	return withPeeks(p, decideLoaded(ctx, p, loadWithPeeks, solve, find))
}

// decideLoaded solves the instance that load makes of p.
func decideLoaded(ctx context.Context, p *engine.Problem, load func(*engine.Problem) (*instance, *violation, string), solve solver, find demander) engine.Result {
	// Such an operation may have removed any value, so it cannot be left out
	// together with a value.
	unknownRemove := func(i int32) bool { return p.Action(i).Op == model.Remove && !p.Action(i).Known }
	in, bad, why := load(p)
	if why != "" {
		return engine.Result{Why: why}
	}
	if bad != nil {
		return invalid(p, bad, unknownRemove)
	}
	order, bad := solve(ctx, in)
	switch {
	case ctx.Err() != nil:
		return stopped(ctx)
	case bad == nil:
		return engine.Result{Outcome: engine.Valid, Order: known(order)}
	case len(in.pending) == 0 || !in.relax():
		return invalid(p, bad, unknownRemove)
	}
	_, bad = solve(ctx, in)
	switch {
	case ctx.Err() != nil:
		return stopped(ctx)
	case bad != nil:
		return invalid(p, bad, unknownRemove)
	}
	a := newAssignment(ctx, in, solve, find)
	order, outcome := a.search(ctx)
	switch {
	case ctx.Err() != nil:
		return stopped(ctx)
	case outcome == engine.Valid:
		return engine.Result{Outcome: engine.Valid, Order: order}
	case outcome == engine.Invalid:
		r := invalid(p, a.violation(), unknownRemove)
		// The proof counts the orphans, so it needs them all.
		const many = 16
		r.Witness.IsTight = len(r.Witness.Ops) > many
		return r
	}
	return engine.Result{Why: fmt.Sprintf("%d removes of unknown outcome may or may not explain the history", len(in.pending))}
}

// known drops the removes that no known operation did.
func known(order []int32) []int32 {
	kept := order[:0]
	for _, op := range order {
		if op >= 0 {
			kept = append(kept, op)
		}
	}
	return kept
}

// relax lets the values that no known operation removed be removed at any time
// after the call of the first remove of unknown outcome. It returns false if
// there are no such values.
func (in *instance) relax() bool {
	first := in.p.Call[in.pending[0]]
	found := false
	for k := range in.values {
		if v := &in.values[k]; v.remove == none {
			v.rem.lo = first
			in.narrow(v)
			v.tighten()
			found = true
		}
	}
	return found
}

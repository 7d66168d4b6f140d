package container

import (
	"cmp"
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Bag returns the engine named "unordered queue", which decides queues that
// return their values in any order, if the values differ, in time O(n log n).
//
// The only question is whether the operations that found nothing have free
// slots. The cut lemma of the package comment holds for bags too, and without
// such operations each value is inserted and removed as early as possible.
//
// The engine is undecided in the same cases as that of Queue.
func Bag() engine.Engine { return bagEngine{} }

type bagEngine struct{}

func (bagEngine) Name() string { return "unordered queue" }

func (bagEngine) Solve(ctx context.Context, p *engine.Problem) engine.Result {
	return decide(ctx, p, "unordered queue", model.Bag, solveBag, demandsOfBag)
}

// What happens in a slot, in this order: values that were inserted in an
// earlier slot are removed, operations find nothing, values are inserted, and
// some of these removed.
const (
	removesOlder int8 = iota
	findsNothing
	inserts
	removesNewer
)

func solveBag(_ context.Context, in *instance) (order []int32, bad *violation) {
	cuts, bad := in.cuts()
	if bad != nil {
		return nil, bad
	}
	if len(cuts) > 0 {
		raw := in.values
		in.values = slices.Clone(raw)
		in.clamp(cuts)
		defer func() { in.values = raw }()
	}
	type event struct {
		slot  int32
		phase int8
		op    int32
	}
	events := make([]event, 0, 2*len(in.values)+len(cuts))
	for _, c := range cuts {
		events = append(events, event{c.slot, findsNothing, c.op})
	}
	for k := range in.values {
		v := &in.values[k]
		slot := v.rem.lo
		phase := removesNewer
		if v.ins.hi < slot {
			phase = removesOlder
		}
		events = append(events, event{v.ins.lo, inserts, v.insert}, event{slot, phase, in.removeOf(int32(k))})
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Or(cmp.Compare(a.slot, b.slot), cmp.Compare(a.phase, b.phase)) })
	order = make([]int32, len(events))
	for i, e := range events {
		order[i] = e.op
	}
	return order, nil
}

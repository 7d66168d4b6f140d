package container

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has what the engines share for peeks that found a value.
//
// A peek lies between the insert and the remove of its value, so it tightens their
// spans. The inner range then grows, and the cut lemma still holds. Each engine
// finds an order of the other operations that leaves room for the peeks, and
// placePeeks fills them in.

// loadWithPeeks is load for a problem with peeks.
func loadWithPeeks(p *engine.Problem) (in *instance, bad *violation, why string) {
	if in, bad, why = load(p); bad != nil || why != "" {
		return nil, bad, why
	}
	insertOf := map[history.Value]int32{}
	for i := range int32(p.Len()) {
		if a := p.Action(i); a.Op == model.Insert {
			insertOf[a.A] = i
		}
	}
	in.peeks = map[int32][]int32{}
	for i := range int32(p.Len()) {
		if p.Action(i).Op != model.Read || p.Pending(i) {
			continue
		}
		insert, wasInserted := insertOf[p.Action(i).A]
		if !wasInserted {
			return nil, &violation{ops: []int32{i}}, ""
		}
		in.peeks[insert] = append(in.peeks[insert], i)
	}
	in.addPeekedInserts()
	for k := range in.values {
		v := &in.values[k]
		if in.narrow(v); v.ins.hi < v.ins.lo || v.rem.hi < v.rem.lo {
			return nil, &violation{values: []value{*v}}, ""
		}
	}
	return in, nil, ""
}

// addPeekedInserts adds the inserts of unknown outcome that load has left out,
// although a peek shows that they took effect.
func (in *instance) addPeekedInserts() {
	loaded := map[int32]bool{}
	for k := range in.values {
		loaded[in.values[k].insert] = true
	}
	for insert := range in.peeks {
		if !loaded[insert] {
			in.values = append(in.values, value{insert: insert, remove: none, ins: in.spanOf(insert), rem: span{in.end, in.end}})
		}
	}
	slices.SortFunc(in.values, func(a, b value) int { return cmp.Compare(a.insert, b.insert) })
}

// narrow orders the peeks at a value after its insert, and before its remove.
func (in *instance) narrow(v *value) {
	for _, peek := range in.peeks[v.insert] {
		where := in.spanOf(peek)
		v.ins.hi = min(v.ins.hi, where.hi)
		v.rem.lo = max(v.rem.lo, where.lo)
	}
}

// withPeeks completes the result for an instance of loadWithPeeks.
func withPeeks(p *engine.Problem, r engine.Result) engine.Result {
	switch r.Outcome {
	case engine.Valid:
		order, ok := placePeeks(p, r.Order)
		if !ok {
			return engine.Result{Why: "removes of unknown outcome may or may not explain the peeks"}
		}
		r.Order = order
	case engine.Invalid:
		// The engine's sentence would blame an insert or a remove for what a peek did.
		r.Witness = &engine.Witness{Ops: andTheirPeeks(p, r.Witness.Ops), Cut: engine.Never, IsTight: r.Witness.IsTight}
	case engine.Undecided:
	}
	return r
}

// andTheirPeeks adds the peeks at the values that the operations insert.
func andTheirPeeks(p *engine.Problem, ops []int32) []int32 {
	inserted := map[history.Value]bool{}
	for _, i := range ops {
		if a := p.Action(i); a.Op == model.Insert {
			inserted[a.A] = true
		}
	}
	for i := range int32(p.Len()) {
		if a := p.Action(i); a.Op == model.Read && inserted[a.A] {
			ops = append(ops, i)
		}
	}
	slices.Sort(ops)
	return ops
}

// placePeeks puts each peek at the first place in an order at which real time and the
// model allow it. A peek changes nothing, so no later place can be better.
func placePeeks(p *engine.Problem, others []int32) (order []int32, ok bool) {
	var uncalled, open []int32 // the peeks that are not placed, in the order of their calls
	for i := range int32(p.Len()) {
		if p.Action(i).Op == model.Read && !p.Pending(i) {
			uncalled = append(uncalled, i)
		}
	}
	// due[k] is the least return from others[k] on. Only a peek that was called before
	// it, and before the return of each open peek, can come next.
	due := make([]int32, len(others)+1)
	due[len(others)] = engine.Never
	for k, op := range slices.Backward(others) {
		due[k] = min(due[k+1], p.Return[op])
	}
	state := p.Model.Init()
	for k := 0; ; k++ {
		limit := due[k]
		stillOpen := open[:0]
		try := func(peek int32) {
			if _, finds := state.Step(*p.Action(peek)); finds {
				order = append(order, peek)
				return
			}
			stillOpen = append(stillOpen, peek)
			limit = min(limit, p.Return[peek])
		}
		for _, peek := range open {
			try(peek)
		}
		for len(uncalled) > 0 && p.Call[uncalled[0]] < limit {
			try(uncalled[0])
			uncalled = uncalled[1:]
		}
		open = stillOpen
		if k == len(others) {
			return order, len(open) == 0
		}
		if state, ok = state.Step(*p.Action(others[k])); !ok || limit < p.Call[others[k]] {
			return nil, false
		}
		order = append(order, others[k])
	}
}

package model

import "github.com/tenet-go/tenet/linearizability/history"

type registerValue struct{ register, value history.Value }

// Trace marks the transactions that wrote the values that marked transactions
// read.
//
// The rest may be left out for this reason: take an order that explains the
// whole history. The value that a marked transaction read from a register was
// left by the last transaction before it that wrote the register, which is
// marked too, or is the initial value. So without the other transactions the
// register holds the same value when it is read.
func (m *multiRegister) Trace(ops []Timed, keep []bool) bool {
	t := newTrail[registerValue](ops, keep)
	for i := range ops {
		_, writes := m.Accesses(ops[i].Action)
		for _, w := range writes {
			t.leaves(i, registerValue{w.Key, w.Value})
		}
	}
	t.follow(func(i int) {
		reads, _ := m.Accesses(ops[i].Action)
		for _, r := range reads {
			t.want(registerValue{r.Key, r.Value}, always)
		}
	}, nil)
	return true
}

// Trace marks either all operations on a value or none, and all removals of
// unknown outcome.
//
// The rest may be left out because, as with the other containers, the
// operations on other values stay possible. A removal that found nothing
// changes nothing, and still finds nothing.
func (m *unorderedQueue) Trace(ops []Timed, keep []bool) bool {
	t := newTrail[history.Value](ops, keep)
	for i := range ops {
		switch a := &ops[i].Action; {
		case a.Op == Remove && !a.Known:
			keep[i] = true
		case a.Op == Insert || a.Op == Remove:
			t.leaves(i, a.A)
		}
	}
	t.follow(func(i int) {
		if a := &ops[i].Action; a.Op == Insert || a.Op == Remove && a.Known {
			t.want(a.A, always)
		}
	}, nil)
	return true
}

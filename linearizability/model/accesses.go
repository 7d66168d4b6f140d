package model

import (
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/initial"
)

// This file makes each model with an initial value an initial.Source.

// attempt returns op, or for a failed one a copy whose outcome is unknown.
func attempt(op *history.Operation) *history.Operation {
	if op.Status != history.Fail {
		return op
	}
	unknown := *op
	unknown.Status = history.Info
	return &unknown
}

// attempted returns the action of an attempt. For an operation that m does not
// understand it returns Skip, and the check reports the error.
func attempted(m Model, op *history.Operation) Action {
	a, err := m.Decode(attempt(op))
	if err != nil {
		return Action{}
	}
	return a
}

// appendAccesses appends the accesses of an action on a register, key or counter.
func appendAccesses(list []initial.Access, key history.Value, a Action) []initial.Access {
	add := func(kind initial.Kind, value history.Value) {
		list = append(list, initial.Access{Kind: kind, Key: key, Value: value})
	}
	switch {
	case a.Op == Read:
		list = append(list, initial.Access{Kind: initial.Finds, Key: key, Value: a.A, ByCAS: a.Code == codeSameCAS})
	case a.Op == Write:
		add(initial.Writes, a.A)
	case a.Op == CAS && a.Known:
		list = append(list, initial.Access{Kind: initial.Finds, Key: key, Value: a.A, ByCAS: true})
		add(initial.Writes, a.B)
	case a.Op == CAS:
		add(initial.Expects, a.A)
		add(initial.Writes, a.B)
	case a.Op == CASFailed:
		add(initial.Expects, a.A)
	case a.Op == Other:
		add(initial.Changes, a.A)
	}
	return list
}

func (m *register) AppendAccesses(list []initial.Access, op *history.Operation) []initial.Access {
	return appendAccesses(list, op.Key, attempted(m, op))
}

func (m *kv) AppendAccesses(list []initial.Access, op *history.Operation) []initial.Access {
	a := attempted(m, op)
	if !isConditional(a) {
		return appendAccesses(list, op.Key, a)
	}
	if a.Code == codeDeleteExisting { // it found some value
		list = append(list, initial.Access{Kind: initial.Expects, Key: op.Key, Value: m.missing})
	}
	return appendAccesses(list, op.Key, asRegister(a))
}

func (m counter) AppendAccesses(list []initial.Access, op *history.Operation) []initial.Access {
	a := attempted(m, op)
	if a.Op == Other {
		a.A = history.Nil // the amount is not a value of the counter
	}
	return appendAccesses(list, op.Key, a)
}

func (m *sumCounter) AppendAccesses(list []initial.Access, op *history.Operation) []initial.Access {
	return m.plain.AppendAccesses(list, op)
}

func (m *multiRegister) AppendAccesses(list []initial.Access, op *history.Operation) []initial.Access {
	accesses, err := decodeAccesses(attempt(op))
	if err != nil {
		return list
	}
	own := map[history.Value]bool{}
	for _, a := range accesses {
		switch {
		case a.write:
			own[a.register] = true
			list = append(list, initial.Access{Kind: initial.Writes, Key: a.register, Value: a.value})
		case op.Status == history.OK && !own[a.register] && !(m.skipsNil && a.value.IsNil()):
			list = append(list, initial.Access{Kind: initial.Finds, Key: a.register, Value: a.value})
		}
	}
	return list
}

package model

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// register is a cell that holds one value. It is the model of register and of
// cas-register.
type register struct {
	name    string
	init    history.Value
	hasInit bool
	inits   map[history.Value]history.Value // of keys with their own initial value; never changed
	readings
	verbs   verbs
	expects string
}

// readings says how to interpret results whose meaning differs between systems.
type readings struct {
	observe  bool // a failed cas saw another value
	skipsNil bool // a read of nil gives no information
}

func readingsOf(o Options) readings { return readings{o.ObserveFailedCAS, o.NilReadsUnknown} }

var (
	registerVerbs    = registerFunctions.verbs()
	casRegisterVerbs = casRegisterFunctions.verbs()
)

func newRegister(o Options) Model {
	return &register{
		name: "register", init: o.Init, hasInit: o.HasInit, readings: readingsOf(o),
		verbs: registerVerbs, expects: "read or write (cas-register has cas too)",
	}
}

func newCASRegister(o Options) Model {
	return &register{
		name: "cas-register", init: o.Init, hasInit: o.HasInit, readings: readingsOf(o),
		verbs: casRegisterVerbs, expects: "read, write or cas",
	}
}

func (m *register) Name() string { return m.name }

func (m *register) Init() State { return &registerState{m.init} }

// OfKey returns the model of a key, with its initial value.
func (m *register) OfKey(key history.Value) Model {
	if init, known := m.inits[key]; known {
		return m.WithInit(init)
	}
	return m
}

func (m *register) Shape() Shape { return Register }

func (m *register) Decode(op *history.Operation) (Action, error) {
	verb, err := m.verbs.find(op.F, m.expects)
	if err != nil {
		return Action{}, err
	}
	return decodeRegister(op, verb, m.readings)
}

// codeSameCAS marks a Read that was recorded as a cas from a value to itself.
const codeSameCAS = 1

func decodeRegister(op *history.Operation, verb Op, as readings) (Action, error) {
	known := op.Status == history.OK
	switch {
	case verb == CAS:
		return decodeCAS(op, as.observe)
	case verb == Read && as.skipsNil && op.Output.IsNil():
	case verb == Read && known:
		return Action{Op: Read, Known: true, ReadOnly: true, A: op.Output}, nil
	case verb == Write && op.Status != history.Fail:
		return Action{Op: Write, Known: known, A: op.Input}, nil
	}
	return Action{}, nil
}

// decodeCAS decodes a compare-and-set. If the old and the new value are the
// same, it is a read.
func decodeCAS(op *history.Operation, observe bool) (Action, error) {
	if op.Status == history.Fail && !observe {
		return Action{}, nil
	}
	from, to, err := pair(op.F, op.Input)
	if err != nil {
		return Action{}, err
	}
	switch op.Status {
	case history.Fail:
		return Action{Op: CASFailed, Known: true, ReadOnly: true, A: from}, nil
	case history.Info:
		if from == to {
			return Action{}, nil
		}
		return Action{Op: CAS, A: from, B: to}, nil
	}
	if done, isBool := op.Output.Bool(); isBool && !done {
		return Action{Op: CASFailed, Known: true, ReadOnly: true, A: from}, nil
	}
	if from == to {
		return Action{Op: Read, Code: codeSameCAS, Known: true, ReadOnly: true, A: from}, nil
	}
	return Action{Op: CAS, Known: true, A: from, B: to}, nil
}

func (m *register) Describe(a Action) string { return describeRegister(a) }

func describeRegister(a Action) string {
	switch a.Op {
	case Read:
		if a.Code == codeSameCAS {
			return fmt.Sprintf("cas %s -> %s", a.A, a.A)
		}
		return "read -> " + a.A.String()
	case Write:
		return "write " + a.A.String()
	case CAS:
		return fmt.Sprintf("cas %s -> %s", a.A, a.B)
	case CASFailed:
		return "failed cas of " + a.A.String()
	}
	return "nothing"
}

// Touches links the values of each compare-and-set.
//
// Removing linked groups of values, here called C, is sound for this reason:
// take an order that explains the whole history. A register gets a value
// outside C only by a write or a compare-and-set of that value. It changes from
// a value in C to a value outside C only by a write, since a compare-and-set
// would link the two values. All these actions stay. So without the actions
// that touch C, the register holds the same value as before at all moments at
// which it held a value outside C. The remaining actions that depend on the
// register's value happen at such moments. At other moments the register holds
// a stale value, which only a compare-and-set of unknown outcome could find.
// That one may be left out there. This is also true if the initial value is in
// C: it is then a stale value too.
//
// It is not true for a failed compare-and-set that saw another value than it
// expected: the stale value could be the expected one.
func (m *register) Touches(a Action) ([]history.Value, bool) { return touchesRegister(a) }

func touchesRegister(a Action) ([]history.Value, bool) {
	switch a.Op {
	case Read, Write:
		return []history.Value{a.A}, true
	case CAS:
		return []history.Value{a.A, a.B}, true
	}
	return nil, false
}

// registerState is the value that a register holds.
type registerState struct{ value history.Value }

func (s *registerState) Step(a Action) (State, bool) {
	switch a.Op {
	case Read:
		return s, s.value == a.A
	case Write:
		return &registerState{a.A}, true
	case CAS:
		if s.value == a.A {
			return &registerState{a.B}, true
		}
		return s, !a.Known
	case CASFailed:
		return s, s.value != a.A
	}
	return s, false
}

func (s *registerState) AppendKey(b []byte) []byte { return s.value.AppendBinary(b) }

func (s *registerState) String() string { return s.value.String() }

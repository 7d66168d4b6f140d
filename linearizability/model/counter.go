package model

import (
	"encoding/binary"
	"fmt"
	"strconv"

	"github.com/tenet-go/tenet/linearizability/history"
)

// counter is an integer that operations add to. It wraps around at 64 bits.
type counter struct {
	init    int64
	hasInit bool
	// inits has the keys with their own initial value, if any. It never changes, and
	// is a pointer so that counters can be compared.
	inits *map[history.Value]history.Value
}

const (
	counterAdd Op = iota + 1
	counterSub
	counterRead
)

var counterVerbs = counterFunctions.verbs()

func newCounter(o Options) Model {
	n, _ := o.Init.Int()
	return counter{init: n, hasInit: o.HasInit}
}

func (counter) Name() string { return "counter" }

func (m counter) Init() State { return &counterState{m.init} }

// OfKey returns the model of a key, with its initial value.
func (m counter) OfKey(key history.Value) Model {
	if m.inits == nil {
		return m
	}
	if init, known := (*m.inits)[key]; known {
		return m.WithInit(init)
	}
	return m
}

// Shape returns Counter.
func (counter) Shape() Shape { return Counter }

// After returns a counter whose initial value is the sum of some additions.
func (m counter) After(actions []Action) Model {
	for i := range actions {
		if n, _ := actions[i].A.Int(); actions[i].Op == Other {
			m.init += n
		}
	}
	m.hasInit = true
	return m
}

// Decode puts the number to add in A: the argument, or 1, negated for
// decrements. The result of an addition is ignored, since Jepsen repeats the
// argument there; [WithSums] checks it.
func (counter) Decode(op *history.Operation) (Action, error) {
	verb, err := counterVerbs.find(op.F, "add, inc, dec or read")
	if err != nil || op.Status == history.Fail {
		return Action{}, err
	}
	known := op.Status == history.OK
	if verb == counterRead {
		if !known {
			return Action{}, nil
		}
		if op.Output.Kind() != history.KindInt {
			return Action{}, fmt.Errorf("%s returns an integer, got %s", op.F, clip(op.Output))
		}
		return Action{Op: Read, Known: true, ReadOnly: true, A: op.Output}, nil
	}
	n, err := amount(op.F, op.Input, 1)
	if err != nil {
		return Action{}, err
	}
	if verb == counterSub {
		n = -n
	}
	if n == 0 {
		return Action{}, nil
	}
	return Action{Op: Other, Known: known, A: history.Int(n)}, nil
}

func (counter) Describe(a Action) string {
	switch a.Op {
	case Read:
		return "read -> " + a.A.String()
	case Other:
		return "add " + a.A.String()
	}
	return "nothing"
}

// counterState is the sum so far.
type counterState struct{ n int64 }

func (s *counterState) Step(a Action) (State, bool) {
	n, _ := a.A.Int()
	switch a.Op {
	case Read:
		return s, n == s.n
	case Other:
		if found, hasResult := a.B.Int(); hasResult && a.Known && found != s.n {
			return s, false
		}
		return &counterState{s.n + n}, true
	}
	return s, false
}

// Sum returns the sum so far.
func (s *counterState) Sum() int64 { return s.n }

func (s *counterState) AppendKey(b []byte) []byte { return binary.AppendVarint(b, s.n) }

func (s *counterState) String() string { return strconv.FormatInt(s.n, 10) }

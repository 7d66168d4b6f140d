package model

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
)

// kv is one key of a key-value store. A missing key reads as the initial value
// if that is nil or the empty string, and as nil otherwise.
type kv struct {
	init    history.Value
	hasInit bool
	inits   map[history.Value]history.Value // of keys with their own initial value; never changed
	key     history.Value                   // the key that this model specifies
	readings
	missing history.Value
}

const kvDelete = Remove

// Codes of kv's actions.
const (
	codeAppend = codeSameCAS + 1 + iota
	codeDelete
)

var kvVerbs = kvFunctions.verbs()

func newKV(o Options) Model {
	m := &kv{init: o.Init, hasInit: o.HasInit, readings: readingsOf(o)}
	if o.Init == history.String("") {
		m.missing = o.Init
	}
	return m
}

func (m *kv) Name() string { return "kv" }

func (m *kv) Init() State { return newKVState(m.initial()) }

func (m *kv) initial() history.Value {
	if v, known := m.inits[m.key]; known {
		return v
	}
	return m.init
}

// OfKey returns the model of a key, with its initial value.
func (m *kv) OfKey(key history.Value) Model {
	if m.inits == nil {
		return m
	}
	of := *m
	of.key = key
	return &of
}

// Shape returns Register. Histories with append also have actions that
// registers do not have.
func (m *kv) Shape() Shape { return Register }

// Keyed returns true: Operation.Key is the key.
func (m *kv) Keyed() bool { return true }

func (m *kv) Decode(op *history.Operation) (Action, error) {
	verb, err := kvVerbs.find(op.F, "get, put, append, cas or delete")
	if err != nil {
		if decode := conditionalVerbs[normalize(op.F)]; decode != nil {
			return decode(m, op)
		}
		return Action{}, err
	}
	if verb != Append && verb != kvDelete {
		return decodeRegister(op, verb, m.readings)
	}
	if op.Status == history.Fail {
		return Action{}, nil
	}
	known := op.Status == history.OK
	if verb == kvDelete {
		return Action{Op: Write, Code: codeDelete, Known: known, A: m.missing}, nil
	}
	if op.Input.Kind() != history.KindString {
		return Action{}, fmt.Errorf("%s takes a string, got %s", op.F, clip(op.Input))
	}
	return Action{Op: Other, Code: codeAppend, Known: known, A: op.Input}, nil
}

func (m *kv) Describe(a Action) string {
	if isConditional(a) {
		return describeConditional(a)
	}
	switch a.Code {
	case codeAppend:
		return "append " + a.A.String()
	case codeDelete:
		return "delete"
	}
	return describeRegister(a)
}

// Touches returns the same as for a register, for the same reason. If there is
// an append no value may be removed, since the result of an append depends on
// everything that the key held before.
//
// Nil and the empty text count as one value, because they do in Trace, which
// verifies what was left out.
func (m *kv) Touches(a Action) ([]history.Value, bool) {
	values, ok := touchesRegister(a)
	for i, v := range values {
		if v == emptyText {
			values[i] = history.Nil
		}
	}
	return values, ok
}

// kvState is the value of a key. A string is kept as text, so that appending to
// it needs no new Value.
type kvState struct {
	value   history.Value // if it is not a string
	text    string
	isText  bool
	version keyVersion
}

func newKVState(v history.Value) *kvState {
	if v.Kind() == history.KindString {
		text, _ := v.Text()
		return &kvState{text: text, isText: true}
	}
	return &kvState{value: v}
}

// write returns the state with another value and version.
func (s *kvState) write(v history.Value, version keyVersion) *kvState {
	next := newKVState(v)
	next.version = version
	return next
}

func (s *kvState) holds(v history.Value) bool {
	if !s.isText {
		return s.value == v
	}
	text, _ := v.Text()
	return text == s.text && v.Kind() == history.KindString
}

func (s *kvState) Step(a Action) (State, bool) {
	if isConditional(a) {
		return s.stepConditional(a)
	}
	met := s.holds(a.A)
	switch a.Op {
	case Read:
		return s, met
	case Write:
		if a.Code == codeDelete {
			return s.write(a.A, s.version.afterDelete()), true
		}
		return s.write(a.A, s.version.afterWrite(met)), true
	case CAS:
		if met {
			return s.write(a.B, s.version.afterWrite(false)), true
		}
		return s, !a.Known
	case CASFailed:
		return s, !met
	case Other:
		if !s.isText && !s.value.IsNil() {
			return s, !a.Known
		}
		more, _ := a.A.Text()
		return &kvState{text: s.text + more, isText: true, version: s.version.afterWrite(more == "")}, true
	}
	return s, false
}

func (s *kvState) AppendKey(b []byte) []byte {
	if !s.version.last.IsNil() {
		const versioned = 0xff // no value's encoding begins with this byte
		b = s.version.appendKey(append(b, versioned))
	}
	if !s.isText {
		return s.value.AppendBinary(b)
	}
	b = binary.AppendUvarint(append(b, byte(history.KindString)), uint64(len(s.text)))
	return append(b, s.text...)
}

func (s *kvState) String() string {
	if !s.isText {
		return s.value.String() + s.version.String()
	}
	return history.String(s.text).String() + s.version.String()
}

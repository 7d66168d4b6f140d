package model

import (
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

func (m *register) WithUnknownInits(keys map[history.Value]bool) Model {
	return &unknownInits{m, keys, unknownValue{}}
}

func (m *kv) WithUnknownInits(keys map[history.Value]bool) Model {
	return &unknownInits{m, keys, unknownValue{}}
}

func (m counter) WithUnknownInits(keys map[history.Value]bool) Model {
	return &unknownInits{m, keys, unknownSum{}}
}

func (m *sumCounter) WithUnknownInits(keys map[history.Value]bool) Model {
	return &unknownInits{m, keys, unknownSum{}}
}

func (m *bank) WithUnknownInits(keys map[history.Value]bool) Model {
	return &unknownInits{m, keys, unknownBalances{}}
}

// unknownInits is a model in which some keys may start with any value. It accepts
// every history that some initial values explain, and may accept a few more, so
// only its violations are verdicts.
type unknownInits struct {
	Model
	keys  map[history.Value]bool // never changed
	first State                  // of these keys
}

func (m *unknownInits) OfKey(key history.Value) Model {
	if m.keys[key] {
		return unknownInit{m}
	}
	return OfKey(m.Model, key)
}

func (m *unknownInits) Decode(op *history.Operation) (Action, error) {
	a, err := m.Model.Decode(op)
	if m.keys[op.Key] {
		a.ReadOnly = false // the first read fixes the value
	}
	return a, err
}

func (m *unknownInits) Describe(a Action) string { return Describe(m.Model, a) }

// unknownInit is the model of one key that may start with any value.
type unknownInit struct{ *unknownInits }

func (m unknownInit) Init() State { return m.first }

// Shape is Opaque, because the special engines need the initial value.
func (unknownInit) Shape() Shape { return Opaque }

// unknownKey encodes a state that is still unknown. No other encoding of a value,
// versioned or not, begins with these bytes, and no encoding of a counter is this long.
const unknownKey = "\xfe\xfe\xfe\xfe\xfe\xfe\xfe\xfe\xfe\xfe\xfe"

// unknownValue is a register or key whose initial value nothing has found or replaced.
type unknownValue struct {
	// appended is the end of the value. isText is true after any append, even of "".
	appended string
	isText   bool
}

func (s unknownValue) Step(a Action) (State, bool) {
	access := a
	if isConditional(a) {
		access = asRegister(a)
	}
	switch access.Op {
	case Read, CAS:
		text, _ := access.A.Text()
		if s.isText && (access.A.Kind() != history.KindString || !strings.HasSuffix(text, s.appended)) {
			return s, !a.Known
		}
		return newKVState(access.A).Step(a)
	case Write:
		// Any value will do that differs from the one written.
		return newKVState(history.List(access.A)).Step(a)
	case Other:
		more, _ := a.A.Text()
		return unknownValue{s.appended + more, true}, true
	}
	return s, true
}

func (s unknownValue) AppendKey(b []byte) []byte {
	b = history.Bool(s.isText).AppendBinary(append(b, unknownKey...))
	return history.String(s.appended).AppendBinary(b)
}

func (s unknownValue) String() string {
	if !s.isText {
		return "any initial value"
	}
	return "any initial value followed by " + history.String(s.appended).String()
}

// unknownSum is a counter whose value nothing has found.
type unknownSum struct{}

func (s unknownSum) Step(a Action) (State, bool) {
	found := a.B // by an addition, if it has a result
	if a.Op == Read {
		found = a.A
	}
	n, isFound := found.Int()
	if !isFound {
		return s, true
	}
	return (&counterState{n}).Step(a)
}

func (unknownSum) AppendKey(b []byte) []byte { return append(b, unknownKey...) }

func (unknownSum) String() string { return "any value" }

// unknownBalances is a bank before its first read of all accounts. It has the
// balances of the accounts that other reads have shown.
type unknownBalances struct{ shown *treap[int64] }

func (s unknownBalances) Step(a Action) (State, bool) {
	if a.Op == Other {
		amount, _ := a.C.Int()
		return s.add(a.A, -amount).add(a.B, amount), true
	}
	fits := a.B.IsNil()
	s.shown.each(func(account history.Value, balance int64) {
		found, isListed := a.A.Lookup(account)
		n, _ := found.Int()
		fits = fits && (n == balance || !isListed && a.Op == Read)
	})
	if !fits {
		return s, false
	}
	if a.Op == ReadAll {
		all, err := startOfBank(a.A)
		return all, err == nil
	}
	for _, e := range a.A.Entries() {
		balance, _ := e.Value.Int()
		s.shown = s.shown.with(e.Key, balance)
	}
	return s, true
}

func (s unknownBalances) add(account history.Value, amount int64) unknownBalances {
	if balance, isShown := s.shown.get(account); isShown {
		return unknownBalances{s.shown.with(account, balance+amount)}
	}
	return s
}

func (s unknownBalances) AppendKey(b []byte) []byte {
	b = append(b, unknownKey...)
	s.shown.each(func(account history.Value, balance int64) {
		b = history.Int(balance).AppendBinary(account.AppendBinary(b))
	})
	return b
}

func (s unknownBalances) String() string {
	shown, _ := (&bankState{others: s.shown}).Balances()
	if len(shown) == 0 {
		return "any balances"
	}
	return history.Map(shown...).String() + " and any other balances"
}

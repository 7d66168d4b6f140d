package account

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// borrowed returns a read that may have returned the value of the wrong key, or
// nil. Its value is the inferred initial value of its key alone, and a write of
// that value to another key began before the read returned.
func borrowed(m model.Model, h *history.History) *history.Operation {
	hasKeys := slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return !op.Key.IsNil() })
	if m.Shape() != model.Transactions && (m.Shape() != model.Register || !hasKeys) {
		return nil
	}
	reads := initialReads(m, h)
	for i := 0; i < len(h.Operations) && len(reads) > 0; i++ {
		_, writes := accesses(m, &h.Operations[i])
		for _, w := range writes {
			if r := reads[w.Value]; len(r) == 1 && r[0].key != w.Key && h.Operations[i].Call <= r[0].op.Return {
				return r[0].op
			}
		}
	}
	return nil
}

type initialRead struct {
	key history.Value
	op  *history.Operation
}

// initialReads returns, by value, each key's first read of its initial value,
// unless the key was given that value before. It omits 0 and empty values, with
// which keys commonly start.
func initialReads(m model.Model, h *history.History) map[history.Value][]initialRead {
	byValue, settled := map[history.Value][]initialRead{}, map[history.Value]bool{}
	for i := range h.Operations {
		op := &h.Operations[i]
		if m.Shape() == model.Register && settled[op.Key] {
			continue
		}
		reads, writes := accesses(m, op)
		for k, e := range slices.Concat(reads, writes) {
			if settled[e.Key] || !startsWith(m, e) {
				continue
			}
			if settled[e.Key] = true; k < len(reads) && !isBlank(e.Value) && e.Value != history.Int(0) {
				byValue[e.Value] = append(byValue[e.Value], initialRead{e.Key, op})
			}
		}
	}
	return byValue
}

func startsWith(m model.Model, e history.Entry) bool {
	if t, ok := m.(model.Transactor); ok {
		return t.InitOf(e.Key) == e.Value
	}
	_, ok := model.OfKey(m, e.Key).Init().Step(model.Action{Op: model.Read, Known: true, ReadOnly: true, A: e.Value})
	return ok
}

// accesses returns the keys and values that op read and wrote.
func accesses(m model.Model, op *history.Operation) (reads, writes []history.Entry) {
	a, err := m.Decode(op)
	t, isTransactor := m.(model.Transactor)
	switch {
	case err != nil || a.Op == model.Skip:
	case isTransactor:
		return t.Accesses(a)
	case a.Op == model.Read:
		reads = []history.Entry{{Key: op.Key, Value: a.A}}
	case a.Op == model.Write:
		writes = []history.Entry{{Key: op.Key, Value: a.A}}
	case a.Op == model.CAS:
		writes = []history.Entry{{Key: op.Key, Value: a.B}}
	}
	return reads, writes
}

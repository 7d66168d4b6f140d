package model

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Weaken returns a model that allows every order of h that m allows, and that two
// results of h violate, or nil. It looks for a counter that only grows, and yet
// repeats a number or goes back. A search would have to consider every earlier
// addition of unknown outcome to show that.
// This takes n log n steps.
func (m *sumCounter) Weaken(h *history.History) Model {
	var keys []history.Value
	rises, mayFall := map[history.Value][]rise{}, map[history.Value]bool{}
	for i := range h.Operations {
		op := &h.Operations[i]
		a, _ := m.Decode(op) // the check reports errors
		from, to, observes := observed(a)
		// Within these limits, the counter cannot wrap around.
		if n, _ := a.A.Int(); a.Op == Other && (n < 0 || n > 1<<30) || observes && from > 1<<62 {
			mayFall[op.Key] = true
		}
		if !observes {
			continue
		}
		if rises[op.Key] == nil {
			keys = append(keys, op.Key)
		}
		rises[op.Key] = append(rises[op.Key], rise{from, to, op})
	}
	for _, key := range keys {
		if mayFall[key] {
			continue
		}
		if first, second := conflict(rises[key]); first != nil {
			return &growingCounter{m, key, [2]history.Value{first.Output, second.Output}}
		}
	}
	return nil
}

// rise is an operation that found one value and left another, or the same.
type rise struct {
	from, to int64
	op       *history.Operation
}

// observed returns the values before and after an action, if its result shows them.
func observed(a Action) (from, to int64, ok bool) {
	n, _ := a.A.Int()
	if a.Op == Read {
		return n, n, true
	}
	from, ok = a.B.Int()
	return from, from + n, ok && a.Known
}

// Observed is observed, for package explain, which names a lost update with it.
func (*sumCounter) Observed(a Action) (from, to int64, ok bool) { return observed(a) }

// Observed is that of the exact counter. None of the skipped operations restores an
// old value, since the counter only grows.
func (*growingCounter) Observed(a Action) (from, to int64, ok bool) { return observed(a) }

// conflict returns two operations that overlap in their values, or whose values
// contradict real time.
func conflict(rises []rise) (first, second *history.Operation) {
	slices.SortFunc(rises, func(a, b rise) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to), cmp.Compare(a.op.Call, b.op.Call))
	})
	latest := rises[0].op // by its call
	for i, r := range rises[1:] {
		switch previous := rises[i]; {
		case r.from < previous.to:
			return previous.op, r.op
		case r.op.Return < latest.Call:
			return r.op, latest
		case r.op.Call > latest.Call:
			latest = r.op
		}
	}
	return nil, nil
}

// growingCounter is a counter that may grow at any moment. It skips all operations
// except those of one key with one of two results.
type growingCounter struct {
	exact   *sumCounter
	key     history.Value
	results [2]history.Value
}

func (m *growingCounter) Name() string { return m.exact.Name() }

func (m *growingCounter) Init() State { return lowerBound(math.MinInt64) }

func (m *growingCounter) Shape() Shape { return Opaque }

func (m *growingCounter) Describe(a Action) string { return m.exact.Describe(a) }

func (m *growingCounter) Decode(op *history.Operation) (Action, error) {
	if op.Key != m.key || op.Status != history.OK || !slices.Contains(m.results[:], op.Output) {
		return Action{}, nil
	}
	a, err := m.exact.Decode(op)
	a.ReadOnly = false // a read raises the bound
	return a, err
}

// Touches links only equal actions. Any action may be left out,
// since the counter can grow without it.
func (m *growingCounter) Touches(a Action) ([]history.Value, bool) {
	return []history.Value{history.List(a.A, a.B)}, true
}

// lowerBound is the least value that a growingCounter can have.
type lowerBound int64

func (s lowerBound) Step(a Action) (State, bool) {
	from, to, observes := observed(a)
	if !observes {
		return s, true
	}
	return lowerBound(to), from >= int64(s)
}

func (s lowerBound) AppendKey(b []byte) []byte { return binary.AppendVarint(b, int64(s)) }

func (s lowerBound) String() string {
	if s == math.MinInt64 { // nothing was read yet
		return "any value"
	}
	return fmt.Sprintf("%d or more", int64(s))
}

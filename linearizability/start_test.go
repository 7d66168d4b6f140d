package linearizability_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/follow"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// TestHiddenInitialValues runs stores with various initial values, of which some return
// a wrong result. Check and --follow get the history without the values. Porcupine is
// told them, and has a model of its own.
//
// A history is valid exactly if the model's default start explains it, and a violation exactly
// if no start does. Otherwise the check asks, and each answer gives the verdict that it implies.
func TestHiddenInitialValues(t *testing.T) {
	seen := map[string]int{}
	for _, name := range []string{"register", "cas-register", "multi-register", "kv", "counter"} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			s := drawStore(t, name)
			h := s.history()
			m, err := model.New(name, model.Options{})
			require.NoError(t, err)
			v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{Workers: 1, Memory: -1})
			require.NoError(t, err)
			if v.Vacuous() {
				return
			}
			healthy := s.eachKey(func(key int) bool { return s.accepts(key, s.start[key]) })
			switch {
			case s.fitsAll(s.blanks()[0]):
				require.Equal(t, engine.Valid, v.Outcome, v.Why)
			case !s.fitsSome():
				require.Equal(t, engine.Invalid, v.Outcome, v.Why)
			default:
				require.Len(t, v.Questions, 1, v.Outcome)
				s.checkAnswers(t, m)
			}
			followed := followHistory(t, m, h)
			require.Equal(t, v.Outcome, followed.Outcome, "with --follow: %s; without: %s", followed.Why, v.Why)
			seen[fmt.Sprintf("healthy %v, %s", healthy, v.Outcome)]++
		}))
	}
	t.Log(seen)
	for _, kind := range []string{"healthy true, valid", "healthy false, invalid", "healthy true, unknown"} {
		require.Positive(t, seen[kind], kind)
	}
}

// checkAnswers is for a history that only another start than the default explains.
func (s *hiddenStore) checkAnswers(t *rapid.T, m model.Model) {
	for readings, isValid := range map[history.Readings]bool{"initial=default": false, "initial=empty": s.fitsDefault(), "initial=inferred": true} {
		h := s.history()
		h.Readings = readings
		v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{Workers: 1, Memory: -1})
		require.NoError(t, err)
		require.Empty(t, v.Questions)
		require.Equal(t, isValid, v.Outcome == engine.Valid || v.Vacuous(), "%s: %s", readings, v.Why)
		if v.Outcome == engine.Valid {
			require.NotEmpty(t, v.InitWhy, "the verdict names its assumption")
		}
		require.Equal(t, v.Outcome, followHistory(t, m, h).Outcome, "with --follow and %s", readings)
	}
}

// storeCall is a call of a generated store. Its f is read, write, cas, append or add.
type storeCall struct {
	key                     int
	f                       string
	expected, value, result history.Value
	status                  history.Status
	call, end               int64
}

// apply returns the value of a key after c, and the result of c.
func (c storeCall) apply(old history.Value) (value, result history.Value) {
	switch c.f {
	case "read":
		return old, old
	case "cas":
		if old != c.expected {
			return old, history.Bool(false)
		}
		return c.value, history.Bool(true)
	case "append":
		text, _ := old.Text()
		more, _ := c.value.Text()
		return history.String(text + more), history.Nil
	case "add":
		sum, _ := old.Int()
		amount, _ := c.value.Int()
		return history.Int(sum + amount), history.Nil
	}
	return c.value, history.Nil
}

// hiddenStore is a run of a store, with the initial value of each key.
type hiddenStore struct {
	model string
	start []history.Value
	calls []storeCall
}

// value returns the nth value of the store's type. The 0th is zero, or "".
func (s *hiddenStore) value(n int) history.Value {
	switch {
	case s.model != "kv":
		return history.Int(int64(n))
	case n == 0:
		return history.String("")
	}
	return history.String(fmt.Sprintf("<%d>", n))
}

// blanks returns the values of a new key, beginning with the model's default.
func (s *hiddenStore) blanks() []history.Value {
	if s.model == "counter" {
		return []history.Value{s.value(0)}
	}
	return []history.Value{history.Nil, s.value(0)}
}

func drawStore(t *rapid.T, name string) *hiddenStore {
	const maxWritten, firstForeign, garbage = 4, 20, 30
	s := &hiddenStore{model: name}
	written := rapid.Map(rapid.IntRange(0, maxWritten), s.value)
	kinds := []string{"empty", "zero", "constant", "preloaded", "mixed"}
	kind := rapid.SampledFrom(kinds).Draw(t, "start")
	for key := range rapid.IntRange(1, 3).Draw(t, "keys") {
		starts := map[string]history.Value{
			"empty": s.blanks()[0], "zero": s.value(0), "constant": s.value(firstForeign), "preloaded": s.value(firstForeign + key),
		}
		if kind == "mixed" {
			starts[kind] = rapid.SampledFrom([]history.Value{starts["empty"], starts["preloaded"], written.Draw(t, "value")}).Draw(t, "value")
		}
		s.start = append(s.start, starts[kind])
	}
	functions := map[string][]string{
		"register": {"read", "write"}, "cas-register": {"read", "write", "cas"}, "multi-register": {"read", "write"},
		"kv": {"read", "write", "append"}, "counter": {"read", "add"},
	}[name]
	statuses := []history.Status{history.OK, history.OK, history.OK, history.OK, history.Info, history.Fail}

	values := slices.Clone(s.start)
	for i := range rapid.IntRange(2, 8).Draw(t, "calls") {
		c := storeCall{
			key: rapid.IntRange(0, len(values)-1).Draw(t, "key"), f: rapid.SampledFrom(functions).Draw(t, "f"),
			value: written.Draw(t, "value"), status: rapid.SampledFrom(statuses).Draw(t, "status"),
		}
		c.expected = rapid.SampledFrom([]history.Value{values[c.key], written.Draw(t, "value")}).Draw(t, "expected")
		// The call takes effect at its own moment, and may overlap its neighbors. No two times are equal.
		moment := int64(i+2) * 100
		c.call = moment - 100*rapid.Int64Range(0, 1).Draw(t, "before") - int64(i+1)
		c.end = moment + 100*rapid.Int64Range(0, 1).Draw(t, "after") + int64(i+1)
		if c.status == history.OK || c.status == history.Info && rapid.Bool().Draw(t, "takes effect") {
			values[c.key], c.result = c.apply(values[c.key])
		}
		if c.result == history.Bool(false) && c.status == history.OK {
			c.status = history.Fail // as Jepsen records it
		}
		s.calls = append(s.calls, c)
	}
	// The wrong result may be stale, from the future, from another key, empty or garbage.
	if c := &s.calls[rapid.IntRange(0, len(s.calls)-1).Draw(t, "faulty call")]; c.f == "read" && rapid.Bool().Draw(t, "faulty") {
		c.result = rapid.SampledFrom(slices.Concat(s.start, values, s.blanks(), []history.Value{s.value(garbage)})).Draw(t, "wrong result")
	}
	slices.SortFunc(s.calls, func(a, b storeCall) int { return cmp.Compare(a.call, b.call) })
	t.Logf("start %v", s.start)
	for _, op := range s.history().Operations {
		t.Logf("%d-%d: key %s, %s %s -> %s, %s", op.Call, op.Return, op.Key, op.F, op.Input, op.Output, op.Status)
	}
	return s
}

func (s *hiddenStore) history() *history.History {
	h := &history.History{}
	for i, c := range s.calls {
		op := history.Operation{
			Process: int64(i), F: c.f, Key: history.Int(int64(c.key)), Input: c.value, Status: c.status, Call: c.call, Return: c.end,
		}
		switch c.f {
		case "read":
			op.Input = history.Nil
		case "cas":
			op.Input = history.List(c.expected, c.value)
		}
		switch c.status {
		case history.OK:
			op.Output = c.result
		case history.Info:
			op.Return = history.Never
		}
		if s.model == "multi-register" {
			op = asTransaction(op)
		}
		h.Operations = append(h.Operations, op)
	}
	return h
}

// asTransaction returns a transaction that has only the read or write op.
func asTransaction(op history.Operation) history.Operation {
	step := func(value history.Value) history.Value {
		return history.List(history.List(history.Keyword(op.F), op.Key, value))
	}
	if op.Status == history.OK {
		op.Output = step(cmp.Or(op.Input, op.Output))
	}
	op.Input = step(op.Input)
	op.F, op.Key = "txn", history.Nil
	return op
}

// accepts returns Porcupine's verdict on a key that starts with a value.
func (s *hiddenStore) accepts(key int, start history.Value) bool {
	var ops []porcupine.Operation
	for _, c := range s.calls {
		if c.key != key || c.status == history.Fail {
			continue
		}
		op := porcupine.Operation{Input: c, Call: c.call, Return: c.end}
		if c.status == history.Info {
			op.Return = history.Never
		}
		ops = append(ops, op)
	}
	return porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return start },
		Step: func(state, input, _ any) (bool, any) {
			c := input.(storeCall)
			value, result := c.apply(state.(history.Value))
			return c.status == history.Info || result == c.result, value
		},
	}, ops)
}

func (s *hiddenStore) eachKey(holds func(key int) bool) bool {
	for key := range s.start {
		if !holds(key) {
			return false
		}
	}
	return true
}

func (s *hiddenStore) fitsAll(start history.Value) bool {
	return s.eachKey(func(key int) bool { return s.accepts(key, start) })
}

func (s *hiddenStore) fitsDefault() bool { return slices.ContainsFunc(s.blanks(), s.fitsAll) }

// fitsSome reports whether each key is valid with some initial value.
func (s *hiddenStore) fitsSome() bool {
	starts := s.blanks()
	for n := range 80 { // covers all values and sums of drawStore
		starts = append(starts, s.value(n))
		if s.model == "counter" {
			starts = append(starts, s.value(-n))
		}
	}
	for _, c := range s.calls {
		text, _ := c.result.Text()
		for i := range len(text) {
			starts = append(starts, history.String(text[:i+1]))
		}
	}
	return s.eachKey(func(key int) bool {
		return slices.ContainsFunc(starts, func(v history.Value) bool { return s.accepts(key, v) })
	})
}

// followHistory passes the events of h to a follow.Checker, in the order of their times.
func followHistory(t *rapid.T, m model.Model, h *history.History) follow.Status {
	var events []history.Event
	for _, op := range h.Operations {
		e := history.Event{Type: history.EventInvoke, Process: op.Process, HasProcess: true, F: op.F, Key: op.Key, Value: op.Input, Time: op.Call}
		events = append(events, e)
		e.Time = op.Return
		switch op.Status {
		case history.OK:
			e.Type, e.Value = history.EventOK, op.Output
			events = append(events, e)
		case history.Fail:
			e.Type = history.EventFail
			events = append(events, e)
		}
	}
	slices.SortFunc(events, func(a, b history.Event) int { return cmp.Compare(a.Time, b.Time) })
	c, err := follow.New(m, follow.Options{Readings: h.Readings, Batch: rapid.SampledFrom([]int{1, 256}).Draw(t, "batch")})
	require.NoError(t, err)
	for _, e := range events {
		require.NoError(t, c.Add(t.Context(), e))
	}
	require.NoError(t, c.Close(t.Context()))
	return c.Status()
}

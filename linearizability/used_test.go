package linearizability_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// usedModels has the functions with which each model is tested on a used store.
var usedModels = map[string][]string{
	"queue": {"enqueue", "dequeue", "dequeue", "peek"}, "unordered-queue": {"enqueue", "dequeue"},
	"stack": {"push", "pop", "pop", "peek"}, "priority-queue": {"insert", "delete-min", "peek"},
	"set": {"add", "remove", "contains", "read"}, "list": {"append", "read"},
	"mutex": {"acquire", "release"}, "semaphore": {"acquire", "release"},
	"counter": {"add", "dec", "read"}, "cas-register": {"write", "cas", "read"}, "multi-register": {"txn"},
}

// TestHealthyUsedObjects records a correct object only from the middle of its life.
func TestHealthyUsedObjects(t *testing.T) {
	for name := range usedModels {
		t.Run(name, func(t *testing.T) {
			m, err := model.New(name, model.Options{Permits: map[string]int{"semaphore": 3}[name]})
			require.NoError(t, err)
			questions := 0
			rapid.Check(t, func(t *rapid.T) {
				h := drawUsedHistory(t, m)
				check := func(readings history.Readings) *linearizability.Verdict {
					h.Readings = readings
					v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{Workers: 1, Memory: -1})
					require.NoError(t, err)
					require.Len(t, v.History.Operations, len(h.Operations), "positions refer to the caller's history")
					return v
				}
				v := check("")
				require.NotEqual(t, engine.Invalid, v.Outcome)
				require.Equal(t, v.Outcome, followHistory(t, m, h).Outcome, "with --follow")
				if v.Outcome == engine.Valid || v.Vacuous() {
					return
				}
				questions++
				require.Regexp(t, "--init|initial=default", v.Why)
				settled := check("initial=inferred")
				require.Equal(t, engine.Valid, settled.Outcome, settled.Why)
				require.True(t, settled.Certified)
				require.NotEmpty(t, settled.InitWhy)
			})
			require.Positive(t, questions)
		})
	}
}

// drawUsedHistory runs calls on one or two objects, and omits the first ones.
func drawUsedHistory(t *rapid.T, m model.Model) *history.History {
	states := []model.State{m.Init(), m.Init()}
	switch m.Name() {
	case "multi-register":
		states = states[:1]
	case "counter": // a negative start that no result shows counts as a lost addition
		states[0], _ = m.Init().Step(model.Action{Op: model.Other, Known: true, A: history.Int(40)})
		states[1], _ = m.Init().Step(model.Action{Op: model.Other, Known: true, A: history.Int(1000)})
	}
	h := &history.History{}
	omitted := rapid.IntRange(1, 8).Draw(t, "omitted")
	for i := range omitted + rapid.IntRange(4, 14).Draw(t, "recorded") {
		key := rapid.IntRange(0, len(states)-1).Draw(t, "key")
		op, next, possible := drawCall(t, m, states[key], int64(i+1))
		if !possible {
			continue
		}
		states[key] = next
		if len(states) > 1 {
			op.Key = history.Int(int64(key))
		}
		// A call overlaps at most its neighbors, and a process makes every fourth call.
		moment := int64(i+2) * 100
		op.Call = moment - 100*rapid.Int64Range(0, 1).Draw(t, "before") - int64(i+1)
		op.Return = moment + 100*rapid.Int64Range(0, 1).Draw(t, "after") + int64(i+1)
		if i >= omitted {
			h.Operations = append(h.Operations, op)
		}
	}
	slices.SortFunc(h.Operations, func(a, b history.Operation) int { return cmp.Compare(a.Call, b.Call) })
	for _, op := range h.Operations {
		t.Logf("%d-%d: process %d, key %s, %s %s -> %s", op.Call, op.Return, op.Process, op.Key, op.F, op.Input, op.Output)
	}
	return h
}

// drawCall returns the nth call, with a result that the state allows.
func drawCall(t *rapid.T, m model.Model, s model.State, n int64) (op history.Operation, next model.State, possible bool) {
	op = history.Operation{Process: n % 4, F: rapid.SampledFrom(usedModels[m.Name()]).Draw(t, "f"), Status: history.OK}
	small := rapid.Map(rapid.Int64Range(1, 4), history.Int)
	switch {
	case op.F == "cas":
		op.Input = history.List(small.Draw(t, "old"), small.Draw(t, "new"))
	case slices.Contains([]string{"enqueue", "push", "insert"}, op.F):
		op.Input = history.Int(100 + n*37%23*100 + n) // unique, and in no order
	case slices.Contains([]string{"add", "dec", "remove", "contains", "append", "write"}, op.F):
		op.Input = small.Draw(t, "value")
	}
	// The model tells which result is right.
	results := valuesIn(s)
	switch {
	case op.F == "txn":
		op.Input, results = drawTransaction(t, small)
	case op.F == "read" && m.Name() == "set":
		results = []history.Value{history.Set(results...)}
	case op.F == "read" && m.Name() == "list":
		results = []history.Value{history.List(results...)}
	case m.Name() == "set" && (op.F == "contains" || rapid.Bool().Draw(t, "tells")):
		results = []history.Value{history.Bool(true), history.Bool(false)}
	case !op.Input.IsNil() || op.F == "acquire" || op.F == "release":
		results = nil
	}
	for _, op.Output = range append(results, history.Nil) {
		action, err := m.Decode(&op)
		if next, possible = s.Step(action); err == nil && possible {
			return op, next, true
		}
	}
	return op, s, false
}

// drawTransaction returns a read and a write, and their possible results.
func drawTransaction(t *rapid.T, small *rapid.Generator[history.Value]) (input history.Value, results []history.Value) {
	read := small.Draw(t, "register")
	write := history.List(history.Keyword("write"), small.Draw(t, "register"), small.Draw(t, "value"))
	for _, v := range []history.Value{history.Nil, history.Int(1), history.Int(2), history.Int(3), history.Int(4)} {
		results = append(results, history.List(history.List(history.Keyword("read"), read, v), write))
	}
	return results[0], results
}

// valuesIn returns the integers in the description of a state.
func valuesIn(s model.State) []history.Value {
	var values []history.Value
	for _, word := range integers.FindAllString(s.String(), -1) {
		n, _ := strconv.ParseInt(word, 10, 64)
		values = append(values, history.Int(n))
	}
	return values
}

var integers = regexp.MustCompile(`-?\d+`)

// inSequence returns a history of calls such as "dequeue nil 3", one after the other.
func inSequence(t *testing.T, calls ...string) *history.History {
	h := &history.History{}
	for i, text := range calls {
		f, rest, _ := strings.Cut(text, " ")
		values, err := edn.Decode([]byte("[" + rest + "]"))
		require.NoError(t, err)
		h.Operations = append(h.Operations, history.Operation{
			F: f, Input: values.Elems()[0], Output: values.Elems()[1], Status: history.OK, Call: int64(2 * i), Return: int64(2*i + 1),
		})
	}
	return h
}

// TestViolationsOfUsedObjects has histories that no initial state explains. The first
// results show a used object, and the last one is the violation.
func TestViolationsOfUsedObjects(t *testing.T) {
	for name, calls := range map[string][]string{
		"queue":          {"enqueue 1 nil", "enqueue 2 nil", "dequeue nil 90", "dequeue nil 2"},
		"stack":          {"pop nil 90", "push 1 nil", "pop nil 91"},
		"priority-queue": {"delete-min nil 90", "insert 1 nil", "delete-min nil 91"},
		"set":            {"read nil #{90}", "add 1 nil", "read nil #{90}"},
		"list":           {"read nil [90]", "append 1 nil", "read nil [90]"},
		"mutex":          {"release nil nil", "release nil nil"},
		"counter":        {"add 1 nil", "read nil 1001", "add 1 nil", "read nil 1001"},
		"kv":             {`append "a" nil`, `get nil "za"`, `append "b" nil`, `get nil "za"`},
	} {
		for _, readings := range []history.Readings{"", "initial=inferred"} {
			t.Run(fmt.Sprint(name, "/", readings), func(t *testing.T) {
				m, err := model.New(name, model.Options{})
				require.NoError(t, err)
				h := inSequence(t, calls...)
				h.Readings = readings
				v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{})
				require.NoError(t, err)
				require.Equal(t, engine.Invalid, v.Outcome, v.Why)
				require.True(t, v.Certified, v.Why)
				require.EqualValues(t, len(calls)-1, v.Explanation.Earliest, v.Explanation.Sentence)
			})
		}
	}
}

func TestAnomalyOfAUsedCounter(t *testing.T) {
	m, err := model.New("counter", model.Options{})
	require.NoError(t, err)
	// A counter that only grows has a model of its own.
	for _, first := range []string{"dec nil nil", "incr nil nil"} {
		h := inSequence(t, first, "incr nil 1001", "incr nil 1002", "incr nil 1002")
		h.Readings = "initial=inferred,add-results=new"
		v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{})
		require.NoError(t, err)
		require.Equal(t, "lost update", v.Explanation.Pattern, v.Explanation.Sentence)
		require.Equal(t, []int32{2, 3}, v.Explanation.Anomaly.Ops)
	}
}

func TestQuestionsAboutUsedObjects(t *testing.T) {
	for name, c := range map[string]struct {
		model       string
		consistency linearizability.Consistency
		calls       []string
	}{
		"a rerun left values that recur": {"queue", linearizability.Linearizable,
			[]string{"enqueue 1 nil", "dequeue nil 2", "enqueue 2 nil", "enqueue 3 nil", "dequeue nil 3", "dequeue nil 1"}},
		"a sequential counter": {"counter", linearizability.Sequential, []string{"add 1 nil", "read nil 1001"}},
		"a sequential queue":   {"queue", linearizability.Sequential, []string{"enqueue 1 nil", "dequeue nil 90", "dequeue nil 1"}},
		"a key that existed":   {"kv", linearizability.Linearizable, []string{"delete-existing nil true"}},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := model.New(c.model, model.Options{})
			require.NoError(t, err)
			for readings, want := range map[history.Readings]engine.Outcome{"": engine.Undecided, "initial=inferred": engine.Valid, "initial=default": engine.Invalid} {
				h := inSequence(t, c.calls...)
				h.Readings = readings
				v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{Consistency: c.consistency})
				require.NoError(t, err)
				require.Equal(t, want, v.Outcome, "%q: %s", readings, v.Why)
			}
		})
	}
}

// A first read beside its write must not take the history from the engine for unique values.
func TestAnEarlyReadKeepsTheFastEngine(t *testing.T) {
	m, err := model.New("multi-register", model.Options{})
	require.NoError(t, err)
	txn := func(steps string) string { return "txn [" + steps + "] [" + steps + "]" }
	h := inSequence(t, txn("[:write :x 1] [:write :y 1]"), txn("[:read :x 1]"),
		txn("[:write :x 2] [:write :y 2]"), txn("[:write :x 3] [:write :y 3]"), txn("[:read :x 3] [:read :y 2]"))
	h.Operations[1].Call = h.Operations[0].Return
	v, err := linearizability.Check(t.Context(), m, h, linearizability.Options{Engines: []string{"transactions"}})
	require.NoError(t, err)
	require.Equal(t, engine.Invalid, v.Outcome, v.Why)
}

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
				require.Equal(t, "initial", v.Questions[0].Name)
				settled := check("initial=inferred")
				require.Equal(t, engine.Valid, settled.Outcome, settled.Why)
				require.True(t, settled.Certified)
				require.NotEmpty(t, settled.InitWhy)
			})
			require.Positive(t, questions)
		})
	}
}

// TestALockThatIsHeldAtTheStart has a client whose first calls overlap, as they do in a
// log with coarse times. Its release is first, although its acquisition began earlier.
func TestALockThatIsHeldAtTheStart(t *testing.T) {
	calls := map[string][]history.Operation{
		"a release within the acquisition": {
			{Process: 0, F: "acquire", Call: 0, Return: 3},
			{Process: 4, F: "release", Call: 1, Return: 2},
			{Process: 0, F: "release", Call: 4, Return: 5},
		},
		"another holder between them": {
			{Process: 1, F: "acquire", Call: 0, Return: 4},
			{Process: 0, F: "acquire", Call: 1, Return: 7},
			{Process: 4, F: "release", Call: 2, Return: 3},
			{Process: 1, F: "release", Call: 5, Return: 6},
			{Process: 0, F: "release", Call: 8, Return: 9},
		},
	}
	for _, modelName := range []string{"mutex", "fenced-mutex"} {
		for name, ops := range calls {
			t.Run(modelName+"/"+name, func(t *testing.T) {
				h := &history.History{Readings: "initial=inferred", SameClient: map[int64]int64{4: 0}}
				for _, op := range ops {
					op.Status = history.OK
					h.Operations = append(h.Operations, op)
				}
				v := checkCalls(t, modelName, h, linearizability.Options{})
				require.Equal(t, engine.Valid, v.Outcome, v.Why)

				// No initial state explains a further release.
				h.Operations = append(h.Operations, history.Operation{F: "release", Status: history.OK, Call: 10, Return: 11})
				v = checkCalls(t, modelName, h, linearizability.Options{})
				require.Equal(t, engine.Invalid, v.Outcome, v.Why)
			})
		}
	}
}

// drawUsedHistory runs calls on one or two objects, and omits the first ones.
func drawUsedHistory(t *rapid.T, m model.Model) *history.History {
	states := []model.State{m.Init(), m.Init()}
	// With a short period, the old elements of a container equal new ones.
	period := rapid.SampledFrom([]int64{2, 3, 5, 100}).Draw(t, "period")
	switch m.Name() {
	case "multi-register":
		states = states[:1]
	case "counter":
		states[0], _ = m.Init().Step(model.Action{Op: model.Other, Known: true, A: history.Int(-3)})
		states[1], _ = m.Init().Step(model.Action{Op: model.Other, Known: true, A: history.Int(1000)})
	}
	h := &history.History{}
	omitted := rapid.IntRange(1, 8).Draw(t, "omitted")
	for i := range omitted + rapid.IntRange(4, 14).Draw(t, "recorded") {
		key := rapid.IntRange(0, len(states)-1).Draw(t, "key")
		op, next, possible := drawCall(t, m, states[key], int64(i+1), period)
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
func drawCall(t *rapid.T, m model.Model, s model.State, n, period int64) (op history.Operation, next model.State, possible bool) {
	op = history.Operation{Process: n % 4, F: rapid.SampledFrom(usedModels[m.Name()]).Draw(t, "f"), Status: history.OK}
	small := rapid.Map(rapid.Int64Range(1, 4), history.Int)
	switch {
	case op.F == "cas":
		op.Input = history.List(small.Draw(t, "old"), small.Draw(t, "new"))
	case slices.Contains([]string{"enqueue", "push", "insert"}, op.F):
		op.Input = history.Int(100 + n%period*37%23*100 + n%period) // in no order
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
		"queue":          {"enqueue 1 nil", "enqueue 2 nil", "dequeue nil 90", "dequeue nil 1", "dequeue nil nil"},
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
		"an old copy hides the new one": {"queue", linearizability.Linearizable, []string{"enqueue 1 nil", "enqueue 2 nil", "dequeue nil 2"}},
		"a counter below 0":             {"counter", linearizability.Linearizable, []string{"add 5 nil", "read nil 2"}},
		"a sequential counter":          {"counter", linearizability.Sequential, []string{"add 1 nil", "read nil 1001"}},
		"a sequential queue":            {"queue", linearizability.Sequential, []string{"enqueue 1 nil", "dequeue nil 90", "dequeue nil 1"}},
		"a key that existed":            {"kv", linearizability.Linearizable, []string{"delete-existing nil true"}},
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

func checkCalls(t *testing.T, name string, h *history.History, o linearizability.Options) *linearizability.Verdict {
	m, err := model.New(name, model.Options{})
	require.NoError(t, err)
	v, err := linearizability.Check(t.Context(), m, h, o)
	require.NoError(t, err)
	return v
}

func TestAnswersAboutTheStart(t *testing.T) {
	overtaken := []string{"enqueue 1 nil", "enqueue 2 nil", "dequeue nil 90", "dequeue nil 2"}
	twice := []string{"push 1 nil", "pop nil 1", "pop nil 1"}
	for _, c := range []struct {
		model    string
		calls    []string
		readings history.Readings
		want     engine.Outcome
	}{
		{"queue", overtaken, "", engine.Undecided},
		{"queue", overtaken, "initial=inferred", engine.Valid},
		{"queue", overtaken, "initial=distinct", engine.Invalid},
		{"queue", overtaken[:3], "initial=distinct", engine.Valid},
		{"queue", overtaken[:3], "initial=empty", engine.Invalid},
		{"stack", twice, "", engine.Undecided},
		{"stack", twice, "initial=distinct", engine.Invalid},
		{"register", []string{"read nil 0", "write 1 nil"}, "initial=empty", engine.Valid},
		{"register", []string{"read nil 0", "write 1 nil"}, "initial=default", engine.Invalid},
		{"register", []string{"read nil 7", "write 1 nil"}, "initial=empty", engine.Invalid},
		{"kv", []string{`put "a" nil`, "delete nil nil", `get nil ""`}, "initial=empty", engine.Valid},
	} {
		t.Run(fmt.Sprint(c.calls, c.readings), func(t *testing.T) {
			h := inSequence(t, c.calls...)
			h.Readings = c.readings
			v := checkCalls(t, c.model, h, linearizability.Options{})
			require.Equal(t, c.want, v.Outcome, v.Why)
			if c.want == engine.Undecided {
				require.Contains(t, v.Why, "initial=distinct")
			}
		})
	}
}

// The first removal overlaps the insertion, but has taken an old copy.
func TestAnOldCopyBesideItsInsertion(t *testing.T) {
	for _, name := range []string{"queue", "unordered-queue", "stack", "priority-queue"} {
		h := inSequence(t, "pop nil 1", "push 1 nil", "pop nil nil", "pop nil 1", "pop nil nil")
		h.Operations[0].Return = h.Operations[1].Call
		h.Operations[1].Return = h.Operations[2].Return
		h.Operations[1].Process = 1
		h.Readings = "initial=inferred"
		require.Equal(t, engine.Valid, checkCalls(t, name, h, linearizability.Options{}).Outcome, name)
	}
}

func TestAFormatStatesTheStart(t *testing.T) {
	h := inSequence(t, "push 1 nil", "pop nil 1", "pop nil 1")
	h.StartsEmpty = true
	v := checkCalls(t, "stack", h, linearizability.Options{})
	require.Equal(t, engine.Invalid, v.Outcome, v.Why)
	require.True(t, v.Certified)
	require.Contains(t, fmt.Sprint(v.Assumptions), "--init any")

	h.Readings = "initial=inferred"
	require.Equal(t, engine.Valid, checkCalls(t, "stack", h, linearizability.Options{}).Outcome)
}

func TestAViolationFromAnyStartAssumesNone(t *testing.T) {
	h := inSequence(t, "incr nil 1001", "incr nil 1002", "incr nil 1002")
	h.Readings = "add-results=new"
	v := checkCalls(t, "counter", h, linearizability.Options{})
	require.Equal(t, engine.Invalid, v.Outcome, v.Why)
	require.NotContains(t, fmt.Sprint(v.Assumptions), "initial=default")
}

// The engine for unique values must decide a rerun, since a search would be exponential.
func TestARerunKeepsTheFastEngine(t *testing.T) {
	for _, name := range []string{"queue", "stack"} {
		h := inSequence(t, "push 1 nil", "pop nil 1", "pop nil 2", "push 2 nil", "pop nil 2", "pop nil 1", "pop nil nil")
		if name == "queue" {
			h = inSequence(t, "push 1 nil", "pop nil 1", "pop nil 2", "push 2 nil", "pop nil 1", "pop nil 2", "pop nil nil")
		}
		h.Readings = "initial=inferred"
		v := checkCalls(t, name, h, linearizability.Options{Engines: []string{name}})
		require.Equal(t, engine.Valid, v.Outcome, v.Why)

		// Either of two concurrent removals may have taken the old copy.
		h.Operations[1].Process = 1
		h.Operations[1].Return = h.Operations[5].Return + 1
		v = checkCalls(t, name, h, linearizability.Options{Engines: []string{name}})
		require.Equal(t, engine.Valid, v.Outcome, v.Why)
	}
}

// TestOneAnswerSettles draws any results, so that several questions arise together.
func TestOneAnswerSettles(t *testing.T) {
	for name, calls := range map[string][]string{
		"mutex":   {"lock nil 0", "lock nil 1", "unlock nil 0", "unlock nil 1"},
		"kv":      {"delete nil 0", "delete nil 1", "put 5 nil", "get nil 5", "get nil 6", "get nil nil"},
		"set":     {"add 5 0", "add 5 1", "remove 5 0", "remove 5 1", "contains 5 true"},
		"counter": {"incr nil 1", "incr nil 2", "incr nil 7", "read nil 2", "read nil 7"},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := model.New(name, model.Options{})
			require.NoError(t, err)
			questions := 0
			rapid.Check(t, func(r *rapid.T) {
				h := inSequence(t, rapid.SliceOfN(rapid.SampledFrom(calls), 1, 5).Draw(r, "calls")...)
				asked := checkCalls(t, name, h, linearizability.Options{Memory: -1}).Questions
				require.Equal(r, namesOf(asked), namesOf(followHistory(r, m, h).Questions), "with --follow")
				inAdvance, err := linearizability.Questions(m, h)
				require.NoError(r, err)
				require.Subset(r, namesOf(inAdvance), namesOf(asked))

				questions += len(asked)
				for _, q := range asked {
					h.Readings = h.Readings.Or(rapid.SampledFrom(q.Answers).Draw(r, q.Name).Reading)
				}
				v := checkCalls(t, name, h, linearizability.Options{Memory: -1})
				require.True(r, v.Outcome != engine.Undecided || v.Vacuous(), "with %s: %s", h.Readings, v.Why)
			})
			require.Positive(t, questions)
		})
	}
}

func namesOf(questions []history.Question) []string {
	names := []string{}
	for _, q := range questions {
		names = append(names, q.Name)
	}
	return names
}

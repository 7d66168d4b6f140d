package trace_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/trace"
)

func tokensModel(t testing.TB) *tla.Model {
	m, err := tla.Load(os.DirFS("testdata"), "Tokens.cfg")
	require.NoError(t, err)
	return m
}

// tokens is a state of Tokens.tla. Its steps are written again in Go, so that
// the brute force shares no code with the checker.
type tokens struct {
	pool int
	held [4]int
}

type tokenStep struct {
	action string
	args   []int
	after  tokens
}

func (s tokens) steps() (all []tokenStep) {
	for n, held := range s.held {
		for k := 1; k <= min(2, s.pool); k++ {
			t := s
			t.pool, t.held[n] = s.pool-k, held+k
			all = append(all, tokenStep{"Take", []int{n, k}, t})
		}
		if t := s; held > 0 {
			t.pool, t.held[n] = s.pool+held, 0
			all = append(all, tokenStep{"Return", []int{n}, t})
		}
		for to := range 3 {
			if t := s; held > 0 && n < 3 && to != n {
				t.held[n]--
				t.held[to]++
				all = append(all, tokenStep{"Give", []int{n, to}, t})
			}
		}
	}
	return append(all, tokenStep{"Look", []int{s.pool}, s})
}

type tokenEvent struct {
	action string
	args   []int
	node   int   // whose held is recorded, or -1
	held   int   // its value
	after  []int // for each process, how many of its events come first
}

// longest returns the most events that any order and any choice of steps take.
func longest(events [][]tokenEvent, at []int, s tokens, hidden, maxHidden int) (most int) {
	for _, step := range s.steps() {
		if hidden < maxHidden {
			most = max(most, longest(events, at, step.after, hidden+1, maxHidden))
		}
		for p := range events {
			if at[p] == len(events[p]) {
				continue
			}
			e := events[p][at[p]]
			ok := e.action == step.action && slices.Equal(e.args, step.args[:len(e.args)]) && (e.node < 0 || step.after.held[e.node] == e.held)
			for q, n := range e.after {
				ok = ok && at[q] >= n
			}
			if ok {
				at[p]++
				most = max(most, 1+longest(events, at, step.after, 0, maxHidden))
				at[p]--
			}
		}
	}
	return most
}

// drawRecording draws a behavior, corrupts some of its steps, and spreads them
// over three files, with random clocks and misleading timestamps.
func drawRecording(t *rapid.T, n int) (events [][]tokenEvent, files map[string]string) {
	events, files = make([][]tokenEvent, 3), map[string]string{}
	for p := range events {
		files[fmt.Sprint("p", p)] = header(fmt.Sprint("p", p), 1)
	}
	s := tokens{pool: rapid.IntRange(1, 2).Draw(t, "pool")}
	for range n {
		step := rapid.SampledFrom(s.steps()).Draw(t, "step")
		s = step.after
		e := tokenEvent{action: step.action, args: step.args[:len(step.args)-rapid.IntRange(0, 1).Draw(t, "omitted")], after: make([]int, 3)}
		if len(e.args) > 0 && rapid.IntRange(0, 3).Draw(t, "corrupt") == 2 {
			e.args[len(e.args)-1] = rapid.IntRange(0, 4).Draw(t, "argument")
		}
		p, after := rapid.IntRange(0, 2).Draw(t, "process"), map[string][]int{}
		line := map[string]any{"id": []int{1, len(events[p]) + 1}, "time": rapid.IntRange(0, 9).Draw(t, "time"), "action": e.action, "args": e.args, "after": after}
		if e.node = rapid.IntRange(-1, 3).Draw(t, "node"); e.node >= 0 {
			e.held = s.held[e.node]
			line["state"] = []any{map[string]any{"var": "held", "at": []int{e.node}, "is": e.held}}
		}
		for q := range events {
			e.after[q] = rapid.IntRange(0, len(events[q])).Draw(t, "after")
			after[fmt.Sprint("p", q)] = []int{1, e.after[q]}
		}
		text, err := json.Marshal(line)
		require.NoError(t, err)
		events[p] = append(events[p], e)
		files[fmt.Sprint("p", p)] += string(text) + "\n"
	}
	return events, files
}

func TestRecordingAgainstBruteForce(t *testing.T) {
	m, dir := tokensModel(t), t.TempDir()
	var accepted, rejected, backtracked int
	rapid.Check(t, func(t *rapid.T) {
		hidden := rapid.IntRange(0, 3).Draw(t, "hidden") / 3
		n := 7 - 4*hidden - rapid.IntRange(0, 2).Draw(t, "fewer")
		events, files := drawRecording(t, n)
		want := max(longest(events, make([]int, 3), tokens{pool: 1}, 0, hidden), longest(events, make([]int, 3), tokens{pool: 2}, 0, hidden))
		r, err := m.CheckRecording(context.Background(), trace.Options{Hidden: hidden, KeepStates: rapid.IntRange(0, 2).Draw(t, "keep")}, writeFiles(t, dir, files))
		require.NoError(t, err)
		require.Equal(t, want, r.Events)
		require.Equal(t, want < n, r.Failure != nil)
		if r.Failure != nil {
			rejected++
			require.NotEmpty(t, r.Failure.Blocked)
			for _, b := range r.Failure.Blocked {
				require.Contains(t, b.Why, "Tokens.tla:", "names a conjunct")
			}
		} else if accepted++; r.States > n+1 {
			backtracked++
		}
	})
	t.Logf("%d accepted, %d of them after backtracking; %d rejected", accepted, backtracked, rejected)
	require.Positive(t, min(backtracked, rejected))
}

func header(process string, incarnation int) string {
	return fmt.Sprintf(`{"process":%q,"incarnation":%d}`+"\n", process, incarnation)
}

func writeFiles(t require.TestingT, dir string, files map[string]string) string {
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+".ndjson"), []byte(text), 0o600))
	}
	return dir
}

func TestRecordingReports(t *testing.T) {
	m, a, b := tokensModel(t), header("a", 1), header("b", 1)
	const take = `{"id":[1,1],"action":"Take","args":[0,1]}` + "\n"
	event := func(fields string) string { return `{"id":[1,1],` + fields + "}\n" }
	for name, c := range map[string]struct{ a, b, want string }{
		"guard":            {a + take + `{"id":[1,2],"action":"Return","args":[1]}`, "", "1 of 2 events, and these cannot follow it:\na.ndjson:3: Return(1)\n  the action is not enabled"},
		"conjunct":         {a + event(`"action":"Return","args":[1]`), "", "Tokens.tla:12:17: held[n] > 0\n      left: 0"},
		"outside of Next":  {a + event(`"action":"Take","args":[0,0]`), "", `k \in 1 .. 2`},
		"value":            {a + event(`"action":"Take","args":[0,1],"state":[{"var":"held","at":[0],"is":2}]`), "", "held[0] is 2, the specification has 1\n    Tokens.tla:11:18: held' ="},
		"no such part":     {a + event(`"action":"Take","state":[{"var":"pool","at":["x"],"is":2}]`), "", `pool["x"] is 2, the specification has no such part`},
		"unknown action":   {a + event(`"action":"Tak"`), "", "a.ndjson:2: the next-state relation has no action Tak (Take?)"},
		"unknown variable": {a + event(`"action":"Take","state":[{"var":"x","is":1}]`), "", "a.ndjson:2: the specification has no variable x"},
		"unknown field":    {a + event(`"action":"Take","arg":[1]`), "", `a.ndjson:2: not a line of a recording: json: unknown field "arg"`},
		"no value":         {a + event(`"action":"Take","state":[{"var":"pool"}]`), "", "a.ndjson:2: the variable pool: null"},
		"arguments":        {a + event(`"action":"Return","args":[1,2]`), "", "got 2, expected at most 1"},
		"no header":        {take, "", "a.ndjson:1: expected the header"},
		"no events":        {a, "", "no events"},
		"gap":              {a + take + `{"id":[1,3],"action":"Look"}`, "", "a.ndjson:3: event 3 of incarnation 1, expected event 2"},
		"two writers":      {a + header("a", 2) + take, "", "two processes share the name"},
		"two files":        {a + take, a, "process a is also in a.ndjson"},
		"corrupt":          {a + `{"id":[1` + "\n" + take, "", "a.ndjson:2: the line is incomplete, but no restart follows"},
		"failed recorder":  {a + take + `{"error":"disk full"}`, "", "events are missing: disk full"},
		"missing file":     {a + event(`"action":"Look","after":{"c":[1,1]}`), "", "process c, whose file is missing"},
		"lost event":       {a + event(`"action":"Look","after":{"b":[1,1]}`), b + header("b", 2) + `{"id":[2,1],"action":"Look"}`, "which b.ndjson lacks"},
		"lost incarnation": {a + event(`"action":"Look","after":{"b":[3,0]}`), b, "which b.ndjson lacks"},
		"cycle": {a + event(`"action":"Look","after":{"b":[1,1]}`), b + event(`"action":"Look","after":{"a":[1,1]}`),
			"a.ndjson:2: the clocks are cyclic: the event follows b.ndjson:2, which follows a.ndjson:2"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := writeFiles(t, t.TempDir(), map[string]string{"a": c.a, "b": c.b})
			r, err := m.CheckRecording(t.Context(), trace.Options{}, dir)
			if err == nil {
				require.NotNil(t, r.Failure)
				err = r.Failure
			}
			require.Contains(t, strings.ReplaceAll(err.Error(), dir+string(filepath.Separator), ""), c.want)
		})
	}
}

// Three processes with 10 independent events each have 5 * 10^12 orders, but
// only 11^3 cuts.
func TestRejectionVisitsEachCutOnce(t *testing.T) {
	files := map[string]string{}
	for _, p := range []string{"a", "b", "c"} {
		files[p] = header(p, 1)
		for i := range 10 {
			files[p] += fmt.Sprintf(`{"id":[1,%d],"action":"Tick","state":[{"var":"pool","is":1}]}`+"\n", i+1)
		}
	}
	files["c"] += `{"id":[1,11],"action":"Look","args":[7]}`
	m, dir, o := tokensModel(t), writeFiles(t, t.TempDir(), files), trace.Options{Stutters: []string{"Tick"}}
	r, err := m.CheckRecording(t.Context(), o, dir)
	require.NoError(t, err)
	require.NotNil(t, r.Failure)
	require.Equal(t, 11*11*11+1, r.States, "and the other initial state")

	o.MaxStates = r.States - 1
	_, err = m.CheckRecording(t.Context(), o, dir)
	require.ErrorIs(t, err, trace.ErrUndecided)
	require.ErrorContains(t, err, "c.ndjson:12: Look(7)")

	recording, err := trace.ReadRecording(t.Context(), dir)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = trace.CheckRecording(ctx, m.Program, recording, o)
	require.ErrorIs(t, err, context.Canceled)
}

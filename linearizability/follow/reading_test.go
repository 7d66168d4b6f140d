package follow

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// ambiguous returns events of a register, some of which are wrong or raise a
// question. Some writes return one of results.
func ambiguous(rng *rand.Rand, results []history.Value) []history.Event {
	s := newSystem(rng.Uint64(), 4)
	events := make([]history.Event, 40)
	for i := range events {
		e := s.event()
		switch n := rng.IntN(16); {
		case e.Type != history.EventOK:
		case n == 0:
			e.Type, e.Hint = history.EventFail, history.HintFailed
		case e.F == "write" && n == 1:
			e.Hint = history.HintRefused
		case e.F == "write" && n < 6:
			e.Value = results[rng.IntN(len(results))]
		case e.F == "write":
			e.Value = history.Nil
		case n == 1:
			e.Type, e.Hint, e.Value = history.EventFail, history.HintAbsent, history.Nil
		case n == 2:
			e.Value = []history.Value{history.Int(1), history.String("(nil)"), history.String("ERR timeout")}[rng.IntN(3)]
		}
		events[i] = e
	}
	return events
}

// TestReadingsAgreeWithCheck answers some of the questions. The rest must be asked by both.
func TestReadingsAgreeWithCheck(t *testing.T) {
	m := newModel(t, "register", model.Options{HasInit: true})
	verdicts := map[engine.Outcome]int{}
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 5))
		results := []history.Value{history.String("ok"), history.String("no"), history.String("timeout"), history.Int(0), history.Int(1)}
		var readings history.Readings
		for _, question := range []string{"fail", "not-found", "refusals", "results", "replies"} {
			if answers := history.Answers(question); rng.IntN(8) > 0 {
				readings = readings.Or(answers[rng.IntN(2)].Reading)
			}
		}
		c := newChecker(t, m, Options{Infer: []int{-1, 2, 10, 25}[rng.IntN(4)], Batch: 1 + rng.IntN(8), Readings: readings})
		var b history.Builder
		for _, e := range ambiguous(rng, results) {
			require.NoError(t, b.Add(e))
			require.NoError(t, c.Add(t.Context(), e))
		}
		require.NoError(t, c.Close(t.Context()))

		h := b.History()
		h.Readings = readings
		want, err := linearizability.Check(t.Context(), m, h, linearizability.Options{NoExplanation: true})
		require.NoError(t, err)
		got := c.Status()
		require.Equal(t, want.Outcome, got.Outcome, "seed %d: Check: %s; Checker: %s", seed, want.Why, got.Why)
		require.Len(t, got.Questions, len(want.Questions), "seed %d", seed)
		verdicts[got.Outcome]++
	}
	for _, outcome := range []engine.Outcome{engine.Valid, engine.Invalid, engine.Undecided} {
		require.Greater(t, verdicts[outcome], 7, "ambiguous histories that are %s", outcome)
	}
}

func TestALateQuestionWithdrawsTheVerdict(t *testing.T) {
	c := newChecker(t, newModel(t, "register", model.Options{}), Options{Infer: 2})
	call := func(f string, input, output history.Value) engine.Outcome {
		require.NoError(t, c.Add(t.Context(), history.Event{Type: history.EventInvoke, F: f, Value: input, HasProcess: true}))
		require.NoError(t, c.Add(t.Context(), history.Event{Type: history.EventOK, F: f, Value: output, HasProcess: true}))
		require.NoError(t, c.Flush(t.Context()))
		return c.Status().Outcome
	}
	require.Equal(t, engine.Valid, call("write", history.Int(5), history.Bool(true)))
	require.Equal(t, engine.Valid, call("read", history.Nil, history.Int(5)))
	require.Equal(t, engine.Undecided, call("write", history.Int(6), history.Int(0)))
	require.Equal(t, "results", c.Status().Questions[0].Name)
}

// A result that looks like an encoding is plain data if some call has it as its
// argument, even a call that never returns.
func TestOpenOperationsShowWhatIsData(t *testing.T) {
	for _, c := range []struct {
		model, read, write string
		value              history.Value
	}{
		{"queue", "dequeue", "enqueue", history.Int(0)},
		{"stack", "pop", "push", history.Int(-1)},
		{"register", "read", "write", history.String("(nil)")},
	} {
		m := newModel(t, c.model, model.Options{HasInit: c.model == "register"})
		readsTheFuture := []history.Event{
			{Type: history.EventInvoke, F: c.read},
			{Type: history.EventOK, F: c.read, Value: c.value},
			{Type: history.EventInvoke, F: c.write, Value: history.Int(7)},
			{Type: history.EventOK, F: c.write},
			{Type: history.EventInvoke, F: c.write, Value: c.value},
		}
		for _, kept := range []int{-1, 100} {
			checker := newChecker(t, m, Options{Infer: kept, Batch: 1, Readings: "initial=default"})
			addAndClose(t, checker, readsTheFuture)
			got := checker.Status()
			assert.Equal(t, engine.Invalid, got.Outcome, "%s with Infer %d: %s", c.model, kept, got.Why)
		}
	}
}

func TestAnOpenOperationCanRestartTheCheck(t *testing.T) {
	c := newChecker(t, newModel(t, "queue", model.Options{}), Options{Readings: "replies=decoded,initial=default", Batch: 1})
	addAndClose(t, c, []history.Event{
		{Type: history.EventInvoke, F: "dequeue"},
		{Type: history.EventOK, F: "dequeue", Value: history.Int(0)}, // so far, it stands for "empty"
		{Type: history.EventInvoke, F: "enqueue", Value: history.Int(0)},
	})
	first := c.Status()
	require.Equal(t, engine.Invalid, first.Outcome, first.Why)

	require.NoError(t, c.Close(t.Context()))
	require.Equal(t, first.Assumptions, c.Status().Assumptions, "the open operation counts once")
}

// addAndClose checks the events of a single process.
func addAndClose(t *testing.T, c *Checker, events []history.Event) {
	t.Helper()
	for _, e := range events {
		e.HasProcess = true
		require.NoError(t, c.Add(t.Context(), e))
	}
	require.NoError(t, c.Close(t.Context()))
}

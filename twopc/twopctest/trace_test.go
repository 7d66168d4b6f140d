//go:build extended

package twopctest

import (
	"bytes"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/trace"
	"github.com/tenet-go/tenet/tla/value"
)

// keptTrace was recorded from a run of the code in which a transaction commits.
// It has all variables of the state.
const keptTrace = "testdata/traces/MCOneTransaction.ndjson"

// recorded is a step of a run of the code, as a trace records it.
type recorded struct {
	action machine.Action // "" for the initial state
	state  value.State
}

// recordRun runs the code at random.
func recordRun(t *testing.T, m *Model, seed uint64, steps int) []recorded {
	t.Helper()
	s, random := system(t, m.Config), rand.New(rand.NewPCG(seed, 0))
	w, _ := s.Initial()
	run := []recorded{{state: s.Abstraction.State(w)}}
	for len(run) <= steps {
		possible := s.Transitions(w)
		if len(possible) == 0 {
			break
		}
		// A delivery that changes nothing is nearly always possible, and says
		// little.
		next := possible[random.IntN(len(possible))]
		after := s.Abstraction.State(next.World)
		if after.String() == run[len(run)-1].state.String() && random.IntN(8) > 0 {
			continue
		}
		w = next.World
		run = append(run, recorded{next.Action, after})
	}
	return run
}

// written returns the trace of a run in which only some variables are logged.
func written(t *testing.T, run []recorded, logged func(name string) bool) string {
	t.Helper()
	var b bytes.Buffer
	w := trace.NewWriter(&b)
	for _, r := range run {
		var fields []value.Field
		for _, name := range r.state.Names() {
			if logged(name) {
				fields = append(fields, value.Field{Name: name, Value: r.state.Value(name)})
			}
		}
		require.NoError(t, w.Step(r.action, value.NewState(fields...)))
	}
	return b.String()
}

func everything(string) bool { return true }

// modelOf returns the model of that name.
func modelOf(name string) *Model {
	m := Models[slices.IndexFunc(Models, func(m Model) bool { return m.Name == name })]
	m.Config.SafetyOnly = true
	return &m
}

func checkTrace(t *testing.T, m *Model, text string, o trace.Options) *trace.Result {
	t.Helper()
	o.Stutters = []string{string(explore.Refuse)}
	specification := Evidence().Specification
	loaded, err := specification.Load(m.Name)
	require.NoError(t, err)
	r, err := trace.Check(t.Context(), loaded.Program, strings.NewReader(text), o)
	require.NoError(t, err)
	return r
}

func TestAKeptTraceIsOneOfTheSpecification(t *testing.T) {
	m := modelOf("MCOneTransaction")
	if evidencetest.Rewriting() {
		var run []recorded
		for seed := uint64(0); len(run) != 31 || !slices.ContainsFunc(run, func(r recorded) bool { return r.action == "HandleAck" }); seed++ {
			run = recordRun(t, m, seed, 30)
		}
		require.NoError(t, os.MkdirAll("testdata/traces", 0o755))
		require.NoError(t, os.WriteFile(keptTrace, []byte(written(t, run, everything)), 0o600))
	}
	kept, err := os.ReadFile(keptTrace)
	require.NoError(t, err)
	r := checkTrace(t, m, string(kept), trace.Options{})
	require.Nil(t, r.Failure, "%v", r.Failure)
	require.Equal(t, 31, r.Events)
}

// TestRecordedRunsAreBehaviors: recorded runs are behaviors of the
// specification, even if only some of the variables or some of the steps were
// logged.
func TestRecordedRunsAreBehaviors(t *testing.T) {
	m := modelOf("MCTwoTransactions")
	for seed := range sample.Of(uint64(5)) {
		run := recordRun(t, m, seed, 40)
		r := checkTrace(t, m, written(t, run, everything), trace.Options{})
		require.Nil(t, r.Failure, "%v", r.Failure)
		require.Equal(t, 1, r.Most)

		some := func(name string) bool { return name != "messages" && name != "coordUnsynced" && name != "forgets" }
		r = checkTrace(t, m, written(t, run, some), trace.Options{})
		require.Nil(t, r.Failure, "%v", r.Failure)

		gaps := slices.Clone(run[:1])
		for i := 2; i < len(run); i += 2 {
			gaps = append(gaps, run[i])
		}
		r = checkTrace(t, m, written(t, gaps, everything), trace.Options{Hidden: 1})
		require.Nil(t, r.Failure, "%v", r.Failure)
	}
}

// TestForgedRunsAreRefused: a run in which a step is missing, or has the name
// of another action, is not a behavior.
func TestForgedRunsAreRefused(t *testing.T) {
	m := modelOf("MCTwoTransactions")
	run := recordRun(t, m, 1, 20)
	at := slices.IndexFunc(run, func(r recorded) bool { return r.action == "Enlist" })
	require.Positive(t, at)
	r := checkTrace(t, m, written(t, slices.Delete(slices.Clone(run), at, at+1), everything), trace.Options{})
	require.NotNil(t, r.Failure)
	require.Equal(t, at+1, r.Failure.Line)

	other := slices.Clone(run)
	other[at].action = "HandlePrepare"
	r = checkTrace(t, m, written(t, other, everything), trace.Options{})
	require.NotNil(t, r.Failure)
	require.Equal(t, at+1, r.Failure.Line)
	require.ErrorContains(t, r.Failure, "it is a step of Enlist with k = ")
}

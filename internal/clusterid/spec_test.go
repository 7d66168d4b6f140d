//go:build extended

package clusterid_test

import (
	"io/fs"
	"maps"
	"path"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// TestDecideMatchesTheSpec explores all states of all models of ClusterID.tla. For each
// survey that a node can make in a state, Decide must return the decision of the spec.
// So the models would have the same states and steps with Decide in the place of
// Rules.tla, and their properties hold for it.
func TestDecideMatchesTheSpec(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // the evaluator makes much garbage
	configs := modelsOfDecide(t)

	var mu sync.Mutex // guards reached and explored
	reached := map[string]bool{}
	explored := 0
	t.Run("models", func(t *testing.T) {
		for _, config := range configs {
			t.Run(path.Base(config), func(t *testing.T) {
				t.Parallel()
				outcomes := compareAllStates(t, config)
				mu.Lock()
				defer mu.Unlock()
				maps.Copy(reached, outcomes)
				explored++
			})
		}
	})
	if explored < len(configs) {
		return // a model has failed, or -run has left it out
	}
	want := []string{
		"Entering: Serve", "Entering: Wait", "Entering: Found", "Entering: Join",
		"Entering: SetAside", "Entering: Erase", "Entering: HandOver",
		"Waiting: Wait", "Waiting: Found", "Waiting: Join",
		"Opening: Found", "Opening: Stop: used ID", "Opening: Stop: created apart",
		"Opening: Serve", "Opening: Stop: clone", "Opening: Stop: displaced",
		"Opening: Stop: superseded", "Opening: Stop: rejected",
		"Arriving: Serve", "Arriving: Wait",
		"Running: Serve", "Running: Stop: superseded", "Running: Stop: wiped", "Running: Stop: rejected",
		"Replicating: Serve", "Replicating: Stop: defects", "Replicating: Stop: old copy",
	}
	assert.ElementsMatch(t, want, slices.Collect(maps.Keys(reached)))
}

// modelsOfDecide returns the configurations of ClusterID.tla and of the modules that extend it.
func modelsOfDecide(t *testing.T) []string {
	t.Helper()
	configs := []string{"clusterid/ClusterID.cfg"}
	modules, err := fs.Glob(spec.Files, "clusterid/MC*.tla")
	require.NoError(t, err)
	for _, module := range modules {
		text, err := fs.ReadFile(spec.Files, module)
		require.NoError(t, err)
		if strings.Contains(string(text), "EXTENDS ClusterID") {
			configs = append(configs, strings.TrimSuffix(module, ".tla")+".cfg")
		}
	}
	return configs
}

// compareAllStates checks one model, and returns the stages and outcomes of its decisions.
func compareAllStates(t *testing.T, config string) map[string]bool {
	t.Helper()
	model, err := tla.Load(spec.Files, config, tla.LeaveOutTemporal())
	require.NoError(t, err)
	parsed, err := model.Spec.Expr("AllDecisions")
	require.NoError(t, err)
	decisions, err := model.Program.Expression("the test", parsed)
	require.NoError(t, err)

	w := &watcher{
		evaluator: model.Program.Evaluator(eval.Host{}),
		decisions: decisions,
		known:     map[uint64]bool{},
	}
	result, err := model.Check(t.Context(), check.Options{Workers: 1, Watch: func() check.Watcher { return w }})
	require.NoError(t, err)
	require.NoError(t, w.err)
	require.Equal(t, check.OK, result.Verdict, "%v", result.Property)
	require.True(t, result.Complete)
	require.Equal(t, result.Stats.Distinct, w.states)

	outcomes := map[string]bool{}
	for _, c := range w.calls {
		got := clusterid.Decide(c.Facts.real(), realReports(c.Reports))
		require.Equal(t, c.Decision.real(), summarize(got), "reason: %v\nfacts: %+v\nreports: %+v", got.Reason, c.Facts, c.Reports)
		outcomes[c.Facts.Stage+": "+c.Decision.outcome()] = true
	}
	t.Logf("%d states, %d distinct calls", w.states, len(w.calls))
	return outcomes
}

// watcher collects the distinct calls of Decide in all states of a search.
type watcher struct {
	evaluator *eval.Evaluator
	decisions *eval.Expression
	known     map[uint64]bool // by fingerprint, as the states are
	calls     []call
	states    int64
	err       error
}

func (*watcher) Initial(eval.State)   {}
func (*watcher) Step(int, eval.State) {}

func (w *watcher) From(s eval.State) {
	w.states++
	if w.err == nil {
		w.err = w.collect(s)
	}
}

func (w *watcher) collect(s eval.State) error {
	set, err := w.evaluator.Value(w.decisions, s, nil)
	if err != nil {
		return err
	}
	for _, element := range datum.Elements(set) {
		if w.known[element.Hash()] {
			continue
		}
		w.known[element.Hash()] = true
		var c call
		if err := datum.ToValue(element).Decode(&c); err != nil {
			return err
		}
		w.calls = append(w.calls, c)
	}
	return nil
}

package evidencetest

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/picture"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/graph"
	"github.com/tenet-go/tenet/tla/tlc"
)

var (
	models = flag.String("models", "", "regexp of the models to test instead of the quick ones; deep ones take many minutes and gigabytes of temporary files")
	dumped = flag.String("dumped", "", "regexp of the models that TestCodeRefinesSpec also checks against the state graph from TLC")
)

// Refines requires that code and specification have the same graph within the
// bounds of each model that is quick: every step of the code is a step of the
// action that it names, and the code reaches every state of the specification
// and takes all of its steps. The formulas of the actions and the graph of the
// specification, both our own and one that TLC has written, must say the same
// of each step.
//
// Together, the models must take all of those actions, and no others. Crash
// counts as one of them if any model allows crashes. If the protocol has Large
// models, the first half of this needs TENET_FULL.
func Refines(t *testing.T, p *evidence.Protocol, actions ...machine.Action) {
	collectLess(t)
	taken := map[machine.Action]bool{}
	for i := range p.Models {
		m := &p.Models[i]
		if m.CodeOnly {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			if !chosen(t, p, m) {
				t.Skipf("run it with -models '^%s$' -timeout 0", m.Name)
			}
			for action := range refines(t, p, m) {
				taken[action] = true
			}
		})
	}
	if *models != "" || t.Failed() {
		return
	}
	allowed := slices.Clone(actions)
	if slices.ContainsFunc(p.Models, crashes) {
		allowed = append(allowed, "Crash")
	}
	require.Subset(t, allowed, slices.Collect(maps.Keys(taken)))
	if sample.Full() || p.Specification.Large == nil {
		require.ElementsMatch(t, allowed, slices.Collect(maps.Keys(taken)))
	}
}

// crashes reports whether a model has crashes.
func crashes(m evidence.Model) bool {
	s, err := m.System()
	return err != nil || s.Faults.Crashes > 0
}

// quick reports whether tests use a model by default.
func quick(p *evidence.Protocol, m *evidence.Model) bool {
	return m.Quick && (sample.Full() || !slices.Contains(p.Specification.Large, m.Name))
}

// chosen reports whether tests use a model.
func chosen(t *testing.T, p *evidence.Protocol, m *evidence.Model) bool {
	if *models == "" {
		return quick(p, m)
	}
	wanted, err := regexp.MatchString(*models, m.Name)
	require.NoError(t, err)
	return wanted
}

func refines(t *testing.T, p *evidence.Protocol, m *evidence.Model) map[machine.Action]uint64 {
	loaded, err := p.Specification.Load(m.Name)
	require.NoError(t, err)
	judges, err := evidence.NewJudges(t.Context(), loaded)
	require.NoError(t, err)
	dump := dumpOf(t, p, m)
	if dump != nil {
		judges.Others = []explore.Spec{dump}
	}
	found := search(t, p, m, judges)
	require.Nil(t, found.Violation, "%v", found.Violation)
	require.True(t, found.Complete)
	refined := found.Refinement
	t.Logf("%v; states %d, transitions %d, edges %d, stutter share %.3f", found.Elapsed, found.Distinct, found.Generated, refined.Edges, refined.StutterShare())
	require.Equal(t, refined.States, found.Distinct, "the refinement map forgets something")
	require.EqualValues(t, judges.Graph.States(), found.Distinct, "the code does not reach all states of the specification")

	requireTaken(t, judges.Graph, refined.Hits)
	if dump != nil {
		requireTaken(t, dump, refined.Hits)
	}
	accepted := judges.Formulas.Statistics().Accepted
	for action, n := range accepted {
		require.Equal(t, n > 0, refined.Hits[action] > 0, "the formulas have accepted %d steps of %s", n, action)
	}
	few := uint64(fewEdges)
	if p.Specification.Large != nil { // only a protocol that has large models leaves work to the long checks
		few = sample.Of(few)
	}
	if refined.Edges <= few {
		formulas := struct{ explore.Spec }{judges.Formulas} // without exhaustive.Always
		require.Equal(t, refined, search(t, p, m, formulas).Refinement, "each step checked separately")
	}
	return found.Actions
}

// fewEdges is how many edges a model has at most whose steps tests also judge
// one by one.
const fewEdges = 20_000

// search visits all worlds of a model, without its properties.
func search(t testing.TB, p *evidence.Protocol, m *evidence.Model, spec explore.Spec) *exhaustive.Result {
	s, err := p.System("--model=" + m.Name)
	require.NoError(t, err)
	s.Properties = nil
	found, err := exhaustive.Check(t.Context(), s, exhaustive.Options{Spec: spec})
	require.NoError(t, err)
	picture.Log(t, s, found.Violation)
	return found
}

// requireTaken requires that all steps of a graph were taken, and that each
// action has as many of them as hits says.
func requireTaken(t *testing.T, g *graph.Graph, hits map[machine.Action]uint64) {
	require.Empty(t, g.Untaken(1))
	steps := map[machine.Action]uint64{}
	for _, c := range g.Coverage() {
		require.Equal(t, c.Stutters, c.TakenStutters, "%s may stutter in the specification only", c.Action)
		if n := c.Edges + c.Stutters; n > 0 {
			steps[c.Action] = uint64(n)
		}
	}
	require.Equal(t, steps, hits)
}

// dumpOf lets TLC check a model and write its graph. It returns nil if TLC is not
// asked.
func dumpOf(t *testing.T, p *evidence.Protocol, m *evidence.Model) *graph.Graph {
	if wanted, err := regexp.MatchString(*dumped, m.Name); err != nil || !wanted || *dumped == "" {
		require.NoError(t, err)
		return nil
	}
	checker, err := tlc.Find(t.Context())
	require.NoError(t, err)
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, p.Specification.Files))
	module, library := filepath.Join(folder, p.Specification.Folder, m.Name+".tla"), filepath.Join(folder, p.Specification.Library)
	dump := filepath.Join(t.TempDir(), m.Name+".dot")
	result, err := checker.Check(t.Context(), tlc.Model{Module: module, Libraries: []string{library}}, tlc.Options{Dump: dump})
	require.NoError(t, err)
	require.Nil(t, result.Violation)
	g, err := graph.ReadFile(t.Context(), dump)
	require.NoError(t, err)
	require.Equal(t, result.Distinct, int64(g.States()))
	t.Logf("TLC has written a graph of %d states", g.States())
	return g
}

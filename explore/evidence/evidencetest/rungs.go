package evidencetest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/picture"
	"github.com/tenet-go/tenet/explore/rapidtest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine/machinetest"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/graph"
)

// Rungs runs short versions of all checks, with fixed seeds. tenet mutants runs
// them separately on each mutant, as TestRungs/exhaustive and so on. The
// simulation has a quarter of its runs unless TENET_FULL is set, as it is by
// tenet mutants.
func Rungs(t *testing.T, p *evidence.Protocol) {
	collectLess(t)
	t.Run("exhaustive", func(t *testing.T) { searchAll(t, p) })
	t.Run("refinement", func(t *testing.T) { refinement(t, p) })
	if len(p.Rules) > 0 {
		t.Run("rules", func(t *testing.T) { Rules(t, p) })
	}
	t.Run("walk", func(t *testing.T) { simulate(t, p) })
	t.Run("rapid", func(t *testing.T) { rapidtest.Check(t, drawn(t, p), rapidtest.Options{Steps: 96}) })
	t.Run("machinetest", func(t *testing.T) { machinetest.Run(t, drawn(t, p), p.Codec) })
}

func drawn(t *testing.T, p *evidence.Protocol) *explore.System {
	s, err := p.Drawn()
	require.NoError(t, err)
	return s
}

// most is how many worlds these models have at most; with a bug they may have
// infinitely many.
const most = 200_000

func exhaust(t *testing.T, s *explore.System, spec explore.Spec) *exhaustive.Result {
	r, err := exhaustive.Check(t.Context(), s, exhaustive.Options{Workers: 1, MaxWorlds: most, Spec: spec})
	require.NoError(t, err)
	if r.Violation != nil {
		picture.Log(t, s, r.Violation)
		t.Fatal(r.Violation)
	}
	require.True(t, r.Complete, r.Limit)
	return r
}

// searchAll checks only properties.
func searchAll(t *testing.T, p *evidence.Protocol) {
	for _, m := range p.Models {
		if !quick(p, &m) {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			s, err := p.System("--model=" + m.Name)
			require.NoError(t, err)
			require.Empty(t, exhaust(t, s, nil).Unreached)
		})
	}
}

// GraphsVariable is the environment variable that names the directory with the
// models of the specification for TestRungs/refinement. The test also keeps
// files there that it can reuse.
const GraphsVariable = "TENET_GRAPHS"

// refinement checks only steps: each must be a step of the specification, and
// each step of the specification must be taken.
func refinement(t *testing.T, p *evidence.Protocol) {
	folder := os.Getenv(GraphsVariable)
	if folder == "" {
		t.Skip("$" + GraphsVariable + " is not set: tenet mutants " + p.Name + " sets it; TestCodeRefinesSpec checks the same")
	}
	for _, m := range p.Models {
		if !m.Quick || m.CodeOnly {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			s, err := p.System("--model=" + m.Name)
			require.NoError(t, err)
			s.Properties = nil
			kept := filepath.Join(folder, m.Name+".edges")
			if known, err := readEdges(kept); err == nil {
				r := exhaust(t, s, known)
				require.EqualValues(t, known.count(), r.Refinement.Edges, "the code does not take all steps of the specification")
				return
			}
			model, err := tla.Load(os.DirFS(folder), m.Name+".cfg")
			require.NoError(t, err)
			g, err := graph.Explore(t.Context(), model.Program, graph.AtMost(most))
			require.NoError(t, err)
			seen := &edges{of: g, hashes: map[uint64]bool{}}
			r := exhaust(t, s, seen)
			require.EqualValues(t, g.States(), r.Refinement.States, "the code does not reach all states of the specification")
			for _, c := range g.Coverage() {
				require.Equal(t, c.Edges+c.Stutters, c.Taken+c.TakenStutters, "the code does not take all steps of %s", c.Action)
			}
			require.EqualValues(t, seen.count(), r.Refinement.Edges)
			require.NoError(t, seen.write(kept))
		})
	}
}

// simulate simulates what the ladder does, with any mix of faults.
func simulate(t *testing.T, p *evidence.Protocol) {
	for _, s := range p.Simulated.Quick {
		o := s.Options(&evidence.Options{Seed: 1})
		o.Runs, o.Workers, o.Time = sample.Of(o.Runs), 1, 10*time.Minute
		totals, _, err := p.Simulate(t.Context(), s.Flags, o)
		require.NoError(t, err)
		if totals.Violation != nil {
			system, err := p.SimulatedSystem(s.Flags...)
			require.NoError(t, err)
			picture.Log(t, system, &totals.Violation.Violation)
			t.Fatal(totals.Violation)
		}
		require.Positive(t, totals.Faults.Total())
	}
}

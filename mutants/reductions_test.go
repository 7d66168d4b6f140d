//go:build extended

package mutants

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
	"github.com/tenet-go/tenet/mutants/matrix"
	"github.com/tenet-go/tenet/raft/rafttest"
)

var stride = flag.Int("reductions", 0, "TestReductionsFindInjectedBugs takes every n-th bug, beginning at $TENET_SEED; 0 skips it")

// With each injected bug, the reduced search of each quick model has the verdict
// of the unreduced one.
func TestReductionsFindInjectedBugs(t *testing.T) {
	if *stride < 1 {
		t.Skip("run it with -reductions 1 -timeout 0")
	}
	dir, err := filepath.Abs(root)
	require.NoError(t, err)
	for _, p := range []*evidence.Protocol{rafttest.Evidence(), multipaxostest.Evidence()} {
		var models []string
		for _, m := range p.Models {
			if m.Quick {
				models = append(models, m.Name)
			}
		}
		all, _, err := matrix.Of(p).Mutants(t.Context(), dir, []string{matrix.Scenario})
		require.NoError(t, err)
		var some []matrix.Mutant
		for i := int(sample.Seed(t) % uint64(*stride)); i < len(all); i += *stride {
			some = append(some, all[i])
		}
		tests, groups := p.Name+"/"+p.Name+"test", []string{matrix.Scenario}
		report, err := matrix.Run(t.Context(), dir, []matrix.Rung{
			{Name: "unreduced", Groups: groups, Checks: []matrix.Check{matrix.GoTest{Package: tests, Tests: "^TestRungs$/^exhaustive$"}}},
			{Name: "verdicts differ", Groups: groups, Checks: []matrix.Check{matrix.GoTest{
				Package: tests, Tests: "^TestReducedVerdicts$/^model=", Env: []string{sample.Variable + "="},
				Args: []string{"-models=^(" + strings.Join(models, "|") + ")$"},
			}}},
		}, some, matrix.Options{Limit: 5 * time.Minute})
		require.NoError(t, err)
		require.Len(t, report.Rows, len(some))
		for _, row := range report.Rows {
			t.Logf("%s: %s: unreduced search: %s", p.Name, row.Name, row.Results[0].Outcome)
			require.Equal(t, matrix.Passed, row.Results[1].Outcome, "%s: %s", row.Name, row.Results[1].Why)
		}
	}
}

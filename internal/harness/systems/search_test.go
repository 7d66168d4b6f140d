//go:build extended

package systems

import (
	"flag"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
)

var (
	searchSystem   = flag.String("system", "replicated", "the systems of TestSearch, separated by commas")
	searchScenario = flag.String("scenario", "", "the scenario of TestSearch, if the seeds are not to draw it")
	searchFirst    = flag.Uint64("first", 1, "the first seed of TestSearch")
	searchRuns     = flag.Int("runs", 0, "how many seeds TestSearch tries")
)

// TestSearch is the search of tenet simulate cluster, as a check for tenet mutants.
func TestSearch(t *testing.T) {
	if *searchRuns == 0 {
		t.Skip("tenet mutants simulator runs it; to run it alone, add -args -runs=100")
	}
	search := &sim.Search{Seed: *searchFirst, Runs: *searchRuns}
	for name := range strings.SplitSeq(*searchSystem, ",") {
		system, err := sim.Find(WithHost(), name)
		require.NoError(t, err)
		search.Systems = append(search.Systems, system)
	}
	if *searchScenario != "" {
		search.Settings = map[string]string{"scenario": *searchScenario}
	}
	require.NoError(t, search.Check())
	totals := search.Run(t.Context())
	if totals.Violation != nil {
		t.Fatalf("seed %d: %v", totals.Plan.Seed, totals.Violation)
	}
}

package systems

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
)

var (
	searchSystem = flag.String("system", "replicated", "the system of TestSearch")
	searchFirst  = flag.Uint64("first", 1, "the first seed of TestSearch")
	searchRuns   = flag.Int("runs", 0, "how many seeds TestSearch tries")
)

// TestSearch is the search of tenet simulate cluster, as a check for tenet mutants.
func TestSearch(t *testing.T) {
	if *searchRuns == 0 {
		t.Skip("tenet mutants simulator runs it; to run it alone, add -args -runs=100")
	}
	system, err := sim.Find(All(), *searchSystem)
	require.NoError(t, err)
	totals := (&sim.Search{Systems: []*sim.System{system}, Seed: *searchFirst, Runs: *searchRuns}).Run(t.Context())
	if totals.Violation != nil {
		t.Fatalf("seed %d: %v", totals.Plan.Seed, totals.Violation)
	}
}

//go:build unix

package register

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/internal/turns"
)

var (
	rounds   = flag.Int("turns", 0, "how many turns each system has in TestFigures")
	turn     = flag.Duration("turn", 1500*time.Millisecond, "how long a turn takes")
	compared = flag.String("systems", "tenet,tenet-spread,etcd", "the systems of TestFigures; the ratios are to the last one")
)

// job is a row of the table. A child process measures it.
type job struct {
	System    string
	Operation int // an index of operations
}

// TestFigures prints the medians of several turns.
func TestFigures(t *testing.T) {
	if j, isChild := turns.Job[job](); isChild {
		serve(t, j)
		return
	}
	if *rounds < 1 {
		t.Skip("it measures: bench/register/run.sh")
	}
	plan := turns.Plan{Rounds: *rounds, Length: *turn, Args: []string{"-test.run=^TestFigures$"}}
	fmt.Printf("| operation | system | %s |\n|---|---|%s|\n", turns.Headings, turns.Rule)
	for operation, o := range operations {
		var jobs []job
		for system := range strings.SplitSeq(*compared, ",") {
			jobs = append(jobs, job{system, operation})
		}
		all, err := turns.Alternate(t.Context(), plan, jobs)
		require.NoError(t, err)
		for i, j := range jobs {
			fmt.Printf("| %s | %s | %s |\n", o.name, j.System, all[i].Cells(all[len(all)-1]))
		}
	}
}

// serve runs the cluster and the clients of a job, in a child process.
func serve(t *testing.T, j job) {
	c := start(t, j.System)
	do := func(key int) error { return operations[j.Operation].do(t.Context(), c, key) }
	require.NoError(t, turns.Serve(func(length time.Duration) (turns.Sample, error) {
		end := time.Now().Add(length)
		return turns.Measure(func() ([]time.Duration, error) {
			return runWhile(t, func() bool { return time.Now().Before(end) }, do), nil
		})
	}))
}

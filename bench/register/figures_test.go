//go:build unix

package register

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

var (
	turns = flag.Int("turns", 0, "how many turns each system has in TestFigures")
	turn  = flag.Duration("turn", 1500*time.Millisecond, "how long a turn takes")
)

// TestFigures prints the medians of several turns. All clusters run from the beginning
// to the end, and the first turn does not count: both systems prepare files for their
// logs when they start.
func TestFigures(t *testing.T) {
	if *turns < 1 {
		t.Skip("it measures: bench/register/run.sh")
	}
	clusters := make([]cluster, len(systems))
	for i, s := range systems {
		clusters[i] = start(t, s.name)
	}
	fmt.Println("| operation | system | per second | times etcd | median, ms | p99, ms | CPU of all nodes, µs |\n|---|---|---|---|---|---|---|")
	for _, o := range operations {
		all := make([][]figures, len(systems))
		for range 1 + *turns {
			for i, c := range clusters {
				all[i] = append(all[i], measure(t, func(key int) error { return o.do(t.Context(), c, key) }))
			}
		}
		etcd := medians(all[len(all)-1][1:])
		for i, s := range systems {
			f := medians(all[i][1:])
			fmt.Printf("| %s | %s | %.0f | %.2f | %.2f | %.2f | %.0f |\n", o.name, s.name, f[0], f[0]/etcd[0], f[1], f[2], f[3])
		}
	}
}

// figures are calls a second, two times of calls in ms, and CPU time a call in µs.
type figures [4]float64

func measure(t *testing.T, do func(key int) error) figures {
	begin, used := time.Now(), drive.CPU()
	took := runWhile(t, func() bool { return time.Since(begin) < *turn }, do)
	elapsed, used, n := time.Since(begin), drive.CPU()-used, len(took)
	require.Positive(t, n, "the turn is too short")
	slices.Sort(took)
	return figures{float64(n) / elapsed.Seconds(), 1e3 * took[n/2].Seconds(), 1e3 * took[n*99/100].Seconds(), 1e6 * used.Seconds() / float64(n)}
}

func medians(all []figures) (middle figures) {
	for i := range middle {
		var column []float64
		for _, f := range all {
			column = append(column, f[i])
		}
		slices.Sort(column)
		middle[i] = column[len(column)/2]
	}
	return middle
}

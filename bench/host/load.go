package bench

import (
	"context"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// keys is the number of keys, except in benchmarks that need a state of a
// certain size.
const keys = 10_000

// maxTimed is how many calls of a run are timed at most. Otherwise a faster system
// would seem to need more memory.
const maxTimed = 100_000

// run divides count calls among clients, and returns the durations of evenly spaced
// calls: of all, if there are at most maxTimed.
func run(clients, count int, do func(i int) error) ([]time.Duration, error) {
	spacing := (count-1)/maxTimed + 1
	took := make([]time.Duration, (count-1)/spacing+1)
	return took, drive.Share(clients, count, func(_, i int) error {
		if i%spacing != 0 {
			return do(i)
		}
		start := time.Now()
		err := do(i)
		took[i/spacing] = time.Since(start)
		return err
	})
}

// write returns a function that sets one key after the other, with commands of
// this number of bytes.
func write(ctx context.Context, c cluster, bytes, keys int) func(i int) error {
	value := strings.Repeat("v", bytes)
	return func(i int) error {
		_, err := c.Do(ctx, command(i%keys, value))
		return err
	}
}

// measure makes b.N calls and reports their cost. One operation is one call. It
// includes all work of the three nodes and the clients for this call.
func measure(b *testing.B, clients int, do func(i int) error) {
	b.Helper()
	b.ReportAllocs()
	runtime.GC()
	before := drive.CPU()
	b.ResetTimer()
	took, err := run(clients, b.N, do)
	b.StopTimer()
	if err != nil {
		b.Fatal(err)
	}
	spent := drive.CPU() - before
	slices.Sort(took)
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "ops/s")
	b.ReportMetric(milliseconds(took[len(took)/2]), "p50-ms")
	b.ReportMetric(milliseconds(took[len(took)*99/100]), "p99-ms")
	b.ReportMetric(1000*spent.Seconds()/float64(b.N), "cpu-s/1000-ops")
	b.ReportMetric(float64(drive.PeakMemory())/1e6, "peak-MB")
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

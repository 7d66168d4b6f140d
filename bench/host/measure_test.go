package bench

import (
	"flag"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// Go finds b.N with shorter runs, which take time and leave their data behind.
var duration = flag.Duration("duration", 0, "make calls for this long instead of b.N times; use it with -benchtime 1x")

// setup describes a cluster before a run.
type setup struct {
	// keys commands of this many bytes have been applied.
	bytes, keys int
	// delay is the one-way delay between the nodes.
	delay time.Duration
	// disks, unless it is empty, has a directory for each node.
	disks []string
}

// running is a cluster, and a directory on each device that it writes to.
type running struct {
	cluster
	disks []string
}

// with calls f with a function that returns a cluster whose keys have values.
// Each call of this function returns the same cluster. The first call starts
// it, because the benchmarks of f may not be among those that are run. The
// cluster is stopped when f returns.
func with(b *testing.B, s system, before setup, f func(start func(testing.TB) *running)) {
	b.Helper()
	var r *running
	var remove func() error
	f(func(tb testing.TB) *running {
		tb.Helper()
		if r != nil {
			return r
		}
		dir := b.TempDir()
		var err error
		remove, err = spread(dir, before.disks)
		require.NoError(tb, err)
		net, err := newNetwork(b.Context(), before.delay)
		require.NoError(tb, err)
		c, err := s.start(b.Context(), dir, net)
		require.NoError(tb, err)
		r = &running{c, before.disks}
		if len(r.disks) == 0 {
			r.disks = []string{dir}
		}
		_, err = run(256, before.keys, write(b.Context(), c, before.bytes, before.keys))
		require.NoError(tb, err)
		return r
	})
	if r != nil {
		require.NoError(b, r.Close())
	}
	if remove != nil {
		require.NoError(b, remove())
	}
}

// measureWrites measures concurrent commands, and reports the bytes that one
// node writes for each of their bytes, if the devices count them.
func measureWrites(b *testing.B, r *running, clients, bytes, keys int) {
	b.Helper()
	before, uncounted := written(r.disks)
	calls := measure(b, concurrent(clients, write(b.Context(), r.cluster, bytes, keys)))
	if uncounted != nil {
		return
	}
	after, err := written(r.disks)
	require.NoError(b, err)
	const nodes = 3
	b.ReportMetric(float64(after-before)/nodes/float64(calls)/float64(bytes), "written/byte")
}

// measure runs a workload, reports its cost, and returns the number of calls.
// One operation is one call. It includes all work of the three nodes and the
// clients for this call.
func measure(b *testing.B, load workload) int {
	b.Helper()
	b.ReportAllocs()
	runtime.GC()
	var memoryBefore, memory runtime.MemStats
	runtime.ReadMemStats(&memoryBefore)
	cpuBefore := drive.CPU()
	b.ResetTimer()
	calls, took, err := load(limit{count: b.N, duration: *duration})
	b.StopTimer()
	require.NoError(b, err)
	cpu := drive.CPU() - cpuBefore
	runtime.ReadMemStats(&memory)

	// Package testing would divide its own three metrics by b.N.
	n := float64(calls)
	b.ReportMetric(float64(b.Elapsed())/n, "ns/op")
	b.ReportMetric(float64(memory.TotalAlloc-memoryBefore.TotalAlloc)/n, "B/op")
	b.ReportMetric(float64(memory.Mallocs-memoryBefore.Mallocs)/n, "allocs/op")

	slices.Sort(took)
	b.ReportMetric(n/b.Elapsed().Seconds(), "ops/s")
	b.ReportMetric(milliseconds(took[len(took)/2]), "p50-ms")
	b.ReportMetric(milliseconds(took[len(took)*99/100]), "p99-ms")
	b.ReportMetric(1000*cpu.Seconds()/n, "cpu-s/1000-ops")
	b.ReportMetric(float64(drive.PeakMemory())/1e6, "peak-MB")
	return calls
}

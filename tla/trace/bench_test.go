//go:build unix

package trace_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/record"
	"github.com/tenet-go/tenet/tla/trace"
)

func cpuSeconds(b *testing.B) float64 {
	var usage syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

// recordTokens records a random behavior of four processes. Before each event,
// its process observes the token of a random process.
func recordTokens(b *testing.B, events int, valid bool) string {
	dir, random := b.TempDir(), rand.New(rand.NewPCG(1, 2))
	var recorders [4]*record.Recorder
	for p := range recorders {
		var err error
		recorders[p], err = record.Open(dir, fmt.Sprint("p", p))
		require.NoError(b, err)
	}
	s := tokens{pool: 1}
	for i := range events {
		steps := s.steps()
		step, r := steps[random.IntN(len(steps))], recorders[random.IntN(4)]
		if s = step.after; !valid && i == events-1 {
			s.pool = 7
		}
		args := []any{record.Var("pool").Is(s.pool)}
		for _, arg := range step.args {
			args = append(args, arg)
		}
		require.NoError(b, r.Observe(recorders[random.IntN(4)].Token()))
		require.NoError(b, r.Record(step.action, args...))
	}
	for _, r := range recorders {
		require.NoError(b, r.Close())
	}
	return dir
}

// BenchmarkRecording reports the CPU time to write a recording, and to read and
// check it. In a rejected recording the last event is wrong, so the search has
// to rule out every order.
func BenchmarkRecording(b *testing.B) {
	for _, verdict := range []string{"accepted", "rejected"} {
		for _, events := range []int{10_000, 100_000} {
			b.Run(fmt.Sprint(verdict, "/", events), func(b *testing.B) {
				m, begin := tokensModel(b), cpuSeconds(b)
				dir := recordTokens(b, events, verdict == "accepted")
				recorded, states := cpuSeconds(b), 0
				runtime.GC()
				b.ReportAllocs()
				checking := cpuSeconds(b)
				for b.Loop() {
					r, err := m.CheckRecording(b.Context(), trace.Options{}, dir)
					require.NoError(b, err)
					require.Equal(b, verdict == "accepted", r.Failure == nil)
					states = r.States
				}
				b.ReportMetric((cpuSeconds(b)-checking)/float64(b.N), "check-cpu-s")
				b.ReportMetric(recorded-begin, "record-cpu-s")
				b.ReportMetric(float64(states), "states")
			})
		}
	}
}

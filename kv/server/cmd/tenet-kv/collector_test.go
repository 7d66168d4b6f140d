package main

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestGarbageFollowsTheWorkOfACollection(t *testing.T) {
	require.Equal(t, 100, gcPercent(0, 0), "before the first collection")
	require.Equal(t, 100, gcPercent(ballast+8<<20, 4<<20), "a small store")
	require.Equal(t, 100, gcPercent(2<<30, 2<<30), "only pointers")
	require.Equal(t, 100, gcPercent(1<<30, 2<<30), "pointers that were allocated since")
	require.Equal(t, 17, gcPercent(1<<30, 64<<20), "a large index")
	require.Equal(t, 12, gcPercent(1<<40, 0), "no pointers")
}

func currentGCPercent() uint64 {
	samples := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64()
}

func TestTheCollectorFollowsTheHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	await := func(reached func(percent uint64) bool) {
		require.Eventually(t, func() bool {
			runtime.GC()
			return reached(currentGCPercent())
		}, time.Minute, time.Millisecond)
	}
	stop := paceCollector()
	defer stop()

	plain := make([]byte, 512<<20) // it is never touched
	await(func(percent uint64) bool { return percent < 40 })
	runtime.KeepAlive(plain)
	await(func(percent uint64) bool { return percent >= 40 })
	stop()
	require.EqualValues(t, defaultPercent, currentGCPercent())
}

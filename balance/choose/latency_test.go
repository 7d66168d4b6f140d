package choose

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func latencies(pool *Table) (all []time.Duration) {
	for _, s := range pool.Status(0) {
		all = append(all, s.Latency)
	}
	return all
}

func TestIdleBackendsFadeByHand(t *testing.T) {
	const ms = time.Millisecond
	pool := table(t, weighted(3, 2, 1, 1), Config{Policy: PeakEWMA, Decay: time.Second})
	pool.Done(100*ms, pool.Pick(0, 0), Succeeded)
	require.Equal(t, []time.Duration{100 * ms, 100 * ms, 100 * ms, 100 * ms}, latencies(pool), "the first answer stands for all")
	requireFreshBids(t, pool)
	pool.Pick(250*ms, 0)
	require.Equal(t, []time.Duration{100 * ms, 100 * ms, 100 * ms, 100 * ms}, latencies(pool), "not within a quarter of Decay")
	pool.Pick(time.Second, 0)
	faded := []time.Duration{100 * ms, 75 * ms, 75 * ms, 75 * ms}
	require.Equal(t, faded, latencies(pool), "half the way to half the usual one")
	requireFreshBids(t, pool)
	pool.Pick(1250*ms, 0)
	require.Equal(t, faded, latencies(pool), "not again so soon")
	pool.Pick(2*time.Second, 0)
	require.Equal(t, []time.Duration{100 * ms, 75 * ms, 62500 * time.Microsecond, 62500 * time.Microsecond}, latencies(pool), "not with open requests")
}

func TestPeakEWMAAvoidsASlowBackendAndTriesItAgain(t *testing.T) {
	pool, now := table(t, weighted(1, 1), Config{Policy: PeakEWMA}), time.Duration(0)
	share := func(latency time.Duration) float64 {
		n := 0.0
		for range 10_000 {
			k, took := pool.Pick(now, 0), 10*time.Millisecond
			if k.Backend.Address == "0" {
				n, took = n+1, latency
			}
			now += took
			pool.Done(now, k, Succeeded)
		}
		return n / 10_000
	}
	require.Less(t, share(100*time.Millisecond), 0.01)
	require.Greater(t, share(5*time.Millisecond), 0.7)
}

func TestPeakEWMADoesNotTakeSilenceForSpeed(t *testing.T) {
	pool := table(t, weighted(1, 1), Config{Policy: PeakEWMA})
	pool.Done(1, pool.Pick(0, 0), Canceled)
	for now := time.Second; now < 2*time.Second; now += time.Millisecond {
		if k := pool.Pick(now, 0); k.Backend.Address == "1" {
			pool.Done(now+time.Millisecond, k, Succeeded)
		}
	}
	require.LessOrEqual(t, pool.Status(0)[0].Open, 2)
}

func TestTheAverageByHand(t *testing.T) {
	const ms = time.Millisecond
	pool := table(t, weighted(1), Config{Policy: PeakEWMA, Decay: time.Second})
	answer := func(at, took time.Duration, outcome Outcome) time.Duration {
		pool.Done(at, pool.Pick(at-took, 0), outcome)
		return pool.Status(at)[0].Latency
	}
	require.Equal(t, 100*ms, answer(100*ms, 100*ms, Succeeded))
	require.Equal(t, 100*ms, answer(101*ms, ms, Failed), "a quick failure is not a quick answer")
	require.Equal(t, 60*ms, answer(1100*ms, 20*ms, Succeeded), "half the way after Decay")
	// It counts as 3 times the usual 97.5, so the last few answers rise from 95 to
	// 107.34375. The rest is half the way again.
	require.Equal(t, 553671875*time.Nanosecond, answer(2100*ms, 1000*ms, Canceled))
}

package choose

import (
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func requireExactSums(t require.TestingT, pool *Table) {
	open, errorRates := 0, 0
	for _, i := range pool.serving {
		open += pool.members[i].open
		errorRates += pool.members[i].errorRate
	}
	require.Equal(t, open, pool.open)
	require.Equal(t, errorRates, pool.errorRates)
}

// A behavior is the latency of a backend, and the part of the requests that it declines.
type behavior struct {
	latency  time.Duration
	declines float64
}

// traffic sends one request at a time, every 100 ms.
type traffic struct {
	pool     *Table
	requests int // in each call of shareOfFirst
	now      time.Duration
	random   *rand.Rand
}

func newTraffic(t *testing.T, backends int) *traffic {
	pool := table(t, weighted(make([]uint8, backends)...), Config{Policy: PeakEWMA})
	return &traffic{pool: pool, requests: 5000, random: rand.New(rand.NewPCG(1, 1))}
}

// shareOfFirst returns the part of the requests that backend 0 gets.
func (tr *traffic) shareOfFirst(first, others behavior) float64 {
	got := 0
	for range tr.requests {
		k := tr.pool.Pick(tr.now, 0)
		b := others
		if k.Backend.Address == "0" {
			b = first
			got++
		}
		outcome := Succeeded
		if tr.random.Float64() < b.declines {
			outcome = Declined
		}
		tr.pool.Done(tr.now+b.latency, k, outcome)
		tr.now += 100 * time.Millisecond
	}
	return float64(got) / float64(tr.requests)
}

func TestTheFastestBackendIsHeldToItsShareIfItDeclinesMore(t *testing.T) {
	const fast, slow = time.Millisecond, 50 * time.Millisecond
	for _, c := range []struct{ first, others float64 }{{1, 0}, {0.5, 0}, {0.2, 0}, {1, 0.7}} {
		tr := newTraffic(t, 10)
		require.Greater(t, tr.shareOfFirst(behavior{fast, 0}, behavior{slow, 0}), 0.8)
		require.Less(t, tr.shareOfFirst(behavior{fast, c.first}, behavior{slow, c.others}), 0.13, "%+v", c)
		require.Greater(t, tr.shareOfFirst(behavior{fast, 0}, behavior{slow, 0}), 0.4, "it has recovered: %+v", c)
	}
}

// Clients that ask for missing keys must not bring a slow backend its share back.
func TestErrorsOfAllBackendsHoldNoneToItsShare(t *testing.T) {
	for _, backends := range []int{2, 10} {
		for _, declines := range []float64{0.01, 0.05, 0.3, 0.6} {
			share := newTraffic(t, backends).shareOfFirst(behavior{90 * time.Millisecond, declines}, behavior{time.Millisecond, declines})
			require.Less(t, share, 0.3/float64(backends), "%d backends decline %v", backends, declines)
		}
	}
}

func TestABackendThatStaysBrokenAfterAnOutageOfAll(t *testing.T) {
	const fast, slow = time.Millisecond, 50 * time.Millisecond
	for _, outage := range []int{100, 1000, 5000} { // in requests
		tr := newTraffic(t, 4)
		tr.pool.config.Decay = time.Hour // as if the outage were short, with many requests
		tr.requests = 300
		tr.shareOfFirst(behavior{fast, 0}, behavior{slow, 0})
		tr.requests = outage
		tr.shareOfFirst(behavior{fast, 1}, behavior{fast, 1})
		tr.requests = 1000
		require.Less(t, tr.shareOfFirst(behavior{fast, 1}, behavior{slow, 0}), 0.28, outage)
	}
}

func TestADeclinedRequestGivesNoLatencySample(t *testing.T) {
	pool := table(t, weighted(1), Config{Policy: PeakEWMA})
	pool.Done(time.Second, pool.Pick(0, 0), Succeeded)
	pool.Done(time.Second+1, pool.Pick(time.Second, 0), Declined)
	pool.Done(time.Hour, pool.Pick(time.Second+1, 0), Declined)
	require.Equal(t, []time.Duration{time.Second}, latencies(pool))
}

// The spec has one action for both outcomes.
func TestForEjectionADeclinedRequestIsASuccess(t *testing.T) {
	declining := table(t, weighted(1, 1, 1), Config{EjectAfter: 2})
	succeeding := declining.Clone()
	random := rand.New(rand.NewPCG(1, 1))
	for second := range 1000 {
		now := time.Duration(second) * time.Second
		outcomes := [2]Outcome{Declined, Succeeded}
		if random.IntN(2) == 0 {
			outcomes = [2]Outcome{Failed, Failed}
		}
		declining.Done(now, declining.Pick(now, 0), outcomes[0])
		succeeding.Done(now, succeeding.Pick(now, 0), outcomes[1])
		require.Equal(t, succeeding.Status(now), declining.Status(now))
	}
}

func TestNoOverflowGoesToABackendThatDeclines(t *testing.T) {
	pool := table(t, weighted(1, 1, 1, 1), Config{Policy: BoundedHash})
	_, homes := owners(pool, 0, 1000)
	got := 0
	for key := range 1000 {
		if k := pool.Pick(0, Hash(strconv.Itoa(key))); k.Backend.Address == "0" { // the others take their time
			pool.Done(0, k, Declined)
			got++
		}
	}
	require.InDelta(t, homes["0"], got, 3)
}

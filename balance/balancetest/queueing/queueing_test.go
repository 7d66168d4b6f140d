//go:build extended

package queueing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance/choose"
)

func run(t *testing.T, s Scenario, clients int, c choose.Config) Result {
	all, err := s.Tables(clients, c)
	require.NoError(t, err)
	return s.Run(all...)
}

// By Pollaczek and Khinchine, a request to an M/D/1 queue at half its capacity takes
// 1.5 times its work.
func TestAgreesWithQueueingTheory(t *testing.T) {
	r, sum := run(t, Scenario{Backends: 1, Workers: 1, Load: 0.5, Requests: 30_000}, 1, choose.Config{}), 0.0
	for _, l := range r.Latencies {
		sum += l.Seconds()
	}
	require.InEpsilon(t, 1.5*Work.Seconds(), sum/float64(len(r.Latencies)), 0.02)
}

func TestSlowBackends(t *testing.T) {
	s := Scenario{Backends: 10, Workers: 4, Slow: 2, Sigma: 0.5, Load: 0.8, Requests: 10_000}
	var p99 []time.Duration
	for _, policy := range []choose.Policy{choose.RoundRobin, choose.PowerOfTwo, choose.LeastRequests, choose.PeakEWMA} {
		p99 = append(p99, run(t, s, 4, choose.Config{Policy: policy}).Quantile(0.99))
	}
	require.IsDecreasing(t, p99)
}

// Among equal backends a latency says nothing, and counting requests is best. If
// single hard requests move the peak, PeakEWMA is 0.7% behind here.
func TestHardRequestsDoNotMisleadPeakEWMA(t *testing.T) {
	s := Scenario{Backends: 10, Workers: 4, Sigma: 1, Load: 0.8, Requests: 20_000}
	var peak, least time.Duration
	for s.Seed = range 8 {
		peak += run(t, s, 1, choose.Config{Policy: choose.PeakEWMA}).Quantile(0.99)
		least += run(t, s, 1, choose.Config{Policy: choose.LeastRequests}).Quantile(0.99)
	}
	require.Less(t, peak.Seconds(), 1.003*least.Seconds())
}

// If each client took the best of all backends, the p99 would be more than half longer.
func TestManyClientsOfALargePoolDoNotHerd(t *testing.T) {
	s := Scenario{Backends: 100, Workers: 4, Sigma: 0.5, Load: 0.4, Requests: 30_000}
	peak, least := run(t, s, 64, choose.Config{Policy: choose.PeakEWMA}), run(t, s, 64, choose.Config{Policy: choose.LeastRequests})
	require.Less(t, peak.Quantile(0.99).Seconds(), 1.03*least.Quantile(0.99).Seconds())
}

func TestABackendFailsAndReturns(t *testing.T) {
	s := Scenario{Backends: 10, Workers: 4, Outage: true, Sigma: 0.5, Load: 0.7, Requests: 10_000}
	for policy := range choose.Maglev + 1 {
		require.Less(t, run(t, s, 1, choose.Config{Policy: policy}).Failed, 15, policy)
	}
	sudden := run(t, s, 1, choose.Config{EjectAfter: -1})
	require.Greater(t, sudden.Failed, 100, "without ejection, until the health check notices")
	gentle := run(t, s, 1, choose.Config{EjectAfter: -1, SlowStart: 2 * Cold})
	require.Less(t, 2*gentle.Quantile(0.99), sudden.Quantile(0.99))
}

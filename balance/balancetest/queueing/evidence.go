package queueing

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/tenet-go/tenet/balance/choose"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/digits"
)

const (
	clients  = 4      // balancers that share the backends
	requests = 10_000 // of each run
	// mostFailed is twice what it takes until all clients have ejected a backend.
	// Until the health check notices, more than 100 requests would fail.
	mostFailed = 2 * 5 * clients
)

// byLatency are policies that know more and more of the backends.
var byLatency = []choose.Policy{choose.RoundRobin, choose.PowerOfTwo, choose.LeastRequests, choose.PeakEWMA}

// Evidence puts the policies before slow, failing and returning backends. It
// checks that
//
//   - under each policy, a backend that fails loses its requests after a few, and
//     gets requests again after its return;
//   - a policy that knows more has a lower p99 if some backends are slow;
//   - no request stays open.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	return judge(ctx, o, Scenario.Tables)
}

// maker makes the balancers of a run.
type maker func(s Scenario, n int, c choose.Config) ([]Balancer, error)

func judge(ctx context.Context, o evidence.Options, tables maker) evidence.Rung {
	traces := o.Count(evidence.Amount{Default: 2, Deep: 1000})
	for trace := range traces {
		if ctx.Err() != nil {
			return evidence.Rung{Outcome: evidence.Undecided, Result: "interrupted"}
		}
		o.Say("simulated queues: %d of %d traces", trace, traces)
		s := Scenario{Backends: 10, Workers: 4, Sigma: 0.5, Requests: requests, Seed: o.Seed + uint64(trace)}
		if err := cmp.Or(tables.outage(s), tables.slow(s)); err != nil {
			return evidence.Rung{Outcome: evidence.Violated, Result: fmt.Sprintf("seed %d: %v", s.Seed, err)}
		}
	}
	runs := traces * (int(choose.Maglev) + 1 + len(byLatency))
	return evidence.Rung{
		Outcome: evidence.Holds, Figures: evidence.Figures{"runs": runs, "requests": runs * requests, "seed": o.Seed},
		Result: fmt.Sprintf("%s runs of %s requests to 10 backends from seed %d: under each policy one that fails is ejected and returns, and none stays open; with slow ones peak-ewma has the lowest p99",
			digits.Grouped(runs), digits.Grouped(requests), o.Seed),
	}
}

func (tables maker) outage(s Scenario) error {
	s.Outage, s.Load = true, 0.6
	for policy := range choose.Maglev + 1 {
		switch r, err := tables.run(s, policy); {
		case err != nil:
			return err
		case r.Failed > mostFailed:
			return fmt.Errorf("%v: %d requests fail in an outage, expected at most %d", policy, r.Failed, mostFailed)
		case r.Returned == 0:
			return fmt.Errorf("%v: a backend gets no requests after its outage", policy)
		}
	}
	return nil
}

func (tables maker) slow(s Scenario) error {
	s.Slow, s.Load = 2, 0.8
	before := time.Duration(math.MaxInt64)
	for _, policy := range byLatency {
		r, err := tables.run(s, policy)
		if err != nil {
			return err
		}
		if r.Quantile(0.99) >= before {
			return fmt.Errorf("%v: a p99 of %v with slow backends, expected less than the %v of a simpler policy", policy, r.Quantile(0.99), before)
		}
		before = r.Quantile(0.99)
	}
	return nil
}

func (tables maker) run(s Scenario, policy choose.Policy) (Result, error) {
	all, err := tables(s, clients, choose.Config{Policy: policy, Seed: s.Seed * clients})
	if err != nil {
		return Result{}, err
	}
	r := s.Run(all...)
	for _, b := range all {
		for _, status := range b.(interface {
			Status(time.Duration) []choose.Status
		}).Status(0) {
			if status.Open != 0 {
				return r, fmt.Errorf("%v: backend %s has %d open requests after the last answer", policy, status.Address, status.Open)
			}
		}
	}
	return r, nil
}

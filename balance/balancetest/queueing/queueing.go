// Package queueing simulates backends with queues behind load balancers, for
// Tenet's own tests. It runs in virtual time. A seed determines the arrivals
// and the cost of each request, so all balancers get the same trace.
//
// Deprecated: This package exists only to test Tenet itself. To balance
// requests, use [github.com/tenet-go/tenet/balance].
package queueing

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/balance/choose"
)

const (
	// Work is how long a request takes on average, on a backend at full speed.
	Work = 50 * time.Millisecond
	// Timeout is when a request that is still in a queue fails.
	Timeout = 2 * time.Second
	// Detection is how long health checks take to notice a change.
	Detection = 2 * time.Second
	// Cold is how long a backend that has returned works at half speed.
	Cold = 5 * time.Second
)

// Balancer chooses among backends that are numbered from 0.
type Balancer interface {
	Pick(now time.Duration) (backend int, done func(Answer))
	SetHealthy(now time.Duration, backend int, healthy bool)
}

// Answer is the end of a request.
type Answer struct {
	At     time.Duration
	Failed bool
	// Speed is that of the backend, for balancers that need load reports.
	Speed float64
}

// Scenario describes the backends and the requests.
type Scenario struct {
	// Backends each serve as many requests at a time as there are Workers.
	Backends, Workers int
	// Slow is how many of them work at a third of the speed.
	Slow int
	// Outage makes the last backend fail all requests at once in the second quarter
	// of the run. It returns cold.
	Outage bool
	// Sigma is that of the log-normal distribution of work.
	Sigma float64
	// Load is the rate of Poisson arrivals, as a part of what all backends can do.
	Load     float64
	Requests int
	Seed     uint64
}

// Result is what the callers saw after the first tenth of the requests.
type Result struct {
	// Latencies are sorted. They include timeouts, but not failures of an outage.
	Latencies []time.Duration
	Failed    int
	// Returned is how many requests the backend of an outage has got after it.
	Returned int
}

// Quantile returns the latency that the part q of the requests does not exceed.
func (r Result) Quantile(q float64) time.Duration {
	return r.Latencies[int(math.Ceil(q*float64(len(r.Latencies)-1)))]
}

// Run gives each request to a random one of the balancers, which do not know of
// each other.
func (s Scenario) Run(balancers ...Balancer) (r Result) {
	capacity := float64(s.Workers) * (float64(s.Backends) - float64(s.Slow)*2/3)
	between := float64(Work) / capacity / s.Load
	f := farm{Scenario: s, free: make([]time.Duration, s.Backends*s.Workers), quarter: time.Duration(between * float64(s.Requests) / 4)}
	var events agenda
	if s.Outage {
		for _, b := range balancers {
			events.add(f.quarter+Detection, func(at time.Duration) { b.SetHealthy(at, s.Backends-1, false) })
			events.add(2*f.quarter+Detection, func(at time.Duration) { b.SetHealthy(at, s.Backends-1, true) })
		}
	}
	random := rand.New(rand.NewPCG(s.Seed, 0))
	var now time.Duration
	for i := range s.Requests {
		now += time.Duration(random.ExpFloat64() * between)
		work := float64(Work) * math.Exp(s.Sigma*random.NormFloat64()-s.Sigma*s.Sigma/2)
		events.runUntil(now)
		backend, done := balancers[random.IntN(len(balancers))].Pick(now)
		a := f.serve(now, backend, work)
		events.add(a.At, func(time.Duration) { done(a) })
		if i < s.Requests/10 {
			continue
		}
		if a.Failed {
			r.Failed++
		}
		if s.Outage && backend == s.Backends-1 && now >= 2*f.quarter {
			r.Returned++
		}
		if a.Speed > 0 {
			r.Latencies = append(r.Latencies, a.At-now)
		}
	}
	events.runUntil(math.MaxInt64)
	slices.Sort(r.Latencies)
	return r
}

type farm struct {
	Scenario
	free    []time.Duration // when each worker has done all that it was given
	quarter time.Duration
}

func (f *farm) serve(now time.Duration, backend int, work float64) Answer {
	speed := 1.0
	switch out := f.Outage && backend == f.Backends-1 && now >= f.quarter; {
	case out && now < 2*f.quarter:
		return Answer{At: now + time.Millisecond, Failed: true}
	case out && now < 2*f.quarter+Cold:
		speed = 0.5
	case backend < f.Slow:
		speed = 1.0 / 3
	}
	workers := f.free[backend*f.Workers:][:f.Workers]
	first := &workers[slices.Index(workers, slices.Min(workers))]
	if *first > now+Timeout {
		return Answer{now + Timeout, true, speed}
	}
	*first = max(*first, now) + time.Duration(work/speed)
	return Answer{*first, false, speed}
}

// agenda is what will happen, in order.
type agenda []event

type event struct {
	at time.Duration
	do func(at time.Duration)
}

func (a *agenda) add(at time.Duration, do func(time.Duration)) {
	i, _ := slices.BinarySearchFunc(*a, at, func(e event, at time.Duration) int { return cmp.Compare(e.at, at) })
	*a = slices.Insert(*a, i, event{at, do})
}

func (a *agenda) runUntil(now time.Duration) {
	for ; len(*a) > 0 && (*a)[0].at <= now; *a = (*a)[1:] {
		(*a)[0].do((*a)[0].at)
	}
}

// Tables returns n balancers of package choose, each with its own seed.
func (s Scenario) Tables(n int, c choose.Config) ([]Balancer, error) {
	backends := make([]choose.Backend, s.Backends)
	for i := range backends {
		backends[i].Address = strconv.Itoa(i)
	}
	all := make([]Balancer, n)
	for i := range all {
		c.Seed++
		t, err := choose.New(backends, c)
		if err != nil {
			return nil, err
		}
		all[i] = table{t}
	}
	return all, nil
}

type table struct{ *choose.Table }

func (t table) Pick(now time.Duration) (int, func(Answer)) {
	k := t.Table.Pick(now, 0)
	backend, _ := strconv.Atoi(k.Backend.Address)
	return backend, func(a Answer) {
		outcome := choose.Succeeded
		if a.Failed {
			outcome = choose.Failed
		}
		t.Done(a.At, k, outcome)
	}
}

func (t table) SetHealthy(now time.Duration, backend int, healthy bool) {
	t.Table.SetHealthy(now, strconv.Itoa(backend), healthy)
}

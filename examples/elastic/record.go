package main

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"time"
)

// record is what happened in a run. Its times are in seconds since began.
type record struct {
	began time.Time

	mu      sync.Mutex
	steps   []playedStep
	samples []sample
	calls   []call
}

type playedStep struct {
	name string
	at   float64
}

type sample struct {
	at, rate float64
	workers  int
}

type call struct {
	// at is when the call ended, so a call that a fault interrupts counts for that fault.
	at      float64
	latency time.Duration
	err     error
}

func (r *record) now() float64 { return time.Since(r.began).Seconds() }

func (r *record) beginStep(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.steps = append(r.steps, playedStep{name, r.now()})
}

func (r *record) addSample(rate float64, workers int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.samples = append(r.samples, sample{r.now(), rate, workers})
}

func (r *record) addCall(latency time.Duration, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls = append(r.calls, call{r.now(), latency, err})
}

// period has the calls that ended in some time.
type period struct {
	// latencies is sorted, and has only the successful calls.
	latencies []time.Duration
	failures  []error
}

func (r *record) between(from, to float64) (p period) {
	for _, c := range r.calls {
		if c.at < from || c.at >= to {
			continue
		}
		if c.err != nil {
			p.failures = append(p.failures, c.err)
		} else {
			p.latencies = append(p.latencies, c.latency)
		}
	}
	slices.Sort(p.latencies)
	return p
}

func (r *record) duringStep(i int) period {
	if i == len(r.steps)-1 {
		return r.between(r.steps[i].at, r.now())
	}
	return r.between(r.steps[i].at, r.steps[i+1].at)
}

func (p period) calls() int { return len(p.latencies) + len(p.failures) }

// percentile returns a latency in milliseconds.
func (p period) percentile(percent int) float64 {
	if len(p.latencies) == 0 {
		return 0
	}
	return p.latencies[len(p.latencies)*percent/100].Seconds() * 1000
}

func (r *record) summarize(out io.Writer) {
	fmt.Fprintf(out, "\n%-22s %6s %7s %9s %9s\n", "step", "calls", "failed", "p50", "p99")
	for i, step := range r.steps {
		p := r.duringStep(i)
		fmt.Fprintf(out, "%-22s %6d %7d %6.0f ms %6.0f ms\n", step.name, p.calls(), len(p.failures), p.percentile(50), p.percentile(99))
	}
}

// Package simulate replays a recorded load under scaling policies and plots
// their costs, for applications that need to choose a policy.
//
//	service := simulate.Service{Demand: demand, Capacity: 100, Every: 15 * time.Second, Initial: 1}
//	result, err := service.Compare(ctx, "reactive", scale.New(70, 1, 50))
//
// The model is simple. Each load holds until the next point of the trace. Ready
// replicas share it evenly and report all of it immediately, including load
// beyond their capacity. Unserved load does not queue. A run takes time linear
// in the number of decisions.
package simulate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/scale"
	"github.com/tenet-go/tenet/scale/trace"
)

// Scaler chooses the number of replicas. [scale.Policy] and [HPA] implement it.
type Scaler interface {
	Decide(now time.Time, history scale.History) scale.Decision
}

// Service describes the simulated service and its load.
type Service struct {
	Demand trace.Trace
	// Capacity is the maximum load per replica.
	Capacity float64
	// Startup is the startup time of a replica, and Every is the interval
	// between decisions. Startup is rounded up to a multiple of Every.
	Startup, Every time.Duration
	// Initial is how many replicas are ready at the start.
	Initial int
}

// MaxSteps is the maximum number of decisions in a run.
const MaxSteps = 2_000_000

// Step is the state of the service between two decisions.
type Step struct {
	// Demand is the mean load, NaN if it is not known.
	Demand          float64
	Replicas, Ready int
	// Under is how long the load was above the capacity of the ready replicas.
	Under time.Duration
}

// Change is a decision that changes the number of replicas.
type Change struct {
	At time.Time
	scale.Decision
}

// Result is a run of one scaler.
type Result struct {
	// Name and Target describe the scaler. [Service.Compare] sets them.
	Name   string
	Target float64

	Steps   []Step
	Changes []Change
	// Cost is in replica-hours, including startup time.
	Cost float64
	// Under is the time under capacity, and Unserved the fraction of all load that was
	// beyond the capacity.
	Under    time.Duration
	Unserved float64
}

// Length returns the duration of the trace. The last load holds as long as the
// one before it, but no longer than the median time between two points.
func (s *Service) Length() time.Duration {
	n := len(s.Demand)
	if n < 2 {
		return 0
	}
	gaps := make([]time.Duration, n-1)
	for i := range gaps {
		gaps[i] = s.Demand[i+1].At.Sub(s.Demand[i].At)
	}
	last := gaps[n-2]
	slices.Sort(gaps)
	return s.Demand[n-1].At.Add(min(last, gaps[(n-2)/2])).Sub(s.Demand[0].At)
}

func (s *Service) validate() error {
	switch {
	case !(s.Capacity > 0 && s.Capacity <= 1e100) || s.Demand.Peak() > 1e100:
		return fmt.Errorf("a capacity of %v and loads up to %v: expected a capacity above 0, and neither above 1e100", s.Capacity, s.Demand.Peak())
	case s.Every <= 0 || s.Startup < 0:
		return fmt.Errorf("a decision every %v and a startup of %v: expected more than 0 and at least 0", s.Every, s.Startup)
	case s.Initial < 0 || s.Initial > scale.MaxReplicas:
		return fmt.Errorf("%d replicas at the start: expected 0 to a million", s.Initial)
	case !slices.IsSortedFunc(s.Demand, func(a, b trace.Point) int { return a.At.Compare(b.At) }):
		return errors.New("the points of the trace are not sorted by time")
	}
	if n := s.Length() / s.Every; n < 2 || n > MaxSteps {
		return fmt.Errorf("the trace lasts %v, which is %d decisions at one every %v: expected 2 to %d; check the unit of its times, or change the time between decisions",
			s.Length(), n, s.Every, MaxSteps)
	}
	return nil
}

// Run replays the demand. After each step the scaler gets a sample with the mean
// load of that step. Replicas that were started last are removed first.
func (s *Service) Run(ctx context.Context, scaler Scaler) (*Result, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	r := &Result{Steps: make([]Step, s.Length()/s.Every)}
	history := make(scale.History, 0, len(r.Steps))
	meter := meter{rest: s.Demand, now: s.Demand[0].At}
	readyAt := slices.Repeat([]time.Time{meter.now}, s.Initial) // of each replica
	ready, paid := 0, 0.0
	for i := range r.Steps {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		for ready < len(readyAt) && !readyAt[ready].After(meter.now) {
			ready++
		}
		step := Step{Replicas: len(readyAt), Ready: ready}
		step.Demand, step.Under = meter.advance(s.Every, float64(ready)*s.Capacity)
		r.Steps[i], r.Under, paid = step, r.Under+step.Under, paid+float64(step.Replicas)

		sample := scale.Sample{At: meter.now, Replicas: step.Replicas, Starting: step.Replicas - ready, Load: step.Demand}
		if math.IsNaN(step.Demand) {
			sample.Missing = ready
		}
		history = append(history, sample)
		d := scaler.Decide(meter.now, history)
		if d.Replicas < 0 || d.Replicas > scale.MaxReplicas || d.Rule == scale.Invalid {
			return nil, fmt.Errorf("the decision for %d replicas at %v is not valid: %s", d.Replicas, meter.now, d.Why)
		}
		if d.Replicas != step.Replicas {
			r.Changes = append(r.Changes, Change{meter.now, d})
		}
		for len(readyAt) < d.Replicas {
			readyAt = append(readyAt, meter.now.Add(s.Startup))
		}
		readyAt, ready = readyAt[:d.Replicas], min(ready, d.Replicas)
	}
	r.Cost = paid * s.Every.Hours()
	if meter.all > 0 {
		r.Unserved = meter.unserved / meter.all
	}
	return r, nil
}

// meter integrates the load over time.
type meter struct {
	rest          trace.Trace // from the point that holds now
	now           time.Time
	all, unserved float64
}

func (m *meter) advance(by time.Duration, capacity float64) (mean float64, under time.Duration) {
	var sum, known float64
	for left := by; left > 0; {
		load, d := m.rest[0].Load, left
		if len(m.rest) > 1 && m.rest[1].At.Sub(m.now) <= left {
			d, m.rest = m.rest[1].At.Sub(m.now), m.rest[1:]
		}
		m.now, left = m.now.Add(d), left-d
		part := float64(d) / float64(by)
		if !math.IsNaN(load) {
			sum, known = sum+load*part, known+part
		}
		if load > capacity*(1+1e-9) { // a rounding error is no shortage
			under += d
			m.unserved += (load - capacity) * part
		}
	}
	m.all += sum
	return sum / known, under
}

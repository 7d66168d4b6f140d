package sim

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Search runs the plans of consecutive seeds.
type Search struct {
	// Systems take turns: a seed belongs to the one at its remainder.
	Systems []*System
	Seed    uint64
	Runs    int
	// Settings override those that the seeds draw.
	Settings map[string]string
	// Each, unless it is nil, replaces Settings with those of each run.
	Each []map[string]string
	// Workers is how many runs are made at a time, 0 for one on each processor.
	// The totals do not depend on it.
	Workers int
	// Progress, unless it is nil, is called after each run.
	Progress func(*Totals)
	// Faults, unless it is 0, ends the search once so many were injected.
	Faults int
	// Timeout, unless it is 0, is the time after which no more runs start.
	Timeout time.Duration
	// Violated, unless it is nil, receives each violation, and the search goes on.
	// Only one that has Escaped still ends it.
	Violated func(Plan, *Violation)
}

// Totals sums up the runs of a search, up to the violation that ends it.
type Totals struct {
	Result
	Runs int
	// Systems has the totals of each system, by name.
	Systems map[string]*Totals
	// System and Plan are those of the run with the violation.
	System *System
	Plan   Plan
}

// Draw returns the system and the plan of a seed.
func (s *Search) Draw(seed uint64) (*System, Plan) {
	system := s.system(seed)
	if s.Each != nil {
		return system, system.draw(seed, s.Each[seed-s.Seed])
	}
	return system, system.draw(seed, s.Settings)
}

func (s *Search) system(seed uint64) *System { return s.Systems[seed%uint64(len(s.Systems))] }

// Check returns an error unless each system accepts Settings.
func (s *Search) Check() error {
	for _, system := range s.Systems {
		err := system.Check(Plan{System: system.Name, Settings: s.Settings})
		if err == nil {
			err = system.checkObeyed(s.Settings)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", system.Name, err)
		}
	}
	return nil
}

// sampledSeeds is how many seeds of each system Applies tries. They draw each log.
const sampledSeeds = 100

// Applies reports whether System.Applies holds for one of the first plans.
func (s *Search) Applies() bool {
	for i := range min(s.Runs, sampledSeeds*len(s.Systems)) {
		if system, plan := s.Draw(s.Seed + uint64(i)); system.Applies(plan) {
			return true
		}
	}
	return false
}

// RunOnce is Run with the totals of a search. They have no run if ctx ends first.
func (s *System) RunOnce(ctx context.Context, p Plan, log io.Writer) *Totals {
	t := newTotals()
	t.System, t.Plan = s, p
	if r := s.runWith(ctx, p, log, nil); r != nil {
		t.add(s, r)
	}
	return t
}

func newTotals() *Totals {
	return &Totals{Systems: map[string]*Totals{}, Result: *newResult()}
}

// maxWorkers bounds the queue of a search.
const maxWorkers = 1024

// Run searches until the first violation, the target of faults, or the timeout. The end
// of ctx also abandons the runs in progress, which do not count.
func (s *Search) Run(ctx context.Context) *Totals {
	workers := s.Workers
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	workers = min(workers, maxWorkers)
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	starting, stopStarting := context.WithTimeout(ctx, cmp.Or(s.Timeout, math.MaxInt64))
	defer stopStarting()
	// Results are summed in the order of their seeds.
	queue, free := make(chan chan *Result, 16*workers), make(chan struct{}, workers)
	running.Go(func() {
		defer close(queue)
		for i := range s.Runs {
			if free <- struct{}{}; starting.Err() != nil {
				return
			}
			result := make(chan *Result, 1)
			select {
			case queue <- result:
			case <-starting.Done():
				return
			}
			running.Go(func() {
				system, plan := s.Draw(s.Seed + uint64(i))
				r := system.runWith(ctx, plan, nil, nil)
				if r != nil && s.ends(r.Violation) {
					stopStarting() // all earlier seeds have begun
				}
				result <- r
				<-free
			})
		}
	})
	t := newTotals()
	for result := range queue {
		seed, r := s.Seed+uint64(t.Runs), <-result
		if r == nil {
			break
		}
		if t.add(s.system(seed), r); s.ends(t.Violation) {
			t.System, t.Plan = s.Draw(seed)
			break
		}
		if t.Violation != nil {
			_, plan := s.Draw(seed)
			s.Violated(plan, t.Violation)
			t.Violation = nil
		}
		if s.Progress != nil {
			s.Progress(t)
		}
		if s.Faults > 0 && t.Injected() >= s.Faults {
			break
		}
	}
	return t
}

func (s *Search) ends(v *Violation) bool { return v != nil && (s.Violated == nil || v.Escaped()) }

func (t *Totals) add(s *System, r *Result) {
	if t.Systems[s.Name] == nil {
		t.Systems[s.Name] = newTotals()
	}
	t.Systems[s.Name].sum(r)
	t.sum(r)
}

func (t *Totals) sum(r *Result) {
	t.Runs++
	t.Violation, t.Trace = r.Violation, t.Trace*0x100000001b3^r.Trace
	t.Elapsed, t.Steps = t.Elapsed+r.Elapsed, t.Steps+r.Steps
	t.Operations, t.Succeeded = t.Operations+r.Operations, t.Succeeded+r.Succeeded
	t.AmidFaults, t.Restarts, t.Elections = t.AmidFaults+r.AmidFaults, t.Restarts+r.Restarts, t.Elections+r.Elections
	for kind, n := range r.Faults {
		t.Faults[kind] += n
	}
	for promise, n := range r.Demands {
		t.Demands[promise] += n
	}
	t.Proofs.Add(r.Proofs)
	for mark := range r.Reached {
		t.Reached[mark]++ // counts runs
	}
}

// Injected returns the number of faults of all kinds.
func (r *Result) Injected() (sum int) {
	for _, n := range r.Faults {
		sum += n
	}
	return sum
}

// Unreached returns the marks of the systems that were never reached.
func (r *Result) Unreached(systems ...*System) []sched.Mark {
	return slices.DeleteFunc(sched.Marks(), func(m sched.Mark) bool {
		return r.Reached[m] > 0 || !slices.ContainsFunc(systems, func(s *System) bool { return slices.Contains(s.AllMarks(), m) })
	})
}

// shrinkRuns bounds the runs of Shrink.
const shrinkRuns = 200

// Shrink returns a plan with fewer faults and plainer settings that violates the
// same property, and its violation. A change to a plan changes all later steps, so
// the result is small but not minimal. If p does not reproduce the violation,
// Shrink returns p and v.
func (s *System) Shrink(ctx context.Context, p Plan, v *Violation) (Plan, *Violation) {
	runs, escaped := 0, v.Escaped()
	try := func(change func(*Plan)) bool {
		if runs++; runs > shrinkRuns || escaped || ctx.Err() != nil {
			return false
		}
		q := p
		q.Faults, q.Settings = slices.Clone(p.Faults), maps.Clone(p.Settings)
		change(&q)
		r := s.runWith(ctx, q, nil, nil)
		if r == nil {
			return false
		}
		found := r.Violation
		escaped = found != nil && found.Escaped() // each such run takes a minute
		if found == nil || found.Property != v.Property {
			return false
		}
		p, v = q, found
		return true
	}
	// The first run is not an attempt to shrink, and is not counted.
	shrunk := try(func(*Plan) {})
	for runs = 0; shrunk; {
		before := len(p.Faults)
		if end := v.At + time.Millisecond; end < p.Duration {
			try(func(q *Plan) {
				q.Duration, q.Faults = end, slices.DeleteFunc(q.Faults, func(f Fault) bool { return f.At > end })
			})
		}
		for size := len(p.Faults); size > 0; size /= 2 {
			for end := len(p.Faults); end > 0; end -= size {
				try(func(q *Plan) { q.Faults = slices.Delete(q.Faults, max(end-size, 0), end) })
			}
		}
		shrunk = len(p.Faults) < before
		for _, setting := range s.AllSettings() {
			if value, set := p.Settings[setting.Name]; set && value != setting.Values[0] {
				shrunk = try(func(q *Plan) { q.Settings[setting.Name] = setting.Values[0] }) || shrunk
			}
		}
	}
	return p, v
}

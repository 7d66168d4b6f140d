package evidence

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/digits"
)

// scheduleSteps is how many events a random schedule has, unless nothing more can
// happen.
const scheduleSteps = 256

// drawn sums up the random schedules of the models so far.
type drawn struct {
	models   []string
	done     int
	unjudged bool // the steps of some model were not checked against the specification
	elapsed  time.Duration
	violated *Rung
}

// isDrawn reports whether a model has a share of the random schedules.
func (m *Model) isDrawn() bool { return !m.Deep && !m.Reduced }

// draw runs a model's share of the random schedules: they are numbered from 0,
// and go to the default models in turn. Where there are judges, it also checks
// the steps against the specification.
func (c *climb) draw(ctx context.Context, m *run) {
	if c.drawn.violated != nil {
		return
	}
	begin, count, before := time.Now(), c.Count(c.Schedules), c.drawn.done
	if m.system.Abstraction != nil {
		m.system.Abstraction = m.system.Abstraction.Remembering()
	}
	d := &drawing{model: m, seed: c.Seed, next: len(c.drawn.models), stride: len(slices.DeleteFunc(c.searched(&c.Options), func(m *Model) bool { return !m.isDrawn() })), count: count}
	d.progress = func(n int) { c.Say("schedules: %s of %s", digits.Grouped(before+n), digits.Grouped(count)) }
	if v := d.run(ctx); v != nil {
		c.drawn.violated = &Rung{Rung: 3, Name: rungNames[3]}
		c.violation(c.drawn.violated, m.system, schedule.Shorten(m.system, m.spec(), v))
	}
	c.drawn.models = append(c.drawn.models, m.Name)
	c.drawn.done += d.done
	c.drawn.unjudged = c.drawn.unjudged || m.judges == nil
	c.drawn.elapsed += time.Since(begin)
}

// schedules reports the random schedules of all models.
func (c *climb) schedules(ctx context.Context) {
	d := &c.drawn
	begin := time.Now().Add(-d.elapsed)
	switch {
	case d.violated != nil:
		c.add(begin, *d.violated)
	case !c.wants(checkSchedules):
	case d.done == 0 && c.Count(c.Schedules) > 0 && c.skipped(ctx, 3, rungNames[3]):
	case d.done > 0 && ctx.Err() != nil:
		c.add(begin, Rung{Rung: 3, Name: rungNames[3], Outcome: Undecided, Result: fmt.Sprintf("interrupted after %s schedules", digits.Grouped(d.done))})
	case d.done == 0:
		c.missing(3)
	default:
		c.add(begin, d.rung(c.Seed))
	}
}

// rung describes schedules that violated nothing.
func (d *drawn) rung(seed uint64) Rung {
	of, judged := fmt.Sprintf("%d models", len(d.models)), "properties and refinement"
	if len(d.models) == 1 {
		of = d.models[0]
	}
	if d.unjudged {
		judged = "properties"
	}
	return Rung{
		Rung: 3, Name: rungNames[3], Outcome: Holds,
		Result:  fmt.Sprintf("%s random schedules of %s, up to %d events, seed %d; checked %s", digits.Grouped(d.done), of, scheduleSteps, seed, judged),
		Figures: Figures{"schedules": d.done, "models": len(d.models), "seed": seed, "refinement": !d.unjudged},
	}
}

// drawing is a series of random schedules of one model: those with the numbers
// next, next+stride and so on, below count.
type drawing struct {
	model         *run
	seed          uint64
	stride, count int
	progress      func(done int)

	mu         sync.Mutex
	next, done int
	// found is the violation of the schedule with the lowest number that shows
	// one.
	found *explore.Violation
	least int
}

// run runs the schedules, with one worker for each processor. The result does
// not depend on the number of workers: when one finds a violation, all
// schedules with lower numbers have begun, and they are run to their ends.
func (d *drawing) run(ctx context.Context) *explore.Violation {
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for n, ok := d.take(ctx); ok; n, ok = d.take(ctx) {
				d.note(n, d.schedule(n))
			}
		})
	}
	workers.Wait()
	return d.found
}

func (d *drawing) take(ctx context.Context) (n int, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.next >= d.count || d.found != nil || ctx.Err() != nil {
		return 0, false
	}
	d.next += d.stride
	return d.next - d.stride, true
}

func (d *drawing) note(n int, v *explore.Violation) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.done++
	d.progress(d.done)
	if v != nil && (d.found == nil || n < d.least) {
		d.found, d.least = v, n
	}
}

func (d *drawing) schedule(n int) *explore.Violation {
	source := rand.NewPCG(d.seed, uint64(n))
	data := make([]byte, 2*scheduleSteps)
	for i := range data {
		data[i] = byte(source.Uint64() >> 56)
	}
	return fuzztest.Run(d.model.system, data, fuzztest.Options{Steps: scheduleSteps, Spec: d.model.spec()})
}

package contract

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
)

// bottleneck limits the capacity of all nodes, which is otherwise infinite: computing
// takes no virtual time.
type bottleneck struct {
	// perStep is the time of Process.Compute, and perByte that of syncing a byte,
	// in nanoseconds.
	perStep, perByte atomic.Int64
	computes         atomic.Bool // the service has an application
}

func (b *bottleneck) compute(s *sched.Scheduler) {
	b.computes.Store(true)
	if d := b.perStep.Load(); d > 0 {
		s.Sleep(time.Duration(d))
	}
}

const (
	// callCost is about how long the bottleneck takes for one call.
	callCost = 20 * time.Millisecond
	// Goodput is counted for window, after warmUp at the earliest: see onsetOf.
	warmUp, window = 4 * time.Second, 3 * time.Second
	// edge is how far the window's edges are blurred to either side: see weight.
	edge = callTimeout / 4
	// callers is how many calls are in progress under the sustainable load.
	callers = 8
	// sustainable is the longest that a call may take under that load. Under any higher
	// load it waits for the previous sync and then for its own, and must meet its deadline.
	sustainable = callTimeout / 2
	// ampleTimeout is the deadline of calls that must not be refused. It is over three
	// times the work of a burst.
	ampleTimeout = 10 * time.Second
)

// overload slows the application down, or the disk if there is none. It measures the
// load that one client can sustain, and offers ten times that. Then it offers loads
// that are no overload.
func (t *trial) overload() {
	t.begin()
	defer t.undisturbed()()
	t.demandService(service.Available)
	t.pause()
	t.awaitPreferredLeader()
	c, load := t.anyClient(), t.work.Probes()[0]
	limit, cost, what := &t.bottleneck.perStep, int64(callCost)*int64(max(load.Weight, 1)), "the application"
	if !t.bottleneck.computes.Load() {
		limit, cost, what = &t.bottleneck.perByte, cost/max(t.bytesPerCall(c, load), 1), "the disk"
	}
	t.tell("overload", "%s is the bottleneck", what)
	defer limit.Store(0)
	// A service that batches its work may serve ten times the load: that is no overload.
	// The bottleneck then gets three times slower. If calls would then miss their deadline
	// under any load, the load triples instead.
	times, sustained := 10, 0
	for range 2 {
		limit.Store(cost)
		var slowest time.Duration
		sustained, slowest = t.sustain(c, load)
		// bytesPerCall is one sample, and depends on how full the log's stage is.
		for tries := 0; tries < 3 && slowest > sustainable && limit == &t.bottleneck.perByte; tries++ {
			cost /= 2
			limit.Store(cost)
			sustained, slowest = t.sustain(c, load)
		}
		onset := onsetOf(load, sustained)
		end := t.Elapsed() + onset + window + edge
		goodput := t.offer(c, load, onset, window/time.Duration(times*max(sustained, 1)))
		if t.Logf("goodput: %d sustained, %d at %d times that load", sustained, goodput, times); 10*goodput > 9*times*sustained {
			if 3*slowest < sustainable {
				cost *= 3
			} else {
				times *= 3
			}
			continue
		}
		var err error
		if goodput == 0 || sustained == 0 || 10*goodput < 8*(sustained-callers/2) { // sustained may include a batch from the window's edge
			err = fmt.Errorf("at %s, %d calls succeed in %v at the sustainable load, and %d at %d times that", c.Name, sustained, window, goodput, times)
		}
		t.demand(service.Overload, "goodput stays above 80 %", err)
		t.Sleep(end + 2*time.Second - t.Elapsed())
		t.demand(service.Overload, "service is normal 2 s later", t.probe(c, load))
		break
	}
	// Drawn settings have timeouts of their own, which may be too short for the bottleneck.
	if t.run.Setting("tuning") != "drawn" {
		t.demandNoRefusal(c, load, limit, max(sustained, 1))
	}
}

// awaitPreferredLeader lets leadership move before the load is measured. A move during the
// measurement would change the client's round trip, and so what it can sustain.
func (t *trial) awaitPreferredLeader() {
	if t.run.Settings["priorities"] != "on" { // most services have no such setting
		return
	}
	// Each of two higher priorities takes over after ten election timeouts.
	t.Sleep(25 * t.run.Election())
}

// onsetOf returns how long an overload may last before its goodput counts.
//
// For two latencies, a service without a slow start cannot tell a queue from
// a slower disk, and it must not refuse calls because of the latter. At ten times the
// load, it has by then started the work of twenty latencies.
func onsetOf(load service.Probe, sustained int) time.Duration {
	if !load.LongOnset || sustained == 0 {
		return warmUp
	}
	inProgress := callers / max(load.Weight, 1)
	latency := window * time.Duration(inProgress) / time.Duration(sustained) // Little's law
	return max(warmUp, 20*min(latency, sustainable))
}

// demandNoRefusal offers loads that fit into their deadlines, and demands that each
// call succeeds. sustained is the goodput of a window at the bottleneck's present cost.
func (t *trial) demandNoRefusal(c *service.Client, load service.Probe, limit *atomic.Int64, sustained int) {
	const property = "nothing is refused without overload"
	gap, cost := window/time.Duration(sustained), limit.Load()

	t.tell("overload", "a burst at ten times the load, with the work of %v", window)
	t.demand(service.Overload, property, t.serveAll(c, load, sustained, gap/10, func(int) {}))

	slow := 10 * cost
	if limit == &t.bottleneck.perByte { // at which one call alone can take a quarter of its deadline
		slow = cost
	}
	t.tell("overload", "half of the load, with mixed latencies")
	t.demand(service.Overload, property, t.serveAll(c, load, sustained/2, 2*gap, func(i int) {
		if i%20 == 1 {
			limit.Store(slow)
		} else {
			limit.Store(0)
		}
	}))
}

// serveAll starts a call after each gap, and returns an error unless all succeed.
// before runs before each call.
func (t *trial) serveAll(c *service.Client, load service.Probe, calls int, gap time.Duration, before func(i int)) error {
	var failures []error
	_ = t.call(c, window+ampleTimeout, failoverBound, func(context.Context, *service.Client) error { // no fault can kill it
		open := 0
		for i := range calls {
			before(i)
			open++
			c.Go(func() {
				ctx, cancel := c.WithTimeout(context.Background(), ampleTimeout)
				defer cancel()
				err := load.Call(ctx, c)
				t.count(err)
				if err != nil {
					failures = append(failures, err)
				}
				open--
			})
			c.Sleep(gap)
		}
		for open > 0 {
			c.Sleep(callCost)
		}
		return nil
	})
	if len(failures) > 0 {
		return fmt.Errorf("at %s, %d of %d calls fail: %w", c.Name, len(failures), calls, failures[0])
	}
	return nil
}

// bytesPerCall returns what the busiest disk writes for each of some concurrent calls.
func (t *trial) bytesPerCall(c *service.Client, load service.Probe) (most int64) {
	for _, n := range t.members {
		n.drive.written.Store(0)
	}
	t.Together(callers, func(int) { _ = t.probe(c, load) }) // sustain sees failures
	for _, n := range t.members {
		most = max(most, n.drive.written.Load()/callers)
	}
	return most
}

// attempt makes one call in the client's thread, and reports whether it has succeeded.
func (t *trial) attempt(c *service.Client, load service.Probe) bool {
	ctx, cancel := c.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	err := load.Call(ctx, c)
	t.count(err)
	return err == nil
}

// sustain returns the goodput of callers that each wait for their last call, and the
// longest time that a call has taken.
func (t *trial) sustain(c *service.Client, load service.Probe) (goodput int, slowest time.Duration) {
	from := t.Elapsed() + time.Second
	_ = t.call(c, window, failoverBound, func(context.Context, *service.Client) error { // no fault can kill it
		c.Together(callers/max(load.Weight, 1), func(int) {
			for t.Elapsed() < from+window {
				begun := t.Elapsed()
				if t.attempt(c, load) && t.Elapsed() >= from && t.Elapsed() < from+window {
					goodput++
				}
				took := t.Elapsed() - begun
				slowest = max(slowest, took)
				c.Sleep(callers*callCost - took)
			}
		})
		return nil
	})
	return goodput, slowest
}

// offer returns the goodput of a call after each gap, when the last has returned.
func (t *trial) offer(c *service.Client, load service.Probe, onset, gap time.Duration) (goodput int) {
	from := t.Elapsed() + onset
	var sum float64
	_ = t.call(c, onset+window+edge, failoverBound, func(context.Context, *service.Client) error { // no fault can kill it
		open := 0
		for ; t.Elapsed() < from+window+edge; c.Sleep(gap) {
			open++
			c.Go(func() {
				if t.attempt(c, load) {
					sum += weight(t.Elapsed() - from)
				}
				open--
			})
		}
		for open > 0 {
			c.Sleep(callCost)
		}
		return nil
	})
	return int(sum)
}

// weight returns how much a call counts that ends this long after the window begins.
// In an overload, one sync can end a third of a window's calls, and sharp edges would
// count all of them or none. The weight is one half at each edge, so a steady rate has
// the same sum as with sharp edges.
func weight(at time.Duration) float64 {
	inside := min(at, window-at) // the distance from the nearer edge; negative outside
	share := float64(inside+edge) / float64(2*edge)
	return min(max(share, 0), 1)
}

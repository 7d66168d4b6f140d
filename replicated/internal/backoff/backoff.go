// Package backoff spaces the attempts of one call of package replicated.
package backoff

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// Pause is how long a refused request waits if the leader does not change.
	Pause = 10 * time.Millisecond
	// maxDelay bounds the delay between attempts, and so what backing off adds
	// to an outage.
	maxDelay = 500 * time.Millisecond
)

// Delay is the growing delay of one call. The zero value has seen no failure.
type Delay struct{ failures int }

// next returns the delay after a failed attempt. The first retry is immediate,
// because most follow a change of the leader. Then the delay doubles. jitter is
// a random number in [0, 1).
func (b *Delay) next(jitter float64) time.Duration {
	if b.failures++; b.failures == 1 {
		return 0
	}
	delay := min(Pause<<min(b.failures-2, 16), maxDelay)
	return delay/2 + time.Duration(jitter*float64(delay/2))
}

// Wait sleeps until the next attempt is due. See Sleep.
func (b *Delay) Wait(ctx context.Context, rt *sched.Scheduler, closed <-chan struct{}) error {
	return Sleep(ctx, rt, closed, b.next(rt.Rand().Float64()))
}

// Relay is a Delay that several callers use in turn. One that gives up leaves the rest of
// its delay to the next, so even callers with short timeouts get to make an attempt.
type Relay struct {
	delay Delay
	// due is zero unless a delay has begun.
	due time.Time
}

// Wait is like Delay.Wait.
func (r *Relay) Wait(ctx context.Context, rt *sched.Scheduler, closed <-chan struct{}) error {
	now := rt.Now()
	if r.due.IsZero() {
		r.due = now.Add(r.delay.next(rt.Rand().Float64()))
	}
	if err := Sleep(ctx, rt, closed, max(r.due.Sub(now), 0)); err != nil {
		return err
	}
	r.due = time.Time{}
	return nil
}

// Sleep waits for a delay, or until ctx ends. It also returns when closed is closed:
// then the next attempt fails, and reports why.
func Sleep(ctx context.Context, rt *sched.Scheduler, closed <-chan struct{}, delay time.Duration) error {
	if delay == 0 {
		return nil
	}
	timer := rt.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-sched.Case(rt, timer.C):
	case <-sched.Case(rt, closed):
	case <-sched.Wait(rt, ctx.Done()):
		return ctx.Err()
	}
	return nil
}

package replicated

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// maxRetryDelay bounds the delay between attempts, and so what backing off adds
// to an outage.
const maxRetryDelay = 500 * time.Millisecond

// backoff spaces the attempts of one call.
type backoff struct{ failures int }

// next returns the delay after a failed attempt. The first retry is immediate,
// because most follow a change of the leader. Then the delay doubles. jitter is
// a random number in [0, 1).
func (b *backoff) next(jitter float64) time.Duration {
	if b.failures++; b.failures == 1 {
		return 0
	}
	delay := min(pause<<min(b.failures-2, 16), maxRetryDelay)
	return delay/2 + time.Duration(jitter*float64(delay/2))
}

// wait sleeps until the next attempt is due, or ctx ends. It also returns when
// closed is closed: then the next attempt fails, and reports why.
func (b *backoff) wait(ctx context.Context, rt *sched.Scheduler, closed <-chan struct{}) error {
	delay := b.next(rt.Rand().Float64())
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

// probing decides when a node checks whether a forwarded entry was lost. A
// timeout cannot detect that: a large command or response may still be on the
// link, and a second copy would add to the congestion. So the node forwards a
// tiny entry, the probe. Links, the leader's queue and the log are FIFO, so if
// the probe's response arrives first, the other one was lost.
type probing struct {
	due               time.Time
	interval, longest time.Duration
}

func newProbing(sent time.Time, electionTimeout time.Duration) probing {
	first := patience * electionTimeout
	return probing{due: sent.Add(first), interval: first, longest: 4 * first}
}

// next reports whether a probe is due. Probes back off too.
func (p *probing) next(now time.Time) bool {
	if now.Before(p.due) {
		return false
	}
	p.interval = min(2*p.interval, p.longest)
	p.due = now.Add(p.interval)
	return true
}

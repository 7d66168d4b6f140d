package coordinator

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
)

// The range of the pause before a retry.
const (
	minRetry = 20 * time.Millisecond
	maxRetry = time.Second
)

// signal fills a channel of capacity 1.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// await receives from c, unless ctx ends first.
func await[T any](ctx context.Context, rt *sched.Scheduler, c <-chan T) error {
	select {
	case <-sched.Case(rt, c):
		return nil
	case <-sched.Wait(rt, ctx.Done()):
		return outcome.ContextErr(ctx)
	}
}

// sleep waits for d, and reports false if ctx ends first.
func sleep(ctx context.Context, rt *sched.Scheduler, d time.Duration) bool {
	timer := rt.NewTimer(d)
	defer timer.Stop()
	return await(ctx, rt, timer.C) == nil
}

// parallel calls f for all items concurrently, and waits for the calls.
func parallel[T any](rt *sched.Scheduler, items []T, f func(i int, item T)) {
	if len(items) == 0 {
		return
	}
	var others sched.WaitGroup
	for i := 1; i < len(items); i++ {
		others.Go(rt, func() { f(i, items[i]) })
	}
	f(0, items[0])
	others.Wait(rt)
}

package scale

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"
)

const (
	// returnGrace is how long a function may take to return after its context ends.
	returnGrace = time.Second
	// maxAbandoned bounds the goroutines that are stuck in one function. It is more
	// than one, so that a single call that never returns does not end all scaling.
	maxAbandoned = 100
)

// calls runs the calls of one function of the user, which may ignore its context.
// It is safe for concurrent use.
type calls struct {
	// abandoned counts the calls that still run although nobody waits for them.
	abandoned atomic.Int64
}

// do calls f with a timeout. After an error f may still be running, so the caller
// must read what f writes only if do returns nil.
func (c *calls) do(ctx context.Context, timeout time.Duration, f func(context.Context) error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if n := c.abandoned.Load(); n >= maxAbandoned {
		return fmt.Errorf("%d earlier calls have not returned: the function must return when its context ends", n)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no result within %v: %w", timeout, context.DeadlineExceeded))
	defer cancel()
	var err error
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		err = f(ctx)
	}()

	select {
	case <-returned:
		// A drain that returns nil because it was canceled has not drained.
		if ctx.Err() == nil {
			return err
		}
	case <-ctx.Done():
		c.await(returned)
	}
	return context.Cause(ctx)
}

// await waits briefly for a canceled call, so that normally none outlasts Run.
func (c *calls) await(returned <-chan struct{}) {
	select {
	case <-returned:
	case <-time.After(returnGrace):
		c.abandoned.Add(1)
		go func() {
			<-returned
			c.abandoned.Add(-1)
		}()
	}
}

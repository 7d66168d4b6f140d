package hashicorp

import (
	"context"
	"sync"
	"time"
)

// minBacklog is how much work for the FSM may be pending whatever the timeout.
const minBacklog = 100 * time.Millisecond

// backlog limits the pending calls by the time that the FSM needs for them.
// Otherwise a slow FSM works only for callers that have given up.
type backlog struct {
	mu      sync.Mutex
	pending int
	// spent is the FSM's time for applied commands. Both decay with each batch.
	spent, applied float64
	shrunk         chan struct{} // if not nil, it is closed when pending falls
}

// enter counts a call once the FSM can finish the pending ones in a quarter of the
// timeout. It gives up after half of the timeout, so a call that enters can
// finish in time. Without a positive timeout, it does not wait.
func (b *backlog) enter(ctx context.Context, timeout time.Duration) bool {
	shrunk := b.tryEnter(timeout)
	if shrunk == nil {
		return true
	}
	for expired := time.After(timeout / 2); shrunk != nil; shrunk = b.tryEnter(timeout) {
		select {
		case <-shrunk:
		case <-expired:
			return false
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// tryEnter counts a call and returns nil, or returns when to retry.
func (b *backlog) tryEnter(timeout time.Duration) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	work := float64(b.pending) * b.spent / max(b.applied, 1)
	if timeout <= 0 || work <= float64(max(timeout/4, minBacklog)) {
		b.pending++
		return nil
	}
	if b.shrunk == nil {
		b.shrunk = make(chan struct{})
	}
	return b.shrunk
}

// leave ends calls that have entered.
func (b *backlog) leave(calls int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pending -= calls
	if b.shrunk != nil {
		close(b.shrunk)
		b.shrunk = nil
	}
}

// measure records how long the FSM has taken for a batch.
func (b *backlog) measure(commands int, took time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if commands > 0 {
		b.spent, b.applied = b.spent/2+float64(took), b.applied/2+float64(commands)
	}
}

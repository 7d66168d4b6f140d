package client

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/lock"
)

// errQueueTooLong also matches the error that the caller would have got by
// waiting, which programs take to mean that the lock is busy.
var errQueueTooLong = outcome.NotApplied(fmt.Errorf("the lock's queue is too long for the deadline: %w (%w)",
	admission.ErrOverloaded, context.DeadlineExceeded))

// admit returns an error if a request should not join the queue of a lock. It
// costs a query only after a request of this client has waited long in that queue.
func (l *Locks) admit(ctx context.Context, name string) error {
	deadline, limited := ctx.Deadline()
	if !limited || !l.contended.has(name) || ctx.Err() != nil || l.open.Err() != nil {
		return nil
	}
	timeout := max(l.rt.Until(deadline), 0)
	// A slow node must not use up the time that the request needs.
	ctx, cancel := l.rt.WithTimeout(ctx, min(timeout/4, lock.Tick))
	defer cancel()
	result, err := l.log.Query(ctx, queueCheck{name, timeout}.encode())
	// Only a clear response refuses. A bare lock.Table rejects the query.
	if err == nil && hasOutcome(result, lock.Busy) {
		return errQueueTooLong
	}
	return nil
}

// queueCheck is a query that the Service answers itself. The outcome is Busy if
// a request with this timeout should be refused, and otherwise Done.
type queueCheck struct {
	name    string
	timeout time.Duration
}

// tagQueueCheck differs from the first bytes of questions and long polls.
const tagQueueCheck byte = 0x60

func (q queueCheck) encode() string {
	b := wire.AppendString([]byte{tagQueueCheck}, q.name)
	return string(wire.AppendUints(b, uint64(q.timeout)))
}

func decodeQueueCheck(query string) (q queueCheck, ok bool) {
	if query == "" || query[0] != tagQueueCheck {
		return q, false
	}
	r := wire.OfString(query[1:])
	q.name = r.String("name")
	q.timeout = time.Duration(r.AtMost("timeout", 1<<63-1))
	return q, r.End() == nil
}

// maxContended bounds the names that a client remembers, and contendedFor the time.
const (
	maxContended = 1024
	contendedFor = time.Minute
)

// contendedLocks has the locks in whose queues a client's requests have waited
// long, and that the client has not found free since.
type contendedLocks struct {
	mu    sync.Mutex
	names map[string]bool
	// forget empties names once none has been added for contendedFor.
	forget *sched.Timer
}

func (c *contendedLocks) add(rt *sched.Scheduler, name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.forget == nil {
		c.forget = new(rt.AfterFunc(contendedFor, c.clear))
	}
	c.forget.Reset(contendedFor)
	// A lock that is still overloaded is added again by its next timeout.
	if c.names == nil || len(c.names) >= maxContended {
		c.names = map[string]bool{}
	}
	c.names[name] = true
}

func (c *contendedLocks) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.names = nil
}

func (c *contendedLocks) remove(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.names, name)
}

func (c *contendedLocks) has(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.names[name]
}

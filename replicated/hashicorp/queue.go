package hashicorp

import (
	"container/list"
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// minBacklog is how much work for the FSM may be pending whatever the timeout.
	minBacklog = 100 * time.Millisecond
	// burstTime is how long calls may pile up before that counts as overload.
	burstTime = time.Second
)

// queue holds the calls for the next entries. With shedLoad, it has room for a
// call only if the FSM can apply the pending ones in a quarter of that call's
// timeout. Otherwise a slow FSM would work only for callers that have given up.
//
// A timeout is no deadline, though: a burst, a pipeline or a pool of workers may
// expect all its calls to succeed, however long they take. So a call that has
// waited for its whole timeout enters anyway, unless the channel is full or the
// calls keep piling up.
type queue struct {
	calls    chan *applyFuture
	shedLoad bool

	mu      sync.Mutex
	pending int       // calls in the channel or in flight
	waiters list.List // of *waiter, the oldest first
	// congestion describes the time since there were no waiters.
	congestion congestion
	// spent is the FSM's time for applied commands. Both decay with each batch.
	spent, applied float64
	// single is the time of the last batch of one command, or of a later batch
	// that was faster.
	single time.Duration
	// scales means that the last batch took little longer for several commands
	// than for one, so larger batches may absorb the load.
	scales bool
}

// waiter is a call that waits for room.
type waiter struct {
	call    *applyFuture
	since   time.Time
	timeout time.Duration
	entered chan struct{}
}

// stale reports whether the call could complete only after its timeout.
func (w *waiter) stale(now time.Time) bool { return w.timeout > 0 && now.Sub(w.since) > w.timeout/2 }

// congestion distinguishes an overload from a burst.
type congestion struct {
	since time.Time
	// burst is the most unfinished calls during the first burstTime.
	burst int
	// growing means that their number has since grown by half, and shedding
	// that a call has failed.
	growing, shedding bool
}

func (c *congestion) observe(now time.Time, unfinished int) {
	if now.Sub(c.since) < burstTime {
		c.burst = max(c.burst, unfinished)
	} else if unfinished > c.burst*3/2 {
		c.growing = true
	}
}

// enter adds a call. It waits for room, but no longer than a positive timeout.
func (q *queue) enter(running context.Context, call *applyFuture, timeout time.Duration) error {
	e := q.pushOrWait(call, timeout)
	if e == nil {
		return nil
	}
	var expired <-chan time.Time
	if timeout > 0 {
		expired = time.After(timeout)
	}
	select {
	case <-e.Value.(*waiter).entered:
		return nil
	case <-expired:
		return q.expire(e)
	case <-running.Done():
		return nil // the future reports the shutdown
	}
}

// pushOrWait adds a call and returns nil, or returns its place among the waiters.
func (q *queue) pushOrWait(call *applyFuture, timeout time.Duration) *list.Element {
	q.mu.Lock()
	defer q.mu.Unlock()
	// With shedLoad, the waiters may lack room only because their timeouts are shorter.
	if (q.shedLoad || q.waiters.Len() == 0) && q.hasRoom(timeout) && q.push(call) {
		return nil
	}
	now := time.Now()
	if q.waiters.Len() == 0 {
		q.congestion = congestion{since: now}
	}
	e := q.waiters.PushBack(&waiter{call, now, timeout, make(chan struct{})})
	q.congestion.observe(now, q.pending+q.waiters.Len())
	return e
}

// expire ends the wait of a call whose timeout has passed.
func (q *queue) expire(e *list.Element) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	w := q.waiters.Remove(e).(*waiter)
	select {
	case <-w.entered:
		return nil
	default:
	}
	if !q.shedLoad {
		return raft.ErrEnqueueTimeout
	}
	shed := q.congestion.shedding || q.congestion.growing && !q.scales
	if !shed && q.push(w.call) {
		return nil
	}
	q.congestion.shedding = true
	return raft.ErrEnqueueTimeout
}

// hasRoom allows at least twice the time of a single command, so that batches can
// grow for an FSM whose cost is per batch.
func (q *queue) hasRoom(timeout time.Duration) bool {
	work := float64(q.pending) * q.spent / max(q.applied, 1)
	return !q.shedLoad || timeout <= 0 || work < float64(max(timeout/4, minBacklog, 2*q.single))
}

func (q *queue) push(call *applyFuture) bool {
	select {
	case q.calls <- call:
		q.pending++
		return true
	default:
		return false
	}
}

// advance ends this many pending calls, and admits the waiters that have room.
// While calls are shed, those that can still complete in time go first.
func (q *queue) advance(ended int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pending -= ended
	if now := time.Now(); q.congestion.shedding {
		q.admit(func(w *waiter) bool { return !w.stale(now) })
	}
	q.admit(func(*waiter) bool { return true })
}

func (q *queue) admit(eligible func(*waiter) bool) {
	var next *list.Element
	for e := q.waiters.Front(); e != nil && len(q.calls) < cap(q.calls); e = next {
		next = e.Next()
		if w := e.Value.(*waiter); eligible(w) && q.hasRoom(w.timeout) && q.push(w.call) {
			q.waiters.Remove(e)
			close(w.entered)
		}
	}
}

// measure records how long the FSM has taken for a batch.
func (q *queue) measure(commands int, took time.Duration) {
	if commands == 0 {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.spent, q.applied = q.spent/2+float64(took), q.applied/2+float64(commands)
	if commands == 1 || took < q.single {
		q.single = took
	}
	q.scales = commands > 1 && took < q.single*3/2
}

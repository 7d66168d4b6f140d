package applier

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Queue has the work that waits for the application. It is safe for concurrent use.
type Queue struct {
	rt   *sched.Scheduler
	wake chan struct{}

	mu      sync.Mutex
	waiting []work
	backlog backlog
	// full mirrors backlog.full, so that it can be read without the lock.
	full atomic.Bool
}

// work is either entries or a snapshot.
type work struct {
	entries  replog.Committed
	snapshot Snapshot
	item     backlogItem
}

// Put queues committed entries.
func (q *Queue) Put(entries replog.Committed) { q.put(work{entries: entries}) }

// PutSnapshot queues a snapshot, which supersedes all work that has not begun.
func (q *Queue) PutSnapshot(s Snapshot) { q.put(work{snapshot: s}) }

func (q *Queue) put(w work) {
	now := q.rt.Now()
	q.mu.Lock()
	w.item = q.backlog.add(now, w.entries)
	q.rt.Observe(sched.Backlog, int(q.backlog.bytes))
	q.full.Store(q.backlog.full())
	q.waiting = append(q.waiting, w)
	q.mu.Unlock()
	signal(q.wake)
}

// signal fills a channel of capacity 1, unless it is full or nil.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// take returns all work, and uses the memory of spare for the next.
func (q *Queue) take(spare []work) []work {
	q.mu.Lock()
	defer q.mu.Unlock()
	taken := q.waiting
	q.waiting = spare[:0]
	if len(taken) == 0 {
		q.backlog.idle()
	}
	return taken
}

// begin records that w is next, and reports whether it is still needed.
func (q *Queue) begin(w *work) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	needed := q.backlog.begin(w.item)
	q.full.Store(q.backlog.full())
	return needed
}

// Full reports whether the node should accept no more entries.
func (q *Queue) Full() bool { return q.full.Load() }

// HasSnapshot reports whether a snapshot was ever queued.
func (q *Queue) HasSnapshot() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.backlog.snapshots > 0
}

// Lag returns how long ago the oldest entry that is not applied was committed.
func (q *Queue) Lag() time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.backlog.lag(q.rt.Now())
}

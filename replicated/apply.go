package replicated

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// applier applies committed entries to the application in its own goroutine, so
// that a slow application does not delay heartbeats.
type applier struct {
	rt *sched.Scheduler
	// replica and broken are changed with lock held, and only the applier's
	// goroutine applies entries. If broken is set, the application's state must
	// not be read.
	lock    sync.RWMutex
	replica *rsm.Replica
	broken  error
	// restoring is held in addition to lock while the state is replaced, and
	// while broken is set. Work that runs beside Apply holds it for reading.
	restoring sync.RWMutex
	batch     batch
	// lacking, unless it is nil, reports that the database must be replaced before
	// it is used. See refetch.
	lacking atomic.Pointer[string]

	mu      sync.Mutex
	queue   []work
	backlog backlog
	// full mirrors backlog.full, so that it can be read without the lock.
	full atomic.Bool
	wake chan struct{}
	// applied is the index up to which the log is applied, and moved is closed
	// when it grows while a goroutine waits for that.
	applied uint64
	moved   chan struct{}
	// witness means that the node has become one, so no index will be applied.
	witness bool
	// stopped is closed when no more entries are applied.
	stopped <-chan struct{}
}

// work is a command of the machine to the application.
type work struct {
	entries  replog.Committed
	snapshot *blob.Reader // to be restored, if it is not nil
	blob     machine.Blob // of snapshot
	item     backlogItem
}

func newApplier(rt *sched.Scheduler, replica *rsm.Replica, snapshotBytes int64) *applier {
	return &applier{rt: rt, replica: replica, backlog: newBacklog(rt, snapshotBytes), wake: make(chan struct{}, 1)}
}

// Apply queues a command. It opens snapshots at once: they may be removed later.
func (n application) Apply(c machine.Command) {
	switch c := c.(type) {
	case replog.Committed:
		n.applier.put(work{entries: c})
	case replog.Restored:
		if isCheckpoint(c.Restored()) {
			return // only at startup, where resume has checked it
		}
		in, err := n.group.OpenBlob(c.Restored())
		if err != nil {
			n.group.Fail(fmt.Errorf("replicated: cannot read the application's snapshot, so the node has stopped: %w", err))
			return
		}
		n.applier.put(work{snapshot: in, blob: c.Restored()})
	}
}

// Throttled implements host.Throttler. It bounds the memory of a follower whose
// application is slower than the leader's.
func (n application) Throttled() bool { return n.applier.full.Load() }

func (a *applier) put(w work) {
	now := a.rt.Now()
	a.mu.Lock()
	w.item = a.backlog.add(now, w.entries)
	a.rt.Observe(sched.Backlog, int(a.backlog.bytes))
	a.full.Store(a.backlog.full())
	a.queue = append(a.queue, w)
	a.mu.Unlock()
	signal(a.wake)
}

// signal fills a channel of capacity 1, unless it is full.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (a *applier) take(spare []work) []work {
	a.mu.Lock()
	defer a.mu.Unlock()
	queue := a.queue
	a.queue = spare[:0]
	if len(queue) == 0 {
		a.backlog.idle()
	}
	return queue
}

// begin records that w is next, and reports whether it is still needed.
func (a *applier) begin(w *work) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	needed := a.backlog.begin(w.item)
	a.full.Store(a.backlog.full())
	return needed
}

// hasSnapshot reports whether a snapshot was ever queued.
func (a *applier) hasSnapshot() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.backlog.snapshots > 0
}

// lag returns how long ago the oldest entry that is not applied was committed.
func (a *applier) lag() time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.backlog.lag(a.rt.Now())
}

// apply is the applier's goroutine.
func (n *Node) apply() {
	if err := n.applyUntilStopped(); err != nil {
		n.group.Fail(err)
	}
}

func (n *Node) applyUntilStopped() error {
	a := n.applier
	if err := n.refetch(); err != nil {
		return err
	}
	var queue []work
	for {
		select {
		case <-sched.Case(n.rt, a.stopped):
			return n.publish(true)
		case <-sched.Wait(n.rt, a.wake):
		}
		for more := true; more; more = len(queue) > 0 {
			queue = a.take(queue)
			for i := range queue {
				if err := n.carryOut(&queue[i]); err != nil {
					return err
				}
				queue[i] = work{}
			}
			if err := n.publish(false); err != nil {
				return err
			}
		}
	}
}

func (n *Node) carryOut(w *work) error {
	a := n.applier
	if w.snapshot != nil {
		defer func() { _ = w.snapshot.Close() }() // it was only read
	}
	switch {
	case !a.begin(w) || a.hasStopped():
		n.rt.Reach(markSkipped)
		n.skip(w.entries)
	case w.snapshot != nil:
		if n.checkpoints != nil {
			defer signal(n.checkpoints.wake) // to free the snapshot's disk space
		}
		if err := n.publish(true); err != nil || w.blob.Index <= a.batch.last {
			return err
		}
		if err := n.restoreSnapshot(w.snapshot, w.blob); err != nil {
			if a.hasStopped() {
				return nil
			}
			if _, created := n.host.GroupIdentity(n.number); !created {
				err = n.host.Retract(err)
			}
			return fmt.Errorf("replicated: cannot restore the application's snapshot, so the node has stopped: %w", err)
		}
		a.move(a.batch.last)
	default:
		return n.applyEntries(w.entries)
	}
	return nil
}

func (a *applier) hasStopped() bool {
	select {
	case <-a.stopped:
		return true
	default:
		return false
	}
}

// skip completes the calls for entries that this node does not apply. c may be
// nil.
func (n *Node) skip(c replog.Committed) {
	if c == nil {
		return
	}
	for e := range c.Committed() {
		if e.Request != 0 {
			n.settle(e.Request, rsm.Outcome{Kind: rsm.Unknown})
		}
	}
}

// restoreSnapshot replaces the state. The snapshot's content may be ahead of
// b.Index: see announce.
func (n *Node) restoreSnapshot(in *blob.Reader, b machine.Blob) error {
	a := n.applier
	if err := n.awaitStored(); err != nil {
		return err
	}
	a.rt.Lock(&a.lock)
	defer a.lock.Unlock()
	a.rt.Lock(&a.restoring)
	err := a.replica.Restore(n.metered("restoring a snapshot", b.Size).reader(in))
	if err == nil && a.replica.Applied() < b.Index {
		err = fmt.Errorf("%w: it ends at log index %d, expected at least %d", rsm.ErrDamaged, a.replica.Applied(), b.Index)
	}
	if err == nil {
		err = n.finishRestore()
	}
	if err != nil {
		n.poison(err)
	}
	a.restoring.Unlock()
	if err == nil {
		a.batch.last = a.replica.Applied()
		n.observeRestore(a.batch.last, n.notedHashes(in, a.batch.last))
		a.lacking.Store(nil)
	}
	return err
}

// move records the index up to which the log is applied.
func (a *applier) move(applied uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.applied = applied
	a.wakeWaiters()
}

// becomeWitness makes await fail, also for reads that began before the node joined.
func (a *applier) becomeWitness() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.witness = true
	a.wakeWaiters()
}

// wakeWaiters makes await check again. mu is held.
func (a *applier) wakeWaiters() {
	if a.moved != nil {
		close(a.moved)
		a.moved = nil
	}
}

// await waits until the log is applied up to index.
func (a *applier) await(ctx context.Context, index uint64) error {
	for {
		a.mu.Lock()
		if a.witness {
			a.mu.Unlock()
			return ErrWitness
		}
		if a.applied >= index && a.lacking.Load() == nil {
			a.mu.Unlock()
			return nil
		}
		if a.moved == nil {
			a.moved = make(chan struct{})
			if a.batch.delay > 0 {
				signal(a.wake) // the index may be in the open transaction
			}
		}
		moved := a.moved
		a.mu.Unlock()
		select {
		case <-sched.Case(a.rt, moved):
		case <-sched.Case(a.rt, ctx.Done()):
			return ctx.Err()
		case <-sched.Wait(a.rt, a.stopped):
			return ErrClosed
		}
	}
}

// look calls f while no command is applied.
func (a *applier) look(f func()) error {
	a.rt.RLock(&a.lock)
	defer a.lock.RUnlock()
	if a.broken == nil {
		f()
	}
	return a.broken
}

// read calls f to read the application: like look, or beside Apply if the
// application allows that.
func (n *Node) read(f func()) error {
	if _, ok := n.app.(rsm.ConcurrentReader); ok {
		return n.applier.beside(f)
	}
	return n.applier.look(f)
}

// beside calls f while no snapshot is restored.
func (a *applier) beside(f func()) error {
	a.rt.RLock(&a.restoring)
	defer a.restoring.RUnlock()
	if a.broken == nil {
		f()
	}
	return a.broken
}

// awaited reports whether a goroutine waits in await.
func (a *applier) awaited() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.moved != nil
}

// reached returns the index up to which the log is applied.
func (a *applier) reached() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.applied
}

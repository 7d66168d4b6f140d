package intake

import (
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// A leader does not replicate a large command whose session has been evicted. Only
// a registration evicts a session, so the leader's state shows that once the
// registrations in flight are applied. The command waits for them at a barrier.
// Later proposals wait behind it, because probing relies on their order.

// barrier is between the leader's gate and its log.
type barrier struct {
	rt     *sched.Scheduler
	config *Config
	pass   func(*proposal.Batch)

	mu sync.Mutex
	// queue is not empty while a goroutine runs drain.
	queue []*proposal.Batch
	// registrations counts those in flight. registered is closed when they have ended.
	registrations int
	registered    chan struct{}
}

// enter lets a batch pass, or queues it.
func (b *barrier) enter(batch *proposal.Batch) {
	b.mu.Lock()
	if len(b.queue) > 0 || isLarge(batch) {
		b.queue = append(b.queue, batch)
	}
	queued := len(b.queue)
	b.mu.Unlock()
	switch queued {
	case 0:
		b.release(batch)
	case 1:
		b.rt.Go(func() { b.drain(batch) })
	}
}

// drain handles the queue, which begins with first, until it is empty.
func (b *barrier) drain(first *proposal.Batch) {
	for batch := first; batch != nil; batch = b.advance() {
		if isLarge(batch) && b.evicted(batch.Entries[0]) {
			batch.Settle(0, rsm.Outcome{Kind: rsm.Expired})
		} else {
			b.release(batch)
		}
	}
}

// advance removes the first batch, and returns the next one, or nil.
func (b *barrier) advance() *proposal.Batch {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.queue[0] = nil
	if b.queue = b.queue[1:]; len(b.queue) == 0 {
		b.queue = nil
		return nil
	}
	return b.queue[0]
}

func registers(b *proposal.Batch) bool {
	return len(b.Entries) == 1 && proposal.IsRegistration(b.Entries[0])
}

func (b *barrier) release(batch *proposal.Batch) {
	if registers(batch) {
		b.mu.Lock()
		if b.registrations++; b.registrations == 1 {
			b.registered = make(chan struct{})
		}
		b.mu.Unlock()
	}
	b.pass(batch)
}

// leave records that a batch has an outcome.
func (b *barrier) leave(batch *proposal.Batch) {
	if !registers(batch) {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.registrations--; b.registrations == 0 {
		close(b.registered)
	}
}

// evicted reports whether the session of an entry is known to have ended. It does not
// wait for the Apply of other commands, which would keep them from being pipelined.
func (b *barrier) evicted(entry string) bool {
	c, ok := proposal.Command(entry)
	return ok && b.config.Expired(c.Session, b.awaitRegistrations())
}

// awaitRegistrations reports whether registrations were in flight, and have ended
// in time.
func (b *barrier) awaitRegistrations() bool {
	b.mu.Lock()
	pending, registered := b.registrations > 0, b.registered
	b.mu.Unlock()
	if !pending {
		return false
	}
	timer := b.rt.NewTimer(b.config.Timeout)
	defer timer.Stop()
	select {
	case <-sched.Case(b.rt, registered):
		return true
	case <-sched.Case(b.rt, timer.C):
	case <-sched.Wait(b.rt, b.config.Stopped):
	}
	return false
}

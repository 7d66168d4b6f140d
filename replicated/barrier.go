package replicated

import (
	"strings"
	"sync"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// A leader does not replicate a large command whose session has been evicted. Only
// a registration evicts a session, so the leader's state shows that once the
// registrations in flight are applied. The command waits for them at a barrier.
// Later proposals wait behind it, because probing relies on their order.

var (
	registerTag    = string(rsm.Register{}.AppendTo(nil)[:1])
	sessionExpired = private.SessionExpired.(func(*rsm.Replica, uint64) bool)
)

// barrier is between the leader's gate and its machine.
type barrier struct {
	mu sync.Mutex
	// queue is not empty while a goroutine runs Node.passBarrier.
	queue []submission
	// registrations counts those in flight. registered is closed when they have ended.
	registrations int
	registered    chan struct{}
}

type submission struct {
	call
	entry string
}

// enter queues a proposal that has to wait. It returns the length of the queue.
func (b *barrier) enter(s submission) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.queue) > 0 || s.large != "" {
		b.queue = append(b.queue, s)
	}
	return len(b.queue)
}

// advance removes the first proposal, and returns the next one.
func (b *barrier) advance() (next submission, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.queue[0] = submission{}
	if b.queue = b.queue[1:]; len(b.queue) == 0 {
		b.queue = nil
		return next, false
	}
	return b.queue[0], true
}

func (b *barrier) beginRegistration() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.registrations++; b.registrations == 1 {
		b.registered = make(chan struct{})
	}
}

func (b *barrier) endRegistration() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.registrations--; b.registrations == 0 {
		close(b.registered)
	}
}

// passBarrier handles the queue, which begins with first, until it is empty.
func (n *Node) passBarrier(first submission) {
	for s, more := first, true; more; s, more = n.barrier.advance() {
		if s.large != "" && n.evicted(peekID(s.entry).session) {
			n.tell(s.call, rsm.Outcome{Kind: rsm.Expired})
		} else {
			n.appendEntry(s)
		}
	}
}

// appendEntry passes a proposal to the machine.
func (n *Node) appendEntry(s submission) {
	if s.registers = strings.HasPrefix(s.entry, registerTag); s.registers {
		n.barrier.beginRegistration()
	}
	if id := n.calls.add(s.call); s.term != nil {
		s.term.submit(id, s.entry)
	} else {
		n.group.Request(id, n.log.Propose(s.entry))
	}
}

// evicted reports whether a session is known to have ended. It does not wait for
// the Apply of other commands, which would keep them from being pipelined.
func (n *Node) evicted(session uint64) bool {
	a := n.applier
	if n.awaitRegistrations() {
		a.rt.RLock(&a.lock)
	} else if !a.lock.TryRLock() {
		return false
	}
	defer a.lock.RUnlock()
	return a.broken == nil && sessionExpired(a.replica, session)
}

// awaitRegistrations reports whether registrations were in flight, and have ended
// in time.
func (n *Node) awaitRegistrations() bool {
	b := &n.barrier
	b.mu.Lock()
	pending, registered := b.registrations > 0, b.registered
	b.mu.Unlock()
	if !pending {
		return false
	}
	timer := n.rt.NewTimer(patience * n.config.ElectionTimeout)
	defer timer.Stop()
	select {
	case <-sched.Case(n.rt, registered):
		return true
	case <-sched.Case(n.rt, timer.C):
	case <-sched.Wait(n.rt, n.group.Stopped()):
	}
	return false
}

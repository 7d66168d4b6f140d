package replicated

import (
	"errors"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// maxReceiving bounds the memory of the requests that are partly received, on
	// all connections. One request may exceed it: otherwise several large ones
	// could each wait for the memory of the others.
	maxReceiving = 64 << 20
	// memoryTimeout is how long a request waits for memory, in all. The largest
	// command takes less at 10 Mbit/s.
	memoryTimeout = 30 * time.Second
)

var errNoMemory = errors.New("replicated: out of receive memory because of other clients' unfinished requests")

// budget is memory that connections share.
type budget struct {
	rt      *sched.Scheduler
	stopped <-chan struct{}

	mu        sync.Mutex
	used      int
	overdrawn bool          // a loan is exempt from the limit
	freed     chan struct{} // closed and replaced when a loan is repaid
}

func newBudget(rt *sched.Scheduler, stopped <-chan struct{}) *budget {
	return &budget{rt: rt, stopped: stopped, freed: make(chan struct{})}
}

// loan is one request's share of a budget. Without a budget it has no limit.
type loan struct {
	budget   *budget
	bytes    int
	exempt   bool
	deadline <-chan time.Time
}

// raise waits until the loan can be of this size.
func (l *loan) raise(bytes int) error {
	for b := l.budget; b != nil; {
		b.mu.Lock()
		fits := b.used-l.bytes+bytes <= b.rt.Scale(maxReceiving)
		if !fits && !b.overdrawn {
			b.overdrawn, l.exempt = true, true
		}
		if fits || l.exempt {
			b.used, l.bytes = b.used-l.bytes+bytes, bytes
			if !l.exempt {
				b.rt.Observe(sched.Receiving, b.used)
			}
			b.mu.Unlock()
			return nil
		}
		freed := b.freed
		b.mu.Unlock()
		if l.deadline == nil {
			l.deadline = b.rt.After(memoryTimeout)
		}
		select {
		case <-sched.Case(b.rt, freed):
		case <-sched.Case(b.rt, l.deadline):
			return errNoMemory
		case <-sched.Wait(b.rt, b.stopped):
			return ErrClosed
		}
	}
	return nil
}

// repay ends the loan.
func (l *loan) repay() {
	if l.bytes == 0 {
		return
	}
	b := l.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used -= l.bytes
	b.overdrawn = b.overdrawn && !l.exempt
	close(b.freed)
	b.freed = make(chan struct{})
}

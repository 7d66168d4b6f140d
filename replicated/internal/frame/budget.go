package frame

import (
	"errors"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
)

const (
	// MaxReceiving bounds the memory of the requests that are partly received, on
	// all connections. One request may exceed it: otherwise several large ones
	// could each wait for the memory of the others.
	MaxReceiving = 64 << 20
	// memoryTimeout is how long a request waits for memory, in all. The largest
	// command takes less at 10 Mbit/s.
	memoryTimeout = 30 * time.Second
)

// ErrNoMemory means that a message has waited too long for its Budget.
var ErrNoMemory = errors.New("replicated: out of receive memory because of other clients' unfinished requests")

// Budget is the memory that connections share for partly received messages. It is
// safe for concurrent use.
type Budget struct {
	rt      *sched.Scheduler
	stopped <-chan struct{}

	mu        sync.Mutex
	used      int
	overdrawn bool          // a loan is exempt from the limit
	freed     chan struct{} // closed and replaced when a loan is repaid
}

// NewBudget returns an unused Budget. Closing stopped ends all waits for it.
func NewBudget(rt *sched.Scheduler, stopped <-chan struct{}) *Budget {
	return &Budget{rt: rt, stopped: stopped, freed: make(chan struct{})}
}

// Used returns the bytes in use.
func (b *Budget) Used() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}

// Track tells a simulation what an idle Budget must have got back.
func (b *Budget) Track(stopped <-chan struct{}) {
	b.rt.Track("bytes of partly received requests", stopped, func() int { return b.used })
	b.rt.TrackFlag("overdrafts of the budget for requests", stopped, func() bool { return b.overdrawn })
}

// loan is one message's share of a budget. Without a budget it has no limit.
type loan struct {
	budget *Budget
	bytes  int
	exempt bool
	// timeout starts at the first wait, and covers all later ones.
	timeout <-chan time.Time
}

// raise waits until the loan can be of this size.
func (l *loan) raise(bytes int) error {
	b := l.budget
	if b == nil {
		return nil
	}
	for {
		freed, raised := l.tryRaise(bytes)
		if raised {
			return nil
		}
		if l.timeout == nil {
			l.timeout = b.rt.After(memoryTimeout)
		}
		select {
		case <-sched.Case(b.rt, freed):
		case <-sched.Case(b.rt, l.timeout):
			return ErrNoMemory
		case <-sched.Wait(b.rt, b.stopped):
			return lifecycle.ErrClosed
		}
	}
}

// tryRaise raises the loan, or returns a channel that is closed when memory is freed.
func (l *loan) tryRaise(bytes int) (freed <-chan struct{}, raised bool) {
	b := l.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	used := b.used - l.bytes + bytes
	fits := used <= b.rt.Scale(MaxReceiving)
	if !fits && !b.overdrawn {
		b.overdrawn = true
		l.exempt = true
	}
	if !fits && !l.exempt {
		return b.freed, false
	}
	b.used = used
	l.bytes = bytes
	if !l.exempt {
		b.rt.Observe(sched.Receiving, b.used)
	}
	return nil, true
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
	if l.exempt {
		b.overdrawn = false
	}
	close(b.freed)
	b.freed = make(chan struct{})
}

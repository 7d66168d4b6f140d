package loop

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Handle lets other goroutines stop a Loop, and read what it publishes. It exists before
// the Loop, and is safe for concurrent use.
type Handle struct {
	rt *sched.Scheduler
	// epoch is the time at which the machine's clock reads 0.
	epoch time.Time

	quitting sync.Once
	quit     chan struct{} // is closed to stop the loop
	stopped  chan struct{} // is closed when it has stopped
	lease    atomic.Pointer[lease]
	sending  atomic.Bool // see SendingSnapshot
}

// NewHandle returns the Handle for a machine whose clock starts at this call.
func NewHandle(rt *sched.Scheduler) *Handle {
	return &Handle{rt: rt, epoch: rt.Now(), quit: make(chan struct{}), stopped: make(chan struct{})}
}

// Quit makes Loop.Run return. It does not wait.
func (h *Handle) Quit() { h.quitting.Do(func() { close(h.quit) }) }

// Quitting reports whether Quit was called.
func (h *Handle) Quitting() bool {
	select {
	case <-h.quit:
		return true
	default:
		return false
	}
}

// Stopped returns a channel that is closed when the machine gets no more inputs.
func (h *Handle) Stopped() <-chan struct{} { return h.stopped }

// SendingSnapshot reports whether the machine was sending a snapshot after the last burst.
func (h *Handle) SendingSnapshot() bool { return h.sending.Load() }

// lease is what a machine.Leaseholder reported after its last step.
type lease struct {
	index uint64
	until time.Duration // on the machine's clock
}

// publishLease makes the machine's lease visible to readers.
func (h *Handle) publishLease(index uint64, until time.Duration) {
	if until == 0 {
		h.lease.Store(nil)
		return
	}
	// A step that leaves the lease as it is allocates nothing.
	old := h.lease.Load()
	if old != nil && old.index == index && old.until == until {
		return
	}
	h.lease.Store(&lease{index: index, until: until})
}

// Lease returns the read index for a read that begins now, if the machine has a valid
// lease.
func (h *Handle) Lease() (index uint64, ok bool) {
	current := h.lease.Load()
	if current == nil {
		return 0, false
	}
	// The lease must end even if the machine gets no step, as while the disk stalls.
	if h.rt.Since(h.epoch) >= current.until {
		return 0, false
	}
	return current.index, true
}

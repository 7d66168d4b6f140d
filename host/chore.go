package host

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// chore is background work that runs on request. Requests that wait are merged.
type chore chan struct{}

// request never blocks.
func (c chore) request() {
	select {
	case c <- struct{}{}:
	default:
	}
}

// startChore calls do for the requests of c until the host stops, with a pause
// after each call.
func (h *Host) startChore(c chore, pause time.Duration, do func()) {
	h.chores.Go(h.rt, func() {
		for {
			select {
			case <-sched.Case(h.rt, h.done):
				return
			case <-sched.Wait(h.rt, c):
			}
			if do(); !h.sleep(pause) {
				return
			}
		}
	})
}

// sleep waits for d, and reports false if the host stops first.
func (h *Host) sleep(d time.Duration) bool {
	timer := h.rt.NewTimer(d)
	defer timer.Stop()
	select {
	case <-sched.Case(h.rt, h.done):
		return false
	case <-sched.Wait(h.rt, timer.C):
		return true
	}
}

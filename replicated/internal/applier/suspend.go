package applier

import (
	"context"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// Results are those of entries that the application has just applied. Nothing else has
// seen them yet, and a database has not committed them.
type Results struct {
	// Entries have consecutive indexes.
	Entries []rsm.Logged
	// Hashes has the exact hash of each outcome, and Loose the loose one: see package
	// resulthash.
	Hashes, Loose []uint64
	// Requests has this node's request for each entry, or 0.
	Requests []machine.RequestID
}

// Suspend lets Config.Prepare and Check wait for other nodes. The state may be wrong until
// Check returns, so reads and snapshots wait too. They wait on a channel, and not for the
// lock, because virtual time stands still while a goroutine waits for a mutex.
func (a *Applier) Suspend(wait func()) {
	a.outbox.flush() // the earlier outcomes are not in doubt
	resumed := make(chan struct{})
	a.resumed = resumed
	a.lock.Unlock()
	wait()
	a.rt.Lock(&a.lock)
	a.resumed = nil
	close(resumed)
}

// Look calls f while no command is applied, and the applier is not suspended.
func (a *Applier) Look(f func()) error { return a.lookUntil(context.Background(), f) }

// lookUntil is Look, but gives up if ctx ends while the applier is suspended.
func (a *Applier) lookUntil(ctx context.Context, f func()) error {
	for {
		var resumed <-chan struct{}
		err := a.State.Look(func() {
			resumed = a.resumed
			if resumed == nil {
				f()
			}
		})
		if resumed == nil {
			return err
		}
		select {
		case <-sched.Case(a.rt, resumed):
		case <-sched.Wait(a.rt, ctx.Done()):
			return ctx.Err()
		}
	}
}

// lockResumed takes the lock at a time when the applier is not suspended.
func (a *Applier) lockResumed() {
	a.rt.Lock(&a.lock)
	for a.resumed != nil {
		resumed := a.resumed
		a.lock.Unlock()
		<-sched.Wait(a.rt, resumed)
		a.rt.Lock(&a.lock)
	}
}

// unlockUnlessSuspended releases the lock of the applier's goroutine. That does not hold
// it if a panic has ended Suspend, as the crash of a simulated process does.
func (a *Applier) unlockUnlessSuspended() {
	if a.resumed == nil {
		a.lock.Unlock()
	}
}

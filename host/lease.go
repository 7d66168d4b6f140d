package host

import "time"

// lease is what a machine.Leaseholder has said after its last step.
type lease struct {
	index uint64
	until time.Duration
}

// publish shows the machine's lease to readers. It comes before the effects of a
// step: these may tell others of a later index, or give the lease up.
func (l *loop) publish() {
	index, until := l.holder.Lease()
	if until == 0 {
		l.lease.Store(nil)
	} else if old := l.lease.Load(); old == nil || *old != (lease{index, until}) {
		l.lease.Store(&lease{index, until})
	}
}

// Lease returns the index for a read that begins now, if the machine is a
// machine.Leaseholder whose lease has not ended. It does not wait for the group's
// goroutine.
func (g *Group) Lease() (index uint64, ok bool) {
	l := g.lease.Load()
	if l == nil || g.rt.Since(g.begun) >= l.until {
		return 0, false
	}
	return l.index, true
}

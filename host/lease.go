package host

import "time"

// lease is what a machine.Leaseholder reported after its last step.
type lease struct {
	index uint64
	until time.Duration
}

// publish makes the machine's lease visible to readers. It runs before the
// step's effects, which may announce a later index or give up the lease.
func (l *loop) publish() {
	index, until := l.holder.Lease()
	if until == 0 {
		l.lease.Store(nil)
	} else if old := l.lease.Load(); old == nil || *old != (lease{index, until}) {
		l.lease.Store(&lease{index, until})
	}
}

// Lease returns the read index for a read that begins now, if the machine is a
// machine.Leaseholder with a valid lease. It does not wait for the group's
// goroutine.
func (g *Group) Lease() (index uint64, ok bool) {
	l := g.lease.Load()
	if l == nil || g.rt.Since(g.begun) >= l.until {
		return 0, false
	}
	return l.index, true
}

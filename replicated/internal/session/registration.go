package session

import (
	"math"
	"slices"

	"github.com/tenet-go/tenet/rsm"
)

// registration is one session of the log, with what is known about the numbers that
// it has given up. The mutex of its Session guards it.
type registration struct {
	*rsm.Client
	owner *Session

	// closed is the highest acknowledgment that is known to be committed. No command
	// up to it can be applied any more.
	closed uint64
	// unsettled is at least the number of the commands above closed that reads must
	// wait for. The highest of them is at most highest. Two numbers take the place of
	// a list, so that memory does not grow with the commands in doubt.
	unsettled int
	highest   uint64
	// kept has those commands, but only if the limits allow no fence.
	kept []*Doubt
	// fencing means that a fence is in flight.
	fencing bool
	// firstPending is the lowest pending number when Session.changed returned checked.
	firstPending uint64
	checked      <-chan struct{}
	// awaited has the numbers for which Doubt.Wait runs, in ascending order.
	awaited []uint64
}

func (s *Session) newRegistration(id uint64) *registration {
	return &registration{Client: rsm.NewClient(id, s.config.Limits), owner: s}
}

// attempt returns the entry for an attempt of a pending command.
func (r *registration) attempt(c *command, now uint64) (_ rsm.Command, ok bool) {
	e, ok := r.Attempt(c.seq, now)
	e.Acknowledged = r.spareAwaited(e.Acknowledged)
	c.acknowledges = e.Acknowledged
	return e, ok
}

// spareAwaited lowers an acknowledgment, so that it frees no result for which a
// caller waits.
func (r *registration) spareAwaited(acknowledged uint64) uint64 {
	if len(r.awaited) == 0 {
		return acknowledged
	}
	return min(acknowledged, r.awaited[0]-1)
}

// observe records what the outcome of an entry shows about its acknowledgment.
func (r *registration) observe(acknowledged uint64, o rsm.Outcome) {
	switch o.Kind {
	case rsm.Applied, rsm.Crowded:
		r.closed = max(r.closed, acknowledged)
	case rsm.Expired:
		r.closed = math.MaxUint64
	default:
		return
	}
	if r.unsettled > 0 && r.closed >= r.highest {
		r.allSettled()
	}
}

// add makes reads wait for a command.
func (r *registration) add(d *Doubt) {
	if d.seq <= r.closed {
		return
	}
	d.counted = true
	r.checked = nil // firstPending may be from before this command was numbered
	r.highest = max(r.highest, d.seq)
	if !r.canFence() {
		r.kept = append(r.kept, d)
	}
	r.unsettled++
	if r.unsettled == 1 {
		r.owner.config.Doubts.add(r)
	}
}

// remove undoes add, for a command that can no longer take effect.
func (r *registration) remove(d *Doubt) {
	// A command that is closed may have been removed by allSettled.
	if !d.counted || d.seq <= r.closed {
		return
	}
	r.kept = slices.DeleteFunc(r.kept, func(k *Doubt) bool { return k == d })
	r.unsettled--
	if r.unsettled == 0 {
		r.allSettled()
	}
}

func (r *registration) allSettled() {
	r.unsettled = 0
	r.kept = nil
	r.owner.config.Doubts.remove(r)
}

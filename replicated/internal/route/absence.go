package route

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// longestDelay is how long a slow link may keep heartbeats away. The transport aims at 100 ms
// of queueing. But it measures that with two clocks, and if their rates differ by 8 %, it
// adds 800 ms before it corrects itself.
const longestDelay = 1250 * time.Millisecond

// Patience returns Config.Patience for an election timeout, which is how long a lost leader
// has been silent already. A short timeout asks for a quick failover, and so limits it too.
func Patience(electionTimeout time.Duration) time.Duration {
	rest := max(longestDelay-electionTimeout, 0)
	return min(rest, 3*electionTimeout)
}

// absence is a time in which a follower has lost its leader, but still waits for that
// node's responses.
//
// On a slow link, a large response can itself delay the heartbeats for a moment. If the
// follower gave up at once, it would discard that response, and its retry would bring a
// second copy. Waiting costs the callers little, since a retry needs a leader too. But
// the wait must end, so that the client of an isolated node can turn to another one.
type absence struct {
	leader machine.NodeID
	timer  sched.Timer
}

// changeLeader acts on a leader other than r.leader, and returns the batches whose
// responses will not arrive. mu is held.
func (r *Router) changeLeader(next machine.NodeID) (lost []machine.RequestID) {
	switch {
	case next == 0 && len(r.forwarded) > 0:
		r.beginAbsence()
		return nil
	case r.absence != nil && r.absence.leader == next:
		r.endAbsence()
		// The leader may have restarted, or a connection may have lost messages.
		for _, p := range r.forwarded {
			p.hurry(r.rt.Now(), r.config.ProbeAfter)
		}
		return nil
	}
	return r.giveUp()
}

// beginAbsence starts to wait for r.leader. mu is held.
func (r *Router) beginAbsence() {
	a := &absence{leader: r.leader}
	a.timer = r.rt.AfterFunc(r.config.Patience, func() { r.expire(a) })
	r.absence = a
}

// expire gives up the batches, unless that absence has ended while its timer fired.
func (r *Router) expire(a *absence) {
	var lost []machine.RequestID
	r.mu.Lock()
	if r.absence == a {
		lost = r.giveUp()
	}
	r.mu.Unlock()
	r.pending.Abandon(lost...)
}

// endAbsence stops waiting for a lost leader. mu is held.
func (r *Router) endAbsence() {
	if r.absence != nil {
		r.absence.timer.Stop()
		r.absence = nil
	}
}

// giveUp returns all batches, which the caller must abandon after it has released mu.
func (r *Router) giveUp() []machine.RequestID {
	r.endAbsence()
	clear(r.forwarded)
	return r.pending.IDs()
}

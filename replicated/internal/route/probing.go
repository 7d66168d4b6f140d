package route

import (
	"time"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
)

// probeOffset is added to the request ID of a batch for that of its probe.
const probeOffset = proposal.MaxEntries

var probe = &proposal.Batch{Entries: []string{proposal.Probe}, Deadlines: []time.Time{{}}}

// probing decides when a node checks whether a forwarded entry was lost. A
// timeout cannot detect that: a large command or response may still be on the
// link, and a second copy would add to the congestion. So the node forwards a
// tiny entry, the probe. Links, the leader's queue and the log are FIFO, so if
// the probe's response arrives first, the other one was lost.
type probing struct {
	due               time.Time
	interval, longest time.Duration
}

func newProbing(sent time.Time, first time.Duration) *probing {
	return &probing{due: sent.Add(first), interval: first, longest: 4 * first}
}

// hurry makes a probe due at once, and begins the back-off again.
func (p *probing) hurry(now time.Time, first time.Duration) {
	p.due = now
	p.interval = first / 2 // next doubles it
}

// next reports whether a probe is due. Probes back off too.
func (p *probing) next(now time.Time) bool {
	if now.Before(p.due) {
		return false
	}
	p.interval = min(2*p.interval, p.longest)
	p.due = now.Add(p.interval)
	return true
}

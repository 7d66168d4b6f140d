package group

import (
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/causal"
)

// maxDoublings limits the backoff of the timeout for a part of an image.
const maxDoublings = 6

// backoff adapts the timeout for a part of an image to the links, because a
// part may take longer than Patience to arrive.
type backoff struct {
	// next is the part that the node waits for, or zero outside a transfer.
	next causal.Fetch
	// requested is when the node began to wait for that part.
	requested time.Time
	// slowest is the longest wait for a part of the current transfer.
	slowest time.Duration
	// needed is the number of doublings that suits the last complete transfer.
	needed int
	// abandoned counts the transfers that the node has given up since it last
	// caught up. image is the vector of the latest one.
	abandoned int
	image     clock.Vector
}

// doublings returns how often the timeout is doubled.
func (b *backoff) doublings() int { return min(b.needed+b.abandoned, maxDoublings) }

// watch follows the transfers of a node, after each burst of steps. patience is
// the timeout without doublings.
func (b *backoff) watch(rt *sched.Scheduler, m *causal.Node, patience time.Duration) {
	_, next := m.Fetching()
	wasFetching := b.next.Offset > 0
	isFetching := next.Offset > 0
	switch {
	case !wasFetching && isFetching:
		b.slowest = 0
		b.requested = rt.Now()
	case isFetching && next.Offset != b.next.Offset:
		b.endWait(rt.Now())
	case wasFetching && !isFetching && causal.Covers(m.Accepted(), b.next.Of):
		// The writes made during a slow transfer may need another image. With
		// the first timeout again, the node would abandon as many transfers as
		// before, and each would leave a part on a link that is slow already.
		b.endWait(rt.Now())
		b.needed = doublingsFor(b.slowest, patience)
		b.abandoned = 0
	case wasFetching && !isFetching:
		b.abandoned++
		b.image = b.next.Of
	case !isFetching && b.abandoned > 0 && causal.Covers(m.Accepted(), b.image):
		// The node has caught up without a transfer of several parts.
		b.abandoned = 0
	}
	b.next = next
}

// endWait records that a part has arrived.
func (b *backoff) endWait(now time.Time) {
	b.slowest = max(b.slowest, now.Sub(b.requested))
	b.requested = now
}

// doublingsFor returns the fewest doublings of patience that give a part twice
// the time that one has taken. The margin is for other traffic on the link.
func doublingsFor(wait, patience time.Duration) int {
	doublings := 0
	for doublings < maxDoublings && patience<<doublings < 2*wait {
		doublings++
	}
	return doublings
}

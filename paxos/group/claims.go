package group

import (
	"cmp"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// claim is a node's request for a turn.
type claim struct {
	node machine.NodeID
	// ticket is a Lamport timestamp, which orders the claims.
	ticket uint64
	// lease is how long the turn lasts unless the claim is repeated. 0 withdraws it.
	lease time.Duration
}

// claims is one node's view of the queue for turns, with at most one claim of each
// node. It is deterministic: methods take the time as an argument.
type claims struct {
	queue   []claim
	since   time.Time // the start of the first claim's lease
	highest uint64    // of all tickets so far
}

// put adds, renews or withdraws a claim.
func (q *claims) put(now time.Time, c claim) {
	q.expire(now)
	wasFirst := q.position(c.node) == 0
	q.queue = slices.DeleteFunc(q.queue, func(old claim) bool { return old.node == c.node })
	if c.lease > 0 {
		q.queue, q.highest = append(q.queue, c), max(q.highest, c.ticket)
		slices.SortFunc(q.queue, func(a, b claim) int { return cmp.Or(cmp.Compare(a.ticket, b.ticket), cmp.Compare(a.node, b.node)) })
	}
	if wasFirst || q.position(c.node) == 0 {
		q.since = now
	}
}

// expire removes the claims whose leases are over.
func (q *claims) expire(now time.Time) {
	for len(q.queue) > 0 && !now.Before(q.expiry()) {
		q.since, q.queue = q.expiry(), q.queue[1:]
	}
}

// expiry returns the end of the first claim's lease.
func (q *claims) expiry() time.Time { return q.since.Add(q.queue[0].lease) }

// position returns the number of claims before that of a node, or -1.
func (q *claims) position(node machine.NodeID) int {
	return slices.IndexFunc(q.queue, func(c claim) bool { return c.node == node })
}

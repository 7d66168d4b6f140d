package group

import "time"

// Ballots of different nodes preempt each other, and a random backoff lets a fast
// node starve a slow one. So nodes that contend take turns: a node that is preempted,
// or knows of a claim, announces a claim of its own and begins no ballot until that
// is the oldest. Nothing is acknowledged, and safety does not depend on turns.

const (
	// minLease and maxLease bound how long a failed node holds up the others.
	minLease, maxLease = 500 * time.Millisecond, time.Minute
	// leaseRequests is how many typical requests fit into a lease.
	leaseRequests = 6
	// maxTurnCalls is how many calls share a turn. All but the first skip phase 1.
	maxTurnCalls = 8
)

// turns decides when a node may begin a ballot. It is deterministic: methods take
// the time as an argument, and leave the claims to announce in outbox.
type turns struct {
	claims claims
	own    claim // the latest
	outbox []claim

	calls    int  // in progress, including those that queue
	inFlight bool // the machine has a request, whose caller may have given up
	// started means that the turn of own has begun, and quota is how many more
	// calls it serves.
	started bool
	quota   int

	attempted time.Time // when the request in flight began its last ballot or phase
	// typical is the mean time of a successful attempt, each counted up to limit.
	typical, limit time.Duration
}

// wait returns 0 if the node may begin a ballot, and otherwise when to check again.
// It claims a turn if other nodes have, or if contended is true.
func (t *turns) wait(now time.Time, contended bool) time.Duration {
	t.claims.expire(now)
	if len(t.claims.queue) == 0 && !contended {
		return 0
	}
	if t.claims.position(t.own.node) < 0 {
		t.own.ticket, t.started = t.claims.highest+1, false
		t.announce(now, min(max(leaseRequests*t.typical, minLease), maxLease))
	}
	if !t.holds(now) {
		return t.claims.expiry().Sub(now)
	}
	if !t.started {
		t.started, t.quota = true, min(t.calls, maxTurnCalls)
	}
	return 0
}

// holds reports whether it is this node's turn.
func (t *turns) holds(now time.Time) bool {
	t.claims.expire(now)
	return t.claims.position(t.own.node) == 0
}

func (t *turns) announce(now time.Time, lease time.Duration) {
	t.own.lease = lease
	t.claims.put(now, t.own)
	t.outbox = append(t.outbox, t.own)
}

// prolong claims a turn with at least this lease.
func (t *turns) prolong(now time.Time, lease time.Duration) {
	t.wait(now, true)
	if lease > t.own.lease {
		t.announce(now, lease)
	}
}

// renew extends the turn of a node that makes progress.
func (t *turns) renew(now time.Time) {
	if t.holds(now) && now.Sub(t.claims.since) >= t.own.lease/4 {
		t.announce(now, t.own.lease)
	}
}

// release withdraws a claim that is not needed, or whose turn is used up.
func (t *turns) release(now time.Time) {
	if !t.inFlight && t.claims.position(t.own.node) >= 0 && (t.calls == 0 || t.started && t.quota <= 0) {
		t.announce(now, 0)
	}
}

// requestEnded records that the machine has no request any more.
func (t *turns) requestEnded(now time.Time, served bool) {
	t.inFlight = false
	t.release(now)
	if served {
		t.typical += (min(now.Sub(t.attempted), t.limit) - t.typical) / 4
		t.renew(now)
	}
}

// callEnded records that a call returns.
func (t *turns) callEnded(now time.Time, admitted bool) {
	t.calls--
	if admitted {
		t.quota--
	}
	t.release(now)
}

// maxBackoff returns the longest random wait after a preemption that turns have not
// prevented, as between two nodes without a link.
func (t *turns) maxBackoff(failed uint64) time.Duration {
	return 2 * t.typical * time.Duration(min(failed, 4))
}

//go:build proof

package kv

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
)

// This part of the proof shows that a lease lasts for the TTL of its grant,
// counted from its last successful renewal, and no longer. The unit is the tick.
// That a tick lasts for a tick interval is the duty of whoever sets Command.Seen.

// promise is what the responses have told the holder of the watched lease. It
// follows from commands and responses alone, and never reads the state.
type promise struct {
	// isMade is true from a Grant that is Done until a Revoke that is Done.
	isMade bool
	ttl    uint64
	// since is the tick in the response to that Grant, or to the last Renew that
	// was Done.
	since uint64
}

// lastTick is the last of the ttl full ticks that follow the renewal.
func (p promise) lastTick() uint64 { return p.since + p.ttl }

// after returns the promise after a command and its response.
func (p promise) after(m meaning, a head) promise {
	if !m.isWatched || a.outcome != Done {
		return p
	}
	switch m.kind {
	case kindGrant:
		return promise{isMade: true, ttl: m.ttl, since: a.tick}
	case kindRenew:
		p.since = a.tick
	case kindRevoke:
		p.isMade = false
	}
	return p
}

// keepsPromise is true between commands. In the last tick, the lease may or may
// not exist, because Rules.PacedExpiry can end a tick with several commands.
// hasEndedInTime says which commands those are.
func (w *watcher) keepsPromise(s *State) {
	p, l := w.promised, w.stored.lease
	proof.Assert("a promise is from the past", p.since <= s.tick && p.since <= maxTick && p.ttl <= MaxTTL)
	if l.TTL == 0 {
		proof.Assert("a lease lasts for its TTL", !p.isMade || s.tick >= p.lastTick())
		return
	}
	proof.Assert("a lease has the TTL of its Grant, from its last Renew that was Done", p.isMade && l.TTL == p.ttl && l.Renewed == p.since)
	proof.Assert("a lease does not outlast its TTL", s.tick <= p.lastTick())
}

// hasEndedInTime is true after a command. w.promised is still from before it.
func (w *watcher) hasEndedInTime(m meaning, a head) {
	isRevoked := m.revokes(a.outcome)
	hasSeenLastTick := m.isValid && m.seen == w.promised.lastTick()
	hasEnded := w.stored.ends.isWatched
	proof.Assert("a lease ends only by its Revoke, or by a command that has seen its last tick", !hasEnded || isRevoked || hasSeenLastTick)
	proof.Assert("a Revoke that is Done has ended its lease", !isRevoked || hasEnded)
}

func (m meaning) revokes(outcome Outcome) bool {
	return m.isWatched && m.kind == kindRevoke && outcome == Done
}

// isDue reports whether a lease exists, and its last tick has begun.
func isDue(l kvsnapshot.Lease, tick uint64) bool {
	return l.TTL != 0 && l.Renewed <= tick && tick-l.Renewed >= l.TTL
}

// The contract of dueLease is assumed, because that function reads an exported
// variable, which the verifier refuses. This proves what it gives to the tree: the
// filter for the next tick selects exactly the leases that are due.
//
//proof:theorem
func selectsDueLeases(l kvsnapshot.Lease, tick uint64) {
	if l.TTL == 0 || l.TTL > MaxTTL || l.Renewed > tick || tick > maxTick {
		return
	}
	isSelected := kvindex.DueBefore(tick + 1)(leaseOf(l).Summary())
	proof.Assert("the tree selects a lease from its last tick on", isSelected == isDue(l, tick))
}

// Lease and Leases return this for each lease.
//
//proof:theorem
func reportsTimeLeft(l kvsnapshot.Lease, tick uint64) {
	if l.TTL > MaxTTL || l.Renewed > tick || tick > maxTick || tick-l.Renewed > l.TTL {
		return
	}
	reported := leaseOf(l).state(tick)
	proof.Assert("a lease reports its TTL, and the full ticks that are left", reported.TTL == l.TTL && reported.Left == l.TTL-(tick-l.Renewed))
}

// Restore and OpenState are outside the proof. These are the steps of theirs that
// could shorten or extend a lease.

//proof:theorem
func restoresCounters(h kvsnapshot.Header) {
	r := &restorer{s: &State{}}
	err := r.Header(h)
	proof.Assert("a restored state has the recorded tick, revisions and settings", err == nil && r.s.header() == h)
}

//proof:wraps restoresLease
//proof:contract (*restorer).Lease
func restoresLease(r *restorer, l kvsnapshot.Lease, w *watcher) {
	proof.Assert("`restorer.Lease` gets a lease with a TTL, and a state with a storage", r != nil && l.TTL != 0)
	w.hasStorage(r.s)
	proof.Modifies(&r.s.size, &w.stored.lease, &w.stored.leases, &w.tree, &w.listed, &w.isListed)
	size := r.s.size
	err := r.Lease(l)
	proof.Assert("a restored lease counts towards the size", r.s.size == size+sizeOfLease(l.User))
	if l.ID == w.lease {
		isRestored := w.stored.lease == l && w.isListed && w.listed == w.storedLease()
		proof.Assert("a restored lease has the recorded TTL, renewal and user", err == nil && isRestored)
	}
}

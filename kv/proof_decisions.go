//go:build proof

package kv

import (
	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
)

// This file says exactly what a command does to the time, the leases and the
// settings, and which outcome it has unless it is a transaction.

// shared is the part of a state that the claims of this file are about.
type shared struct {
	tick   uint64
	limits Limits
	rules  Rules
	origin string
	// lease is the watched one. It is zero if that does not exist, and has no ID.
	lease kvsnapshot.Lease
}

func (w *watcher) sharedOf(s *State) shared {
	all := shared{tick: s.tick, limits: s.limits, rules: s.rules, origin: s.origin}
	if l := w.stored.lease; l.TTL != 0 {
		all.lease = kvsnapshot.Lease{TTL: l.TTL, Renewed: l.Renewed, User: l.User}
	}
	return all
}

// step is what a command has led to on one replica.
type step struct {
	state   shared
	outcome Outcome
	ends    ends
}

// isPaused reports whether a command has left the end of a tick to later ones.
func isPaused(before shared, m meaning, next step) bool {
	hasFullBatch := before.rules.PacedExpiry && next.ends.work >= expiryBatch
	return m.isValid && m.seen == before.tick && hasFullBatch && next.state.tick == before.tick
}

// isDecided relates a step to its command, and to the state before it.
func isDecided(before shared, m meaning, next step) {
	after := next.state
	endsTick := m.isValid && m.seen == before.tick
	if endsTick && !isPaused(before, m, next) {
		proof.Assert("a command that has seen the current tick ends it", after.tick == before.tick+1)
	} else {
		proof.Assert("no other command changes the tick", after.tick == before.tick)
	}

	// Leases expire before the command's action. A pause spares some of them.
	l := before.lease
	isSpared := isPaused(before, m, next) && (!next.ends.isWatched || m.revokes(next.outcome))
	if endsTick && isDue(l, before.tick) && !isSpared {
		l = kvsnapshot.Lease{}
	}
	if m.isWatched {
		var outcome Outcome
		l, outcome = m.actOn(l, after.tick, next.outcome == Full)
		proof.Assert("the lease and the user decide the outcome of a Grant, Renew or Revoke", next.outcome == outcome)
	}
	proof.Assert("only its expiry and its own commands change a lease", after.lease == l)

	limits := before.limits
	if m.kind == kindResize {
		limits = m.limits
	}
	proof.Assert("only Resize changes the settings", after.limits == limits && after.rules == before.rules && after.origin == before.origin)
	proof.Assert("an invalid command is Malformed", m.isValid || next.outcome == Malformed)
	proof.Assert("Pass and Resize are Done", m.kind != kindPass && m.kind != kindResize || next.outcome == Done)
}

// actOn returns what a Grant, Renew or Revoke makes of its lease, and its outcome.
func (m meaning) actOn(l kvsnapshot.Lease, tick uint64, isFull bool) (kvsnapshot.Lease, Outcome) {
	exists := l.TTL != 0
	switch {
	case m.kind == kindGrant && exists:
		return l, LeaseExists
	case m.kind == kindGrant && isFull:
		return l, Full
	case m.kind == kindGrant:
		return kvsnapshot.Lease{TTL: m.ttl, Renewed: tick, User: m.user}, Done
	case !exists:
		return l, NoLease
	case m.user != "" && m.user != l.User:
		return l, NotOwner
	case m.kind == kindRevoke:
		return kvsnapshot.Lease{}, Done
	}
	l.Renewed = tick
	return l, Done
}

// hasDecidedCompaction is true after a command that has found a compaction at
// the revision before.
func hasDecidedCompaction(s *State, m meaning, before uint64, outcome Outcome) {
	if m.kind != kindCompact {
		needsRoom := m.kind == kindTxn || m.kind == kindGrant || m.kind == kindResize
		proof.Assert("only a command that may need room compacts unasked", needsRoom || s.compacted == before)
		return
	}
	switch {
	case m.revision <= before:
		proof.Assert("a Compact that does not go forward is Compacted", outcome == Compacted && s.compacted == before)
	case m.revision > s.revision:
		proof.Assert("a Compact beyond the revision is Future", outcome == Future && s.compacted == before)
	default:
		proof.Assert("any other Compact is Done, at its revision", outcome == Done && s.compacted == m.revision)
	}
}

//go:build proof

package lock

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/proof"
)

// This is the proof that a Table gives no lock more holders than their limits
// allow, takes a lock only from a holder that has released it or has expired, and
// issues tokens that only rise. This file has the claims, proof_decisions.go the
// exact outcome of each command, and proof_waiters.go how the queues change.
// proof_requests.go and proof_steps.go have what the verifier needs to show them.
// proof_lease.go and proof_guard.go are about the clients, and proof_restore.go
// about snapshots. docs/check/code-proofs.md explains the method.

// watcher is the ghost state. It follows one lock, and one holder that the lock
// may have. Both are arbitrary, so the theorems hold for all.
type watcher struct {
	name   string
	holder request
	// live is the holder's session, if that exists.
	live *session
	// asked is set once an Acquire has had the holder's session, number and limit.
	asked bool
	// earlier is any holder that the lock has had before the current call, or zero.
	// Each call replaces it with the holder at position, which is arbitrary each time.
	earlier  request
	position int
	// turn is an arbitrary index of the waiters.
	turn int

	// held says that the holder had the lock before the current call, and mayEnd that
	// the call may take it away.
	held, mayEnd bool
	// A Handover names no lock. handedBy gives the lock of each index of Handed in the
	// current call, and handedAt is an arbitrary index.
	handedBy proof.Map[int, string]
	handedAt int
	// decision is what the current command must lead to, unless it is malformed.
	decision decision

	// These arbitrary functions give the meaning of encoded commands and responses.
	// A malformed command has no Op.
	commands proof.Map[string, Command]
	answers  proof.Map[string, Answer]
	// saved is the snapshot that Restore reads.
	saved fields
}

func isShared(r request) bool { return r.limit == Unlimited }

// holders returns those of the watched lock.
func (w *watcher) holders(t *Table) []request {
	if q := t.locks[w.name]; q != nil {
		return q.holding
	}
	return nil
}

// sessionIn returns the session of the watched holder, or nil.
func (w *watcher) sessionIn(t *Table) *session {
	if at := slices.IndexFunc(t.sessions, func(s *session) bool { return s.id == w.holder.session }); at >= 0 {
		return t.sessions[at]
	}
	return nil
}

// isNewer reports whether a holder's token fences off the earlier holder, unless
// the two may share the lock.
func (w *watcher) isNewer(h request) bool {
	return h.grant.Token > w.earlier.grant.Token || h.grant.Token == w.earlier.grant.Token && isShared(h) && isShared(w.earlier)
}

func (w *watcher) isLikeHolder(r request) bool {
	return r.session == w.holder.session && r.number == w.holder.number && r.limit == w.holder.limit
}

// isAsked is false of the watched request, until its client has made it.
func (w *watcher) isAsked(r request) bool { return w.asked || !w.isLikeHolder(r) }

//proof:initial NewTable
func tableStarts(w *watcher) *Table {
	w.asked = false
	w.live = nil
	w.earlier = request{}
	return NewTable()
}

const belowLimit = "ticks, tokens and session IDs stay below 2^63"

//proof:transition (*Table).Apply
//proof:split (*Table).Apply
//proof:split (*Table).apply
//proof:split (*Table).acquire
func tableApplies(t *Table, index uint64, command string, w *watcher) string {
	proof.Assume(belowLimit, t.tick < 1<<63)
	c, tick, last := w.commands(command), t.tick, t.last
	if op, ok := c.Op.(Acquire); proof.Split(ok && op.Name == w.name) {
		w.asked = w.asked || w.isLikeHolder(request{session: op.Session, number: op.Request, limit: op.Limit})
	}
	advances := c.Op != nil && c.Seen == tick
	mine, before := w.sessionIn(t), session{}
	if mine != nil {
		before = *mine
	}
	expires := advances && mine != nil && tick-before.renewed >= before.ttl
	isMisused := w.isMisusedBy(c.Op, mine)
	w.follow(t, mine)
	w.begin(t, expires || w.isGivenUpBy(c.Op))
	was := w.viewOf(t).with(mine)

	result := t.Apply(index, command)

	a := w.answers(result)
	proof.Separately(func() {
		w.hasChangedRightly(t)
		w.isGranted(t, c.Op, a, isMisused)
		w.listsOnlyGrants(t)
		w.hasDecided(c.Op, a)
		// A client that saw a tick before it began would end that tick too early.
		proof.Assert("a response has the current tick", a.Tick == t.tick)
		proof.Assert("a command advances the time by one tick, if it has seen the current one", advances && t.tick == tick+1 || !advances && t.tick == tick)
		proof.Assert("later tokens exceed all earlier ones, and each wall clock", t.last >= last && (c.Op == nil || t.last >= c.Wall))
		// Otherwise the code could exceed the assumed limit at once, and so leave the proof.
		floor := max(last, c.Wall)
		proof.Assert("beyond the wall clock, numbers rise by one for each grant or session", t.last <= floor || t.last-floor <= uint64(len(t.handed))+1)
		proof.Assert("no command shortens the life of a session", mine == nil || mine.ttl == before.ttl && mine.renewed >= before.renewed)
		op, opens := c.Op.(Open)
		proof.Assert("Open returns an ID that no client has had", !opens || a.Outcome != Done || last < a.Session && a.Session <= t.last)
		proof.Each(0, len(t.sessions), func(i int) {
			if s := t.sessions[i]; s.id == w.holder.session {
				isNew := opens && s.id > last && a.Session == s.id && s.ttl == op.TTL && s.renewed == t.tick
				proof.Assert("a session is the one that it was, or is opened with a new ID", s == mine || isNew)
			}
		})
		if w.isRenewedBy(c.Op) && a.Outcome != Gone {
			proof.Assert("unless the response is Gone, the session lives and is renewed", mine != nil && !expires && mine.renewed == t.tick)
		}
		if mine == nil {
			return
		}
		ends := expires || c.Op != nil && w.decision.ends
		proof.Assert("a session ends if and only if it expires, is closed or is evicted", slices.Contains(t.sessions, mine) == !ends)
		if expires {
			return
		}
		if all, ok := c.Op.(RenewAll); ok && slices.Contains(all.Sessions, mine.id) {
			proof.Assert("RenewAll renews each of its sessions that lives", mine.renewed == t.tick)
		}
	})
	proof.Separately(func() { w.changesAsAllowed(t, was, c) })
	return result
}

//proof:transition (*Table).Renumber
func tableRenumbers(t *Table, origin string, now time.Time, w *watcher) {
	proof.Assume(belowLimit, t.last < 1<<63)
	last, isNew := t.last, origin != "" && origin != t.origin
	w.begin(t, isShared(w.holder)) // it becomes a holder with a new token
	tick, at := t.tick, slices.Index(w.holders(t), w.holder)
	mine, before := w.sessionIn(t), session{}
	if mine != nil {
		before = *mine
	}

	t.Renumber(origin, now)

	w.hasChangedRightly(t)
	if at >= 0 {
		holders := w.holders(t)
		proof.Assert("a restore takes no lock away", at < len(holders) && w.isLikeHolder(holders[at]))
	}
	proof.Assert("a restore changes neither the time nor a session",
		t.tick == tick && w.sessionIn(t) == mine && (mine == nil || mine.ttl == before.ttl && mine.renewed == before.renewed && mine.last == before.last))
	proof.Assert("later tokens exceed all earlier ones", t.last >= last)
	proof.Assert("a restore stays far from the assumed limit", t.last <= max(last, 1<<61)+1<<37)
	proof.Assert("after a restore, shared holders have a new token", !isNew || t.last > last && w.sharesLast(t))
}

// sharesLast reports whether each shared holder has the last number as its token.
func (w *watcher) sharesLast(t *Table) bool {
	return !slices.ContainsFunc(w.holders(t), func(h request) bool { return isShared(h) && uint64(h.grant.Token) != t.last })
}

// begin notes the state before a call.
func (w *watcher) begin(t *Table, mayEnd bool) {
	holders := w.holders(t)
	w.held = slices.Contains(holders, w.holder)
	w.mayEnd = mayEnd
	if 0 <= w.position && w.position < len(holders) {
		w.earlier = holders[w.position]
	}
}

// isGivenUpBy reports whether the holder's client gives up the lock.
func (w *watcher) isGivenUpBy(op Op) bool {
	switch op := op.(type) {
	case Release:
		return op.Session == w.holder.session && op.Request == w.holder.number
	case Close:
		return op.Session == w.holder.session
	}
	return false
}

// isRenewedBy reports whether the holder's client takes a response for a renewal.
func (w *watcher) isRenewedBy(op Op) bool {
	switch op := op.(type) {
	case Renew:
		return op.Session == w.holder.session
	case Acquire:
		return op.Session == w.holder.session
	case Release:
		return op.Session == w.holder.session
	}
	return false
}

// hasChangedRightly compares the holders with those before the call.
func (w *watcher) hasChangedRightly(t *Table) {
	holds := slices.Contains(w.holders(t), w.holder)
	proof.Assert("a holder keeps the lock until it releases it, or its session ends", holds || !w.held || w.mayEnd)
	proof.Assert("a new holder's token is above that of each earlier holder, unless both are shared", !holds || w.held || w.isNewer(w.holder))
}

// isMisusedBy reports whether an Acquire has an ID that the watched session s uses
// for another lock.
func (w *watcher) isMisusedBy(op Op, s *session) bool {
	acquire, ok := op.(Acquire)
	return ok && s != nil && slices.ContainsFunc(s.requests, func(p place) bool { return p.number == acquire.Request && p.lock != w.name })
}

// isGranted says that the response Granted is true.
func (w *watcher) isGranted(t *Table, op Op, a Answer, isMisused bool) {
	acquire, ok := op.(Acquire)
	proof.Assert("only Acquire is Granted", ok || a.Outcome != Granted)
	if a.Outcome != Granted || acquire.Name != w.name || acquire.Session != w.holder.session {
		return
	}
	proof.Assert("a request that is Granted holds the lock, unless its ID is in use for another lock",
		isMisused || w.isHolder(t, Handover{acquire.Session, acquire.Request, a.Grant}))
}

// listsOnlyGrants says that Handed is true. The service passes it on to waiters.
func (w *watcher) listsOnlyGrants(t *Table) {
	if w.isHanded(t) && w.handedBy(w.handedAt) == w.name {
		proof.Assert("a request in Handed holds its lock, unless the same command has ended it", w.isHolder(t, handoverOf(w.holder)) || w.mayEnd)
	}
}

// isHanded reports whether Handed has the holder at the watched index.
func (w *watcher) isHanded(t *Table) bool {
	return 0 <= w.handedAt && w.handedAt < len(t.handed) && t.handed[w.handedAt] == handoverOf(w.holder)
}

//proof:transition (*Table).Handed
func tableListsGrants(t *Table, _ *watcher) {
	proof.Assert("Handed returns the list of the last command", proof.Same(t.Handed(), t.handed))
}

// The nodes take the tick that they have seen from Time.
//
//proof:transition (*Table).Time
func tableTellsTime(t *Table, _ *watcher) {
	tick, _ := t.Time()
	proof.Assert("Time returns the current tick", tick == t.tick)
}

func handoverOf(h request) Handover { return Handover{h.session, h.number, h.grant} }

func (w *watcher) isHolder(t *Table, told Handover) bool { return isAmong(w.holders(t), told) }

func isAmong(holders []request, told Handover) bool {
	return slices.ContainsFunc(holders, func(h request) bool { return handoverOf(h) == told })
}

//proof:outside (*Table).Restore which must yield the state that a table had at the `Snapshot`
//proof:outside (*Table).Snapshot which only reads the table
//proof:invariant
func invariant(t *Table, w *watcher) {
	hasSoundSessions(t)
	w.hasSoundQueue(t)
	w.hasSoundLive(t)
}

func hasSoundSessions(t *Table) {
	proof.Each(0, len(t.sessions), func(i int) {
		s := t.sessions[i]
		proof.Assert("a session is from the past", s != nil && 0 < s.id && s.id <= t.last && s.renewed <= t.tick)
		proof.Each(0, i, func(before int) { proof.Assert("the sessions are sorted", t.sessions[before].id < s.id) })
	})
}

// hasSoundQueue is the part of the invariant that is about the lock.
func (w *watcher) hasSoundQueue(t *Table) {
	proof.Assert("no token is above the last number", t.locks != nil && uint64(w.earlier.grant.Token) <= t.last)
	mine := t.locks[w.name]
	proof.Every(func(name string) {
		q, ok := t.locks[name]
		proof.Assert("each lock has a queue", !ok || q != nil)
		if q != nil && mine != nil && name != w.name {
			proof.Assert("locks share no memory", q != mine && isApart(q, mine.holding) && isApart(q, mine.waiting))
		}
	})
	if mine == nil {
		return
	}
	proof.Assert("holders and waiters share no memory", areApart(mine.holding, mine.waiting))
	w.areAsked(mine.waiting)
	w.mayHold(mine.holding, t.last)
}

func areApart(a, b []request) bool { return proof.Disjoint(a[:cap(a)], b[:cap(b)]) }

func isApart(q *queue, other []request) bool {
	return areApart(q.holding, other) && areApart(q.waiting, other)
}

func (w *watcher) areAsked(waiters []request) {
	proof.Each(0, len(waiters), func(i int) {
		// With a limit above 0, a waiter fits a lock without holders. So the queue
		// that handOn deletes is empty.
		proof.Assert("a waiter has the limit of its Acquire", w.isAsked(waiters[i]) && waiters[i].limit > 0)
	})
}

// mayHold says that requests may hold a lock together.
func (w *watcher) mayHold(holders []request, last uint64) {
	proof.Each(0, len(holders), func(i int) {
		w.mayBeOneOf(holders[i], len(holders), last)
		proof.Each(0, i, func(before int) {
			proof.Assert("holders have different permits", holders[before].grant.Permit < holders[i].grant.Permit)
			areCompatible(holders[before], holders[i])
		})
	})
}

func (w *watcher) mayBeOneOf(h request, holders int, last uint64) {
	proof.Assert("a lock has at most as many holders as each of them allows", uint64(holders) <= h.limit && h.grant.Permit < h.limit)
	proof.Assert("a holder has the limit of its Acquire", w.isAsked(h))
	proof.Assert("a holder's token has been issued", 0 < h.grant.Token && uint64(h.grant.Token) <= last)
	proof.Assert("shared holders have the lock's highest token", !isShared(h) || w.isNewer(h))
}

func areCompatible(a, b request) {
	proof.Assert("shared holders exclude all others, and only they have one token", isShared(a) == isShared(b) && isShared(a) == (a.grant.Token == b.grant.Token))
}

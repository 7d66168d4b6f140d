//go:build proof

package lock

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
)

// This file says exactly how a table answers a command, and when a session ends.
// It reads only the command, and the sessions and queues that a snapshot has. So
// two tables that agree on those decide alike, whatever else differs, such as
// Handed, Changed, or the capacity of a slice.
//
// proof_waiters.go says the same of the steps that change a queue. No theorem
// compares two tables after a whole command. TestReplicasAgree does that.

// decision is what a command must lead to, after it has advanced the time.
type decision struct {
	// outcome counts only if isKnown. It is not known for the commands of other
	// sessions, or for the queues of other locks: other watchers follow those.
	outcome Outcome
	isKnown bool
	// ends says that the command closes or evicts the watched session.
	ends bool
}

// tableApplies has the variables mine and expires.
//
//proof:around (*Table).apply
func decides(t *Table, c Command, mine *session, expires bool, w *watcher) {
	living := mine
	if expires {
		living = nil
	}
	w.follow(t, living)
	before := proof.Now()
	inDetail := false // the verifier binds it to the parameter of grantsToWaiters
	_ = inDetail
	isRestoring := false // and this to those of findsRequest and listsRequest
	_ = isRestoring

	t.apply(c)

	w.hasUpdated(t, c.Op, living, before)
	// Each case of the proof knows the type of the operation only from here on.
	w.decision = proof.At(before, func() decision { return w.decide(t, c.Op, living) })
	switch c.Op.(type) {
	case Open, Close:
		if w.decision.ends {
			w.live = nil
		} else if living != nil {
			// The solver is slow to find a session that has moved, unless it is told where.
			isNear(t.sessions, proof.At(before, func() int { return slices.Index(t.sessions, mine) }), mine)
		}
	}
	if _, opens := c.Op.(Open); opens && t.last == w.holder.session {
		w.live = t.sessions[len(t.sessions)-1]
	}
}

// hasUpdated says how a command changes what later decisions depend on. It gets the
// watched session as s, or nil.
func (w *watcher) hasUpdated(t *Table, op Op, s *session, before proof.Moment) {
	if _, opens := op.(Open); opens {
		last := proof.At(before, func() uint64 { return t.last })
		proof.Assert("Open takes the next number", t.last > last && t.last-last == 1)
		opened := t.sessions[len(t.sessions)-1]
		proof.Assert("a new session has that number, and no requests", opened.id == t.last && !opened.last && len(opened.requests) == 0)
	}
	switch op.(type) {
	case Open:
		w.keepsQueue(t, before)
	case Renew, RenewAll:
		w.keepsQueue(t, before)
		proof.Assert("a renewal uses up no number", t.last == proof.At(before, func() uint64 { return t.last }))
	}
	if s == nil {
		return
	}
	release, releases := op.(Release)
	isLast := releases && release.Session == s.id && release.Last
	wasLast := proof.At(before, func() bool { return s.last })
	proof.Assert("only a Release with Last stops a session's requests", s.last == (wasLast || isLast))
	switch op.(type) {
	case Release, Close:
		wasListed := proof.At(before, func() bool { return w.isListedIn(s.requests) })
		w.hasLeft(t, before, wasListed && w.isGivenUpBy(op))
	}
}

func (w *watcher) hasDecided(op Op, a Answer) {
	want, isKnown := w.decision.outcome, w.decision.isKnown
	if op == nil {
		want, isKnown = Malformed, true
	}
	proof.Aside(func() {
		proof.Assert("the command and the replicated state decide the outcome", !isKnown || a.Outcome == want)
	})
}

//proof:lemma
func isNear(sessions []*session, at int, s *session) {
	proof.Given(func() {
		proof.Assert("a session moves by at most one place",
			0 <= at && at < len(sessions) && sessions[at] == s || 0 < at && at <= len(sessions) && sessions[at-1] == s)
	})
	proof.Assert("the session stays in the table", slices.Contains(sessions, s))
}

// decide gets the watched session as s, or nil.
func (w *watcher) decide(t *Table, op Op, s *session) (d decision) {
	d.outcome, d.isKnown = w.outcomeOf(t, op, s)
	switch op := op.(type) {
	case Open:
		d.ends = s != nil && isEvicted(t, s)
	case Close:
		d.ends = s != nil && op.Session == s.id
	}
	return d
}

// isEvicted reports whether s is the oldest session without requests in a full
// table.
func isEvicted(t *Table, s *session) bool {
	isOlderAndIdle := func(other *session) bool { return other.id < s.id && len(other.requests) == 0 }
	return len(t.sessions) >= maxSessions && len(s.requests) == 0 && !slices.ContainsFunc(t.sessions, isOlderAndIdle)
}

func (w *watcher) outcomeOf(t *Table, op Op, s *session) (o Outcome, isKnown bool) {
	switch op.(type) {
	case Open, RenewAll:
		return Done, true
	}
	if !w.isRenewedBy(op) && op != (Close{w.holder.session}) {
		return o, false
	}
	if s == nil {
		return Gone, true
	}
	switch op := op.(type) {
	case Acquire:
		return w.outcomeOfAcquire(t, op, s)
	case Release:
		if !hasRequest(s, op.Request) {
			return Absent, true
		}
	}
	return Done, true
}

func hasRequest(s *session, number uint64) bool {
	return slices.ContainsFunc(s.requests, func(p place) bool { return p.number == number })
}

func (w *watcher) outcomeOfAcquire(t *Table, op Acquire, s *session) (o Outcome, isKnown bool) {
	if hasRequest(s, op.Request) {
		// A retry is about the lock of the first attempt, whichever it names.
		isKnown = op.Request == w.holder.number && w.isListedIn(s.requests)
		if w.isIn(w.holders(t)) {
			return Granted, isKnown
		}
		return Waiting, isKnown
	}
	if s.last {
		return Absent, true
	}
	isKnown = op.Name == w.name
	switch q := t.locks[w.name]; {
	case q == nil || len(q.waiting) == 0 && hasRoom(q.holding, op.Limit):
		return Granted, isKnown
	case op.Try:
		return Busy, isKnown
	}
	return Waiting, isKnown
}

// hasRoom reports whether all limits allow a further holder, and it is shared if
// and only if the others are.
func hasRoom(holders []request, limit uint64) bool {
	count := uint64(len(holders))
	return count < limit && proof.Forall(0, len(holders), func(i int) bool {
		return count < holders[i].limit && isShared(holders[i]) == (limit == Unlimited)
	})
}

//proof:loop (*Table).stands 1
func findsHolder(t *Table, lock string, session, number uint64, done int) {
	holders := t.locks[lock].holding
	proof.Each(0, done, func(i int) {
		proof.Assert("no holder is overlooked", holders[i].session != session || holders[i].number != number)
	})
}

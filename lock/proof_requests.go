//go:build proof

package lock

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
)

// This part of the proof shows that each request that a session lists is in the
// queue of its lock. The code relies on that, and would panic otherwise. The
// watched request has the session and the number of the watched holder, and any
// limit.

// assertAside keeps a claim of this part out of the other parts of the proof.
func assertAside(name string, ok bool) {
	proof.Aside(func() { proof.Assert(name, ok) })
}

func (w *watcher) isRequest(r request) bool {
	return r.session == w.holder.session && r.number == w.holder.number
}

func (w *watcher) isIn(requests []request) bool {
	return slices.ContainsFunc(requests, func(r request) bool { return w.isRequest(r) })
}

// isQueued reports whether the request holds the watched lock, or waits for it.
func (w *watcher) isQueued(t *Table) bool {
	q := t.locks[w.name]
	return q != nil && (w.isIn(q.holding) || w.isIn(q.waiting))
}

// isAmong reports whether one of some sessions has the watched ID.
func (w *watcher) isAmong(sessions []*session) bool {
	return slices.ContainsFunc(sessions, func(s *session) bool { return s.id == w.holder.session })
}

// hasSoundRequests is about the watched session, which is mine or does not exist.
func (w *watcher) hasSoundRequests(t *Table, mine *session) {
	if mine == nil {
		return
	}
	areSorted(mine.requests)
	assertAside("a session's request is in the queue of its lock", !w.isListedIn(mine.requests) || w.isQueued(t))
}

func (w *watcher) isListedIn(listed []place) bool {
	return slices.Contains(listed, place{w.holder.number, w.name})
}

func areSorted(listed []place) {
	proof.Each(0, len(listed), func(i int) {
		proof.Each(0, i, func(before int) {
			assertAside("a session's requests are sorted", listed[before].number < listed[i].number)
		})
	})
}

// This is the call in acquire, and in readRequest.
//
//proof:contract slices.Insert
//nolint:unparam // it takes proof.Modifies for a panic
func listsRequest(old []place, at int, more []place, s *session, isRestoring bool, w *watcher) {
	proof.Assert("the arguments are valid", s != nil && w != nil && 0 <= at && at <= len(old) && len(more) == 1)
	before, added, wasListed := proof.Now(), more[0], w.isListedIn(old)
	isInPlace := (at == 0 || old[at-1].number < added.number) && (at == len(old) || added.number < old[at].number)
	isWatched := s.id == w.holder.session
	if isWatched {
		areSorted(old)
		proof.Assert("a request is listed in its place", isInPlace)
	}
	proof.Modifies(old)
	all := slices.Insert(old, at, more...)
	proof.Assert("the requests stay in their memory, or get new memory", proof.Same(all[:0], old[:0]) || proof.Fresh(before, all))
	if isRestoring {
		proof.Assert("the request is listed", len(all) == len(old)+1 && all[at] == added)
	}
	if isWatched {
		proof.Separately(func() { areSorted(all) })
		assertAside("only one request is listed", !w.isListedIn(all) || wasListed || added == place{w.holder.number, w.name})
	}
}

// hasSoundLive is the part of the invariant that is about the watched session.
func (w *watcher) hasSoundLive(t *Table) {
	live := w.live
	proof.Each(0, len(t.sessions), func(i int) {
		assertAside("no other session has the ID", t.sessions[i].id != w.holder.session || t.sessions[i] == live)
	})
	w.hasSoundRequests(t, live)
	assertAside("sessions share no requests", w.ownsRequests(t, live))
}

// follow restates the invariant for mine, which is w.live or nil. A case of a command
// that changes no request then finds the very same formulas at its end.
func (w *watcher) follow(t *Table, mine *session) {
	w.live = mine
	w.hasSoundLive(t)
}

func (w *watcher) ownsRequests(t *Table, mine *session) bool {
	if mine == nil {
		return true
	}
	own := mine.requests[:cap(mine.requests)]
	return proof.Forall(0, len(t.sessions), func(i int) bool {
		s := t.sessions[i]
		return s.id == w.holder.session || proof.Disjoint(s.requests[:cap(s.requests)], own)
	})
}

// hasQueue says that the code may use the queue of a session's request.
func (w *watcher) hasQueue(t *Table, session uint64, p place) {
	if session == w.holder.session && p == (place{w.holder.number, w.name}) {
		assertAside("the lock of a session's request has a queue", t.locks[p.lock] != nil)
	} else {
		holdsForOtherRequests(t.locks[p.lock])
	}
}

// The other branch of hasQueue proves this at the same point of the code. Its
// request is arbitrary, and the code cannot see which one is watched, but the
// verifier cannot draw this conclusion.
//
//proof:axiom the lock of any request has a queue, as it is proved for an arbitrary request
func holdsForOtherRequests(q *queue) { proof.Assert("there is a queue", q != nil) }

// Acquire and Release use the queue of the request that they find. Restore does not.
//
//proof:around (*session).find
func findsRequest(s *session, number uint64, t *Table, isRestoring bool, w *watcher) {
	if at, found := s.find(number); found && !isRestoring {
		w.hasQueue(t, s.id, s.requests[at])
	}
}

//proof:around (*Table).acquire
func queuesRequest(t *Table, op Acquire, w *watcher) {
	before := w.stageOf(t)
	isNew := w.live != nil && !hasRequest(w.live, op.Request)
	a := t.acquire(op)
	if op.Session == w.holder.session {
		proof.Aside(func() { w.hasAdded(t, op, a, isNew, before) })
	}
	if q := t.locks[w.name]; q != nil && a.Outcome == Waiting {
		proof.Aside(func() { endsWithRequest(q.waiting, w) })
	}
}

// The solver does not look at an element that append has written, unless it is
// told to.
//
//proof:lemma
func endsWithRequest(waiters []request, w *watcher) {
	proof.Given(func() { proof.Assert("the arguments are valid", w != nil) })
	isLast := len(waiters) > 0 && w.isRequest(waiters[len(waiters)-1])
	proof.Assert("the last waiter is one of the waiters", !isLast || w.isIn(waiters))
}

// endsOnce is needed because the second removal of a request may find no queue.
func (w *watcher) endsOnce(ended []*session, mine *session) {
	proof.Each(0, len(ended), func(i int) {
		if ended[i].id != w.holder.session {
			return
		}
		proof.Assert("no other ended session has the ID", ended[i] == mine)
		proof.Each(0, i, func(before int) { proof.Assert("a session ends once", ended[before].id != w.holder.session) })
	})
}

//proof:loop (*Table).pass 1
func expiresOnce(t *Table, over []*session, done int, mine *session, w *watcher) {
	proof.Each(0, len(over), func(i int) {
		proof.Assert("an expired session exists", over[i] != nil)
		if over[i].id == w.holder.session {
			isVisited := done == len(t.sessions) || w.holder.session < t.sessions[done].id
			proof.Assert("a session in the list was visited, and has expired", isVisited && t.tick-over[i].renewed > over[i].ttl)
		}
	})
	proof.Aside(func() { w.endsOnce(over, mine) })
}

// wasQueued reports whether the request was queued before the current loop.
func (w *watcher) wasQueued(t *Table) bool {
	return proof.At(proof.Entry(), func() bool { return w.isQueued(t) })
}

//proof:loop (*Table).leave 1
func removesSessions(t *Table, ended []*session, done int, w *watcher) {
	assertAside("a request is queued until its session is visited", !w.wasQueued(t) || w.isAmong(ended[:done]) || w.isQueued(t))
}

//proof:loop (*Table).leave 2
func removesRequests(t *Table, s *session, done int, w *watcher) {
	isVisited := s.id == w.holder.session && slices.ContainsFunc(s.requests[:done], func(p place) bool { return p.number == w.holder.number })
	assertAside("a request is queued until it is visited", !w.wasQueued(t) || isVisited || w.isQueued(t))
	if done < len(s.requests) {
		w.hasQueue(t, s.id, s.requests[done])
	}
}

//proof:loop (*Table).leave 3
//proof:loop (*Table).leave 4
//proof:loop (*Table).handOn 1
func staysQueued(t *Table, w *watcher) {
	assertAside("a request stays in its queue when the lock is handed on", !w.wasQueued(t) || w.isQueued(t))
}

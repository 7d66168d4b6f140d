//go:build proof

package lock

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
)

// This file says exactly how acquire, remove and handOn change a queue: where a request
// is added or removed, which waiters are granted, and with which permits and tokens. Of a
// Release and the end of a session, it says that they remove a request and hand the lock on.

// sample is a list of requests, seen at one index. That index is arbitrary, so a
// claim about a sample is about the whole list, and needs no quantifier.
type sample struct {
	length         int
	first, watched request
}

// queueSample is a queue, seen at the watcher's position and turn.
type queueSample struct{ holding, waiting sample }

// stage is a table at some point of a command. Of Handed it has the length, which only
// says where the next entries go.
type stage struct {
	queueSample
	last   uint64
	handed int
}

// nowhere is the index that slices.IndexFunc returns if it finds nothing.
const nowhere = -1

// requestAt returns zero for an index that is out of range.
func requestAt(requests []request, i int) request {
	if 0 <= i && i < len(requests) {
		return requests[i]
	}
	return request{}
}

// sampleOf leaves out the request at the index removed, unless that is nowhere.
func sampleOf(requests []request, watched, removed int) sample {
	length := len(requests)
	if removed != nowhere {
		length--
	}
	remaining := func(i int) request {
		if removed != nowhere && removed <= i && i < len(requests) {
			i++
		}
		return requestAt(requests, i)
	}
	return sample{length, remaining(0), remaining(watched)}
}

func (w *watcher) queueSampleOf(q *queue) queueSample {
	if q == nil {
		return queueSample{}
	}
	return queueSample{sampleOf(q.holding, w.position, nowhere), sampleOf(q.waiting, w.turn, nowhere)}
}

// sampleWithout returns what must remain of a queue when a request is removed.
func (w *watcher) sampleWithout(q *queue, session, number uint64) queueSample {
	isNamed := func(r request) bool { return r.session == session && r.number == number }
	holder, waiter := slices.IndexFunc(q.holding, isNamed), nowhere
	if holder == nowhere {
		waiter = slices.IndexFunc(q.waiting, isNamed)
	}
	return queueSample{sampleOf(q.holding, w.position, holder), sampleOf(q.waiting, w.turn, waiter)}
}

func (w *watcher) stageOf(t *Table) stage {
	return stage{w.queueSampleOf(t.locks[w.name]), t.last, len(t.handed)}
}

// token returns that of the nth new holder, counted from 1, and the table's last
// number after that grant. All holders of a lock are shared, or none is.
func (s stage) token(shared bool, n int) (token Token, last uint64) {
	switch {
	case !shared:
		last = s.last + uint64(n)
	case s.holding.length == 0:
		last = s.last + 1
	default:
		return s.holding.first.grant.Token, s.last
	}
	return Token(last), last
}

// hasLowestPermit says where a new holder is. The holders are sorted by their permits,
// so if its index is its permit, all lower permits are in use.
func (w *watcher) hasLowestPermit(now sample, h request) {
	permit := h.grant.Permit
	isWatched := w.position >= 0 && uint64(w.position) == permit
	proof.Assert("a new holder has the lowest free permit", permit < uint64(now.length) && (!isWatched || now.watched == h))
}

// usesPermits says that the first n holders have the first n permits.
func usesPermits(holders []request, n int) {
	proof.Assert("the lower permits are in use", n <= len(holders))
	proof.Each(0, n, func(i int) { proof.Assert("the lower permits are in use", holders[i].grant.Permit == uint64(i)) })
}

// hasAdded says what an Acquire of the watched session does to the watched queue. Its
// outcome is decided in proof_decisions.go. isNew says that it is no retry.
func (w *watcher) hasAdded(t *Table, op Acquire, a Answer, isNew bool, before stage) {
	now := w.stageOf(t)
	if op.Name != w.name {
		proof.Assert("the queue of another lock does not change", now.queueSample == before.queueSample)
		return
	}
	added := request{session: op.Session, number: op.Request, limit: op.Limit, note: op.Note}
	switch {
	case isNew && a.Outcome == Granted:
		token, last := before.token(isShared(added), 1)
		added.grant = Grant{Token: token, Permit: a.Grant.Permit}
		proof.Assert("an Acquire adds one holder, with the next token",
			a.Grant == added.grant && now.last == last && now.holding.length == before.holding.length+1 && now.waiting == before.waiting)
		w.hasLowestPermit(now.holding, added)
	case isNew && a.Outcome == Waiting:
		end := before.waiting.length
		proof.Assert("an Acquire adds one waiter, at the end", now.waiting.length == end+1 && t.locks[w.name].waiting[end] == added)
		proof.Assert("a new waiter changes nothing else",
			now.last == before.last && now.holding == before.holding && (w.turn == end || now.waiting.watched == before.waiting.watched))
	default:
		proof.Assert("an Acquire that adds no request changes nothing", now == before)
	}
}

// hasHandedOn says that the watched lock has gone to its first waiters, in their order.
// That as many as possible have got it is in isSettled.
func (w *watcher) hasHandedOn(t *Table, before stage) {
	now := w.stageOf(t)
	granted := now.handed - before.handed
	proof.Assert("each entry of Handed makes a waiter a holder",
		granted >= 0 && now.waiting.length == before.waiting.length-granted && now.holding.length == before.holding.length+granted)
	if granted == 0 {
		proof.Assert("without a grant, nothing changes", now == before)
		return
	}
	shared := isShared(before.waiting.first)
	_, last := before.token(shared, granted)
	proof.Assert("only new tokens use up numbers", now.last == last)
	if w.turn < 0 || w.turn >= before.waiting.length {
		return
	}
	waiter := before.waiting.watched
	if w.turn >= granted {
		proof.Assert("the other waiters keep their order", t.locks[w.name].waiting[w.turn-granted] == waiter)
		return
	}
	at := before.handed + w.turn
	waiter.grant.Token, _ = before.token(shared, w.turn+1)
	waiter.grant.Permit = t.handed[at].Grant.Permit
	proof.Assert("waiters are granted in their order, each with the next token", t.handed[at] == handoverOf(waiter))
	w.hasLowestPermit(now.holding, waiter)
	proof.Assert("an earlier waiter gets a lower permit", w.turn == 0 || t.handed[at-1].Grant.Permit < waiter.grant.Permit)
	proof.Assert("a waiter gets no permit of a holder that stays", !w.held || w.mayEnd || waiter.grant.Permit != w.holder.grant.Permit)
}

//proof:loop (*Table).handOn 1
func grantsInOrder(t *Table, lock string, q *queue, inDetail bool, w *watcher) {
	before := proof.At(proof.Entry(), func() stage { return w.stageOf(t) })
	w.keepsRequests(t, proof.Entry())
	if lock != w.name {
		w.keepsQueue(t, proof.Entry())
		w.settles(t, w.wasSettled(t, proof.Entry()))
		return
	}
	if !inDetail {
		return
	}
	w.hasHandedOn(t, before)
	if granted := len(t.handed) - before.handed; granted > 0 {
		shared := isShared(before.waiting.first)
		token, _ := before.token(shared, granted)
		proof.Assert("the first holder is like the first waiter", isShared(q.holding[0]) == shared && (!shared || q.holding[0].grant.Token == token))
		permit := t.handed[len(t.handed)-1].Grant.Permit
		proof.Assert("the latest permit has a holder", permit < uint64(len(q.holding)))
		proof.Separately(func() { usesPermits(q.holding, int(permit)+1) })
		if 0 <= w.turn && w.turn < granted {
			proof.Assert("the latest permit is the highest new one", t.handed[before.handed+w.turn].Grant.Permit <= permit)
		}
	}
}

// isSettled reports whether the watched lock has a holder and its first waiter does not
// fit, unless the table does not have the lock.
func (w *watcher) isSettled(t *Table) bool {
	q := t.locks[w.name]
	return q == nil || len(q.holding) > 0 && (len(q.waiting) == 0 || !hasRoom(q.holding, q.waiting[0].limit))
}

func (w *watcher) wasSettled(t *Table, then proof.Moment) bool {
	return proof.At(then, func() bool { return w.isSettled(t) })
}

// settles says that the watched lock is settled, if it must be.
func (w *watcher) settles(t *Table, must bool) {
	assertAside("a lock in the table has a holder, and its first waiter does not fit", !must || w.isSettled(t))
}

// keepsQueue says that the watched queue is as it was at some moment.
func (w *watcher) keepsQueue(t *Table, since proof.Moment) {
	before := proof.At(since, func() stage { return w.stageOf(t) })
	proof.Assert("the queue of another lock does not change", w.stageOf(t).queueSample == before.queueSample)
}

// count returns the number of requests for the watched lock.
func (w *watcher) count(t *Table) int {
	q := t.locks[w.name]
	if q == nil {
		return 0
	}
	return len(q.holding) + len(q.waiting)
}

// removedSince returns by how many requests the watched queue has become shorter.
func (w *watcher) removedSince(t *Table, then proof.Moment) int {
	return proof.At(then, func() int { return w.count(t) }) - w.count(t)
}

func (w *watcher) keepsRequests(t *Table, since proof.Moment) {
	proof.Assert("handing a lock on neither adds nor drops a request", w.removedSince(t, since) == 0)
}

// shrinks says that the watched queue has gained no request, and lost one if it must.
func (w *watcher) shrinks(t *Table, since proof.Moment, must bool) {
	removed := w.removedSince(t, since)
	proof.Assert("a queue gains no request when others leave", removed >= 0)
	assertAside("a request that is given up leaves its queue", !must || removed > 0)
}

// hasLeft says what happens to the watched lock, if the watched request was given up.
func (w *watcher) hasLeft(t *Table, since proof.Moment, wasGivenUp bool) {
	w.shrinks(t, since, wasGivenUp)
	w.settles(t, wasGivenUp)
}

// isLeftBy reports whether the watched session is one of some sessions, and lists the
// watched request.
func (w *watcher) isLeftBy(ended []*session) bool {
	return w.live != nil && w.live.id == w.holder.session && slices.Contains(ended, w.live) && w.isListedIn(w.live.requests)
}

//proof:loop (*Table).leave 1
func shrinksForSessions(t *Table, ended []*session, done int, w *watcher) {
	w.shrinks(t, proof.Entry(), w.isLeftBy(ended[:done]))
}

//proof:loop (*Table).leave 2
func shrinksForRequests(t *Table, s *session, done int, w *watcher) {
	w.shrinks(t, proof.Entry(), s.id == w.holder.session && w.wasQueued(t) && w.isListedIn(s.requests[:done]))
}

//proof:loop (*Table).leave 3
func settlesForSessions(t *Table, ended []*session, done int, w *watcher) {
	w.keepsRequests(t, proof.Entry())
	w.settles(t, w.isLeftBy(ended[:done]))
}

//proof:loop (*Table).leave 4
func settlesForRequests(t *Table, s *session, done int, w *watcher) {
	w.keepsRequests(t, proof.Entry())
	w.settles(t, w.wasSettled(t, proof.Entry()) || w.isListedIn(s.requests[:done]))
}

//proof:loop (*Table).pass 1
func listsExpired(t *Table, over []*session, done int, mine *session) {
	isDue := mine != nil && slices.Contains(t.sessions[:done], mine) && t.tick-mine.renewed > mine.ttl
	assertAside("each expired session gives up its requests", !isDue || slices.Contains(over, mine))
}

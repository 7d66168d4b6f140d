//go:build proof

package lock

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

// This is the proof of Restore. It holds for any bytes: Restore rejects the snapshot
// and changes nothing, or yields the table that the snapshot describes, and that
// table has the invariant. proof_fields.go has the model of the bytes.
//
// The verifier cannot convert strings to bytes, so it does not execute Snapshot.

import (
	"io"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/wire"
)

// restoresTable follows the lock and the holder of a watcher. It starts the watcher's
// history anew, because any bytes may have any holder.
//
//proof:theorem
func restoresTable(t *Table, snapshot io.Reader, saved fields, name string, holder request) error {
	if t == nil {
		return nil
	}
	saved.read = 0
	w := &watcher{name: name, holder: holder, asked: true, saved: saved}
	old := *t

	err := t.Restore(snapshot)

	if err != nil {
		proof.Assert("a rejected snapshot changes nothing",
			t.tick == old.tick && t.last == old.last && t.origin == old.origin && proof.Same(t.sessions, old.sessions) && t.locks[name] == old.locks[name])
		return err
	}
	proof.Assert("the restored header is the saved one", t.tick == w.saved.numbers(0) && t.last == w.saved.numbers(1))
	proof.Assert("the restored header is below the assumed limit", 0 < t.tick && t.tick < 1<<63 && t.last < 1<<63)
	proof.Assert("all sessions are restored", uint64(len(t.sessions)) == w.saved.numbers(sessionsAt-1))
	w.saved.listsSessions(t)
	proof.Assert("all locks are restored", uint64(len(t.locks)) == w.saved.numbers(sessionsAt+sessionFields*len(t.sessions)))
	w.saved.listsLock(t, w)
	w.settles(t, true)
	w.live = w.sessionIn(t)
	invariant(t, w)
	return nil
}

// listsSessions says that the sessions are the saved ones.
func (in *fields) listsSessions(t *Table) {
	proof.Each(0, len(t.sessions), func(i int) {
		s, at := t.sessions[i], sessionsAt+sessionFields*i
		proof.Assert("a restored session is the saved one",
			s.id == in.numbers(at) && s.ttl == in.numbers(at+1) && s.renewed == in.numbers(at+2) && s.last == (in.numbers(at+3) == 1))
		proof.Assert("a restored session has not expired", t.tick-s.renewed <= s.ttl)
	})
}

// listsLock says that the watched lock is a saved one, if the table has it. So if the
// table has as many locks as the snapshot, it has the same ones.
func (in *fields) listsLock(t *Table, w *watcher) {
	if q := t.locks[w.name]; q != nil {
		proof.Assert("a restored lock has the saved name", 0 < in.queueAt && in.texts(in.queueAt-1) == w.name)
		in.listsQueue(q, in.queueAt)
	}
}

// listsQueue says that a queue is the one that begins at some field. It returns where
// that ends.
func (in *fields) listsQueue(q *queue, at int) (end int) {
	proof.Assert("all holders are restored", uint64(len(q.holding)) == in.numbers(at))
	at = in.listsRequests(q.holding, at+1)
	proof.Assert("all waiters are restored", uint64(len(q.waiting)) == in.numbers(at))
	return in.listsRequests(q.waiting, at+1)
}

func (in *fields) listsRequests(requests []request, at int) (end int) {
	proof.Each(0, len(requests), func(i int) {
		proof.Assert("a restored request is the saved one", requests[i] == in.request(at+requestFields*i))
	})
	return at + requestFields*len(requests)
}

//proof:loop (*Table).readSessions 1
func readsSessions(t *Table, before uint64, done int, w *watcher) {
	proof.Assert("no session is skipped", len(t.sessions) == done && w.saved.read == sessionsAt+sessionFields*done)
	hasSoundSessions(t)
	w.saved.listsSessions(t)
	proof.Each(0, done, func(i int) {
		proof.Assert("the last session has the highest ID", t.sessions[i].id <= before)
		proof.Assert("a session has no requests yet", cap(t.sessions[i].requests) == 0)
	})
}

//proof:loop (*Table).readSessions 1
//proof:loop (*Table).readLocks 1
//proof:loop (*Table).readQueue 1
//proof:loop (*Table).readQueue 2
func staysFailed(w *watcher) {
	w.saved.keepsError(proof.At(proof.Entry(), func() bool { return w.saved.failed }))
}

//proof:around (*Table).readLocks
func restoresLocks(t *Table, r *wire.Reader, w *watcher) {
	w.live = w.sessionIn(t)
	t.readLocks(r)
}

//proof:loop (*Table).readLocks 1
func readsLocks(t *Table, before string, done int, w *watcher) {
	proof.Assert("no lock is skipped", len(t.locks) == done && w.saved.read > 0)
	proof.Every(func(name string) {
		_, ok := t.locks[name]
		proof.Assert("the last lock has the highest name", !ok || w.saved.rank(name) <= w.saved.rank(before))
	})
	w.saved.listsLock(t, w)
	w.settles(t, true)
	w.hasSoundQueue(t)
	w.hasSoundLive(t)
}

// mayList begins the contract of a function that reads requests.
func mayList(t *Table, r *wire.Reader, w *watcher) (hadFailed, wasListed bool) {
	proof.Assert("the arguments are valid", t != nil && r != nil && w != nil && w.asked && w.earlier == request{})
	proof.Modifies(r, &w.saved.read, &w.saved.failed)
	proof.ModifiesFields(&(&session{}).requests)
	proof.ModifiesAll([]place(nil))
	hasSoundSessions(t)
	proof.Each(0, len(t.sessions), func(i int) {
		assertAside("no other session has the ID", t.sessions[i].id != w.holder.session || t.sessions[i] == w.live)
	})
	proof.Assert("the watched session has its ID", w.live == nil || w.live.id == w.holder.session)
	w.listsInOrder(t)
	return w.saved.failed, w.isListed()
}

// listsInOrder is the part of the invariant that is about the watched session alone.
func (w *watcher) listsInOrder(t *Table) {
	if w.live != nil {
		areSorted(w.live.requests)
	}
	assertAside("sessions share no requests", w.ownsRequests(t, w.live))
}

func (w *watcher) isListed() bool { return w.live != nil && w.isListedIn(w.live.requests) }

// listsOnly says that the session has got the watched request only if a queue has it.
func (w *watcher) listsOnly(q *queue, lock string, wasListed bool) {
	proof.Aside(func() {
		endsWithRequest(q.holding, w)
		endsWithRequest(q.waiting, w)
	})
	isRead := lock == w.name && (w.isIn(q.holding) || w.isIn(q.waiting))
	assertAside("a session lists only requests that were read", !w.isListed() || wasListed || isRead)
}

//proof:contract (*Table).readQueue
//nolint:unparam // it takes proof.Modifies for a panic
func restoresQueue(t *Table, r *wire.Reader, lock string, w *watcher) {
	hadFailed, wasListed := mayList(t, r, w)
	start, began := w.saved.read, proof.Now()

	q := t.readQueue(r, lock)

	w.saved.keepsError(hadFailed)
	proof.Assert("a restored queue has memory of its own", q != nil && proof.Fresh(began, q.holding) && proof.Fresh(began, q.waiting))
	proof.Every(func(name string) { proof.Assert("a restored queue is new", t.locks[name] != q) })
	proof.Assert("holders and waiters share no memory", areApart(q.holding, q.waiting))
	proof.Assert("the next lock follows the queue", w.saved.read == w.saved.listsQueue(q, start))
	w.listsInOrder(t)
	w.listsOnly(q, lock, wasListed)
	if w.saved.failed {
		return
	}
	w.mayHold(q.holding, t.last)
	w.areAsked(q.waiting)
	assertAside("a restored lock has a holder, and its first waiter does not fit",
		len(q.holding) > 0 && (len(q.waiting) == 0 || !hasRoom(q.holding, q.waiting[0].limit)))
}

//proof:loop (*Table).readQueue 1
func readsHolders(t *Table, q *queue, done int, w *watcher) {
	w.saved.hasRead(q.holding, done)
	if !w.saved.failed {
		w.mayHold(q.holding, t.last)
	}
}

//proof:loop (*Table).readQueue 2
func readsWaiters(q *queue, done int, w *watcher) {
	w.saved.hasRead(q.waiting, done)
	if !w.saved.failed {
		w.areAsked(q.waiting)
		assertAside("the first waiter does not fit", done == 0 || !hasRoom(q.holding, q.waiting[0].limit))
	}
}

// hasRead says that the current loop has appended the requests that it has read.
func (in *fields) hasRead(requests []request, done int) {
	start := proof.At(proof.Entry(), func() int { return in.read })
	proof.Assert("no request is skipped", len(requests) == done && in.read == in.listsRequests(requests, start))
	proof.Assert("the requests have memory of their own", proof.Fresh(proof.Entry(), requests))
}

//proof:loop (*Table).readQueue 1
//proof:loop (*Table).readQueue 2
func listsQueued(t *Table, lock string, q *queue, wasListed bool, w *watcher) {
	w.listsInOrder(t)
	w.listsOnly(q, lock, wasListed)
}

//proof:contract (*Table).readRequest
//nolint:unparam // it takes proof.Modifies for a panic
func restoresRequest(t *Table, r *wire.Reader, lock string, w *watcher) {
	hadFailed, wasListed := mayList(t, r, w)
	start := w.saved.read
	isRestoring := true // the verifier binds it to the parameters of findsRequest and listsRequest
	_ = isRestoring

	one := t.readRequest(r, lock)

	w.saved.keepsError(hadFailed)
	proof.Assert("a restored request is the saved one", one == w.saved.request(start) && w.saved.read == start+requestFields)
	w.listsInOrder(t)
	isWatched := lock == w.name && w.isRequest(one)
	assertAside("a session lists only the request that was read", !w.isListed() || wasListed || isWatched)
	if w.saved.failed {
		return
	}
	proof.Assert("a restored request has a limit, and no token above the last number", one.limit > 0 && uint64(one.grant.Token) <= t.last)
	// Otherwise the request would stay in its queue when its session ends.
	proof.Separately(func() { assertAside("a restored request has a session, which lists it", !isWatched || w.isListed()) })
}

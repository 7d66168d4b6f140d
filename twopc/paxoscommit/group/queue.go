package group

import (
	"slices"
	"time"
)

// maxWaiting limits the client requests that wait for the manager.
const maxWaiting = 4096

// request is a note that waits for the manager.
type request struct {
	note
	expires time.Time // when its client has given up at the latest
}

// requestQueue has the requests that wait for the manager, without those of
// clients that have given up.
type requestQueue []request

// add queues a request, and reports false if the queue is full. An abort cancels
// its branch's enlist if that still waits. Otherwise it goes first, to free locks.
func (q *requestQueue) add(r request) bool {
	at := len(*q)
	if r.kind == abort {
		if i := slices.IndexFunc(*q, func(old request) bool { return old.txn == r.txn && old.kind == enlist }); i >= 0 {
			*q = slices.Delete(*q, i, i+1)
			return true
		}
		at = 0
	}
	if len(*q) >= maxWaiting {
		return false
	}
	*q = slices.Insert(*q, at, r)
	return true
}

// take removes the next request that has not expired.
func (q *requestQueue) take(now time.Time) (note, bool) {
	for len(*q) > 0 {
		r := (*q)[0]
		(*q)[0], *q = request{}, (*q)[1:]
		if r.kind == abort || now.Before(r.expires) {
			return r.note, true
		}
	}
	return note{}, false
}

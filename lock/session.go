package lock

import (
	"cmp"
	"slices"
	"sort"
)

// session is a client that is presumed alive.
type session struct {
	id, ttl uint64
	// renewed is the time of its last command.
	renewed uint64
	// last reports that the session accepts no more requests.
	last bool
	// requests are its requests, by number.
	requests []place
}

// place maps a request ID to its lock.
type place struct {
	number uint64
	lock   string
}

func (s *session) find(number uint64) (at int, found bool) {
	return slices.BinarySearchFunc(s.requests, number, func(p place, n uint64) int { return cmp.Compare(p.number, n) })
}

// over reports whether a session has expired. The tick in which it was renewed
// does not count: it may have ended right after.
func (s *session) over(tick uint64) bool { return tick-s.renewed > s.ttl }

// find returns where the session is among those of the table, or would be. It uses
// sort.Search, of which the proof knows that it finds each session that exists.
func (t *Table) find(id uint64) (at int, found bool) {
	at = sort.Search(len(t.sessions), func(i int) bool { return t.sessions[i].id >= id })
	return at, at < len(t.sessions) && t.sessions[at].id == id
}

// session returns a session, or nil.
func (t *Table) session(id uint64) *session {
	if at, found := t.find(id); found {
		return t.sessions[at]
	}
	return nil
}

// pass advances to the next tick if seen is the current one, and ends the
// sessions that have then expired.
func (t *Table) pass(seen uint64) {
	if seen != t.tick {
		return
	}
	t.tick++
	var over []*session
	for _, s := range t.sessions {
		if s.over(t.tick) {
			over = append(over, s)
		}
	}
	if len(over) == 0 {
		return
	}
	t.sessions = slices.DeleteFunc(t.sessions, func(s *session) bool { return s.over(t.tick) })
	t.leave(over)
}

// leave removes the requests of ended sessions from all queues. It removes them
// all before granting any lock, so that no lock passes to an ended session.
func (t *Table) leave(ended []*session) {
	for _, s := range ended {
		for _, r := range s.requests {
			t.locks[r.lock].remove(s.id, r.number)
		}
	}
	for _, s := range ended {
		for _, r := range s.requests {
			t.handOn(r.lock)
		}
	}
}

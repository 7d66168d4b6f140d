package lock

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/lock"
)

// model is the lock table without tokens and permits. It has one list of all requests.
type model struct {
	tick     uint64
	sessions map[uint64]*modelSession
	entries  []*entry // in order of arrival
}

type modelSession struct {
	ttl, renewed uint64
	sealed       bool
}

// entry is a request that is Granted or Waiting.
type entry struct {
	lock.Acquire
	outcome lock.Outcome
}

func newModel() *model { return &model{tick: 1, sessions: map[uint64]*modelSession{}} }

// sessionOf returns the session of an operation, or 0.
func sessionOf(op lock.Op) uint64 {
	switch op := op.(type) {
	case lock.Renew:
		return op.Session
	case lock.Acquire:
		return op.Session
	case lock.Release:
		return op.Session
	case lock.Close:
		return op.Session
	}
	return 0
}

// execute returns the outcome of a command. opened is the ID for a new session.
func (m *model) execute(c lock.Command, opened uint64) lock.Outcome {
	if c.Seen == m.tick {
		m.tick++
		maps.DeleteFunc(m.sessions, func(_ uint64, s *modelSession) bool { return s.renewed+s.ttl < m.tick })
		m.settle()
	}
	if open, ok := c.Op.(lock.Open); ok {
		m.sessions[opened] = &modelSession{ttl: open.TTL, renewed: m.tick}
		return lock.Done
	}
	if all, ok := c.Op.(lock.RenewAll); ok {
		for _, id := range all.Sessions {
			m.execute(lock.Command{Op: lock.Renew{Session: id}}, 0)
		}
		return lock.Done
	}
	s := m.sessions[sessionOf(c.Op)]
	if s == nil {
		return lock.Gone
	}
	s.renewed = m.tick
	switch op := c.Op.(type) {
	case lock.Acquire:
		return m.acquire(s, op)
	case lock.Release:
		s.sealed = s.sealed || op.Last
		at := m.find(op.Session, op.Request)
		if at < 0 {
			return lock.Absent
		}
		m.entries = slices.Delete(m.entries, at, at+1)
	case lock.Close:
		delete(m.sessions, op.Session)
	}
	m.settle()
	return lock.Done
}

func (m *model) find(session, request uint64) int {
	return slices.IndexFunc(m.entries, func(e *entry) bool { return e.Session == session && e.Request == request })
}

func (m *model) acquire(s *modelSession, op lock.Acquire) lock.Outcome {
	if at := m.find(op.Session, op.Request); at >= 0 {
		return m.entries[at].outcome
	}
	e := &entry{op, lock.Waiting}
	switch {
	case s.sealed:
		return lock.Absent
	case e.fitsAfter(m.entries):
		e.outcome = lock.Granted
	case op.Try:
		return lock.Busy
	}
	m.entries = append(m.entries, e)
	return e.outcome
}

// fitsAfter reports whether all earlier requests for the lock hold it, and can share it with e.
func (e *entry) fitsAfter(earlier []*entry) bool {
	holders, limit := uint64(1), e.Limit
	for _, other := range earlier {
		if other.Name != e.Name {
			continue
		}
		if other.outcome == lock.Waiting || (other.Limit == lock.Unlimited) != (e.Limit == lock.Unlimited) {
			return false
		}
		holders, limit = holders+1, min(limit, other.Limit)
	}
	return holders <= limit
}

// settle drops the requests of ended sessions, and grants those that fit.
func (m *model) settle() {
	m.entries = slices.DeleteFunc(m.entries, func(e *entry) bool { return m.sessions[e.Session] == nil })
	for i, e := range m.entries {
		if e.outcome == lock.Waiting && e.fitsAfter(m.entries[:i]) {
			e.outcome = lock.Granted
		}
	}
}

// census counts the sessions, and the requests for the locks that clients share.
type census struct{ Sessions, Holders, Waiters int }

var sharedNames = []string{readWrite, semaphore, rawFirst, rawSecond}

func (c *census) add(granted bool) {
	if granted {
		c.Holders++
	} else {
		c.Waiters++
	}
}

func (m *model) census() census {
	c := census{Sessions: len(m.sessions)}
	for _, e := range m.entries {
		if slices.Contains(sharedNames, e.Name) {
			c.add(e.outcome == lock.Granted)
		}
	}
	return c
}

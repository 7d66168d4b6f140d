package client

import (
	"time"

	"github.com/tenet-go/tenet/lock"
)

// pause returns the delay until the next renewal. A waiting session sends a
// command every tick, because only commands advance time, older nodes send
// none, and the holder may be dead. The caller holds mu or has the only
// reference.
func (s *session) pause() time.Duration {
	if s.waiting > 0 || len(s.owed) > 0 {
		return lock.Tick
	}
	return s.lease.Span / 3
}

// renew is called by the timer.
func (s *session) renew() {
	s.mu.Lock()
	if s.renews || s.requests == 0 || s.ctx.Err() != nil {
		s.mu.Unlock()
		return
	}
	s.renews = true
	s.renewing.Add(s.rt, 1)
	s.mu.Unlock()
	defer s.renewing.Done(s.rt)
	s.keep()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.renews = false
	if s.requests > 0 && s.ctx.Err() == nil {
		s.renewal.Reset(s.pause())
	}
}

// keep renews the session. If releases are pending, it sends those instead. A
// command is retried until it gets a response or the session ends.
func (s *session) keep() {
	s.mu.Lock()
	owed := s.owed
	s.owed = nil
	s.mu.Unlock()
	for i, number := range owed {
		if _, err := s.send(s.ctx, lock.Release{Session: s.id, Request: number, Last: s.sealed()}); err != nil {
			s.mu.Lock()
			s.owed = append(s.owed, owed[i:]...)
			s.mu.Unlock()
			return
		}
		s.leave()
	}
	if len(owed) == 0 {
		_, _ = s.send(s.ctx, lock.Renew{Session: s.id}) // without a response, the lease expires
	}
}

// sealed reports whether the session takes no further requests.
func (s *session) sealed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// owe schedules a background release, which is retried until the session ends.
func (s *session) owe(number uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owed = append(s.owed, number)
	if s.ctx.Err() == nil {
		s.renewal.Reset(0)
	}
}

package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/lock"
)

// pause returns the delay until the next renewal, which is due after a quarter of
// the lease. A session with short polls sends a command every tick, because only
// commands advance time, an embedded service may send none, and the holder may
// be dead. mu is held.
func (s *session) pause() time.Duration {
	pause := max(s.lease.Span/4-s.age(), s.minPause())
	if s.polling > 0 || len(s.owed) > 0 {
		return min(pause, lock.Tick)
	}
	return pause
}

// minPause is the delay after a renewal that has failed or was slow.
func (s *session) minPause() time.Duration { return s.lease.Span / 20 }

// age returns the time since the last successful command was sent. mu is held.
func (s *session) age() time.Duration { return s.clock.now() - (s.lease.Until - s.lease.Span) }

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
	if !s.renewInBatch() {
		s.keep()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.renews = false
	if s.requests > 0 && s.ctx.Err() == nil {
		s.renewal.Reset(s.pause())
	}
}

// onlyWaits reports whether the session's renewals are not urgent. mu is held.
func (s *session) onlyWaits() bool { return s.waiting == s.requests && s.polling == 0 }

var errNotBatched = errors.New("the node cannot batch renewals")

// renewInBatch lets the node combine the renewal of a waiting session with those
// of other clients. It returns false if the session needs a command of its own.
func (s *session) renewInBatch() bool {
	delay := min(s.lease.Span/10, maxBatchDelay)
	ctx, cancel := s.rt.WithTimeout(s.ctx, 2*delay)
	defer cancel()
	s.mu.Lock()
	s.leaveBatch = cancel
	urgent := !s.onlyWaits() || s.age() > s.lease.Span/3
	s.mu.Unlock()
	if urgent {
		return false
	}
	_, err := s.sendBy(ctx, func(ctx context.Context, _ string) (string, error) {
		result, err := s.log.Query(ctx, batchedRenewal{s.id, delay}.encode())
		if err == nil && !hasOutcome(result, lock.Absent) && !hasOutcome(result, lock.Gone) {
			return "", errNotBatched
		}
		return result, err
	}, lock.Renew{Session: s.id})
	if err == nil {
		s.noteContact()
	}
	return err == nil || s.ctx.Err() != nil
}

// keep renews the session. If a release is pending, it sends that instead, so
// that no renewal keeps a request alive that its caller has given up. A command
// is retried until it gets a response or the session ends.
func (s *session) keep() {
	s.mu.Lock()
	owed := s.owed
	s.owed = nil
	releasing := slices.Clone(s.releasing)
	s.mu.Unlock()
	switch {
	case len(owed) > 0:
		s.repay(owed)
	case len(releasing) > 0:
		s.sendHedged(s.releaseOf(releasing[0])) // a second copy has no effect
	default:
		s.sendHedged(lock.Renew{Session: s.id}) // without a response, the lease expires
	}
}

// repay sends releases that have failed before. The first one finds out whether
// the service responds again, and the others then follow together.
func (s *session) repay(owed []debt) {
	if !s.sendHedged(s.releaseOf(owed[0])) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.owed = append(s.owed, owed...)
		return
	}
	s.leave()
	for _, d := range owed[1:] {
		s.release(d)
	}
}

// sealed reports whether the session takes no further requests.
func (s *session) sealed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// owe schedules a background release, which is retried until the session ends.
func (s *session) owe(d debt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owed = append(s.owed, d)
	if s.ctx.Err() == nil {
		s.renewal.Reset(0)
	}
}

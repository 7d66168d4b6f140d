package client

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/rsm"
)

// A client without notifications polls, backing off from firstPause to
// lastPause.
const (
	firstPause = 2 * time.Millisecond
	lastPause  = 100 * time.Millisecond
	// toldPause is the polling interval of a client that is notified, in case it
	// misses a notification.
	toldPause = 2 * lock.Tick
)

var markAbandoned = sched.NewMark("lock: a request of unknown outcome is abandoned")

// acquire sends a request that has already joined the session.
func (s *session) acquire(ctx context.Context, ask lock.Acquire) (*Held, error) {
	s.mu.Lock()
	ask.Session, ask.Request = s.id, s.next
	s.next++
	s.mu.Unlock()
	both, cancel := context.WithCancel(ctx)
	defer cancel()
	defer s.rt.OnDone(s.ctx, cancel)()

	r := place{session: s, standing: lock.Standing{Session: s.id, Request: ask.Request}, first: firstPause, last: lastPause}
	if w, is := s.log.(watcher); is && !ask.Try {
		granted, stop := w.watch(r.standing)
		defer stop()
		r.granted, r.first, r.last = granted, toldPause, toldPause
	}
	a, err := s.send(both, ask)
	if err != nil {
		return nil, s.abandon(ask.Request, err)
	}
	if a.Outcome == lock.Waiting {
		if a.Grant, err = r.wait(both); err != nil {
			s.owe(ask.Request)
			return nil, s.cause(err)
		}
		a.Outcome = lock.Granted
	}
	switch a.Outcome {
	case lock.Granted:
		held, err := newHeld(ctx, s, ask.Request, a.Grant)
		if err != nil {
			s.leave()
		}
		return held, err
	case lock.Busy:
		err = ErrBusy
	default: // Absent or Gone: the session had ended before the request
		err = errAgain
	}
	s.leave()
	return nil, err
}

// cause returns why the session is over, or err if it is not.
func (s *session) cause(err error) error {
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	return err
}

// abandon gives up a request that got no response. If the request may still be
// applied, the service must reject it from now on. The session therefore
// accepts no more requests, and later ones use a new session.
func (s *session) abandon(number uint64, err error) error {
	if errors.Is(err, rsm.ErrNotApplied) {
		s.leave()
		return s.cause(err)
	}
	s.rt.Reach(markAbandoned)
	s.mu.Lock()
	s.last = true
	s.mu.Unlock()
	s.owe(number)
	return s.cause(err)
}

// place is a request's position in a queue.
type place struct {
	session  *session
	standing lock.Standing
	granted  <-chan lock.Grant // nil without notifications
	// first and last are the shortest and longest polling intervals.
	first, last time.Duration
}

// wait returns when the request holds the lock.
func (p *place) wait(ctx context.Context) (lock.Grant, error) {
	s := p.session
	s.await(1)
	defer s.await(-1)
	for pause := p.first; ; pause = min(2*pause, p.last) {
		timer := s.rt.NewTimer(pause)
		select {
		case g := <-sched.Case(s.rt, p.granted):
			timer.Stop()
			return g, nil
		case <-sched.Case(s.rt, timer.C):
		case <-sched.Wait(s.rt, ctx.Done()):
			timer.Stop()
			return lock.Grant{}, ctx.Err()
		}
		a, err := s.ask(ctx, p.standing)
		switch {
		case err != nil: // retry until ctx or the session ends
		case a.Outcome == lock.Granted:
			return a.Grant, nil
		case a.Outcome != lock.Waiting:
			return lock.Grant{}, ErrExpired
		}
	}
}

// ask queries the status of a request.
func (s *session) ask(ctx context.Context, q lock.Standing) (lock.Answer, error) {
	result, err := s.log.Query(ctx, q.Encode())
	if err != nil {
		return lock.Answer{}, err
	}
	a, err := lock.DecodeAnswer(result)
	if err != nil {
		return a, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lease.See(a.Tick, s.clock.now())
	if a.Outcome == lock.Gone {
		s.end(ErrExpired)
	}
	return a, nil
}

// await counts requests that wait. With the first one, the session is renewed
// more often.
func (s *session) await(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiting += n
	if s.waiting == 1 && n > 0 && s.ctx.Err() == nil {
		s.renewal.Reset(s.pause())
	}
}

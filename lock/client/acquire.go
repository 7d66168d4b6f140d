package client

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

var markAbandoned = sched.NewMark("lock: a request of unknown outcome is abandoned")

// acquire sends a request that has already joined the session.
func (s *session) acquire(ctx context.Context, ask lock.Acquire) (*Held, error) {
	s.mu.Lock()
	ask.Session, ask.Request = s.id, s.next
	s.next++
	s.mu.Unlock()
	c, done := s.call(ctx)
	defer done()

	r := place{session: s, standing: lock.Standing{Session: s.id, Request: ask.Request}}
	if l, is := s.log.(local); is && !ask.Try {
		notified, stop := l.service.watchers.add(r.standing)
		defer stop()
		r.notified = notified
	}
	a, err := s.send(c, ask)
	if err != nil {
		s.abandon(ask.Request, err)
		return nil, c.cause(err)
	}
	if a.Outcome == lock.Granted {
		s.contended.remove(ask.Name)
	}
	if a.Outcome == lock.Waiting {
		began := s.rt.Now()
		a.Grant, err = r.wait(c)
		if s.waitedLong(ctx, began) {
			s.contended.add(s.rt, ask.Name)
		}
		if err != nil {
			s.withdraw(ask.Request)
			return nil, c.cause(err)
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

// waitedLong reports whether a waiter has given up, or has used most of its time.
// The client's next request may then find the queue too long.
func (s *session) waitedLong(ctx context.Context, began time.Time) bool {
	deadline, limited := ctx.Deadline()
	return ctx.Err() != nil || limited && s.rt.Since(began) > s.rt.Until(deadline)
}

// abandon gives up a request that got no response. If the request may still be
// applied, the service must reject it from now on. The session therefore
// accepts no more requests, and later ones use a new session.
func (s *session) abandon(number uint64, err error) {
	if errors.Is(err, rsm.ErrNotApplied) {
		s.leave()
		return
	}
	s.rt.Reach(markAbandoned)
	s.mu.Lock()
	s.last = true
	s.mu.Unlock()
	s.withdraw(number)
}

// place is a request's position in a queue.
type place struct {
	session  *session
	standing lock.Standing
	notified <-chan lock.Grant // nil outside a node's process
}

// wait returns when the request holds the lock.
func (p *place) wait(ctx context.Context) (lock.Grant, error) {
	s := p.session
	s.count(&s.waiting, 1)
	defer s.count(&s.waiting, -1)
	if g := p.awaitNotification(ctx); g.Token != 0 {
		return g, nil
	}
	poll := poller{rt: s.rt, log: s.log, question: p.standing}
	polling := 0 // this request's share of s.polling
	defer func() { s.count(&s.polling, -polling) }()
	for ctx.Err() == nil {
		a, err := s.learn(poll.next(ctx, awaitGrant(p.standing)))
		short := min(poll.short, 1)
		s.count(&s.polling, short-polling)
		polling = short
		switch {
		case err != nil: // retry until ctx or the session ends
		case a.Outcome == lock.Granted:
			return a.Grant, nil
		case a.Outcome != lock.Waiting:
			return lock.Grant{}, ErrExpired
		}
	}
	return lock.Grant{}, ctx.Err()
}

// awaitNotification spares a short wait in a node's process the reads of a long
// poll. It returns zero if no grant arrives.
func (p *place) awaitNotification(ctx context.Context) (g lock.Grant) {
	if p.notified == nil {
		return g
	}
	rt := p.session.rt
	timer := rt.NewTimer(2 * lock.Tick)
	defer timer.Stop()
	select {
	case g = <-sched.Case(rt, p.notified):
	case <-sched.Case(rt, timer.C):
	case <-sched.Wait(rt, ctx.Done()):
	}
	return g
}

// learn decodes the status of a request, and updates the session from it.
func (s *session) learn(result string, err error) (lock.Answer, error) {
	_ = s.check() // the query may have met another cluster
	if errors.Is(err, replicated.ErrReplaced) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.end(ErrExpired) // that cluster may grant the session's locks again
	}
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

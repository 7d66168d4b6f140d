package client

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

// A holder must not depend on one node or link, nor on how fast their failure is
// detected. So it also sends an overdue renewal to all members, which relay it
// to the log.

var markRelayed = sched.NewMark("lock: another member relays an overdue renewal")

// relayOf returns the route through all members, or nil if log has none.
func relayOf(log Log) route {
	var via any = log
	if l, ok := log.(local); ok && l.service.node != nil {
		via = l.Node
	}
	broadcaster, ok := via.(private.Broadcaster)
	if !ok {
		return nil
	}
	broadcast := broadcaster.Broadcaster(private.Key{}, via)
	if broadcast == nil {
		return nil
	}
	return func(ctx context.Context, command string) (string, error) {
		// Only success counts: a member on a wrong disk would report the session as gone.
		return broadcast(ctx, relayed{command: command}.encode(), func(result string) bool { return hasOutcome(result, lock.Absent) })
	}
}

// sendHedged sends a Renew or Release, and has it relayed too if the session is a
// holder's and is overdue. It reports whether either has got a response.
func (s *session) sendHedged(op lock.Op) bool {
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	var hedge sched.WaitGroup
	var relayed bool
	if s.relay != nil {
		hedge.Go(s.rt, func() {
			if relayed = s.awaitOverdue(ctx) && s.sendRelayed(ctx, op); relayed {
				cancel()
			}
		})
	}
	_, err := s.send(s.contextOfRenewal(ctx, op), op)
	if err == nil || s.untilOverdue() > 0 {
		cancel()
	}
	hedge.Wait(s.rt)
	return err == nil || relayed
}

// contextOfRenewal lets a Renew or Release overtake the calls that wait at the client.
// The Release of a sealed session must not: the service would then reject those of
// the session's requests, and they would have to wait all over again.
func (s *session) contextOfRenewal(ctx context.Context, op lock.Op) context.Context {
	if _, onlyRenews := op.(lock.Renew); !onlyRenews && s.sealed() {
		return ctx
	}
	return deadline.Renewal(ctx)
}

// untilOverdue returns 0 or less if the session holds a lock and 40 % of its
// lease have passed. Otherwise it returns when to check again.
func (s *session) untilOverdue() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holding == 0 {
		return s.minPause()
	}
	return s.lease.Span*2/5 - s.age()
}

// awaitOverdue returns false if ctx ends before the session is overdue.
func (s *session) awaitOverdue(ctx context.Context) bool {
	for wait := s.untilOverdue(); wait > 0; wait = s.untilOverdue() {
		if sleep(ctx, s.rt, max(wait, time.Millisecond)) != nil {
			return false
		}
	}
	return true
}

// sendRelayed makes one attempt to send a command through all members.
//
// If only relays have kept the session alive, it fails the calls in progress, as
// the loss of the session would have. Their requests are then released. Otherwise
// a call that is stuck at a faulty node could block a lock indefinitely.
func (s *session) sendRelayed(ctx context.Context, op lock.Op) bool {
	ctx, cancel := s.rt.WithTimeout(ctx, s.lease.Span/2)
	defer cancel()
	if _, err := s.sendBy(ctx, s.relay, op); err != nil {
		return false
	}
	s.rt.Reach(markRelayed)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.clock.now()-s.contact >= s.lease.Span {
		s.failCalls(ErrLost)
		s.calls, s.failCalls = context.WithCancelCause(s.ctx)
	}
	return true
}

package lock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const noLeakedLocks = "a client releases what its callers have given up"

// audit checks the commands of one client against the calls of its program. It is
// for the simulator only.
type audit struct {
	process  *service.Process
	log      client.Log
	ttl      time.Duration
	next     interceptor
	sessions map[uint64]*auditedSession
	closing  bool
}

type (
	// sender takes a command to the service: directly, in a batch or through a relay.
	sender = func(ctx context.Context, command string) (string, error)
	// interceptor stands between a client and its senders.
	interceptor = func(ctx context.Context, command string, send sender) (string, error)
)

func pass(ctx context.Context, command string, send sender) (string, error) {
	return send(ctx, command)
}

type auditedSession struct {
	*timing.Lease
	// claims has the requests that the service may have, by number.
	claims map[uint64]*claim
	// needless counts the consecutive renewals that no caller needs.
	needless int
	// cluster ends when the connection meets a cluster other than the session's.
	cluster context.Context
}

// hasRequests reports whether the client must still renew or release a request. A
// cluster that was replaced has taken the session's requests with it.
func (s *auditedSession) hasRequests() bool {
	return len(s.claims) > 0 && !errors.Is(context.Cause(s.cluster), replicated.ErrReplaced)
}

// claim is a call that requests a lock. Its context carries it to the audit.
type claim struct {
	// session is nil until an audit has seen the request.
	session *auditedSession
	// inDoubt says that the request may still arrive, and over that the call has
	// failed or that Unlock has returned.
	inDoubt, over bool
	// unwatch ends the check of the waiting call, or of the lock's context.
	unwatch func()
}

type claimKey struct{}

// audited is call, for a client that may have an audit.
func audited(ctx context.Context, locks *client.Locks, q client.Request) (*client.Held, *claim, error) {
	c := &claim{unwatch: func() {}}
	held, err := call(context.WithValue(ctx, claimKey{}, c), locks, q)
	c.unwatch()
	c.over = err != nil
	switch {
	case c.session == nil:
	case err == nil:
		c.unwatch = c.session.Hold(held.Context())
	case errors.Is(err, client.ErrExpired): // from a query, which the audit does not see
		c.session.End()
	}
	return held, c, err
}

func (a *audit) do(ctx context.Context, command string, send sender) (string, error) {
	c, _ := lock.DecodeCommand(command) // the model reports what is malformed
	s := a.sessions[sessionOf(c.Op)]
	if s == nil {
		return a.open(ctx, command, send)
	}
	switch op := c.Op.(type) {
	case lock.Acquire:
		s.claims[op.Request] = ctx.Value(claimKey{}).(*claim)
		s.claims[op.Request].session = s
	case lock.Renew:
		a.checkRenewal(op.Session, s)
	case lock.Close:
		s.End()
	}
	done := s.Send()
	result, err := a.next(ctx, command, send)
	done(err == nil)
	answer, _ := lock.DecodeAnswer(result) // it is zero after an error
	s.record(c.Op, answer.Outcome, err)
	return result, err
}

func (a *audit) open(ctx context.Context, command string, send sender) (string, error) {
	sent := a.process.Now()
	cluster := context.Background()
	if remote, ok := a.log.(*replicated.Client); ok {
		cluster = remote.SameCluster()
	}
	result, err := a.next(ctx, command, send)
	if answer, _ := lock.DecodeAnswer(result); err == nil {
		s := &auditedSession{claims: map[uint64]*claim{}, cluster: cluster}
		name, margin := fmt.Sprint("session ", answer.Session), cmp.Or(drift(a.process.Settings), defaultDrift)
		s.Lease = timing.NewLease(a.process, name, sent, a.ttl, margin, func() bool { return s.hasRequests() && !a.closing })
		a.sessions[answer.Session] = s
	}
	return result, err
}

func (s *auditedSession) record(op lock.Op, outcome lock.Outcome, err error) {
	if outcome == lock.Gone {
		s.End()
	}
	switch op := op.(type) {
	case lock.Acquire:
		switch c := s.claims[op.Request]; {
		case err != nil && !errors.Is(err, machine.ErrNotApplied):
			c.inDoubt = true
		case outcome == lock.Waiting:
			c.unwatch = s.Wait()
		case outcome != lock.Granted:
			delete(s.claims, op.Request)
		}
	case lock.Release:
		if c := s.claims[op.Request]; c != nil && err == nil && (op.Last || outcome == lock.Done || !c.inDoubt) {
			delete(s.claims, op.Request)
		}
	}
}

// checkRenewal demands that a session is kept alive only for requests in use.
func (a *audit) checkRenewal(id uint64, s *auditedSession) {
	leaked := 0
	for _, c := range s.claims {
		if c.over {
			leaked++
		}
	}
	if leaked == 0 && len(s.claims) > 0 {
		s.needless = 0
		return
	}
	s.needless++
	if s.needless > 1 {
		timing.Failf(a.process, noLeakedLocks, "session %d is renewed repeatedly with %d requests, of which %d were given up", id, len(s.claims), leaked)
	}
}

// close closes the client, which must try to close each session that has requests.
func (a *audit) close(ctx context.Context, locks *client.Locks) error {
	if a == nil || a.closing {
		return locks.Close(ctx)
	}
	a.closing = true
	err := locks.Close(ctx)
	for _, id := range slices.Sorted(maps.Keys(a.sessions)) {
		if s := a.sessions[id]; s.Live() && s.hasRequests() {
			timing.Failf(a.process, noLeakedLocks, "Close skips session %d, which has %d requests, and returns: %v", id, len(s.claims), err)
		}
	}
	return err
}

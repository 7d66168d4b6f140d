package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

// session is one session of the service, with the client's requests in it.
//
// It is renewed by its commands and, as long as it has requests, by a timer. No
// goroutine is left behind when it has none: then it ends by itself, unless it is
// used again.
type session struct {
	rt    *sched.Scheduler
	id    uint64
	log   Log
	clock clock
	// relay and interceptor may be nil.
	relay       route
	interceptor *interceptor
	// ctx is canceled, with a cause, when the session ends.
	ctx    context.Context
	cancel context.CancelCauseFunc
	// cluster, unless it is nil, ends when the session's cluster is replaced.
	cluster context.Context
	// renewing counts the goroutines of the timers and of withdrawals.
	renewing sched.WaitGroup
	// contended and works belong to the client, and outlive the session.
	contended *contendedLocks
	works     *works
	holders   holders
	// abandoned means that Close has left the session to expire, for a lock without Unlock.
	abandoned atomic.Bool

	mu    sync.Mutex
	lease lock.Lease
	// requests counts those that hold a lock, wait for one, or are to be
	// released. holding and waiting count the first two kinds, and polling the
	// waiters whose node has no long polls.
	requests, holding, waiting, polling int
	next                                uint64 // number of a request
	// last reports that the session accepts no more requests.
	last bool
	// owed are the releases that have failed so far.
	owed []debt
	// releasing are the background releases that are in flight.
	releasing []debt
	// expiry ends the session when it was not renewed, renewal renews it.
	expiry, renewal timer
	// renews reports that a renewal goroutine is running.
	renews bool
	// probing reports that prober is set, or that its query is in flight.
	probing bool
	prober  timer
	// leaveBatch, unless it is nil, ends the wait for a batched renewal.
	leaveBatch context.CancelFunc
	// contact is when log last responded to a command.
	contact time.Duration
	// calls ends when the calls in progress must fail, at the latest with ctx.
	calls     context.Context
	failCalls context.CancelCauseFunc
}

// errAgain means that a request has had no effect, and may be made in another
// session.
var errAgain = errors.New("the session takes no requests")

// open opens a session. If the response is lost, the service keeps an empty
// session until it expires.
func open(ctx context.Context, log Log, c Config) (*session, error) {
	if err := checkTTL(ctx, log, c.TTL); err != nil {
		return nil, err
	}
	ttl := lock.Ticks(c.TTL)
	s := &session{rt: sched.Of(log), log: log, clock: c.clock, next: 1, lease: lock.Lease{Span: lock.Span(ttl, c.Drift)}}
	s.ctx, s.cancel = context.WithCancelCause(context.Background())
	s.calls, s.failCalls = context.WithCancelCause(s.ctx)
	s.relay, s.interceptor = relayOf(log), c.interceptor
	s.cluster = clusterOf(log)
	a, err := s.send(ctx, lock.Open{TTL: ttl})
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.id = a.Session
	s.expiry = s.clock.after(s.lease.Span, s.expire)
	s.renewal = s.clock.after(s.pause(), s.renew)
	return s, nil
}

// route takes a command to the table, and returns an encoded lock.Answer.
type route = func(ctx context.Context, command string) (string, error)

// send sends a command to the session's log.
func (s *session) send(ctx context.Context, op lock.Op) (lock.Answer, error) {
	a, err := s.sendBy(ctx, s.log.Do, op)
	if err == nil {
		s.noteContact()
	}
	return a, err
}

func (s *session) noteContact() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.contact = s.clock.now()
}

// sendBy sends a command and updates the lease from the response.
func (s *session) sendBy(ctx context.Context, r route, op lock.Op) (lock.Answer, error) {
	s.mu.Lock()
	sent := s.clock.now()
	c := lock.Command{Stamp: lock.Stamp{Seen: s.lease.Seen(sent), Wall: uint64(max(0, s.rt.Now().UnixMicro()))}, Op: op}
	s.mu.Unlock()
	if _, is := op.(withdrawal); is {
		c.Wall = 0
	}
	result, err := s.do(ctx, r, c.Encode())
	if err != nil {
		return lock.Answer{}, outcome.Step(err)
	}
	a, err := lock.DecodeAnswer(result)
	if err == nil && a.Outcome == lock.Malformed {
		err = errors.New("the service rejected the command as malformed: it may be running an older version, or another service")
	}
	if err != nil {
		return a, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lease.See(a.Tick, s.clock.now())
	if a.Outcome == lock.Gone {
		s.end(ErrExpired)
	} else {
		s.lease.Renewed(sent)
	}
	return a, nil
}

func (s *session) do(ctx context.Context, r route, command string) (string, error) {
	if s.interceptor != nil {
		return (*s.interceptor)(ctx, command, r)
	}
	return r(ctx, command)
}

// call is a caller's wait for the service. Its context also ends with calls.
type call struct {
	context.Context
	calls context.Context
}

func (s *session) call(ctx context.Context) (_ call, done func()) {
	s.mu.Lock()
	calls := s.calls
	s.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	stop := s.rt.OnDone(calls, cancel)
	return call{ctx, calls}, func() {
		stop()
		cancel()
	}
}

// cause returns why the session has failed the call, or err if it has not.
func (c call) cause(err error) error { return cmp.Or(context.Cause(c.calls), err) }

// patience is how long a release is retried after its context is done.
const patience = 2 * time.Second

// giveBack sends a command that other clients may be waiting for. It outlasts
// ctx and is exempt from load shedding. The command may be applied twice.
func (s *session) giveBack(ctx context.Context, op lock.Op) (lock.Answer, error) {
	a, err := s.send(deadline.Hide(ctx), op)
	if err == nil || ctx.Err() == nil {
		return a, err
	}
	ctx, cancel := s.rt.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	return s.send(deadline.Hide(ctx), op)
}

// end ends the session. mu is held.
func (s *session) end(cause error) {
	s.cancel(cause)
	s.last = true
}

// check returns why the session has ended, or nil. It reads the clock: a process
// that has paused finds out here, before its timers run.
func (s *session) check() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() == nil && s.clock.now() >= s.lease.Until {
		s.end(ErrLost)
	}
	if s.replaced() {
		s.end(ErrExpired)
	}
	return context.Cause(s.ctx)
}

// join adds a request and reports whether the session accepted it. A session
// that has been idle for long does not, because it could expire before the
// response arrives.
func (s *session) join() bool {
	if s.check() != nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last || s.requests == 0 && s.lease.Until-s.clock.now() < s.lease.Span/2 {
		return false
	}
	s.requests++
	if s.requests == 1 {
		s.expiry.Reset(s.lease.Until - s.clock.now())
		s.renewal.Reset(s.pause())
	}
	return true
}

// leave removes a request.
func (s *session) leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests--
}

// count adds n to holding, waiting or polling, which determine how and when the
// session is renewed.
func (s *session) count(counter *int, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	polled := s.polling > 0
	*counter += n
	s.scheduleProbe()
	if s.leaveBatch != nil && !s.onlyWaits() {
		s.leaveBatch()
	}
	if !polled && s.polling > 0 && s.ctx.Err() == nil {
		s.renewal.Reset(s.pause())
	}
}

// unused reports whether nobody needs the session any more.
func (s *session) unused() bool {
	over := s.check() != nil
	s.mu.Lock()
	defer s.mu.Unlock()
	return over || s.last && s.requests == 0
}

// expire is called when the session may have to end.
func (s *session) expire() {
	if s.check() != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.requests > 0 {
		s.expiry.Reset(s.lease.Until - s.clock.now())
	}
}

// close ends the session for both sides.
func (s *session) close(ctx context.Context) error {
	if s.check() != nil {
		return nil // it was lost, with all locks, and their holders know
	}
	s.stop()
	if _, err := s.giveBack(ctx, lock.Close{Session: s.id}); err != nil {
		return fmt.Errorf("session %d stays open until its TTL expires: %w", s.id, outcome.Unknown(err))
	}
	return nil
}

// stop ends the session for this client, and leaves it to expire at the service.
func (s *session) stop() {
	s.mu.Lock()
	s.end(ErrReleased)
	s.expiry.Stop()
	s.renewal.Stop()
	if s.probing {
		s.prober.Stop()
	}
	s.mu.Unlock()
	s.renewing.Wait(s.rt)
}

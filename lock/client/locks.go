package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

// Config configures a lock client. The zero value selects the defaults.
type Config struct {
	// TTL is how long the locks of an unresponsive client stay held. It must be at
	// least 2 s; 0 means 10 s. A partitioned client must stop its work slightly
	// before the TTL expires. With a shorter TTL, clients lose their locks more
	// often during process pauses and leader changes.
	TTL time.Duration
	// Drift bounds the relative drift of the monotonic clocks of all clients and
	// nodes: while one clock advances by a second, every other clock advances by
	// at least 1-Drift seconds. Drift must be at most 0.5. Zero means 0.01, which
	// is 20 times the maximum frequency error under NTP.
	Drift float64
	// LongestTTL is for tenet.StartLocks, and must be the same on all nodes. [New] only
	// validates it.
	//
	// No client may have a longer TTL. An init waits that long, and a restored or recovered
	// cluster serves nothing for that long. For those, it counts as at least [DefaultLongestTTL].
	// Unless it is 0, an empty node of a cluster on loopback waits that long before it starts.
	LongestTTL time.Duration

	clock clock
	// interceptor is a pointer, so that Config is comparable.
	interceptor *interceptor
}

// interceptor lets Tenet's own tests check and disturb the commands on all routes.
type interceptor = func(ctx context.Context, command string, next route) (string, error)

// Intercept is for Tenet's own tests. It makes all commands pass through f.
func (c *Config) Intercept(_ private.Key, f interceptor) { c.interceptor = &f }

const (
	minTTL     = 2 * time.Second
	defaultTTL = 10 * time.Second
	// maxDrift leaves time for the work.
	maxDrift     = 0.5
	defaultDrift = 0.01
)

func (c *Config) complete(rt *sched.Scheduler) error {
	if c.TTL == 0 {
		c.TTL = defaultTTL
	}
	if c.Drift == 0 {
		c.Drift = defaultDrift
	}
	if c.clock == nil {
		c.clock = monotonic{rt, rt.Now()}
	}
	var err error
	if c.TTL < minTTL || lock.Ticks(c.TTL) > lock.MaxTTL {
		err = fmt.Errorf("the time to live is %v, expected %v to %v", c.TTL, minTTL, lock.MaxTTL*lock.Tick)
	}
	if !(c.Drift > 0 && c.Drift <= maxDrift) {
		err = errors.Join(err, fmt.Errorf("the drift is %v, expected more than 0 and at most %v", c.Drift, maxDrift))
	}
	if c.LongestTTL < 0 || lock.Ticks(c.LongestTTL) > lock.MaxTTL {
		err = errors.Join(err, fmt.Errorf("the longest time to live is %v, expected 0 to %v", c.LongestTTL, lock.MaxTTL*lock.Tick))
	}
	return err
}

// Locks is a client of the lock service. It is safe for concurrent use;
// goroutines compete for locks just as separate processes do.
//
// All locks of a client share a session, which is opened on first use and
// renewed while any lock is held or awaited. If the session is lost, all its
// locks are lost.
type Locks struct {
	rt     *sched.Scheduler
	log    Log
	config Config
	// open ends when Close is called.
	open context.Context
	shut context.CancelFunc

	// opening is a semaphore that allows one goroutine at a time to open a
	// session.
	opening chan struct{}

	contended contendedLocks
	works     works

	mu sync.Mutex
	// sessions are in the order in which they were opened. Only the last one takes
	// requests.
	sessions []*session
	// abandoned is set if a Close has left a lock to expire. Concurrent calls fail with it too.
	abandoned error
}

// New returns a client that reaches the service through log.
func New(log Log, c Config) (*Locks, error) {
	rt := sched.Of(log)
	if err := c.complete(rt); err != nil {
		return nil, fmt.Errorf("lock: %w", err)
	}
	l := &Locks{rt: rt, log: log, config: c, opening: make(chan struct{}, 1)}
	l.open, l.shut = context.WithCancel(context.Background())
	l.opening <- struct{}{}
	return l, nil
}

// Lock acquires an exclusive lock, waiting in FIFO order. ctx bounds only the
// wait: the lock is held until Unlock is called or [Held.Context] is canceled.
// Do the work in [Held.Run], so that a shutdown waits for it.
//
// If the client loses its place in the queue, Lock returns ErrLost or
// ErrExpired and can be retried. If ctx is done first, Lock returns ctx's
// error. If that also matches replicated.ErrUnknown, the client withdraws the
// request in the background, and Lock can be retried too.
//
// If the lock is overloaded and its queue is too long for the deadline of ctx,
// Lock fails early. That error matches replicated.ErrOverloaded,
// replicated.ErrNotApplied and context.DeadlineExceeded.
func (l *Locks) Lock(ctx context.Context, name string) (*Held, error) {
	return l.Request(ctx, Request{Name: name})
}

// TryLock acquires an exclusive lock without waiting. It returns ErrBusy if the
// lock is unavailable.
func (l *Locks) TryLock(ctx context.Context, name string) (*Held, error) {
	return l.Request(ctx, Request{Name: name, Try: true})
}

// RLock acquires a shared lock. Any number of readers can hold it, but not
// while a writer holds it through Lock. A waiting writer blocks later readers.
//
// After a restore, a holder from before the backup keeps its old token, which a
// guard rejects once it has seen a reader's token from after the restore.
func (l *Locks) RLock(ctx context.Context, name string) (*Held, error) {
	return l.Request(ctx, Request{Name: name, Limit: lock.Unlimited})
}

// Acquire acquires one of the n permits of a semaphore. All callers should pass
// the same n; otherwise the smallest n among the holders applies.
func (l *Locks) Acquire(ctx context.Context, name string, n int) (*Held, error) {
	if n < 1 {
		return nil, outcome.NotApplied(fmt.Errorf("lock: a semaphore of %d permits, expected 1 or more", n))
	}
	return l.Request(ctx, Request{Name: name, Limit: uint64(n)})
}

// Lead blocks until this client wins the election. note describes the leader to
// callers of [Locks.Who] and [Locks.Observe], for example by its address.
func (l *Locks) Lead(ctx context.Context, election, note string) (*Held, error) {
	return l.Request(ctx, Request{Name: election, Note: note})
}

// Request holds the parameters of a lock request. See [lock.Acquire].
type Request struct {
	Name string
	// Limit is the maximum number of concurrent holders. 0 means 1, and
	// lock.Unlimited means a shared lock.
	Limit uint64
	// Try makes the request fail with ErrBusy instead of waiting.
	Try bool
	// Note is shown to callers of [Locks.Who].
	Note string
}

// Request acquires a lock of any kind.
func (l *Locks) Request(ctx context.Context, r Request) (*Held, error) {
	ask := lock.Acquire{Request: 1, Name: r.Name, Limit: max(r.Limit, 1), Try: r.Try, Note: r.Note}
	err := (lock.Command{Op: ask}).Check()
	if err != nil {
		err = outcome.NotApplied(err)
	} else if !r.Try {
		err = l.admit(ctx, r.Name)
	}
	for err == nil {
		var s *session
		if s, err = l.enter(ctx); err != nil {
			err = outcome.NotApplied(err) // a session without requests holds nothing
			break
		}
		var held *Held
		if held, err = s.acquire(ctx, ask); err == nil {
			held.name = r.Name
			return held, nil
		} else if errors.Is(err, errAgain) {
			err = nil
		}
	}
	return nil, fmt.Errorf("lock: %.100q: %w", r.Name, err)
}

// Who returns the holders of a lock, or the leader of an election, with their
// notes.
func (l *Locks) Who(ctx context.Context, name string) (lock.Holding, error) {
	h, err := l.who(ctx, name)
	if err != nil {
		return h, fmt.Errorf("lock: query holders of %.100q: %w", name, err)
	}
	return h, nil
}

func (l *Locks) who(ctx context.Context, name string) (lock.Holding, error) {
	if err := lock.CheckName(name); err != nil {
		return lock.Holding{}, err
	}
	result, err := l.log.Query(ctx, lock.Who{Name: name}.Encode())
	if err != nil {
		return lock.Holding{}, err
	}
	return lock.DecodeHolding(result)
}

// enter adds a request to the current session, opening one if necessary.
// Concurrent first requests share one new session.
func (l *Locks) enter(ctx context.Context) (*session, error) {
	if s, err := l.join(); s != nil || err != nil {
		return s, err
	}
	select {
	case <-sched.Case(l.rt, l.opening):
	case <-sched.Wait(l.rt, ctx.Done()):
		return nil, ctx.Err()
	}
	defer func() { l.opening <- struct{}{} }()
	for {
		if s, err := l.join(); s != nil || err != nil {
			return s, err
		}
		s, err := open(ctx, l.log, l.config)
		if err != nil {
			return nil, fmt.Errorf("open a session: %w", err)
		}
		s.contended = &l.contended
		s.works = &l.works
		l.mu.Lock()
		l.sessions = append(slices.DeleteFunc(l.sessions, (*session).unused), s)
		l.mu.Unlock()
	}
}

// join returns the newest session, or nil if it takes no request.
func (l *Locks) join() (*session, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open.Err() != nil {
		return nil, ErrClosed
	}
	if n := len(l.sessions); n > 0 && l.sessions[n-1].join() {
		return l.sessions[n-1], nil
	}
	return nil, nil
}

// Close fails all waiting requests, and returns once no lock is held. After an error, some
// locks may stay held until their TTL expires. So may a lock whose context has ended
// with ErrLost, which is no error of Close. Like Unlock, Close keeps trying
// after ctx is done, for up to 2 s per session, and 2 s more if [Held.Run] is releasing a lock.
//
// Close first ends the work under the locks. It cancels the functions of [Held.Run],
// and waits until they have returned. It cancels the contexts of all other locks, and
// waits for their [Held.Unlock]: for four fifths of the time until the deadline, for
// 10 s without one, or for 2 s if ctx is done already. If the time runs out, Close
// returns an error, and does not release those locks. The client renews them as long
// as a function of Run is running. After that they expire with their TTL.
func (l *Locks) Close(ctx context.Context) error {
	l.StopWork(ctx, private.Key{})
	return l.Release(ctx, private.Key{})
}

// Release is for Tenet's own services. It is the rest of [Locks.Close], after [Locks.StopWork].
func (l *Locks) Release(ctx context.Context, _ private.Key) error {
	var err error
	if running, ended := l.works.stop(); len(running) > 0 {
		err = l.closeAfterWork(ctx, running, ended)
	} else {
		err = l.closeSessions(ctx)
	}
	if err != nil {
		return fmt.Errorf("lock: close: %w", err)
	}
	return nil
}

func (l *Locks) closeSessions(ctx context.Context) error {
	l.mu.Lock()
	sessions := l.sessions
	l.sessions = nil
	// This precedes the ends of the sessions, which wake the other calls of Close.
	unfinished := make([]*Held, len(sessions))
	for i, s := range sessions {
		unfinished[i] = s.awaitingUnlock()
		if h := unfinished[i]; h != nil {
			l.abandoned = fmt.Errorf("the work under %.100q has not ended, so the lock stays held until its TTL expires: "+
				"call Unlock when the lock's context ends, or allow more time for the shutdown: %w", h.name, context.DeadlineExceeded)
		}
	}
	err := l.abandoned
	l.mu.Unlock()

	for i, s := range sessions {
		// Its work may still run. Renewals would keep the lock for good if no Unlock ever came.
		if unfinished[i] != nil {
			s.abandoned.Store(true)
			s.stop()
			continue
		}
		err = errors.Join(err, s.close(ctx))
	}
	return err
}

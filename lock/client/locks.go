package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

// Config says how a client keeps its locks. The zero value is ready for use.
type Config struct {
	// TTL is how long others wait for a client that is gone before they get its
	// locks: at least 2 s, 0 for 10 s. A client that is cut off must stop its work
	// a little sooner. The smaller it is, the more often locks are lost to a pause
	// or a change of the leader.
	TTL time.Duration
	// Drift bounds how much the monotonic clocks of clients and nodes differ:
	// while one measures a second, the other one measures at least 1-Drift
	// seconds. 0 stands for 0.01, which is 20 times what a clock that NTP
	// disciplines may be off. All clients must keep to it.
	Drift float64

	clock clock
}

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
	return err
}

// Locks takes locks for one process. Its methods may be called by several
// goroutines at once, which all compete for locks as different processes do.
//
// The locks of a process have a session together. It begins with the first of
// them, and is renewed as long as there is one: when the session is lost, all of
// them are.
type Locks struct {
	rt     *sched.Scheduler
	log    Log
	config Config

	// opening has a value while nobody opens a session.
	opening chan struct{}

	mu sync.Mutex
	// sessions are in the order in which they were opened. Only the last one takes
	// requests.
	sessions []*session
	closed   bool
}

// New returns a client of the service behind a log.
func New(log Log, c Config) (*Locks, error) {
	rt := sched.Of(log)
	if err := c.complete(rt); err != nil {
		return nil, fmt.Errorf("lock: %w", err)
	}
	l := &Locks{rt: rt, log: log, config: c, opening: make(chan struct{}, 1)}
	l.opening <- struct{}{}
	return l, nil
}

// Lock waits for a lock that only one can hold, first come first served. The
// lock is held until Unlock or the end of Held.Context, whatever becomes of ctx.
//
// An error is that of ctx, or ErrLost or ErrExpired if the client has lost its
// place: then Lock may be called again.
func (l *Locks) Lock(ctx context.Context, name string) (*Held, error) {
	return l.Request(ctx, Request{Name: name})
}

// TryLock takes a lock that is free. If it is not, the error is ErrBusy.
func (l *Locks) TryLock(ctx context.Context, name string) (*Held, error) {
	return l.Request(ctx, Request{Name: name, Try: true})
}

// RLock waits for a lock that any number can hold together, but none beside one
// who has it from Lock. Who asks later than a Lock that waits, waits too.
func (l *Locks) RLock(ctx context.Context, name string) (*Held, error) {
	return l.Request(ctx, Request{Name: name, Limit: lock.Unlimited})
}

// Acquire waits for one of n permits of a semaphore. All must name the same n. Of
// different ones, the smallest among the holders counts.
func (l *Locks) Acquire(ctx context.Context, name string, n int) (*Held, error) {
	if n < 1 {
		return nil, fmt.Errorf("lock: a semaphore of %d permits, expected 1 or more", n)
	}
	return l.Request(ctx, Request{Name: name, Limit: uint64(n)})
}

// Lead waits until this process is elected to lead. note tells others about the
// leader, such as its address: see Who.
func (l *Locks) Lead(ctx context.Context, election, note string) (*Held, error) {
	return l.Request(ctx, Request{Name: election, Note: note})
}

// Request is what a lock is asked for with: see lock.Acquire.
type Request struct {
	Name string
	// Limit is how many may hold the lock at the same time, 0 for 1, and
	// lock.Unlimited for any number.
	Limit uint64
	// Try has the request fail with ErrBusy instead of wait.
	Try bool
	// Note is for others to read: see Locks.Who.
	Note string
}

// Request asks for a lock of any kind.
func (l *Locks) Request(ctx context.Context, r Request) (*Held, error) {
	ask := lock.Acquire{Request: 1, Name: r.Name, Limit: max(r.Limit, 1), Try: r.Try, Note: r.Note}
	err := (lock.Command{Op: ask}).Check()
	for err == nil {
		var s *session
		if s, err = l.enter(ctx); err != nil {
			err = outcome.NotApplied(err) // a session without requests holds nothing
			break
		}
		var held *Held
		if held, err = s.acquire(ctx, ask); err == nil {
			return held, nil
		} else if errors.Is(err, errAgain) {
			err = nil
		}
	}
	return nil, fmt.Errorf("lock: %.100q: %w", r.Name, err)
}

// Who says who holds a lock, or leads, with their notes.
func (l *Locks) Who(ctx context.Context, name string) (lock.Holding, error) {
	err := lock.CheckName(name)
	if err == nil {
		var answer string
		if answer, err = l.log.Query(ctx, lock.Who{Name: name}.Encode()); err == nil {
			return lock.DecodeHolding(answer)
		}
	}
	return lock.Holding{}, fmt.Errorf("lock: who holds %.100q: %w", name, err)
}

// enter returns a session that expects one more request, and opens it if there
// is none. Of several first requests, one opens the session for all.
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
		l.mu.Lock()
		l.sessions = append(slices.DeleteFunc(l.sessions, (*session).unused), s)
		l.mu.Unlock()
	}
}

// join returns the newest session, or nil if it takes no request.
func (l *Locks) join() (*session, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, ErrClosed
	}
	if n := len(l.sessions); n > 0 && l.sessions[n-1].join() {
		return l.sessions[n-1], nil
	}
	return nil, nil
}

// Close releases all locks, and has requests that wait fail. An error means that
// some may not be released before their time to live is over. As Unlock does, it
// goes on for up to 2 s for each session after ctx has ended.
func (l *Locks) Close(ctx context.Context) error {
	l.mu.Lock()
	sessions := l.sessions
	l.closed, l.sessions = true, nil
	l.mu.Unlock()
	var err error
	for _, s := range sessions {
		err = errors.Join(err, s.close(ctx))
	}
	if err != nil {
		return fmt.Errorf("lock: close: %w", err)
	}
	return nil
}

package sched

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Lock locks a sync.Mutex or sync.RWMutex that some goroutine holds during a wait.
func (s *Scheduler) Lock(m interface {
	Lock()
	TryLock() bool
},
) {
	switch {
	case s != nil:
		s.sim.await(m.TryLock)
	case PollLocks.Load():
		pollLock(m.TryLock)
	default:
		m.Lock()
	}
}

// RLock is Lock for a reader.
func (s *Scheduler) RLock(m *sync.RWMutex) {
	switch {
	case s != nil:
		s.sim.await(m.TryRLock)
	case PollLocks.Load():
		pollLock(m.TryRLock)
	default:
		m.RLock()
	}
}

// PollLocks makes Lock and RLock sleep instead of block. It is for tests under
// testing/synctest, where time stands still while a goroutine waits for a mutex.
var PollLocks atomic.Bool

func pollLock(try func() bool) {
	for d := time.Microsecond; !try(); d = min(2*d, 10*time.Millisecond) {
		time.Sleep(d)
	}
}

// Once is a sync.Once whose function may wait.
type Once struct {
	mu   sync.Mutex
	done bool
}

// Do calls f if it is the first call, and otherwise waits for the first.
func (o *Once) Do(s *Scheduler, f func()) {
	s.Lock(&o.mu)
	defer o.mu.Unlock()
	if !o.done {
		o.done = true
		f()
	}
}

// sleepers are the simulated goroutines that wait for one event. A linked list keeps
// the exported types comparable that have a WaitGroup.
type sleepers struct{ first, last *task }

func (all *sleepers) sleep(s *Scheduler) {
	t := s.sim.running
	t.nextSleeper = nil
	if all.first == nil {
		all.first = t
	} else {
		all.last.nextSleeper = t
	}
	all.last = t
	t.sleep()
}

func (all *sleepers) wake() {
	for t := all.first; t != nil; t = t.nextSleeper {
		t.wake()
	}
	*all = sleepers{}
}

// WaitGroup is a sync.WaitGroup. All calls must pass the same scheduler.
type WaitGroup struct {
	real    sync.WaitGroup
	count   int
	waiting sleepers
}

// Add adds to the counter.
func (g *WaitGroup) Add(s *Scheduler, delta int) {
	if s == nil {
		g.real.Add(delta)
		return
	}
	g.count += delta
	if g.count == 0 {
		g.waiting.wake()
	}
}

// Done decrements the counter.
func (g *WaitGroup) Done(s *Scheduler) { g.Add(s, -1) }

// Go calls f in a goroutine that Wait waits for.
func (g *WaitGroup) Go(s *Scheduler, f func()) {
	if s == nil {
		g.real.Go(f)
		return
	}
	g.count++
	s.Go(func() {
		defer g.Done(s)
		f()
	})
}

// Wait waits until the counter is zero.
func (g *WaitGroup) Wait(s *Scheduler) {
	if s == nil {
		g.real.Wait()
		return
	}
	if g.count == 0 {
		s.Yield()
		return
	}
	g.waiting.sleep(s)
}

// Cond is a sync.Cond. Its lock must not be held during other waits.
type Cond struct {
	sync.Cond
	waiting sleepers // guarded by L
}

// Wait releases L until Signal or Broadcast is called.
func (c *Cond) Wait(s *Scheduler) {
	if s == nil {
		c.Cond.Wait()
		return
	}
	c.L.Unlock()
	defer c.L.Lock()
	c.waiting.sleep(s)
}

// Signal wakes a waiting goroutine; in a simulation, all. L must be held.
func (c *Cond) Signal() {
	c.waiting.wake()
	c.Cond.Signal()
}

// Broadcast wakes all waiting goroutines. L must be held.
func (c *Cond) Broadcast() {
	c.waiting.wake()
	c.Cond.Broadcast()
}

// Notifier is a condition variable for select, guarded by its user's lock. It is
// the only way to wake a goroutine of another simulated process.
type Notifier struct {
	c        chan struct{} // nil if no goroutine waits
	waiting  []*Scheduler
	sleeping []*task
}

// Next returns a channel that the next Notify closes.
func (n *Notifier) Next(s *Scheduler) <-chan struct{} {
	if n.c == nil {
		n.c = make(chan struct{})
	}
	if s != nil {
		n.waiting = append(n.waiting, s.sim.running.process)
	}
	return n.c
}

// Wait releases the lock until the next Notify, or until a time that is not zero.
func (n *Notifier) Wait(s *Scheduler, lock *sync.Mutex, until time.Time) {
	var notified <-chan struct{}
	if s == nil {
		notified = n.Next(s)
	}
	lock.Unlock()
	defer lock.Lock()
	if s == nil {
		var timeout <-chan time.Time
		if !until.IsZero() {
			timeout = time.After(time.Until(until))
		}
		select {
		case <-notified:
		case <-timeout:
		}
		return
	}
	t := s.sim.running
	if !until.IsZero() {
		defer s.wakeAfter(s.Until(until), t).stop()
	}
	n.sleeping = append(n.sleeping, t)
	t.sleep()
	n.sleeping = slices.DeleteFunc(n.sleeping, func(other *task) bool { return other == t })
}

// Notify wakes all waiting goroutines.
func (n *Notifier) Notify() {
	if n.c != nil {
		close(n.c)
		n.c = nil
	}
	for _, s := range n.waiting {
		s.stale = true
	}
	n.waiting = n.waiting[:0]
	for _, t := range n.sleeping {
		t.wake()
	}
}

package sched

import "time"

// Go evaluates the channels of a select in source order before it chooses. In a
// simulation, Case and Slot register their channel and return a proxy that is
// not ready. Wait then blocks until it can complete one of the operations, and
// makes only that proxy ready. So the select has nothing left to choose.

// Case wraps a channel from which a select receives, unless it is the last.
func Case[T any](s *Scheduler, c <-chan T) <-chan T {
	if s == nil || c == nil {
		return c
	}
	return receiveProxy(s.sim.running, c)
}

// Wait wraps the channel of a receive operation, or the last one of a select.
func Wait[T any](s *Scheduler, c <-chan T) <-chan T {
	if s == nil {
		return c
	}
	c = Case(s, c)
	s.sim.park()
	return c
}

// operation is something that a task waits for. The two common kinds of channels
// need no function. A channel of times must be that of a timer of this package.
type operation struct {
	signal <-chan struct{}
	timer  <-chan time.Time
	proxy  *proxy
	try    func() bool

	// These are set while the task waits.
	task  *task
	watch *watch
	index int // among its waiters
}

// proxy has reusable channels for one case of a task's selects.
type proxy struct {
	signal chan struct{}
	timer  chan time.Time
}

func receiveProxy[T any](t *task, c <-chan T) <-chan T {
	if reused := t.reusableProxy(c); reused != nil {
		return reused.(<-chan T)
	}
	proxy := make(chan T, 1)
	t.cases = append(t.cases, operation{try: func() bool { return forward(c, &proxy) }})
	return proxy
}

// reusableProxy registers a channel of one of the two common kinds, and returns
// its proxy, which has the same type. For other channels it returns nil. It is
// not part of receiveProxy, which each importer compiles again for each T.
func (t *task) reusableProxy(c any) any {
	switch c := c.(type) {
	case <-chan struct{}:
		p := t.proxy()
		if p.signal == nil {
			p.signal = make(chan struct{}, 1)
		}
		t.cases = append(t.cases, operation{signal: c, proxy: p})
		return (<-chan struct{})(p.signal)
	case <-chan time.Time:
		p := t.proxy()
		if p.timer == nil {
			p.timer = make(chan time.Time, 1)
		}
		t.cases = append(t.cases, operation{timer: c, proxy: p})
		return (<-chan time.Time)(p.timer)
	}
	return nil
}

// forward receives from c if it is ready, and makes the proxy ready in the same way.
func forward[T any](c <-chan T, proxy *chan T) bool {
	select {
	case v, open := <-c:
		if open {
			*proxy <- v
		} else {
			close(*proxy)
			*proxy = nil // it cannot be reused
		}
		return true
	default:
		return false
	}
}

// Slot wraps a semaphore to which a select sends. It cannot be the last case.
func Slot(s *Scheduler, semaphore chan<- struct{}) chan<- struct{} {
	if s == nil {
		return semaphore
	}
	s.trackSemaphore(semaphore)
	proxy, t := make(chan struct{}, 1), s.sim.running
	proxy <- struct{}{}
	t.cases = append(t.cases, operation{try: func() bool {
		acquired := trySend(semaphore)
		if acquired {
			<-proxy
		}
		return acquired
	}})
	return proxy
}

// Acquire sends to a semaphore.
func Acquire(s *Scheduler, semaphore chan<- struct{}) {
	if s == nil {
		semaphore <- struct{}{}
		return
	}
	s.trackSemaphore(semaphore)
	s.sim.await(func() bool { return trySend(semaphore) })
}

func trySend(c chan<- struct{}) bool {
	select {
	case c <- struct{}{}:
		return true
	default:
		return false
	}
}

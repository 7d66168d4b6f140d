package sched

// Go evaluates the channels of a select in source order before it chooses. In a
// simulation, Case and Slot register their channel and return a proxy that is
// not ready. Wait then blocks until it can complete one of the operations, and
// makes only that proxy ready. So the select has nothing left to choose.

// Case wraps a channel from which a select receives, unless it is the last.
func Case[T any](s *Scheduler, c <-chan T) <-chan T {
	if s == nil || c == nil {
		return c
	}
	return receiveProxy(s.sim, c)
}

func receiveProxy[T any](sim *Simulation, c <-chan T) <-chan T {
	proxy := make(chan T, 1)
	sim.cases = append(sim.cases, func() bool {
		select {
		case v, open := <-c:
			if open {
				proxy <- v
			} else {
				close(proxy)
			}
			return true
		default:
			return false
		}
	})
	return proxy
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

// Slot wraps a semaphore to which a select sends. It cannot be the last case.
func Slot(s *Scheduler, semaphore chan<- struct{}) chan<- struct{} {
	if s == nil {
		return semaphore
	}
	proxy := make(chan struct{}, 1)
	proxy <- struct{}{}
	s.sim.cases = append(s.sim.cases, func() bool {
		acquired := trySend(semaphore)
		if acquired {
			<-proxy
		}
		return acquired
	})
	return proxy
}

// Acquire sends to a semaphore.
func Acquire(s *Scheduler, semaphore chan<- struct{}) {
	if s == nil {
		semaphore <- struct{}{}
		return
	}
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

package sched

import "time"

// A waiting goroutine is woken by what it waits for, where this package owns that:
// a timer, a WaitGroup, a Cond or Notifier.Wait. Nothing announces that a plain
// channel is ready, so those are polled, each once for all goroutines of a process.

// watch is something that tasks wait for.
type watch struct {
	// signal is the channel that a poll looks at. Without one, a poll tries the
	// operations of the only waiter.
	signal  <-chan struct{}
	waiters []*operation
	// since is when the last wait began.
	since time.Duration
	index int // in the polled watches of its process
}

// polling has the watches of one process.
type polling struct {
	// watches begins with so many idle ones, which most polls skip.
	watches []*watch
	idle    int
	// bySignal has the watches that have a channel and a waiter.
	bySignal map[<-chan struct{}]*watch
	// stale says that the process or one of its timers has run since the last poll.
	stale bool
	// polled is when the idle ones were last polled, and planned says that an alarm
	// is set for the next time. See Simulation.IdleLag.
	polled  time.Duration
	planned bool
}

// wait registers each of the task's operations. None of them is ready.
func (t *task) wait() {
	s := t.process
	for i := range t.cases {
		o := &t.cases[i]
		o.task = t
		switch {
		case o.timer != nil:
			o.watch = s.sim.timerWatch(o.timer)
		case o.signal != nil:
			o.watch = s.signalWatch(o.signal)
		default:
			o.watch = s.addWatch(nil)
		}
		o.watch.since = s.sim.now
		o.index = len(o.watch.waiters)
		o.watch.waiters = append(o.watch.waiters, o)
	}
}

// leave takes an operation out of its watch.
func (o *operation) leave() {
	w, s := o.watch, o.task.process
	last := len(w.waiters) - 1
	w.waiters[o.index] = w.waiters[last]
	w.waiters[o.index].index = o.index
	w.waiters = w.waiters[:last]
	switch {
	case last > 0:
	case o.timer != nil:
		delete(s.sim.byTimer, o.timer)
		s.sim.spare = append(s.sim.spare, w)
	case o.signal != nil:
		// The next wait must get a new watch, or the order of watches would depend on
		// whether a sync.Pool has kept the channel. The next poll drops this one.
		delete(s.bySignal, o.signal)
	}
}

func (sim *Simulation) newWatch() *watch {
	last := len(sim.spare) - 1
	if last < 0 {
		return new(watch)
	}
	w := sim.spare[last]
	sim.spare = sim.spare[:last]
	return w
}

func (sim *Simulation) timerWatch(timer <-chan time.Time) *watch {
	w := sim.byTimer[timer]
	if w == nil {
		w = sim.newWatch()
		sim.byTimer[timer] = w
	}
	return w
}

func (s *Scheduler) signalWatch(signal <-chan struct{}) *watch {
	w := s.bySignal[signal]
	if w == nil {
		w = s.addWatch(signal)
		s.bySignal[signal] = w
	}
	if w.index < s.idle {
		s.idle--
		s.swap(w.index, s.idle)
	}
	return w
}

func (s *Scheduler) addWatch(signal <-chan struct{}) *watch {
	w := s.sim.newWatch()
	w.signal = signal
	w.index = len(s.watches)
	s.watches = append(s.watches, w)
	return w
}

func (p *polling) swap(i, j int) {
	p.watches[i], p.watches[j] = p.watches[j], p.watches[i]
	p.watches[i].index = i
	p.watches[j].index = j
}

// wake makes those waiters runnable that can complete an operation.
func (sim *Simulation) wake(w *watch) {
	for i := 0; i < len(w.waiters); {
		t := w.waiters[i].task
		cases := t.cases
		if t.process.killed || !t.ready() {
			i++
			continue
		}
		for c := range cases {
			cases[c].leave() // which moves another waiter to i
		}
		sim.runnable = append(sim.runnable, t)
	}
}

// poll makes the goroutines runnable whose channel or lock has become ready.
func (sim *Simulation) poll() {
	for _, s := range sim.processes {
		if s.stale {
			s.stale = false
			s.poll()
		}
	}
}

func (s *Scheduler) poll() {
	includesIdle := s.idleAreDue()
	if includesIdle {
		s.idle = 0
	}
	for i := s.idle; i < len(s.watches); {
		w := s.watches[i]
		if len(w.waiters) == 0 {
			s.drop(w) // which moves another watch to i
			continue
		}
		if w.signal == nil || isReady(w.signal) {
			s.sim.wake(w)
		}
		i++
	}
	if includesIdle && s.mayLag() {
		s.sortOutIdle()
	}
}

// isReady reports whether a receive would complete, and receives nothing.
func isReady(signal <-chan struct{}) bool {
	if len(signal) > 0 {
		return true
	}
	select {
	case <-signal: // it is empty, so it is closed
		return true
	default:
		return false
	}
}

// drop removes a watch that is not idle.
func (s *Scheduler) drop(w *watch) {
	last := len(s.watches) - 1
	s.swap(w.index, last)
	s.watches = s.watches[:last]
	s.sim.spare = append(s.sim.spare, w)
}

func (s *Scheduler) mayLag() bool { return s.sim.IdleLag > 0 && s != s.sim.processes[0] }

// idleAreDue reports whether this poll must include the idle watches. If not, it
// arranges for one that does.
func (s *Scheduler) idleAreDue() bool {
	due := s.polled + s.sim.IdleLag - s.sim.now
	if due <= 0 || !s.mayLag() {
		s.polled = s.sim.now
		return true
	}
	if !s.planned {
		s.planned = true
		s.newAlarm(due, 0, func() { s.planned = false })
	}
	return false
}

// sortOutIdle moves the watches to the front whose waits began long ago.
func (s *Scheduler) sortOutIdle() {
	for i, w := range s.watches {
		if s.sim.now-w.since >= 3*s.sim.IdleLag {
			s.swap(i, s.idle)
			s.idle++
		}
	}
}

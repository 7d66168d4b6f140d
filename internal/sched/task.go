package sched

import (
	"fmt"
	"iter"
	"runtime/debug"
)

// task is a simulated goroutine.
type task struct {
	id      uint64
	process *Scheduler
	body    func()
	// coroutine is nil until the task first runs.
	coroutine *coroutine
	// cases are those of the select that it enters or waits in.
	cases []operation
	// asleep says that it waits for wake, and is not polled.
	asleep      bool
	nextSleeper *task // among those of one event
	index       int   // in the tasks of its process
}

// coroutine runs tasks, one after the other. Reuse keeps its grown stack.
type coroutine struct {
	task    *task
	next    func() (struct{}, bool)
	stop    func()
	yield   func(struct{}) bool
	proxies []*proxy // by case
}

// killed is the panic that unwinds a task of a killed process.
type killed struct{}

// SimulatedCrash lets code that recovers from panics recognize this one, and pass it on.
func (killed) SimulatedCrash() {}

// spawn adds a task, which starts when start returns true, or at once if it is nil.
func (s *Scheduler) spawn(body func(), start func() bool) {
	if s.killed {
		return
	}
	t := &task{id: s.sim.number(), process: s, body: body}
	t.index, s.tasks = len(s.tasks), append(s.tasks, t)
	if start == nil {
		s.sim.runnable = append(s.sim.runnable, t)
		return
	}
	t.cases = append(t.cases, operation{try: start})
	t.wait()
	s.stale = true
}

// proxy returns that of the next case.
func (t *task) proxy() *proxy {
	c := t.coroutine
	for len(c.proxies) <= len(t.cases) {
		c.proxies = append(c.proxies, new(proxy))
	}
	return c.proxies[len(t.cases)]
}

// ready completes the first of the task's operations that it can.
func (t *task) ready() bool {
	for i := range t.cases {
		var completed bool
		switch o := &t.cases[i]; {
		case o.signal != nil:
			completed = forward(o.signal, &o.proxy.signal)
		case o.timer != nil: // which is never closed
			completed = len(o.timer) > 0 && forward(o.timer, &o.proxy.timer)
		default:
			completed = o.try()
		}
		if completed {
			t.cases = t.cases[:0]
			return true
		}
	}
	return false
}

func (sim *Simulation) resume(t *task) {
	if t.coroutine == nil {
		t.coroutine = sim.coroutine()
		t.coroutine.task = t
	}
	caller := sim.running
	sim.running = t
	t.coroutine.next()
	sim.running = caller
}

func (sim *Simulation) coroutine() *coroutine {
	if last := len(sim.idle) - 1; last >= 0 {
		c := sim.idle[last]
		sim.idle = sim.idle[:last]
		return c
	}
	c := new(coroutine)
	c.next, c.stop = iter.Pull(func(yield func(struct{}) bool) {
		c.yield = yield
		for more := true; more; more = yield(struct{}{}) {
			sim.run(c.task)
			c.task.exit()
			c.task, sim.idle = nil, append(sim.idle, c)
		}
	})
	return c
}

func (sim *Simulation) run(t *task) {
	defer func() {
		if value := recover(); value != nil && !t.process.killed {
			sim.Fail(fmt.Errorf("%w in %s: %v\n%s", ErrPanic, t.process.name, value, debug.Stack()))
		}
	}()
	t.body()
}

func (t *task) exit() {
	if s := t.process; !s.killed {
		last := s.tasks[len(s.tasks)-1]
		s.tasks[t.index], last.index, s.tasks = last, t.index, s.tasks[:len(s.tasks)-1]
	} else {
		t.coroutine.proxies = nil // one may have a value that was not received
	}
}

// await waits until try returns true.
func (sim *Simulation) await(try func() bool) {
	sim.running.cases = append(sim.running.cases, operation{try: try})
	sim.park()
}

// park waits until one of the running task's cases has completed. A task that need
// not wait is preempted half of the time.
func (sim *Simulation) park() {
	t := sim.running
	t.checkAlive()
	sim.random.Shuffle(len(t.cases), func(i, j int) { t.cases[i], t.cases[j] = t.cases[j], t.cases[i] })
	switch {
	case !t.ready():
		t.wait()
	case sim.random.IntN(2) == 0:
		sim.runnable = append(sim.runnable, t)
	default:
		return
	}
	t.coroutine.yield(struct{}{})
	t.checkAlive()
}

// sleep waits for wake.
func (t *task) sleep() {
	t.checkAlive()
	t.asleep = true
	t.coroutine.yield(struct{}{})
	t.checkAlive()
}

func (t *task) wake() {
	if s := t.process; t.asleep && !s.killed {
		t.asleep, s.sim.runnable = false, append(s.sim.runnable, t)
	}
}

func (t *task) checkAlive() {
	if t.process.killed {
		panic(killed{})
	}
}

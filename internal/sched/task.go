package sched

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"runtime/debug"
)

// task is a simulated goroutine.
type task struct {
	id      uint64
	process *Scheduler
	body    func()
	// coroutine is nil until the task first runs.
	coroutine *coroutine
	// cases are what it waits for. Each tries to complete an operation.
	cases []func() bool
}

// coroutine runs tasks, one after the other. Reuse keeps its grown stack.
type coroutine struct {
	task  *task
	next  func() (struct{}, bool)
	stop  func()
	yield func(struct{}) bool
}

// killed is the panic that unwinds a task of a killed process.
type killed struct{}

// spawn adds a task, which starts when start returns true, or at once if it is nil.
func (s *Scheduler) spawn(body func(), start func() bool) {
	if s.killed {
		return
	}
	t := &task{id: s.sim.number(), process: s, body: body}
	if start == nil {
		s.sim.runnable = append(s.sim.runnable, t)
		return
	}
	t.cases = append(t.cases, start)
	s.waiting, s.stale = append(s.waiting, t), true
}

// ready completes one of the operations that t waits for, if it can.
func (t *task) ready(random *rand.Rand) bool {
	first := 0
	if len(t.cases) > 1 {
		first = random.IntN(len(t.cases))
	}
	for _, try := range t.cases[first:] {
		if try() {
			return true
		}
	}
	for _, try := range t.cases[:first] {
		if try() {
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

// await waits until try returns true.
func (sim *Simulation) await(try func() bool) {
	sim.cases = append(sim.cases, try)
	sim.park()
}

// park waits until one of sim.cases has completed. A task that need not wait
// usually goes on, but is sometimes preempted.
func (sim *Simulation) park() {
	t := sim.running
	t.cases, sim.cases = sim.cases, t.cases[:0]
	s := t.process
	switch {
	case s.killed:
	case !t.ready(sim.random):
		s.waiting = append(s.waiting, t)
		t.coroutine.yield(struct{}{})
	case sim.random.IntN(2) == 0:
		sim.runnable = append(sim.runnable, t)
		t.coroutine.yield(struct{}{})
	}
	if s.killed {
		panic(killed{})
	}
}

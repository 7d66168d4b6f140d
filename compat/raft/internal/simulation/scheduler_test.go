package simulation

import (
	"container/heap"
	"fmt"
	"iter"
	"math/rand/v2"
	"runtime/debug"
	"time"
)

// maxEvents ends a run in which the servers are busy without end.
const maxEvents = 5_000_000

// scheduler runs events and tasks in virtual time.
type scheduler struct {
	rand   *rand.Rand
	now    time.Duration
	queue  eventQueue
	events int
	// current is the running task, or nil during a plain event.
	current *task
	// Tasks are used again, since growing a stack costs more than most jobs.
	tasks, idle []*task
}

type event struct {
	at    time.Duration
	order int
	run   func()
}

type eventQueue []*event

func (q eventQueue) Len() int      { return len(q) }
func (q eventQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *eventQueue) Push(e any)   { *q = append(*q, e.(*event)) }

func (q eventQueue) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].order < q[j].order
}

func (q *eventQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

var epoch = time.Unix(1_700_000_000, 0)

func (s *scheduler) clock() time.Time { return epoch.Add(s.now) }

func (s *scheduler) chance(p float64) bool { return p > 0 && s.rand.Float64() < p }

func (s *scheduler) upTo(d time.Duration) time.Duration {
	return time.Duration(s.rand.Int64N(int64(d) + 1))
}

func pick[T any](s *scheduler, choices ...T) T { return choices[s.rand.IntN(len(choices))] }

func (s *scheduler) after(d time.Duration, run func()) {
	s.events++
	heap.Push(&s.queue, &event{at: s.now + max(d, 0), order: s.events, run: run})
}

func (s *scheduler) runNext() {
	if s.events > maxEvents {
		fail("the run has not ended after %d events", maxEvents)
	}
	e := heap.Pop(&s.queue).(*event)
	s.now = e.at
	e.run()
}

// violation is the panic with which a check ends the run.
type violation string

func fail(format string, args ...any) { panic(violation(fmt.Sprintf(format, args...))) }

// asViolation must be called where a panic is recovered, to get its stack.
func asViolation(recovered any) violation {
	if v, ok := recovered.(violation); ok {
		return v
	}
	return violation(fmt.Sprintf("panic: %v\n%s", recovered, debug.Stack()))
}

// killed is the panic that unwinds a task of a crashed process.
type killed struct{}

// task is a coroutine.
type task struct {
	body  func()
	next  func() (struct{}, bool)
	stop  func()
	yield func(struct{}) bool
}

// spawn starts a task, and returns when that first waits.
func (s *scheduler) spawn(body func()) {
	if len(s.idle) == 0 {
		s.addTask()
	}
	t := s.idle[len(s.idle)-1]
	s.idle = s.idle[:len(s.idle)-1]
	t.body = body
	s.resume(t)
}

func (s *scheduler) addTask() {
	t := new(task)
	t.next, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		t.yield = yield
		for more := true; more; more = yield(struct{}{}) {
			t.runBody()
			s.idle = append(s.idle, t)
		}
	})
	s.tasks = append(s.tasks, t)
	s.idle = append(s.idle, t)
}

func (t *task) runBody() {
	defer func() {
		if r := recover(); r != nil && r != any(killed{}) {
			panic(asViolation(r))
		}
	}()
	t.body()
}

func (s *scheduler) resume(t *task) {
	outer := s.current
	s.current = t
	t.next()
	s.current = outer
}

// wait suspends the running task until an event calls wake for the first time.
func (s *scheduler) wait(arrange func(wake func())) {
	t := s.current
	woken := false
	arrange(func() {
		if !woken {
			woken = true
			s.resume(t)
		}
	})
	if !t.yield(struct{}{}) {
		panic(killed{})
	}
}

func (s *scheduler) sleep(d time.Duration) {
	s.wait(func(wake func()) { s.after(d, wake) })
}

func (s *scheduler) stopTasks() {
	for _, t := range s.tasks {
		t.stop()
	}
}

package sched

import (
	"container/heap"
	"time"
)

// epoch is the time at which every simulation begins.
var epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// horizon bounds timers, so that sums do not overflow.
const horizon = 50 * 365 * 24 * time.Hour

// Clock is how a process's clock differs from the simulation's.
type Clock struct {
	Offset time.Duration
	// Drift is the relative error of its speed: 0.01 is 1 % fast.
	Drift float64
}

// read returns what the clock shows at a time of the simulation.
func (c Clock) read(now time.Duration) time.Duration {
	return c.Offset + now + time.Duration(float64(now)*c.Drift)
}

// after returns a time of the simulation at which the clock has advanced by d.
func (c Clock) after(now, d time.Duration) time.Duration {
	d = min(max(d, 0), horizon)
	at := now + time.Duration(float64(d)/(1+c.Drift))
	for c.read(at) < c.read(now)+d { // rounding
		at++
	}
	return at
}

// alarm is a virtual timer. It wakes sleeper, or calls do, which must not wait, or
// sends to c.
type alarm struct {
	owner *Scheduler
	// user is the process that has set it, and may wait for what do does.
	user    *Scheduler
	sleeper *task
	c       chan time.Time
	do      func()
	period  time.Duration

	at    time.Duration
	order uint64
	index int // in the heap, or -1
}

func (s *Scheduler) newAlarm(d, period time.Duration, do func()) *alarm {
	a := &alarm{owner: s, do: do, period: period}
	if do == nil {
		a.c = make(chan time.Time, 1)
	}
	a.set(d)
	return a
}

func (s *Scheduler) wakeAfter(d time.Duration, t *task) *alarm {
	a := &alarm{owner: s, sleeper: t}
	a.set(d)
	return a
}

func (a *alarm) set(d time.Duration) {
	sim := a.owner.sim
	if sim.running != nil {
		a.user = sim.running.process
	}
	a.at, a.order = a.owner.clock.after(sim.now, d), sim.number()
	if q := sim.Quantum; q > 0 {
		a.at = (a.at + q - 1) / q * q
	}
	heap.Push(&sim.alarms, a)
}

// stop also takes back a time that was sent and not received, as Go does.
func (a *alarm) stop() (active bool) {
	if a.index >= 0 {
		heap.Remove(&a.owner.sim.alarms, a.index)
		active = true
	}
	select {
	case <-a.c:
		return true
	default:
		return active
	}
}

func (a *alarm) fire() {
	if a.sleeper != nil {
		a.sleeper.wake()
	}
	if a.sleeper != nil || a.owner.killed {
		return
	}
	if a.do != nil {
		a.owner.stale = true
		if a.user != nil {
			a.user.stale = true
		}
		a.do()
		return
	}
	select {
	case a.c <- a.owner.Now():
	default:
	}
	if w := a.owner.sim.byTimer[a.c]; w != nil {
		a.owner.sim.wake(w)
	}
	if a.period > 0 {
		a.set(a.period)
	}
}

// alarms is a heap, with the earliest alarm first.
type alarms []*alarm

func (h alarms) Len() int { return len(h) }

func (h alarms) Less(i, j int) bool {
	return h[i].at < h[j].at || h[i].at == h[j].at && h[i].order < h[j].order
}

func (h alarms) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *alarms) Push(x any) {
	a := x.(*alarm)
	a.index, *h = len(*h), append(*h, a)
}

func (h *alarms) Pop() any {
	last := len(*h) - 1
	a := (*h)[last]
	(*h)[last], *h, a.index = nil, (*h)[:last], -1
	return a
}

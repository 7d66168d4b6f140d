package host

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// timers are the pending timers of a group. One alarm of the operating system
// serves them all. It is set for the earliest timer. It does not change when a
// timer is set again for later, as followers do with every message of their
// leader.
type timers struct {
	rt      *sched.Scheduler
	timeout func(machine.Timer) (least, most time.Duration)
	stretch func(machine.Timer) int // may be nil
	pending []deadline
	alarm   sched.Timer
	rings   time.Time
}

type deadline struct {
	timer machine.Timer
	at    time.Time
}

func newTimers(rt *sched.Scheduler, p machine.Protocol) *timers {
	t := &timers{rt: rt, timeout: defaultTimeout, alarm: rt.NewTimer(time.Hour)}
	if timed, ok := p.(machine.Timed); ok {
		t.timeout = timed.Timeout
	}
	t.alarm.Stop()
	return t
}

// StretchTimers multiplies the duration of each timer by what factor returns
// when the timer is set. A gossip protocol uses it to keep its traffic constant
// as its peers grow in number. Call it before [Group.Start], and not for a
// protocol whose safety depends on time. factor must not block.
func (g *Group) StretchTimers(factor func(machine.Timer) int) { g.stretch = factor }

// defaultTimeout is for protocols that are not machine.Timed.
func defaultTimeout(machine.Timer) (least, most time.Duration) { return time.Second, 2 * time.Second }

// change executes the timer changes of a step.
func (t *timers) change(changes []machine.TimerChange) {
	if len(changes) == 0 {
		return
	}
	now := t.rt.Now()
	for _, c := range changes {
		if c.Stop {
			t.stop(c.Timer)
		} else {
			t.set(c.Timer, now)
		}
	}
}

func (t *timers) set(timer machine.Timer, now time.Time) {
	least, most := t.timeout(timer)
	if t.stretch != nil {
		factor := time.Duration(max(t.stretch(timer), 1))
		least, most = least*factor, most*factor
	}
	at := now.Add(least)
	if most > least {
		at = at.Add(t.rt.Jitter(most - least + 1))
	}
	t.setAt(timer, at, now)
}

func (t *timers) setAt(timer machine.Timer, at, now time.Time) {
	if i := t.find(timer); i >= 0 {
		t.pending[i].at = at
	} else {
		t.pending = append(t.pending, deadline{timer, at})
	}
	if t.rings.IsZero() || at.Before(t.rings) {
		t.ring(at, now)
	}
}

func (t *timers) ring(at, now time.Time) {
	t.rings = at
	t.alarm.Reset(at.Sub(now))
}

func (t *timers) stop(timer machine.Timer) {
	if i := t.find(timer); i >= 0 {
		last := len(t.pending) - 1
		t.pending[i] = t.pending[last]
		t.pending = t.pending[:last]
	}
}

func (t *timers) find(timer machine.Timer) int {
	for i := range t.pending {
		if t.pending[i].timer == timer {
			return i
		}
	}
	return -1
}

// quiet reports whether no timer can be due.
func (t *timers) quiet() bool { return t.rings.IsZero() || t.rt.Until(t.rings) > 0 }

// due removes and returns a timer whose time is over, if there is one. When
// there is none, it sets the alarm for the next.
func (t *timers) due(now time.Time) (machine.Timer, bool) {
	next := -1
	for i := range t.pending {
		if next < 0 || t.pending[i].at.Before(t.pending[next].at) {
			next = i
		}
	}
	switch {
	case next < 0:
		t.rings = time.Time{}
		return nil, false
	case t.pending[next].at.After(now):
		t.ring(t.pending[next].at, now)
		return nil, false
	}
	timer := t.pending[next].timer
	t.stop(timer)
	return timer, true
}

// postpone moves all pending timers to a later time. It is called after a pause
// of the group, because the messages that others sent meanwhile have not been
// handled yet.
func (t *timers) postpone(by time.Duration) {
	for i := range t.pending {
		t.pending[i].at = t.pending[i].at.Add(by)
	}
}

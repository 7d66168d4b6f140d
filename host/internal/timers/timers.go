// Package timers keeps the pending timers of a group's machine.
//
// One alarm of the operating system serves them all. It is set for the earliest timer. It
// does not change when a timer is set again for later, as followers do with every message
// of their leader.
package timers

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Set is for the group's goroutine only.
type Set struct {
	rt      *sched.Scheduler
	timeout func(machine.Timer) (least, most time.Duration)
	stretch func(machine.Timer) int
	pending []deadline
	alarm   sched.Timer
	// alarmAt is when the alarm rings, or zero. No pending timer is due earlier.
	alarmAt time.Time
}

type deadline struct {
	timer machine.Timer
	at    time.Time
}

// New returns an empty Set for the timers of a protocol. stretch returns a factor for a
// timer's duration, and may be nil.
func New(rt *sched.Scheduler, p machine.Protocol, stretch func(machine.Timer) int) *Set {
	s := &Set{rt: rt, timeout: defaultTimeout, stretch: stretch}
	if timed, ok := p.(machine.Timed); ok {
		s.timeout = timed.Timeout
	}
	// A timer cannot be created stopped.
	s.alarm = rt.NewTimer(time.Hour)
	s.alarm.Stop()
	return s
}

// defaultTimeout is for protocols that are not machine.Timed.
func defaultTimeout(machine.Timer) (least, most time.Duration) { return time.Second, 2 * time.Second }

// Alarm returns a channel that has a value when a timer may be due.
func (s *Set) Alarm() <-chan time.Time { return s.alarm.C }

// Close stops the alarm.
func (s *Set) Close() { s.alarm.Stop() }

// Change executes the timer changes of a step.
func (s *Set) Change(changes []machine.TimerChange) {
	if len(changes) == 0 {
		return // without reading the clock
	}
	now := s.rt.Now()
	for _, c := range changes {
		if c.Stop {
			s.Cancel(c.Timer)
		} else {
			s.SetAt(c.Timer, s.drawDeadline(c.Timer, now), now)
		}
	}
}

// drawDeadline returns a random deadline within a timer's range.
func (s *Set) drawDeadline(timer machine.Timer, now time.Time) time.Time {
	least, most := s.timeout(timer)
	if s.stretch != nil {
		factor := time.Duration(max(s.stretch(timer), 1))
		least *= factor
		most *= factor
	}
	at := now.Add(least)
	if most > least {
		at = at.Add(s.rt.Jitter(most - least + 1))
	}
	return at
}

// SetAt sets a timer, or replaces its deadline if it is pending.
func (s *Set) SetAt(timer machine.Timer, at, now time.Time) {
	if i := s.find(timer); i >= 0 {
		s.pending[i].at = at
	} else {
		s.pending = append(s.pending, deadline{timer: timer, at: at})
	}
	if s.alarmAt.IsZero() || at.Before(s.alarmAt) {
		s.setAlarm(at, now)
	}
}

func (s *Set) setAlarm(at, now time.Time) {
	s.alarmAt = at
	s.alarm.Reset(at.Sub(now))
}

// Cancel removes a timer, and reports whether it was pending.
func (s *Set) Cancel(timer machine.Timer) bool {
	i := s.find(timer)
	if i < 0 {
		return false
	}
	last := len(s.pending) - 1
	s.pending[i] = s.pending[last]
	s.pending = s.pending[:last]
	return true
}

func (s *Set) find(timer machine.Timer) int {
	for i := range s.pending {
		if s.pending[i].timer == timer {
			return i
		}
	}
	return -1
}

// Quiet reports whether no timer can be due.
func (s *Set) Quiet() bool { return s.alarmAt.IsZero() || s.rt.Until(s.alarmAt) > 0 }

// TakeDue removes and returns the earliest timer if it is due. Otherwise it sets the alarm
// for that timer, so call it until it reports false.
func (s *Set) TakeDue(now time.Time) (machine.Timer, bool) {
	if len(s.pending) == 0 {
		s.alarmAt = time.Time{}
		return nil, false
	}
	earliest := s.pending[0]
	for _, d := range s.pending[1:] {
		if d.at.Before(earliest.at) {
			earliest = d
		}
	}
	if earliest.at.After(now) {
		s.setAlarm(earliest.at, now)
		return nil, false
	}
	s.Cancel(earliest.timer)
	return earliest.timer, true
}

// Postpone moves all pending timers to a later time.
func (s *Set) Postpone(by time.Duration) {
	for i := range s.pending {
		s.pending[i].at = s.pending[i].at.Add(by)
	}
}

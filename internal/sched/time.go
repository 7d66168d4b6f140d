package sched

import (
	"context"
	"errors"
	"time"
)

// Now returns the time on the process's clock.
func (s *Scheduler) Now() time.Time {
	if s == nil {
		return time.Now()
	}
	return epoch.Add(s.clock.read(s.sim.now))
}

// Since returns the time that has passed since t.
func (s *Scheduler) Since(t time.Time) time.Duration {
	if s == nil {
		return time.Since(t)
	}
	return s.Now().Sub(t)
}

// Until returns the time that is left until t.
func (s *Scheduler) Until(t time.Time) time.Duration {
	if s == nil {
		return time.Until(t)
	}
	return t.Sub(s.Now())
}

// Sleep waits for d.
func (s *Scheduler) Sleep(d time.Duration) {
	if s == nil {
		time.Sleep(d)
		return
	}
	s.wakeAfter(d, s.sim.running)
	s.sim.running.sleep()
}

// After returns a channel that receives the time after d.
func (s *Scheduler) After(d time.Duration) <-chan time.Time { return s.NewTimer(d).C }

// Timer is a time.Timer. Copies refer to the same timer.
type Timer struct {
	C       <-chan time.Time
	real    *time.Timer
	virtual *alarm
}

// NewTimer returns a timer that sends the time after d.
func (s *Scheduler) NewTimer(d time.Duration) Timer {
	if s == nil {
		t := time.NewTimer(d)
		return Timer{C: t.C, real: t}
	}
	a := s.newAlarm(d, 0, nil)
	return Timer{C: a.c, virtual: a}
}

// AfterFunc returns a timer that calls f in its own goroutine after d.
func (s *Scheduler) AfterFunc(d time.Duration, f func()) Timer {
	if s == nil {
		return Timer{real: time.AfterFunc(d, f)}
	}
	return Timer{virtual: s.newAlarm(d, 0, func() { s.Go(f) })}
}

// Stop stops the timer, and reports whether it was active.
func (t Timer) Stop() bool {
	if t.real != nil {
		return t.real.Stop()
	}
	return t.virtual.stop()
}

// Reset makes the timer expire after d, and reports whether it was active.
func (t Timer) Reset(d time.Duration) bool {
	if t.real != nil {
		return t.real.Reset(d)
	}
	active := t.virtual.stop()
	t.virtual.set(d)
	return active
}

// Ticker is a time.Ticker.
type Ticker struct {
	C    <-chan time.Time
	Stop func()
}

// NewTicker returns a ticker with the period d.
func (s *Scheduler) NewTicker(d time.Duration) Ticker {
	if s == nil {
		t := time.NewTicker(d)
		return Ticker{t.C, t.Stop}
	}
	a := s.newAlarm(d, d, nil)
	return Ticker{a.c, func() { a.stop() }}
}

// WithTimeout is context.WithTimeout.
func (s *Scheduler) WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return s.WithDeadline(ctx, s.Now().Add(d))
}

// WithDeadline is context.WithDeadline. In a simulation, a context that
// context.WithCancel derives from the result has DeadlineExceeded only as its Cause.
func (s *Scheduler) WithDeadline(ctx context.Context, deadline time.Time) (context.Context, context.CancelFunc) {
	if s == nil {
		return context.WithDeadline(ctx, deadline)
	}
	if earlier, ok := ctx.Deadline(); ok && earlier.Before(deadline) {
		deadline = earlier
	}
	ctx, cancel := context.WithCancelCause(ctx)
	left := s.Until(deadline)
	if left <= 0 {
		cancel(context.DeadlineExceeded)
	}
	a := s.newAlarm(left, 0, func() { cancel(context.DeadlineExceeded) })
	return deadlineContext{ctx, deadline}, func() {
		a.stop()
		cancel(nil)
	}
}

type deadlineContext struct {
	context.Context
	deadline time.Time
}

func (c deadlineContext) Deadline() (time.Time, bool) { return c.deadline, true }

func (c deadlineContext) Err() error {
	if errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return c.Context.Err()
}

// OnDone is context.AfterFunc.
func (s *Scheduler) OnDone(ctx context.Context, f func()) (stop func() bool) {
	if s == nil {
		return context.AfterFunc(ctx, f)
	}
	stopped := false
	s.spawn(func() {
		if !stopped {
			f()
		}
	}, func() bool { return stopped || ctx.Err() != nil })
	return func() bool {
		first := !stopped && ctx.Err() == nil
		stopped = stopped || first
		return first
	}
}

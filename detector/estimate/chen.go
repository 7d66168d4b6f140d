package estimate

import (
	"fmt"
	"time"
)

// Chen suspects a node a fixed margin after its next heartbeat was expected. It
// estimates the sender's schedule from the mean arrival time of recent
// heartbeats, so one late heartbeat has little effect (Chen, Toueg, Aguilera:
// On the Quality of Service of Failure Detectors, 2002, NFD-E).
//
// The sender should keep a fixed schedule: a heartbeat that is sent late should
// not delay the following ones. After a heartbeat that is late enough to cause
// suspicion, the estimator relearns the schedule.
//
// Heartbeats need no sequence numbers. Each is matched to the heartbeat that
// was expected at about that time, which tolerates losses and duplicates. The
// match is wrong for delays above 3/4 of an interval. If such delays are
// frequent, [Fixed] works as well.
type Chen struct {
	// Interval is the sender's heartbeat interval.
	Interval time.Duration
	// Margin is how late a heartbeat may be (alpha in the paper). A crash is
	// detected within Interval + Margin + the mean network delay.
	Margin time.Duration
	// Window is the number of heartbeats in the mean, at most MaxWindow. 0 means
	// MaxWindow.
	Window int
}

func (s Chen) String() string { return fmt.Sprintf("Chen, margin %v", s.Margin) }

func (s Chen) compile(c *checker) rule {
	return chenRule{c.duration("Interval", s.Interval, 8), c.duration("Margin", s.Margin, 1), c.window(s.Window)}
}

// chenRule keeps a window of how much later each heartbeat came than the last
// one, if the interval is subtracted for each step of the schedule between them.
// So the last element is 0.
type chenRule struct {
	interval, margin time.Duration
	window           int
}

func (r chenRule) heartbeat(e *Estimator, now time.Duration) {
	if now >= e.due {
		e.forget() // the window would follow a schedule that has moved only slowly
	}
	if e.n > 0 {
		silence := now - e.last
		// Heartbeats are late more often than early: each is taken for one that was
		// expected up to 3/4 of an interval before, or 1/4 after.
		steps := 1 + floor(silence-r.expected(e)+r.interval/4, r.interval)
		if e.n == 1 && silence >= r.interval/4 {
			steps = max(steps, 1) // the only one that is known has been late
		}
		if steps <= 0 {
			return // a copy, or one that was held up together with the last one
		}
		later := silence - steps*r.interval
		for i := range e.window[:e.n] {
			e.window[i] -= later
		}
	}
	e.push(0, r.window)
	e.last = now
}

// resume forgets the schedule: it may have changed.
func (chenRule) resume(e *Estimator, _ time.Duration) { e.forget() }

// expected returns how long after the last heartbeat the next one is expected.
func (r chenRule) expected(e *Estimator) time.Duration { return r.interval + e.mean() }

func (r chenRule) patience(e *Estimator) time.Duration { return r.expected(e) + r.margin }

func (r chenRule) level(e *Estimator, silence time.Duration) Level {
	return share(silence, r.patience(e))
}

// floor returns the largest integer that is at most a/b. b is positive.
func floor(a, b time.Duration) time.Duration {
	if a < 0 {
		return -((b - 1 - a) / b)
	}
	return a / b
}

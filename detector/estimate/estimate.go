package estimate

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

const (
	// MaxWindow is the maximum number of heartbeats that an Estimator remembers.
	MaxWindow = 32
	// Latest is the largest clock reading, about 73 years. Readings are clamped
	// to the range from -Latest to Latest.
	Latest time.Duration = 1 << 61
	// Longest is the maximum of any duration in the settings.
	Longest = 24 * time.Hour
)

// ErrSettings is wrapped by every error of [New].
var ErrSettings = errors.New("estimate: invalid settings")

// Settings selects a method and its parameters. It is a [Fixed], [Chen] or
// [Phi].
type Settings interface {
	fmt.Stringer
	// compile checks the settings and fills in the defaults.
	compile(c *checker) rule
}

// Method is a method with validated settings. It is immutable, so any number of
// estimators can share it.
type Method struct {
	settings Settings
	rule     rule
}

// rule is how a method computes.
type rule interface {
	// heartbeat changes the state for a heartbeat at now, except due.
	heartbeat(e *Estimator, now time.Duration)
	// resume changes the state for an observer that listens again from now on.
	resume(e *Estimator, now time.Duration)
	// patience returns how long after e.last silence becomes suspicious. It is
	// positive, and at most some days.
	patience(e *Estimator) time.Duration
	// level returns the level of suspicion at a time after e.last.
	level(e *Estimator, silence time.Duration) Level
}

// New returns the method that s describes. Its error lists every invalid field,
// and wraps [ErrSettings].
func New(s Settings) (*Method, error) {
	if s == nil {
		return nil, fmt.Errorf("%w: nil: expected Fixed, Chen or Phi", ErrSettings)
	}
	var c checker
	r := s.compile(&c)
	if len(c.wrong) > 0 {
		return nil, fmt.Errorf("%w: %T: %w", ErrSettings, s, errors.Join(c.wrong...))
	}
	return &Method{s, r}, nil
}

// String describes the method with its settings.
func (m *Method) String() string { return m.settings.String() }

// Start returns an estimator that expects a node's heartbeats from now on. It
// also suspects a node that never sends one.
func (m *Method) Start(now time.Duration) Estimator {
	e := Estimator{method: m, last: clamp(now)}
	m.rule.resume(&e, e.last)
	e.due = e.last + m.rule.patience(&e)
	return e
}

// Level is a suspicion level, at least 0. A node is suspect if its level is at
// least [Suspicious].
type Level int32

// Suspicious is the level at the deadline.
const Suspicious Level = 1000

// maxLevel is the highest level.
const maxLevel Level = 1 << 30

// Estimator tracks the heartbeats of one node. Create it with [Method.Start].
// On the zero value, only Watching may be called.
type Estimator struct {
	method *Method
	// last is when the last heartbeat came, or from when one is expected.
	last time.Duration
	// due is the deadline. It follows from the other fields.
	due time.Duration
	// measured says that last is a heartbeat from which phi can measure an interval.
	measured bool
	// n is how many elements of the window are in use. The oldest one is first.
	n      uint8
	window [MaxWindow]time.Duration
}

// Watching reports whether e was created by [Method.Start].
func (e *Estimator) Watching() bool { return e.method != nil }

// Heartbeat records a heartbeat that arrived at now. Afterward, Deadline is
// later than now. A time before the last heartbeat is treated as the time of
// that heartbeat.
func (e *Estimator) Heartbeat(now time.Duration) {
	e.method.rule.heartbeat(e, max(clamp(now), e.last))
	e.due = e.last + e.method.rule.patience(e)
}

// Resume records that the observer could not receive heartbeats until now, for
// example because it was paused. The silence before now is ignored. Resume
// never moves the deadline earlier.
func (e *Estimator) Resume(now time.Duration) {
	due := e.due
	e.last, e.measured = max(clamp(now), e.last), false
	e.method.rule.resume(e, e.last)
	e.due = max(due, e.last+e.method.rule.patience(e))
}

// Deadline returns the time at which the node becomes suspect, unless a
// heartbeat arrives first.
func (e *Estimator) Deadline() time.Duration { return e.due }

// Level returns the suspicion level at now, assuming no further heartbeat. It
// never decreases with time, and reaches [Suspicious] exactly at the deadline.
func (e *Estimator) Level(now time.Duration) Level {
	now = max(clamp(now), e.last)
	level := e.method.rule.level(e, min(now-e.last, maxSilence))
	if now >= e.due {
		return max(level, Suspicious)
	}
	return min(level, Suspicious-1)
}

// AppendTo appends the canonical encoding of the state, without the method, to
// b. Times are encoded relative to origin, so states that differ only by a time
// shift can have the same encoding.
func (e *Estimator) AppendTo(b []byte, origin time.Duration) []byte {
	b = binary.AppendVarint(b, int64(e.last-origin))
	b = binary.AppendVarint(b, int64(e.due-e.last))
	measured := uint64(0)
	if e.measured {
		measured = 1
	}
	b = binary.AppendUvarint(b, uint64(e.n)<<1|measured)
	for _, x := range e.window[:e.n] {
		b = binary.AppendVarint(b, int64(x))
	}
	return b
}

// push adds x to the window, which keeps the last size elements.
func (e *Estimator) push(x time.Duration, size int) {
	if int(e.n) >= size {
		copy(e.window[:], e.window[1:e.n])
		e.n--
	}
	e.window[e.n] = x
	e.n++
}

// forget empties the window.
func (e *Estimator) forget() {
	e.n = 0
	clear(e.window[:])
}

// mean returns the mean of the window, rounded towards 0. It is 0 if the window
// is empty.
func (e *Estimator) mean() time.Duration {
	sum := time.Duration(0)
	for _, x := range e.window[:e.n] {
		sum += x
	}
	return sum / max(time.Duration(e.n), 1)
}

// maxSilence is the longest silence for which levels are computed, so that the
// products of times and levels fit 63 bits.
const maxSilence time.Duration = 1 << 50

// share returns the level of a silence if suspicion grows in proportion to time.
func share(silence, patience time.Duration) Level {
	return Level(min(silence*time.Duration(Suspicious)/patience, time.Duration(maxLevel)))
}

func clamp(now time.Duration) time.Duration { return min(max(now, -Latest), Latest) }

// checker collects what is wrong with settings.
type checker struct{ wrong []error }

func (c *checker) failf(format string, args ...any) {
	c.wrong = append(c.wrong, fmt.Errorf(format, args...))
}

// duration checks a time, and returns it.
func (c *checker) duration(name string, d, least time.Duration) time.Duration {
	if d < least || d > Longest {
		c.failf("%s is %v, expected %v to %v", name, d, least, Longest)
	}
	return d
}

// window checks the length of a window, and returns it. 0 stands for MaxWindow.
func (c *checker) window(n int) int {
	if n < 0 || n > MaxWindow {
		c.failf("Window is %d, expected 1 to %d, or 0 for %d", n, MaxWindow, MaxWindow)
	}
	if n == 0 {
		return MaxWindow
	}
	return n
}

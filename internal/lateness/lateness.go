// Package lateness finds out whether most calls at a node miss their deadlines. A node can
// be connected and have a leader, and still be too slow for all its callers.
//
// This is the rule, which docs/operate/monitoring.md states for users:
//
//  1. Only a call with a timeout of at least 100 ms counts.
//  2. It is late if it ends after nine tenths of its timeout, with any result. It is
//     in time if it succeeds before that. Any other call does not count.
//  3. A second is bad if most of the calls that end in it are late.
//  4. Calls are failing if 6 of the last 10 seconds that had calls were bad, and a call
//     was late within the last 15 s.
//
// The package reads no clock and has no goroutine.
package lateness

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// minTimeout excludes callers for whom even a healthy cluster may be too slow.
	minTimeout = 100 * time.Millisecond
	// Calls are failing if minBad of the last historyLength seconds with calls were bad.
	// That is more than an election takes, also with a split vote.
	historyLength = 10
	minBad        = 6
	// forgetAfter is the time without a late call that ends a report. Otherwise one would
	// last forever once the callers have left.
	forgetAfter = 15 * time.Second
)

// Disk counts the writes of a node's log, and adds up their durations.
type Disk struct {
	Writes uint64
	Took   time.Duration
}

// second has the calls that have ended in one second.
type second struct {
	late, inTime uint64
	// disk is the state at the first late call.
	disk Disk
}

func (s second) bad() bool { return s.late > s.inTime }

// Meter applies the rule to one kind of call. It is safe for concurrent use.
type Meter struct {
	start time.Time
	disk  func() Disk

	// number is that of the current second since start, and inTime counts its calls.
	// They are atomic, so that a call that is in time takes no lock.
	number atomic.Int64
	inTime atomic.Uint64

	mu sync.Mutex
	// current lacks the calls that were in time.
	current second
	// history is a ring of the last seconds that had calls. The oldest is at next.
	history [historyLength]second
	next    int
	// lastLate is the end of the last late call, and timeout is that call's.
	lastLate time.Time
	timeout  time.Duration
}

// New returns a Meter without calls. It calls disk at most once a second, and in Failing.
func New(now time.Time, disk func() Disk) *Meter { return &Meter{start: now, disk: disk} }

// Observe records a call that has just ended. timeout is the time that its caller had
// allowed at begun, or 0 for no limit.
func (m *Meter) Observe(begun time.Time, took, timeout time.Duration, succeeded bool) {
	if timeout < minTimeout {
		return
	}
	now := begun.Add(took)
	// The margin covers a caller that cancels just before the deadline that the node
	// knows. It must be small, because under overload, calls queue for most of their time.
	if took > timeout-timeout/10 {
		m.observeLate(now, timeout)
		return
	}
	// An early failure says nothing about speed: the call was canceled, invalid or shed.
	if !succeeded {
		return
	}
	if m.numberOf(now) > m.number.Load() {
		m.mu.Lock()
		m.advance(now)
		m.mu.Unlock()
	}
	m.inTime.Add(1)
}

func (m *Meter) observeLate(now time.Time, timeout time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance(now)
	if now.Sub(m.lastLate) >= forgetAfter {
		m.history = [historyLength]second{} // an earlier fault is no evidence for this one
	}
	if m.current.late == 0 {
		m.current.disk = m.disk()
	}
	m.current.late++
	m.lastLate = now
	m.timeout = timeout
}

func (m *Meter) numberOf(now time.Time) int64 { return int64(now.Sub(m.start) / time.Second) }

// advance moves the current second to the history if it is over. mu is held.
func (m *Meter) advance(now time.Time) {
	number := m.numberOf(now)
	if number <= m.number.Load() {
		return
	}
	ended := m.current
	ended.inTime = m.inTime.Swap(0)
	m.current = second{}
	m.number.Store(number)
	if ended.late+ended.inTime > 0 {
		m.history[m.next] = ended
		m.next = (m.next + 1) % historyLength
	}
}

// Failure describes the bad seconds of a report.
type Failure struct {
	// Late counts the late calls, and Calls all of them.
	Late, Calls uint64
	// Timeout is that of the last late call.
	Timeout time.Duration
	// DiskWrite is the mean duration of the node's writes since the first bad second, or 0
	// if it has finished none.
	DiskWrite time.Duration
}

// Failing reports whether calls are failing, and if so how.
func (m *Meter) Failing(now time.Time) (_ Failure, failing bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance(now)
	if now.Sub(m.lastLate) >= forgetAfter {
		return Failure{}, false
	}

	f := Failure{Timeout: m.timeout}
	bad := 0
	var before Disk
	for i := range historyLength {
		s := m.history[(m.next+i)%historyLength]
		if !s.bad() {
			continue
		}
		if bad == 0 {
			before = s.disk
		}
		bad++
		f.Late += s.late
		f.Calls += s.late + s.inTime
	}
	if bad < minBad {
		return Failure{}, false
	}
	if after := m.disk(); after.Writes > before.Writes {
		f.DiskWrite = (after.Took - before.Took) / time.Duration(after.Writes-before.Writes)
	}
	return f, true
}

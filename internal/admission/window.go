package admission

import (
	"math"
	"time"
)

const (
	// minWindow and smallWindow are numbers of commands.
	minWindow   = 2
	smallWindow = 32
	unlimited   = math.MaxInt32
	// WindowBytes closes the window, whatever the number of commands. The last
	// command may exceed it, so a command of any size is admitted.
	WindowBytes = 16 << 20
	// WindowSlack is the delay that is never taken for a queue.
	WindowSlack = 50 * time.Millisecond
)

// window counts the commands in flight, and limits them while they queue at a
// bottleneck: Apply, a disk or a link. A queue delays every command behind it. So
// a slow command is evidence of a queue only if no later command has overtaken it.
type window struct {
	config          Config
	limit, maxBytes int
	commands, bytes int // in flight
	// timeouts is the sum of the timeouts of the commands in flight.
	timeouts time.Duration
	// starts has the commands that have started later than all that have left, in
	// ascending order.
	starts []start
	// newest is the latest start time of a command that was served.
	newest time.Time
	// base is the latency without a queue, or 0 if no command has been served.
	base   time.Duration
	bursts bursts
	period period
}

// start is when a command has started, and the timeout by which it is judged.
type start struct {
	at      time.Time
	timeout time.Duration
}

// slot is the place of one command in a window.
type slot struct {
	since time.Time
	bytes int
	// timeout is that of the call, and target the window's target at since.
	timeout, target time.Duration
	// position is the number of commands in flight at since, including this
	// one. It is 0 for no slot.
	position int
}

// initialLimit returns the limit of a window that has seen no queue.
func (w *window) initialLimit() int {
	if w.config.SlowStart {
		return smallWindow
	}
	return unlimited
}

// target returns the longest latency that is normal for a call with this timeout.
func (w *window) target(timeout time.Duration) time.Duration {
	// A pipelined command waits for the previous sync and then for its own.
	pipelined := 2 * w.base
	if w.config.SlowStart {
		return pipelined + WindowSlack
	}
	// A queue must be noticed before it takes the whole timeout.
	pipelined = min(pipelined, max(w.base, timeout*3/4))
	// Ten times the capacity, for a tenth of the timeout, still fits into it.
	return max(pipelined+WindowSlack, timeout/10)
}

// noticeStall stops the growth of the window if a command is overdue and has not
// been overtaken. A long sync shows its queue in this way before it completes.
func (w *window) noticeStall(now time.Time) {
	if w.base == 0 || len(w.starts) == 0 {
		return
	}
	if oldest := w.starts[0]; now.Sub(oldest.at) <= w.target(oldest.timeout) {
		return
	}
	// A few more may start. If one overtakes the others, there is no queue.
	w.limit = min(w.limit, max(w.commands+minWindow, smallWindow))
}

// open reports whether there is room for another command.
func (w *window) open() bool {
	if most := w.config.MaxCommands; most > 0 && uint64(w.commands) >= most {
		return false
	}
	return w.commands < w.limit && w.bytes < w.maxBytes
}

// add counts a command as in flight.
func (w *window) add(now time.Time, bytes int, timeout time.Duration) slot {
	w.commands++
	w.bytes += bytes
	w.timeouts += timeout
	if n := len(w.starts); n == 0 || now.After(w.starts[n-1].at) {
		w.starts = append(w.starts, start{now, timeout})
	}
	return slot{since: now, bytes: bytes, timeout: timeout, target: w.target(timeout), position: w.commands}
}

// remove frees a slot.
func (w *window) remove(s slot) {
	w.commands--
	w.bytes -= s.bytes
	w.timeouts -= s.timeout
	for len(w.starts) > 0 && !w.starts[0].at.After(s.since) {
		if len(w.starts) == 1 {
			w.starts = w.starts[:0] // keeps the memory for the next command
		} else {
			w.starts = w.starts[1:]
		}
	}
}

// load returns how many commands have competed with one that was just removed. A
// disk syncs a command together with later ones, so those count too.
func (w *window) load(s slot) int { return max(s.position, w.commands+1) }

// learn updates the base latency from a command that was served.
func (w *window) learn(now time.Time, s slot, latency time.Duration) {
	load := w.load(s)
	w.bursts.count(now, latency/time.Duration(load))
	// base rises only where a smaller window could hardly have helped. Otherwise a
	// standing queue would raise it, and with it the target, without end.
	var estimate time.Duration
	switch {
	case w.base == 0 || latency < w.base || s.position == 1 && load <= smallWindow:
		w.base = latency
	case s.position == 1: // it may have shared a sync with the many that have followed it
		estimate = min(latency, s.timeout/8)
	case max(load, w.limit) <= w.bursts.floor(): // on average, it has waited for half of the previous burst
		estimate = latency * 2 / 3
	}
	if timeout := w.config.Timeout; timeout > 0 {
		estimate = min(estimate, timeout/8) // a mere estimate must not let commands time out
	}
	w.base = max(w.base, estimate)
}

// grow raises the limit after a command has met the target. By Little's law, the
// number of commands that fit into the target is proportional to it.
func (w *window) grow(s slot, latency time.Duration) {
	if w.period.unfair { // the command may have been lucky
		w.limit = max(w.limit, s.position+1)
		return
	}
	room := min(float64(w.target(s.timeout))/float64(latency), 2)
	w.limit = max(w.limit, int(math.Ceil(room*float64(s.position))))
}

// shrink lowers the limit after a command has missed the target.
func (w *window) shrink(s slot, latency time.Duration) {
	room := float64(w.target(s.timeout)) / float64(latency)
	fit := int(room * float64(w.load(s)))
	w.limit = max(min(w.limit, fit), w.bursts.floor())
}

// period finds a queue that is not FIFO, such as that of a connection pool. Some
// commands overtake the others there, but too few for all to complete in time.
type period struct {
	start           time.Time
	earlier, served int // commands in flight at start, and served since
	// jammed is the verdict on the previous period. unfair means that it was true
	// since the gate last forgot its queue: overtaking then proves nothing.
	jammed, unfair bool
	// pace is the time between two completions in the previous period.
	pace time.Duration
}

// noticeJam counts a served command. Twice per target latency, it stops the growth
// of the window if the commands in flight would take longer than their timeout.
func (w *window) noticeJam(now time.Time, s slot) {
	p := &w.period
	p.served++
	elapsed := now.Sub(p.start)
	if elapsed < w.target(s.timeout)/2 {
		return
	}
	overtaken := p.earlier > p.served && w.newest.After(p.start)
	// The commands in flight may be far more patient than the one just served.
	timeout := w.timeouts / time.Duration(max(w.commands, 1))
	capacity := float64(p.served) * float64(timeout) / float64(elapsed)
	p.jammed = overtaken && float64(w.commands) > max(capacity, smallWindow)
	if p.jammed {
		p.unfair = true
		w.limit = min(w.limit, w.commands)
	}
	p.pace = elapsed / time.Duration(p.served)
	p.start = now
	p.earlier = w.commands
	p.served = 0
}

// bursts counts the commands that complete together, as those of one sync do.
type bursts struct {
	current, previous int
	last              time.Time
}

// count records a completion. spacing is the time between completions if they
// were evenly spread.
func (b *bursts) count(now time.Time, spacing time.Duration) {
	if now.Sub(b.last) > spacing/4 {
		b.previous = b.current
		b.current = 0
	}
	b.current++
	b.last = now
}

// floor returns the smallest useful limit: one burst in progress, and one that
// waits for it. Below that, a slow sync takes as long, and serves fewer commands.
func (b *bursts) floor() int { return min(minWindow*max(b.current, b.previous, 1), smallWindow/2) }

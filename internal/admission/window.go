package admission

import "time"

const (
	// minWindow and initialWindow are numbers of commands.
	minWindow     = 2
	initialWindow = 32
	// smallBatch is how many commands are assumed to share a sync at little cost.
	smallBatch = 16
	// WindowBytes closes the window, whatever the number of commands. The last
	// command may exceed it, so a command of any size is admitted.
	WindowBytes = 16 << 20
	// WindowSlack is the queueing delay that a window allows in addition to one
	// base latency.
	WindowSlack = 50 * time.Millisecond
	// windowDecay is the period after which an unused window shrinks.
	windowDecay = time.Second
)

// window limits the commands in flight to as many as complete within a target
// latency. It measures only latencies, so it adapts to any bottleneck: Apply, a
// disk or a link. It is deterministic: methods take the time as an argument.
type window struct {
	limit, maxBytes int
	// maxCommands, unless it is 0, caps limit.
	maxCommands     uint64
	commands, bytes int // in flight
	// base is the latency without queueing, and latency that of the last
	// command. Both are valid if measured is true.
	base, latency time.Duration
	measured      bool
	// maxBase, unless it is 0, caps base, but not below the lowest latency so far.
	maxBase, lowest time.Duration
	// minLimit, unless it is 0, is a floor of limit.
	minLimit int
	// smoothing, unless it is 0, is the number of latencies that mean averages.
	smoothing int
	mean      time.Duration
	// peak is the largest number of commands in flight since decayed.
	peak    int
	decayed time.Time
	bursts  bursts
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
		b.current, b.previous = 0, b.current
	}
	b.current++
	b.last = now
}

// floor returns the smallest useful limit: one burst in progress, and one that
// waits for it. Below that, a slow sync takes as long, and serves fewer commands.
func (b *bursts) floor() int { return min(minWindow*max(b.current, b.previous), smallBatch) }

// slot is the place of one command in a window.
type slot struct {
	since time.Time
	bytes int
	// position is the number of commands in flight at since, including this
	// one. It is 0 for no slot.
	position int
}

// target returns the latency at which the window stops growing. A pipelined
// command waits for the previous sync and then for its own, hence twice base.
func (w *window) target() time.Duration {
	base := w.base
	if w.maxBase > 0 {
		base = min(base, max(w.maxBase, w.lowest))
	}
	return 2*base + WindowSlack
}

// floor returns the limit below which the window does not shrink.
func (w *window) floor() int { return max(w.bursts.floor(), w.minLimit) }

// expected returns the latency to plan with. The first command of a burst can be
// fast although the others are slow.
func (w *window) expected() time.Duration { return max(w.latency, w.mean) }

// open reports whether there is room for another command.
func (w *window) open(now time.Time) bool {
	// A limit that is not used is not verified, and later commands may cost more.
	if idle := now.Sub(w.decayed); idle >= windowDecay {
		if idle >= 2*windowDecay {
			w.peak = w.commands
		}
		w.limit = min(w.limit, max(2*w.peak, initialWindow))
		w.peak, w.decayed = w.commands, now
	}
	return w.commands < w.limit && w.bytes < w.maxBytes && (w.maxCommands == 0 || uint64(w.commands) < w.maxCommands)
}

// add counts a command as in flight.
func (w *window) add(now time.Time, bytes int) slot {
	w.commands++
	w.bytes += bytes
	w.peak = max(w.peak, w.commands)
	return slot{now, bytes, w.commands}
}

// remove frees a slot.
func (w *window) remove(s slot) {
	w.commands--
	w.bytes -= s.bytes
}

// measure adapts the limit to the latency of a command that has completed.
func (w *window) measure(now time.Time, s slot) {
	w.latency = max(now.Sub(s.since), 1)
	if !w.measured || w.latency < w.lowest {
		w.lowest = w.latency
	}
	if w.smoothing > 0 {
		w.mean += (w.latency - w.mean) / time.Duration(w.smoothing)
	}
	// A disk syncs a command together with later ones, so those can delay it too.
	load := max(s.position, w.commands+1)
	w.bursts.count(now, w.latency/time.Duration(load))
	// base rises only where a smaller window could hardly have helped. Otherwise a
	// standing queue would raise it, and with it the target, without end.
	if !w.measured || w.latency < w.base || s.position <= minWindow && load <= initialWindow {
		w.base, w.measured = w.latency, true
	} else if load <= w.floor() {
		w.base = max(w.base, w.latency*2/3) // on average, it has waited for half of the previous burst
	}
	// By Little's law, this many commands complete within the target.
	fit := func(commands int) int64 { return int64(commands) * int64(w.target()) / int64(w.expected()) }
	if w.latency > w.target() {
		w.limit = max(min(w.limit, int(fit(load))), w.floor()) // the floor grows during a burst
	} else {
		w.limit = max(w.limit, int(min(fit(s.position), int64(max(2*s.position, initialWindow)))))
	}
}

// abandon records a command whose caller has given up, which gives a lower bound of
// the latency. It reports whether even that exceeds the target.
func (w *window) abandon(now time.Time, s slot) (overdue bool) {
	elapsed := now.Sub(s.since)
	w.latency = max(w.latency, elapsed)
	return elapsed > w.target()
}

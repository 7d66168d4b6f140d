package admission

import (
	"math"
	"time"

	"github.com/tenet-go/tenet/internal/fifo"
)

const (
	// minWindow, smallWindow and unlimited are numbers of commands.
	minWindow   = 2
	smallWindow = 32
	unlimited   = math.MaxInt32
	// WindowBytes closes the window, whatever the number of commands. The last
	// command may exceed it, so a command of any size is admitted.
	WindowBytes = 16 << 20
	// WindowSlack is the delay that is never taken for a queue.
	WindowSlack = 50 * time.Millisecond
)

// window counts the commands in flight, and limits them while a queue stands at a
// bottleneck. It measures only times, so that may be Apply, a disk, a link or a pool.
//
// It does not care which command has ended: it matches each end with the earliest
// start. The latencies that it sees have the true mean, whatever the order of service.
// So neither a slow command among fast ones misleads it, nor a lucky one in a queue.
type window struct {
	config          Config
	limit, maxBytes int
	// commands, bytes and timeouts are sums over the commands in flight.
	commands, bytes int
	timeouts        time.Duration
	starts          fifo.Queue[start] // one for each command in flight, oldest first
	// finished counts the commands that have ended before their callers gave up.
	finished int
	// quick counts those that have overtaken nearly all others, last at quickAt.
	quick   int
	quickAt time.Time
	started int // counts all commands
	// base is the latency without a queue, or 0 if no command has been served.
	base time.Duration
	// latency is what the next command can expect, and pace the time between two ends.
	latency, pace time.Duration
	bursts        bursts
}

// start is the state of a window when a command has entered it.
type start struct {
	at              time.Time
	position        int // the number of commands in flight, including the new one
	finished, quick int
	// plausible caps what its latency predicts. A longer one may be that of an
	// outage, which later commands do not have.
	plausible time.Duration
}

// slot is the share of one command in a window's sums.
type slot struct {
	taken   bool
	number  int // in the order of starts
	bytes   int
	further int           // see Size
	timeout time.Duration // of the call, which may have waited for a part of it
}

// initialLimit returns the limit of a window that has seen no queue.
func (w *window) initialLimit() int {
	if w.config.SlowStart {
		return smallWindow
	}
	return unlimited
}

// timeout returns the mean timeout of the commands in flight. There is at least one.
func (w *window) timeout() time.Duration { return w.timeouts / time.Duration(w.commands) }

// target returns the longest latency that does not suggest a queue.
func (w *window) target() time.Duration {
	timeout := w.timeout()
	// A command may wait for the previous sync and then for its own. But a queue must
	// be noticed before it takes the whole timeout.
	target := min(2*w.base, max(w.base, timeout*3/4)) + WindowSlack
	if w.config.SlowStart {
		return target
	}
	// Ten times the capacity, for a tenth of the timeout, still fits into it.
	return max(target, timeout/10)
}

// behind reports whether the commands in flight, and this many that wait, are more
// than the service finishes within their timeout at its present pace.
func (w *window) behind(now time.Time, waiting int) bool {
	backlog := w.commands + waiting
	if w.commands == 0 || backlog <= smallWindow {
		return false
	}
	oldest := w.starts.Items()[0]
	// A shorter time could hold just the end of one sync, and suggest any pace.
	elapsed := max(now.Sub(oldest.at), w.target())
	finished := w.finished - oldest.finished
	return float64(backlog) > float64(finished)*float64(w.timeout())/float64(elapsed)
}

// overdue reports whether commands take longer than the target: the oldest has
// exceeded it, and half of them have taken half of it. That is not known before
// the first has been served, or has expired.
func (w *window) overdue(now time.Time) bool {
	if w.latency == 0 || w.commands == 0 {
		return false
	}
	oldest := now.Sub(w.starts.Items()[0].at)
	// A burst that has just joined some slow commands has had no time to finish.
	median := now.Sub(w.starts.Items()[w.commands/2].at)
	return oldest > w.target() && median > w.target()/2
}

// flowing reports whether new commands get through without waiting. The others are
// then slow for reasons of their own. That is so if a quarter of the recent commands
// have overtaken nearly all others, and one did so within the last target latency.
// There is at least one command in flight.
func (w *window) flowing(now time.Time) bool {
	if now.Sub(w.quickAt) > w.target() {
		return false
	}
	// In a queue with a random order, only one command in 16 is so lucky.
	oldest := w.starts.Items()[0]
	return 4*(w.quick-oldest.quick) >= w.finished-oldest.finished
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
	w.started++
	w.commands++
	w.bytes += bytes
	w.timeouts += timeout
	w.starts.Add(start{
		at:        now,
		position:  w.commands,
		finished:  w.finished,
		quick:     w.quick,
		plausible: max(w.target(), 2*w.latency),
	})
	return slot{taken: true, number: w.started, bytes: bytes, timeout: timeout}
}

// remove frees a slot.
func (w *window) remove(now time.Time, s slot, how ending) {
	w.commands--
	w.bytes -= s.bytes
	w.timeouts -= s.timeout
	if how != expired {
		w.finished++
	}
	if later := w.started - s.number; how == served && later < w.commands/16 {
		w.quick++
		w.quickAt = now
	}
	w.starts.Remove(0)
}

// measure adapts the window to a command that is about to be removed.
//
// If the command has met the target, the limit grows to what fits into the
// target, but at most to smallWindow or twice what was in flight. Otherwise it
// shrinks to what fits, or to minWindow if the caller has given up.
func (w *window) measure(now time.Time, how ending) {
	s := w.starts.Items()[0]
	latency := max(now.Sub(s.at), 1)
	if how == skipped {
		return
	}
	if how == expired && latency <= w.target() { // its deadline was too near to show a queue
		w.latency = max(w.latency, latency)
		return
	}
	// A disk syncs a command together with later ones, so those compete with it too.
	load := max(s.position, w.commands)
	w.latency = min(latency, s.plausible)
	w.pace = latency / time.Duration(load)
	if how == served {
		w.bursts.count(now, w.pace)
		w.learn(latency, s.position, load)
	} else {
		w.bursts = bursts{} // their floor must not keep a batch that misses its deadlines
	}
	if w.limit == unlimited {
		return
	}

	// By Little's law, the number of commands that fit into a latency is proportional to it.
	room := float64(w.target()) / float64(latency)
	if how == expired {
		// The service may still be working on it, so its slot is not really free.
		room = 0
	}
	if room < 1 {
		fit := int(room * float64(load))
		w.limit = max(min(w.limit, fit), w.bursts.floor())
	} else {
		fit := int(math.Ceil(room * float64(s.position)))
		doubled := max(2*s.position, smallWindow)
		w.limit = max(w.limit, min(fit, doubled))
	}
}

// learn updates the base latency from a command that was served. The base rises only
// where a smaller window could hardly have helped. Otherwise a standing queue would
// raise it without end.
func (w *window) learn(latency time.Duration, position, load int) {
	alone := position == 1 && load <= smallWindow
	switch {
	case w.base == 0 || latency < w.base || alone:
		w.base = latency
	case max(load, w.limit) <= w.bursts.floor(): // on average, it has waited for half of the previous burst
		w.base = max(w.base, latency*2/3)
	case position == 1 && w.limit != unlimited: // it may have shared a sync with the many that have followed it
		w.base = max(w.base, min(latency, w.timeout()/4))
	}
	// Where the service itself gives up, the target must stay well below its timeout.
	if timeout := w.config.Timeout; timeout > 0 {
		w.base = min(w.base, timeout/3)
	}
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
func (b *bursts) floor() int {
	burst := max(b.current, b.previous, 1)
	return min(minWindow*burst, smallWindow/2)
}

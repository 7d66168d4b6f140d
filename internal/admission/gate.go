package admission

import (
	"container/list"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// memory is how long a gate remembers a queue that is gone.
	memory = time.Second
	// maxTimeout caps the timeouts that a window plans with. It also stands for
	// that of a call without a deadline.
	maxTimeout = 10 * time.Second
)

// gate is a window, and a FIFO queue of the commands that wait for it. It is
// deterministic: methods take the time as an argument.
type gate struct {
	window window
	queue  list.List // of *ticket
	bytes  int       // of the queue

	// latency is what an admitted command can expect, and pace the time between
	// two completions.
	latency, pace time.Duration
	// missed is the longest that a command has waited in vain. It is the evidence
	// that the queue is an overload, and not a burst.
	missed time.Duration
	// rejections and completions count commands since counted.
	rejections, completions int
	counted                 time.Time
	// calm is when a command last had to wait, or when the gate last forgot its
	// queue. peak is the most commands in flight since it did.
	calm time.Time
	peak int
	// served is when a command was last served, and swept when sweep last ran.
	served, swept time.Time
}

// ticket is a command that waits at a gate.
type ticket struct {
	bytes    int
	deadline time.Time // zero for none
	follows  bool      // an earlier command of its Group was queued
	// decided receives the decision. The gate never calls it: it returns the
	// ticket, and its user calls decided without a lock.
	decided func(slot, Verdict)

	since   time.Time // the start of the wait
	slot    slot
	verdict Verdict
	element *list.Element // nil unless it is queued
}

// Verdict is the decision about a command.
type Verdict uint8

// The verdicts.
const (
	queued   Verdict = iota
	Admitted         // it has a slot
	Late             // it would wait too long for its deadline
	Deferred         // it may be tried again: the queue is full, or was flushed
)

// ending is how a command has left the window.
type ending uint8

const (
	skipped ending = iota // it was not executed, so its latency means nothing
	served
	expired // its caller has given up, so its latency is a lower bound
)

func newGate(rt *sched.Scheduler, c Config) *gate {
	g := &gate{window: window{config: c, maxBytes: rt.Scale(WindowBytes)}}
	g.window.limit = g.window.initialLimit()
	return g
}

// timeoutOf returns the timeout that the window plans with.
func timeoutOf(since, deadline time.Time) time.Duration {
	if deadline.IsZero() {
		return maxTimeout
	}
	return min(deadline.Sub(since), maxTimeout)
}

// pass admits a command that does not have to wait.
func (g *gate) pass(now time.Time, bytes int, deadline time.Time) (slot, bool) {
	if g.queue.Len() == 0 && now.Sub(g.calm) >= memory {
		g.forget(now)
	}
	timeout := timeoutOf(now, deadline)
	if g.window.commands == 0 && g.queue.Len() == 0 && g.missed == 0 {
		// No queue stands in an idle service, however slow its last command was.
		g.window.limit = max(g.window.limit, g.window.initialLimit())
	}
	g.window.noticeStall(now)
	if g.queue.Len() > 0 || !g.window.open() {
		g.calm = now
		return slot{}, false
	}
	g.peak = max(g.peak, g.window.commands+1)
	return g.window.add(now, bytes, timeout), true
}

// forget starts afresh after a time without a queue. Later commands may have
// another cost, so only the part of the limit that is in use remains.
func (g *gate) forget(now time.Time) {
	if now.Sub(g.calm) >= 2*memory { // the peak is out of date
		g.peak = g.window.commands
	}
	g.window.limit = max(min(g.window.limit, 2*g.peak), g.window.initialLimit())
	g.peak = g.window.commands
	g.missed = 0
	g.window.period.jammed = false
	g.window.period.unfair = false
	g.calm = now
}

// wait queues a command that did not pass, or rejects it as late.
func (g *gate) wait(now time.Time, t *ticket) {
	t.since = now
	g.noticeRelief(now)
	if !t.follows && !t.deadline.IsZero() && g.overloaded(t.deadline.Sub(now)) {
		g.rejections++
		t.verdict = Late
		return
	}
	t.element = g.queue.PushBack(t)
	g.bytes += t.bytes
}

// noticeRelief ends an overload after a second in which few commands were rejected.
// A pool of callers without deadlines can keep a queue forever, so the end of the
// queue is not enough.
func (g *gate) noticeRelief(now time.Time) {
	const completionsPerRejection = 10
	if now.Sub(g.counted) < memory {
		return
	}
	if g.rejections*completionsPerRejection < g.completions {
		g.missed = 0
	}
	g.rejections = 0
	g.completions = 0
	g.counted = now
}

// overloaded reports whether a new call with this timeout is rejected at once.
// That keeps the queue short, so that service is normal soon after an overload.
func (g *gate) overloaded(timeout time.Duration) bool {
	if !g.missedLike(timeout) {
		return false
	}
	maxWait := min(max(timeout/10, time.Second), timeout/2)
	return g.pace*time.Duration(g.queue.Len()+1) > maxWait
}

// missedLike reports whether a call with about this timeout has waited in vain. The
// failure of a much shorter call says nothing about a long one.
func (g *gate) missedLike(timeout time.Duration) bool { return g.missed >= timeout/2 }

// remove takes a ticket out of the queue. It reports false if the ticket was
// decided before.
func (g *gate) remove(t *ticket, v Verdict) bool {
	if t.element == nil {
		return false
	}
	g.queue.Remove(t.element)
	g.bytes -= t.bytes
	t.element = nil
	t.verdict = v
	if v == Late {
		g.rejections++
	}
	return true
}

// leave frees a slot, and returns the tickets that this decides.
func (g *gate) leave(now time.Time, s slot, how ending) (decided []*ticket) {
	g.window.remove(s)
	if how != skipped {
		g.measure(now, s, how)
	}
	late := false
	for g.queue.Len() > 0 && g.window.open() {
		t := g.queue.Front().Value.(*ticket)
		if g.hopeless(now, t) {
			late = true
			g.remove(t, Late)
			g.missed = max(g.missed, now.Sub(t.since))
		} else {
			g.remove(t, Admitted)
			t.slot = g.window.add(now, t.bytes, timeoutOf(t.since, t.deadline))
			g.peak = max(g.peak, g.window.commands)
		}
		g.calm = now
		decided = append(decided, t)
	}
	if late && now.Sub(g.swept) >= WindowSlack { // a sweep reads the whole queue
		decided = append(decided, g.sweep(now)...)
	}
	return decided
}

// sweep rejects the tickets whose turn would come too late. They were queued before
// the overload was known, and their callers would give up without an answer.
func (g *gate) sweep(now time.Time) (decided []*ticket) {
	g.swept = now
	turn := now
	for e := g.queue.Front(); e != nil; {
		t := e.Value.(*ticket)
		e = e.Next()
		if g.hopeless(turn, t) && g.missedLike(t.deadline.Sub(t.since)) {
			g.remove(t, Late)
			decided = append(decided, t)
		} else {
			turn = turn.Add(g.pace)
		}
	}
	return decided
}

// measure adapts the window to the latency of a command that has left it.
func (g *gate) measure(now time.Time, s slot, how ending) {
	w := &g.window
	latency := max(now.Sub(s.since), 1)
	overtaken := s.since.Before(w.newest)
	if how == served {
		g.served = now
		g.completions++
		w.learn(now, s, latency)
		if !overtaken {
			w.newest = s.since
		}
		w.noticeJam(now, s)
	}
	slow := latency > w.target(s.timeout)
	switch {
	case slow && overtaken && !w.period.unfair:
		return // it was slow for a reason of its own
	case slow:
		w.shrink(s, latency)
	case how == expired:
		return // its deadline was too short to show anything
	case !w.period.jammed:
		w.grow(s, latency)
		if g.queue.Len() == 0 && g.missed == 0 && !w.period.unfair { // no queue is left, on either side of the gate
			w.limit = max(w.limit, w.initialLimit())
		}
	}
	// A longer latency may be that of an outage, which later commands do not have.
	g.latency = min(latency, s.target)
	g.pace = latency / time.Duration(w.load(s))
	if w.period.unfair { // one latency is a matter of luck
		g.pace = w.period.pace
	}
}

// hopeless reports whether a command that starts at a time would probably complete
// after its deadline, and so waste its slot.
func (g *gate) hopeless(start time.Time, t *ticket) bool {
	return !t.deadline.IsZero() && t.deadline.Sub(start) < g.latency*3/2
}

// flush defers all tickets.
func (g *gate) flush() (decided []*ticket) {
	for g.queue.Len() > 0 {
		t := g.queue.Front().Value.(*ticket)
		g.remove(t, Deferred)
		decided = append(decided, t)
	}
	return decided
}

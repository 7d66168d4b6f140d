package admission

import (
	"container/list"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// gate is admission control: a window, and a FIFO queue of commands that wait
// for it. It rejects a command as soon as it predicts that the wait is too
// long for the command's deadline. It is deterministic: methods take the time
// as an argument.
type gate struct {
	window window
	queue  list.List // of *ticket
	bytes  int       // of the queue
	drain  drain
	// patient means that a prediction alone rejects nothing, so that a burst which
	// fits into its deadlines is served in full. See predict.
	patient bool
	// surges enables surge, from nextSurge on.
	surges    bool
	nextSurge time.Time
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

// timeout returns the time from the start of the wait to the deadline.
func (t *ticket) timeout() time.Duration { return t.deadline.Sub(t.since) }

// Verdict is the decision about a command.
type Verdict uint8

// The verdicts.
const (
	queued   Verdict = iota
	Admitted         // it has a slot
	Late             // it would wait too long for its deadline
	Deferred         // it may be tried again: the queue is full, or was flushed
)

func newGate(rt *sched.Scheduler) *gate {
	return &gate{window: window{limit: initialWindow, maxBytes: rt.Scale(WindowBytes)}}
}

// maxWait returns the longest predicted wait that a caller accepts, given the
// time until its deadline: a tenth of that, but at least a second, and at most
// half of it.
func maxWait(remaining time.Duration) time.Duration {
	return min(max(remaining/10, time.Second), remaining/2)
}

// pass admits a command that does not have to wait.
func (g *gate) pass(now time.Time, bytes int) (slot, bool) {
	if g.queue.Len() > 0 || !g.window.open(now) {
		return slot{}, false
	}
	return g.window.add(now, bytes), true
}

// wait queues a command that did not pass, or rejects it as late.
func (g *gate) wait(now time.Time, t *ticket) {
	if g.queue.Len() == 0 {
		g.drain.begin(now)
	}
	t.since = now
	if !t.follows && !t.deadline.IsZero() && g.predict(t, g.queue.Len()+1) > maxWait(t.timeout()) {
		t.verdict = Late
		return
	}
	t.element = g.queue.PushBack(t)
	g.bytes += t.bytes
}

// predict returns how long a ticket waits for this many commands. A patient gate
// returns 0 until a command has waited in vain for half of the ticket's timeout.
func (g *gate) predict(t *ticket, commands int) time.Duration {
	if g.patient && t.timeout()/2 > g.drain.missed {
		return 0
	}
	return g.drain.predict(commands)
}

// admit moves a ticket from the queue to the window.
func (g *gate) admit(now time.Time, t *ticket) {
	g.remove(t, Admitted)
	t.slot = g.window.add(now, t.bytes)
}

// reject takes a hopeless ticket out of the queue.
func (g *gate) reject(now time.Time, t *ticket) {
	g.remove(t, Late)
	if g.drain.known() {
		g.drain.missed = max(g.drain.missed, now.Sub(t.since))
	}
}

// remove takes a ticket out of the queue. It reports false if the ticket was
// decided before.
func (g *gate) remove(t *ticket, v Verdict) bool {
	if t.element == nil {
		return false
	}
	g.queue.Remove(t.element)
	g.bytes -= t.bytes
	t.element, t.verdict = nil, v
	return true
}

// leave frees a slot, and returns the tickets that this decides. served is
// false if the command was not executed: then its latency means nothing.
func (g *gate) leave(now time.Time, s slot, served bool) (decided []*ticket) {
	g.window.remove(s)
	if served {
		g.window.measure(now, s)
		decided = g.surge(now, s)
	}
	if g.queue.Len() == 0 {
		return decided
	}
	if g.drain.count(now, g.window.target()) && !g.outgrewRate() {
		decided = append(decided, g.sweep(now)...)
	}
	for g.queue.Len() > 0 && g.window.open(now) {
		t := g.queue.Front().Value.(*ticket)
		if g.hopeless(now, t, 0) {
			g.reject(now, t)
		} else {
			g.admit(now, t)
		}
		decided = append(decided, t)
	}
	return decided
}

// outgrewRate forgets the drain rate once a large window exceeds its largest limit
// so far by a third. That window was the bottleneck, so the queue is about to move
// faster. A window that only oscillates must not count: the rate would rarely be
// known.
func (g *gate) outgrewRate() bool {
	before, limit := g.drain.limit, g.window.limit
	g.drain.limit = max(before, limit)
	if g.patient || before == 0 || limit < smallBatch || 3*limit < 4*before {
		return false
	}
	g.drain.intervals = 0
	return true
}

// hopeless reports whether a command that is admitted after wait would probably
// complete after its deadline, and so waste its slot. Until the queue has been
// moving, the last latency may be that of an outage, and does not count.
func (g *gate) hopeless(now time.Time, t *ticket, wait time.Duration) bool {
	if g.drain.known() {
		wait += min(g.window.expected(), g.window.target()) * 3 / 2
	}
	return !t.deadline.IsZero() && t.deadline.Sub(now) < wait
}

// sweep rejects the hopeless tickets, which were queued before the drain rate
// was known or while it was higher.
func (g *gate) sweep(now time.Time) (decided []*ticket) {
	position := 0
	for e := g.queue.Front(); e != nil; {
		t := e.Value.(*ticket)
		e = e.Next()
		if g.hopeless(now, t, g.predict(t, position)) {
			g.reject(now, t)
			decided = append(decided, t)
		} else {
			position++
		}
	}
	return decided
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

// drainMemory is how long a drain rate stays valid without a queue.
const drainMemory = time.Second

// drain estimates how fast a queue moves. It counts completions only while
// there is a queue, because only then do they show the capacity. Its errors are
// on the side of waiting: a single stall, such as an election, predicts nothing.
type drain struct {
	rate      float64   // commands per second
	intervals int       // that rate is based on
	since     time.Time // start of the current interval
	completed int       // in the current interval
	last      time.Time // of the last completion that was counted
	limit     int       // the largest of the window at the end of an interval
	// missed is the longest time that a command has waited before it was rejected.
	missed time.Duration
}

// begin records that a queue forms.
func (d *drain) begin(now time.Time) {
	if now.Sub(d.last) > drainMemory {
		*d = drain{}
	}
	d.since, d.completed = now, 0
}

// count records a completion, and reports whether it has ended an interval.
func (d *drain) count(now time.Time, interval time.Duration) bool {
	d.completed++
	d.last = now
	elapsed := now.Sub(d.since)
	if elapsed < interval {
		return false
	}
	d.rate = max(float64(d.completed)/elapsed.Seconds(), d.rate/2)
	d.intervals++
	d.since, d.completed = now, 0
	return true
}

// known reports whether the queue has moved for long enough to have a rate.
func (d *drain) known() bool { return d.intervals >= 2 }

// predict returns the time in which this many commands complete, or 0 if that
// is not known.
func (d *drain) predict(commands int) time.Duration {
	if !d.known() {
		return 0
	}
	return time.Duration(float64(commands) / d.rate * float64(time.Second))
}

package admission

import (
	"cmp"
	"container/list"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// period is how often a gate reviews what it has learned.
	period = time.Second
	// maxTimeout caps the timeouts that a window plans with. It also stands for that
	// of a call without a deadline.
	maxTimeout = 10 * time.Second
	// maxWait is the longest that a call waits during an overload.
	maxWait = time.Second
)

// gate is a window, and a FIFO queue of the commands that wait for it, in which only
// renewals overtake. It is deterministic: methods take the time as an argument.
type gate struct {
	window window
	queue  list.List // of *ticket
	bytes  int       // of the queue
	// further is the sum of that field of the queued tickets.
	further int
	// renewals has those tickets of the queue that may overtake the others.
	renewals list.List
	// overtaken reports that the last admitted ticket was not the first of the queue.
	overtaken bool

	// missed is the longest that a command has waited in vain, or 0. It is the
	// evidence that the queue is an overload, and not a burst.
	missed time.Duration
	recent recent
	// served is when a command was last served, and swept when sweep last ran.
	served, swept time.Time
}

// recent is what has happened in the current period.
type recent struct {
	since            time.Time
	served, rejected int
	peak             int // of the commands in flight
}

// ticket is a command that waits at a gate.
type ticket struct {
	bytes    int
	further  int       // see Size
	deadline time.Time // zero for none
	follows  bool      // an earlier command of its Group was queued
	renews   bool      // see Group.Renews
	// decided receives the decision. The gate never calls it: it returns the
	// ticket, and its user calls decided without a lock.
	decided func(slot, Verdict)

	since   time.Time // the start of the wait
	slot    slot
	verdict Verdict
	element *list.Element // nil unless it is queued
	renewal *list.Element // nil unless it is in renewals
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

// pass admits a command that does not have to wait.
func (g *gate) pass(now time.Time, bytes int, deadline time.Time) (slot, bool) {
	g.review(now)
	g.judge(now)
	if g.queue.Len() > 0 || !g.window.open() {
		return slot{}, false
	}
	return g.start(now, bytes, now, deadline), true
}

// judge limits the window when a queue stands, and lifts the limit when none does.
// A queue stands if commands are late, new ones wait too, and more are in progress
// than can finish within their timeout.
//
// All that arrives within the target latency starts, even in an overload.
// Holding commands back sooner would waste less work. But it would also reject
// commands when a disk has only become slower, and could serve them all in one
// sync.
func (g *gate) judge(now time.Time) {
	w := &g.window
	switch {
	case w.config.SlowStart: // always has a limit
	case w.limit == unlimited:
		if w.overdue(now) && !w.flowing(now) && w.behind(now, g.queue.Len()) {
			w.limit = max(w.commands, smallWindow)
		}
	case g.missed == 0 && !w.behind(now, g.queue.Len()):
		w.limit = unlimited
	}
}

// start gives a slot to a command that was called at a time.
func (g *gate) start(now time.Time, bytes int, called, deadline time.Time) slot {
	timeout := cmp.Or(g.window.config.Timeout, maxTimeout)
	if !deadline.IsZero() {
		remaining := max(deadline.Sub(called), 0)
		timeout = min(timeout, remaining)
	}
	s := g.window.add(now, bytes, timeout)
	g.recent.peak = max(g.recent.peak, g.window.commands)
	return s
}

// widen counts further commands in a slot that has just started. They may exceed the limit.
func (g *gate) widen(now time.Time, s slot, further int) slot {
	for range further {
		g.window.add(now, 0, s.timeout)
	}
	g.recent.peak = max(g.recent.peak, g.window.commands)
	s.further = further
	return s
}

// review forgets, once in each period, what no longer holds.
func (g *gate) review(now time.Time) {
	elapsed := now.Sub(g.recent.since)
	if elapsed < period {
		return
	}
	last := g.recent
	g.recent = recent{since: now, peak: g.window.commands}
	if elapsed >= 2*period { // no call has come for a whole period
		last = g.recent
	}

	// The overload is over when few calls are rejected. The end of the queue would be
	// no criterion: a pool of callers without deadlines can keep one forever.
	const servedPerRejection = 10
	if last.rejected*servedPerRejection <= last.served {
		g.missed = 0
	}
	// A limit that is not used is not verified, and later commands may cost more.
	g.window.limit = min(g.window.limit, max(2*last.peak, g.window.initialLimit()))
}

// wait queues a command that did not pass, or rejects it as late.
func (g *gate) wait(now time.Time, t *ticket) {
	t.since = now
	// A short queue lets the service be normal soon after an overload.
	wait := g.window.pace * time.Duration(g.queue.Len()+g.further+1+t.further)
	if g.overloadedFor(t) && !t.follows && wait > min(maxWait, t.deadline.Sub(now)/2) {
		g.recent.rejected += 1 + t.further
		t.verdict = Late
		return
	}
	t.element = g.queue.PushBack(t)
	g.bytes += t.bytes
	g.further += t.further
	if t.renews {
		t.renewal = g.renewals.PushBack(t)
	}
}

// overloadedFor reports whether a call with about the ticket's timeout has waited in
// vain. The failure of a much shorter call says nothing about a long one.
func (g *gate) overloadedFor(t *ticket) bool {
	return !t.deadline.IsZero() && g.missed >= t.deadline.Sub(t.since)/2
}

// remove takes a ticket out of the queue. It reports false if the ticket was
// decided before.
func (g *gate) remove(t *ticket, v Verdict) bool {
	if t.element == nil {
		return false
	}
	g.queue.Remove(t.element)
	g.bytes -= t.bytes
	g.further -= t.further
	t.element = nil
	if t.renewal != nil {
		g.renewals.Remove(t.renewal)
		t.renewal = nil
	}
	t.verdict = v
	return true
}

// leave frees a slot, and returns the tickets that this decides.
func (g *gate) leave(now time.Time, s slot, how ending) (decided []*ticket) {
	for range s.further {
		g.end(now, slot{number: s.number, timeout: s.timeout}, how)
	}
	g.end(now, s, how)

	for g.queue.Len() > 0 && g.window.open() {
		t := g.nextTurn()
		if g.hopeless(now, t) {
			g.reject(now, t)
		} else {
			g.overtaken = t.element != g.queue.Front()
			g.remove(t, Admitted)
			t.slot = g.start(now, t.bytes, t.since, t.deadline)
			t.slot = g.widen(now, t.slot, t.further)
		}
		decided = append(decided, t)
	}
	return append(decided, g.sweep(now)...)
}

// end takes one command out of the window.
func (g *gate) end(now time.Time, s slot, how ending) {
	w := &g.window
	w.measure(now, how)
	g.judge(now) // first, because an empty window knows no pace
	w.remove(now, s, how)
	if how == served {
		g.served = now
		g.recent.served++
	}
}

// nextTurn chooses a ticket from the queue, which is not empty. Renewals overtake on
// every other turn at most, so that a flood of them cannot starve the other commands.
func (g *gate) nextTurn() *ticket {
	if g.renewals.Len() > 0 && !g.overtaken {
		return g.renewals.Front().Value.(*ticket)
	}
	return g.queue.Front().Value.(*ticket)
}

// sweep rejects the queued commands whose turn would come too late, so that their
// callers get an answer before they give up.
func (g *gate) sweep(now time.Time) (decided []*ticket) {
	if now.Sub(g.swept) < WindowSlack { // a sweep reads the whole queue
		return nil
	}
	g.swept = now
	turn := now
	for e := g.queue.Front(); e != nil; {
		t := e.Value.(*ticket)
		e = e.Next()
		start := now // a mere prediction counts only during an overload
		if g.overloadedFor(t) {
			start = turn
		}
		if g.hopeless(start, t) {
			g.reject(now, t)
			decided = append(decided, t)
		} else {
			turn = turn.Add(g.window.pace * time.Duration(1+t.further))
		}
	}
	return decided
}

// hopeless reports whether a command that starts at a time would probably complete
// after its deadline, and so waste its slot.
func (g *gate) hopeless(start time.Time, t *ticket) bool {
	needed := g.window.latency
	if g.missed > 0 { // other commands can use the slot, so take no chances
		needed += needed / 2
	}
	return !t.deadline.IsZero() && t.deadline.Sub(start) < needed
}

// reject takes a command that has waited in vain out of the queue.
func (g *gate) reject(now time.Time, t *ticket) {
	g.remove(t, Late)
	g.missed = max(g.missed, now.Sub(t.since))
	g.recent.rejected += 1 + t.further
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

package group

import (
	"container/list"
	"time"
)

const (
	// restartLimit is the highest limit after a missed deadline.
	minLimit, restartLimit = 2, 32
	// minOverload is the shortest time of a proposal that counts as an overload.
	minOverload = 500 * time.Millisecond
)

// window limits the proposals that share a host's disk. It is deterministic.
//
// Votes are tiny, so the disk serves most of them in very large batches, and a window
// that keeps latency low would fail a burst that fits into its deadlines. This one has
// no limit until a proposal has missed its deadline. Then it admits as many as take
// half of their time, the newest first, until the load ends.
type window struct {
	running int
	limit   int       // 0 for none
	waiting list.List // of *ticket
}

// ticket is the place of a proposal in the window, or in its queue.
type ticket struct {
	admitted chan struct{} // closed when load is set
	load     int           // proposals that ran then, including this one
	element  *list.Element
}

func (w *window) enter() *ticket {
	t := &ticket{admitted: make(chan struct{})}
	t.element = w.waiting.PushBack(t)
	w.admit()
	return t
}

// leave gives up a ticket, admitted or not.
func (w *window) leave(t *ticket) {
	if t.load == 0 {
		w.waiting.Remove(t.element)
		return
	}
	w.running--
	w.admit()
	if w.running == 0 {
		w.limit = 0
	}
}

func (w *window) admit() {
	for w.waiting.Len() > 0 && (w.limit == 0 || w.running < w.limit) {
		t := w.waiting.Remove(w.waiting.Back()).(*ticket)
		w.running++
		t.load = w.running
		close(t.admitted)
	}
}

// measure adapts the limit to a proposal that has kept the disk busy for took, of the
// time that it had until its deadline.
func (w *window) measure(t *ticket, took, had time.Duration) {
	load := max(t.load, w.running)
	fit := max(int(float64(load)*min(float64(had/2)/float64(max(took, 1)), 2)), minLimit)
	switch {
	case took >= had && took >= minOverload:
		w.limit = min(fit, restartLimit)
	case w.limit == 0:
	case took <= had/2:
		w.limit = max(w.limit, min(fit, 2*t.load))
	case took >= minOverload:
		w.limit = min(w.limit, fit)
	}
}

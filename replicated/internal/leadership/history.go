// Package leadership records a node's changes of leader and term, and begins and
// ends the terms in which the node itself leads.
package leadership

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/view"
)

// maxLag is how many changes a node keeps for slow consumers.
const maxLag = 1024

// ErrLagged is replicated.ErrLagged.
var ErrLagged = errors.New("replicated: the consumer has fallen too far behind the leadership changes; " +
	"call Leadership again")

// Change is a node's knowledge of the leader. Leader is 0 if none is known.
type Change struct {
	Leader machine.NodeID
	Term   uint64
}

// Config connects a History to its node. T represents a term of the node's own.
type Config[T any] struct {
	Life   *lifecycle.Life
	Logger *slog.Logger
	Group  uint64
	// Begin is called when the node becomes the leader, and end when that is over.
	// Neither may block or call the History.
	Begin func(number uint64) (term *T, end func())
}

// History has the recent changes, and the node's own term. It is safe for concurrent
// use, and a slow consumer never blocks the node.
type History[T any] struct {
	rt     *sched.Scheduler
	config Config[T]

	mu sync.Mutex
	// count is the number of changes so far, and recent has the last of them.
	count   uint64
	recent  []Change
	changed sched.Notifier
	// term and endTerm are nil unless this node is the leader.
	term    *T
	endTerm func()
}

// New returns a History without changes.
func New[T any](rt *sched.Scheduler, c Config[T]) *History[T] { return &History[T]{rt: rt, config: c} }

// Observe takes each new view. Only the group's goroutine calls it.
func (h *History[T]) Observe(v *view.View) {
	now := Change{Leader: v.PublicLeader(), Term: v.Term}
	// A witness has no data, so it runs no work for the leader.
	leads := now.Leader == v.Self && !v.Witness
	before := h.record(now, leads)

	log := h.config.Logger
	switch {
	case now == before:
	case now.Leader != 0:
		log.Info("leader elected", "group", h.config.Group, "leader", now.Leader, "term", now.Term)
	case before.Leader != 0:
		log.Info("leader lost", "group", h.config.Group, "leader", before.Leader, "term", before.Term)
	}
}

// record appends a change, unless it equals the last one, which it returns.
func (h *History[T]) record(now Change, leads bool) (before Change) {
	h.mu.Lock()
	defer h.mu.Unlock()
	before = h.last()
	if now == before {
		return before
	}
	if len(h.recent) == maxLag {
		h.recent = h.recent[1:]
	}
	h.recent = append(h.recent, now)
	h.count++

	if h.term != nil {
		h.endTerm()
		h.term = nil
		h.endTerm = nil
	}
	if leads {
		h.term, h.endTerm = h.config.Begin(now.Term)
	}
	h.changed.Notify()
	return before
}

// last returns the state after the last change. mu is held.
func (h *History[T]) last() Change {
	if h.count == 0 {
		return Change{}
	}
	return h.recent[len(h.recent)-1]
}

// Changes yields the current state, and then every change in order. It ends with an
// error: that of ctx, that of the stopped node, or ErrLagged.
func (h *History[T]) Changes(ctx context.Context) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		h.mu.Lock()
		change := h.last()
		number := h.count
		h.mu.Unlock()

		for yield(change, nil) {
			number++
			var err error
			change, err = h.awaitChange(ctx, number)
			if err != nil {
				yield(Change{}, err)
				return
			}
		}
	}
}

// awaitChange returns the change with the given number. The first has number 1.
func (h *History[T]) awaitChange(ctx context.Context, number uint64) (Change, error) {
	var change Change
	dropped := false
	err := h.await(ctx, func() bool {
		if number > h.count {
			return false
		}
		oldest := h.count - uint64(len(h.recent)) + 1
		dropped = number < oldest
		if !dropped {
			change = h.recent[number-oldest]
		}
		return true
	})
	if dropped {
		return Change{}, ErrLagged
	}
	return change, err
}

// NextTerm waits until this node leads in a term other than last, which may be nil.
func (h *History[T]) NextTerm(ctx context.Context, last *T) (term *T, err error) {
	err = h.await(ctx, func() bool {
		term = h.term
		return term != nil && term != last
	})
	return term, err
}

// await waits until ready, which it calls with mu held, returns true. It fails if
// ctx ends or the node stops.
func (h *History[T]) await(ctx context.Context, ready func() bool) error {
	for ctx.Err() == nil {
		stopped := h.config.Life.Err() // first, so that ready sees the node's last change
		h.mu.Lock()
		if ready() {
			h.mu.Unlock()
			return nil
		}
		if stopped != nil {
			h.mu.Unlock()
			return stopped
		}
		changed := h.changed.Next(h.rt)
		h.mu.Unlock()

		select {
		case <-sched.Case(h.rt, changed):
		case <-sched.Case(h.rt, ctx.Done()):
		case <-sched.Wait(h.rt, h.config.Life.Stopped()):
		}
	}
	return ctx.Err()
}

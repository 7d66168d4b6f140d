package group

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Concurrent writes of one key become siblings, and each write stores all siblings
// again, so an overload would make writes more expensive. A blind write therefore
// joins one of the same key that waits for admission. That one has not read yet, so
// its success has the effect of both in sequence, with its own value last.

const (
	// fewRunning is how many blind writes of one key run at a time. Each further one
	// makes all of them slower, long before admission control sees a queue.
	fewRunning = 2
	// manyRunning applies to a write with less than ampleTime, which may be unable to
	// wait for another. It keeps a burst below the limit of siblings.
	manyRunning = 32
	ampleTime   = time.Second
)

// queuedWrite is a blind write that others can join until it is admitted.
type queuedWrite struct {
	done chan struct{} // closed when err is set
	err  error
}

// combine makes a blind write, unless a queued one supersedes it.
func (s *Store) combine(ctx context.Context, w kv.Write) error {
	begun := s.rt.Now()
	limit := fewRunning
	if deadline, ok := ctx.Deadline(); ok && deadline.Sub(begun) < ampleTime {
		limit = manyRunning
	}
	own := &queuedWrite{done: make(chan struct{})}
	for {
		other, found := s.queued.LoadOrStore(w.Key, own)
		if !found {
			return s.writeQueued(ctx, w, own, limit)
		}
		if settled, err := s.join(ctx, other.(*queuedWrite), begun); settled {
			s.host.Observe(begun, false, err)
			return err
		}
	}
}

// join waits for a queued write. If that fails, the caller's write usually tries again.
func (s *Store) join(ctx context.Context, other *queuedWrite, begun time.Time) (settled bool, _ error) {
	select {
	case <-sched.Case(s.rt, other.done):
	case <-sched.Wait(s.rt, ctx.Done()):
		return true, outcome.NotApplied(outcome.ContextErr(ctx))
	}
	if errors.Is(other.err, ErrUnavailable) && s.rt.Since(begun) > 2*s.timeout { // or the timeouts would add up
		return true, outcome.NotApplied(fmt.Errorf("%w to earlier writes", ErrUnavailable))
	}
	return other.err == nil, nil
}

// writeQueued makes the write that others of its key can join.
func (s *Store) writeQueued(ctx context.Context, w kv.Write, own *queuedWrite, limit int) error {
	defer close(own.done)
	room := s.running.add(w.Key, limit)
	defer s.running.remove(w.Key)
	if room != nil {
		select {
		case <-sched.Case(s.rt, room):
		case <-sched.Wait(s.rt, ctx.Done()): // which the write reports
		}
	}
	own.err = s.admitAndWrite(ctx, w, func() { s.queued.Delete(w.Key) })
	return own.err
}

// runningWrites counts the blind writes that have not returned, by key.
type runningWrites struct {
	mu    sync.Mutex
	byKey map[string]keyWrites
}

type keyWrites struct {
	count int
	room  chan struct{} // nil unless a write waits; closed when any write returns
}

// add counts a write. It returns the channel to wait for, or nil if the key has room.
func (r *runningWrites) add(key string, limit int) chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byKey == nil {
		r.byKey = map[string]keyWrites{}
	}
	writes := r.byKey[key]
	writes.count++
	if writes.count > limit && writes.room == nil {
		writes.room = make(chan struct{})
	}
	r.byKey[key] = writes
	return writes.room
}

func (r *runningWrites) remove(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	writes := r.byKey[key]
	if writes.room != nil {
		close(writes.room)
	}
	if writes.count == 1 {
		delete(r.byKey, key)
	} else {
		r.byKey[key] = keyWrites{count: writes.count - 1}
	}
}

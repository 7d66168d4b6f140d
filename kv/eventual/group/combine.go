package group

import (
	"context"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Concurrent writes of one key become siblings, and each write stores all siblings
// again, so an overload would make writes more expensive. A blind write therefore
// joins one of the same key that waits for admission. That one has not read yet, so
// its success has the effect of both in sequence, with its own value last.

// maxRunning is how many blind writes of one key run at a time. A burst is admitted
// at once, and would otherwise exceed the limit of siblings.
const maxRunning = 4

// queuedWrite is a blind write that others can join until it is admitted.
type queuedWrite struct {
	done chan struct{} // closed when err is set
	err  error
}

// combine makes a blind write, unless a queued one supersedes it.
func (s *Store) combine(ctx context.Context, w kv.Write) error {
	own := &queuedWrite{done: make(chan struct{})}
	if other, found := s.queued.LoadOrStore(w.Key, own); found {
		return s.join(ctx, w, other.(*queuedWrite))
	}
	defer close(own.done)
	oldest := s.running.add(w.Key, own)
	defer s.running.remove(w.Key, own)
	if oldest != nil {
		select {
		case <-sched.Case(s.rt, oldest.done):
		case <-sched.Wait(s.rt, ctx.Done()): // which the write reports
		}
	}
	own.err = s.admitAndWrite(ctx, w, func() { s.queued.Delete(w.Key) })
	return own.err
}

// runningWrites has the blind writes that have not returned, by key, oldest first.
type runningWrites struct {
	mu    sync.Mutex
	byKey map[string][]*queuedWrite
}

// add records a write. It returns the write to wait for, or nil if the key has room.
func (r *runningWrites) add(key string, w *queuedWrite) *queuedWrite {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byKey == nil {
		r.byKey = map[string][]*queuedWrite{}
	}
	earlier := r.byKey[key]
	r.byKey[key] = append(earlier, w)
	if len(earlier) < maxRunning {
		return nil
	}
	return earlier[0]
}

func (r *runningWrites) remove(key string, w *queuedWrite) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.byKey[key] = slices.DeleteFunc(r.byKey[key], func(other *queuedWrite) bool { return other == w })
	if len(r.byKey[key]) == 0 {
		delete(r.byKey, key)
	}
}

// join waits for a queued write, and makes w only if that one fails.
func (s *Store) join(ctx context.Context, w kv.Write, other *queuedWrite) (err error) {
	begun := s.rt.Now()
	select {
	case <-sched.Case(s.rt, other.done):
		if other.err != nil {
			return s.admitAndWrite(ctx, w, func() {})
		}
	case <-sched.Wait(s.rt, ctx.Done()):
		err = outcome.NotApplied(outcome.ContextErr(ctx))
	}
	s.host.Observe(begun, false, err)
	return err
}

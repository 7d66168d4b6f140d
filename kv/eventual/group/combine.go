package group

import (
	"context"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Concurrent writes of one key become siblings, and each write stores all siblings
// again, so an overload would make writes more expensive. A blind write therefore
// joins one of the same key that waits for admission. That one has not read yet, so
// its success has the effect of both in sequence, with its own value last.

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
	own.err = s.admitAndWrite(ctx, w, func() { s.queued.Delete(w.Key) })
	return own.err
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

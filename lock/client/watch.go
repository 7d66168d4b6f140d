package client

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

// maxWait is how long a node holds a long poll without an event. It bounds the
// cost of an abandoned poll.
const maxWait = 10 * time.Second

// watchers notifies goroutines when the result of a question may have changed.
type watchers struct {
	mu sync.Mutex
	of map[lock.Question][]chan lock.Grant
}

// add returns a channel of notifications. One carries the grant if q is a
// request that has been granted, and is otherwise zero. Notifications are
// dropped while an earlier one is unread.
func (w *watchers) add(q lock.Question) (notified <-chan lock.Grant, stop func()) {
	c := make(chan lock.Grant, 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.of == nil {
		w.of = map[lock.Question][]chan lock.Grant{}
	}
	w.of[q] = append(w.of[q], c)
	return c, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.of[q] = slices.DeleteFunc(w.of[q], func(other chan lock.Grant) bool { return other == c })
		if len(w.of[q]) == 0 {
			delete(w.of, q)
		}
	}
}

// applied notifies the watchers of what the table's last command has changed.
func (w *watchers) applied(t *lock.Table) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, h := range t.Handed() {
		notify(w.of[lock.Standing{Session: h.Session, Request: h.Request}], h.Grant)
	}
	for _, name := range t.Changed() {
		notify(w.of[lock.Who{Name: name}], lock.Grant{})
	}
}

// restored notifies all watchers.
func (w *watchers) restored() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, channels := range w.of {
		notify(channels, lock.Grant{})
	}
}

func notify(channels []chan lock.Grant, g lock.Grant) {
	for _, c := range channels {
		select {
		case c <- g:
		default:
		}
	}
}

// reader is the part of a node that a watch needs.
type reader interface {
	Read(ctx context.Context, f func()) error
}

// waitWhile returns at once unless the result of q is unchanged. Otherwise it
// waits for a notification, for up to maxWait. See spec/lock/Watch.tla.
func (s *Service) waitWhile(ctx context.Context, n reader, q lock.Question, unchanged func(result string) bool) error {
	rt := sched.Of(n)
	ctx, cancel := rt.WithTimeout(ctx, maxWait)
	defer cancel()
	notified, stop := s.watchers.add(q) // before the read, or a change in between would be missed
	defer stop()
	var waits bool
	if err := n.Read(ctx, func() { waits = unchanged(s.Query(q.Encode())) }); err != nil || !waits {
		return err
	}
	var stopped <-chan struct{}
	if n, ok := n.(interface{ Done() <-chan struct{} }); ok {
		stopped = n.Done()
	}
	select {
	case <-sched.Case(rt, notified):
	case <-sched.Case(rt, stopped):
	case <-sched.Wait(rt, ctx.Done()):
	}
	return nil
}

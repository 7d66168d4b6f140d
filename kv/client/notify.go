package client

import (
	"log/slog"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Notify calls f once, as soon as the local state may have changes to span at
// revision from or later. The argument of f is the first revision that may have
// such changes.
//
// f runs before any reader can see that revision, or before Notify returns. It
// must not block or call the service. It is not called after the returned stop
// function has returned. Callbacks run in no particular order. If f panics during a
// command, that is logged to slog.Default(), and the node continues.
// A panic before Notify returns continues in the caller. A blocked f holds up
// this node's Apply.
func (s *Service) Notify(span kv.Span, from uint64, f func(from uint64)) (stop func()) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if from <= s.state.Revision() {
		f(from)
		return func() {}
	}
	return s.watchers.add(span, &watcher{from, f})
}

// watcher waits for a change.
type watcher struct {
	from uint64
	tell func(from uint64)
}

// watchers is the set of waiting watchers. The cost of a command is logarithmic in
// the number of those that it does not wake.
type watchers struct {
	mu     sync.Mutex
	bySpan map[kv.Span]map[*watcher]struct{}
	// ranges has the spans that are not single keys.
	ranges *intervals
	// touched has up to maxTouched keys that wakeRanges has yet to look at.
	touched []string
	panics  callback.Panics
}

const maxTouched = 1024

func (ws *watchers) add(span kv.Span, w *watcher) (remove func()) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.bySpan == nil {
		ws.bySpan = map[kv.Span]map[*watcher]struct{}{}
	}
	if ws.bySpan[span] == nil {
		ws.bySpan[span] = map[*watcher]struct{}{}
		if span.End != "" {
			ws.ranges = ws.ranges.with(span)
		}
	}
	ws.bySpan[span][w] = struct{}{}
	return func() {
		ws.mu.Lock()
		defer ws.mu.Unlock()
		if delete(ws.bySpan[span], w); len(ws.bySpan[span]) == 0 {
			ws.forget(span)
		}
	}
}

func (ws *watchers) forget(span kv.Span) {
	if delete(ws.bySpan, span); span.End != "" {
		ws.ranges = ws.ranges.without(span)
	}
}

// wakeTouched wakes the watchers of what the last command has changed, in the
// given revision or later ones.
func (ws *watchers) wakeTouched(revision uint64, state *kv.State) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for key := range state.TouchedKeys() {
		if len(ws.bySpan) == 0 {
			break
		}
		ws.wake(kv.Span{Key: key}, revision)
		if ws.touched = append(ws.touched, key); len(ws.touched) == maxTouched {
			ws.wakeRanges(revision)
		}
	}
	ws.wakeRanges(revision)
}

// wakeRanges wakes the watchers of the ranges that contain a key of ws.touched,
// and empties it.
func (ws *watchers) wakeRanges(revision uint64) {
	slices.Sort(ws.touched)
	for _, span := range ws.ranges.containing(ws.touched, nil) {
		ws.wake(span, revision)
	}
	ws.touched = slices.Delete(ws.touched, 0, len(ws.touched))
}

func (ws *watchers) wakeAll(revision uint64) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for span := range ws.bySpan {
		ws.wake(span, revision)
	}
}

func (ws *watchers) wake(span kv.Span, revision uint64) {
	for w := range ws.bySpan[span] {
		err := callback.Run("function in Notify", func() error {
			w.tell(max(w.from, revision))
			return nil
		})
		if err != nil {
			ws.panics.Note(slog.Default(), sched.Of().Now(), err)
		}
	}
	ws.forget(span)
}

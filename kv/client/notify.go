package client

import (
	"sync"

	"github.com/tenet-go/tenet/kv"
)

// Notify calls f once, when the state of this node may have changes of a span in
// the revision from or a later one. f is told from which revision to look: the
// span has no changes between the two. It is called before anybody can see that
// revision, or before Notify returns. It must neither wait nor use the service.
// After stop has returned, f is not called. Watchers are called in no particular
// order.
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

// watchers are those who wait. A command takes time for each different range that
// is watched, and none for single keys that it leaves alone.
type watchers struct {
	mu           sync.Mutex
	keys, ranges bySpan
}

type bySpan map[kv.Span]map[*watcher]struct{}

func (ws *watchers) add(span kv.Span, w *watcher) (remove func()) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.keys == nil {
		ws.keys, ws.ranges = bySpan{}, bySpan{}
	}
	in := ws.ranges
	if span.End == "" {
		in = ws.keys
	}
	if in[span] == nil {
		in[span] = map[*watcher]struct{}{}
	}
	in[span][w] = struct{}{}
	return func() {
		ws.mu.Lock()
		defer ws.mu.Unlock()
		if delete(in[span], w); len(in[span]) == 0 {
			delete(in, span)
		}
	}
}

// wakeTouched wakes the watchers of what the last command has changed, in the
// given revision or later ones.
func (ws *watchers) wakeTouched(revision uint64, state *kv.State) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for key := range state.TouchedKeys() {
		ws.keys.wake(kv.Span{Key: key}, revision)
	}
	for span := range ws.ranges {
		if state.Touched(span) {
			ws.ranges.wake(span, revision)
		}
	}
}

func (ws *watchers) wakeAll(revision uint64) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, in := range [...]bySpan{ws.keys, ws.ranges} {
		for span := range in {
			in.wake(span, revision)
		}
	}
}

func (in bySpan) wake(span kv.Span, revision uint64) {
	for w := range in[span] {
		w.tell(max(w.from, revision))
	}
	delete(in, span)
}

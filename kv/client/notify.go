package client

import (
	"slices"
	"sync"

	"github.com/tenet-go/tenet/kv"
)

// Notify calls f once, as soon as the local state may have changes to span at
// revision from or later. The argument of f is the first revision that may have
// such changes.
//
// f runs before any reader can see that revision, or before Notify returns. It
// must not block or call the service. It is not called after the returned stop
// function has returned. Callbacks run in no particular order.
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

// watchers is the set of waiting watchers. Each command costs time for every
// distinct watched range, but not for single keys that it does not modify.
type watchers struct {
	mu           sync.Mutex
	keys, ranges bySpan
	// touched has up to maxTouched keys that wakeRanges has yet to look at.
	touched []string
}

const maxTouched = 1024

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
		if len(ws.keys) == 0 && len(ws.ranges) == 0 {
			break
		}
		ws.keys.wake(kv.Span{Key: key}, revision)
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
	for span := range ws.ranges {
		if i, _ := slices.BinarySearch(ws.touched, span.Key); i < len(ws.touched) && span.Contains(ws.touched[i]) {
			ws.ranges.wake(span, revision)
		}
	}
	ws.touched = slices.Delete(ws.touched, 0, len(ws.touched))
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

package pebblestore

import (
	"sync"

	"github.com/tenet-go/tenet/kv"
)

// Count implements kv.Storage. A paginated list counts the rest of its range for
// every page, which visits the keys that have changed since its revision. All but
// the first count are therefore derived from the page before.
func (s *store) Count(span kv.Span, revision uint64) uint64 {
	if revision >= s.head.Revision {
		return s.count(span, revision)
	}
	c := counted{span, revision, 0}
	at, before := s.counts.before(c)
	switch {
	case at < 0:
		c.count = s.count(span, c.revision)
	case before.Key == span.Key:
		return before.count
	default:
		c.count = before.count - s.count(kv.Span{Key: before.Key, End: span.Key}, c.revision)
	}
	s.counts.add(at, c)
	return c.count
}

// counted is the number of keys in a span at a revision, which never changes.
type counted struct {
	kv.Span
	revision, count uint64
}

// counts remembers the latest counts.
type counts struct {
	mu   sync.Mutex
	all  [64]counted
	next int
}

// before finds the count of the shortest span that extends c's to the left. at is
// -1 if there is none.
func (cs *counts) before(c counted) (at int, best counted) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	at = -1
	for i, b := range cs.all {
		// The key "\x00" would stand for kv.Last as the end of the difference.
		if b.End == c.End && b.revision == c.revision && b.Contains(c.Key) && b.Key >= best.Key && (c.Key != kv.Last || b.Key == c.Key) {
			at, best = i, b
		}
	}
	return at, best
}

// add stores c at an index, or in place of the oldest count if that is -1.
func (cs *counts) add(at int, c counted) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if at < 0 {
		at, cs.next = cs.next, (cs.next+1)%len(cs.all)
	}
	cs.all[at] = c
}

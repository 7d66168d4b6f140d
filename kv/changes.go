package kv

import (
	"container/heap"
	"iter"
	"sort"

	"github.com/tenet-go/tenet/internal/kvindex"
)

// changes yields the changes of revision from and later.
func (s *State) changes(from uint64, values Span) iter.Seq[*Pair] {
	return func(yield func(*Pair) bool) {
		c := s.storage.Changes(from, values)
		defer c.Close()
		for p := c.Next(); p != nil && yield(p); p = c.Next() {
			kvindex.Spend(1)
		}
	}
}

// Looking up a key's next change costs about as much as skipping lookupCost changes
// of other keys. Skipping fewer than minSkipped is always cheap.
const lookupCost, minSkipped = 8, 32

// changesOf yields the changes to a span, of revision from and later. It filters
// the list of all changes until that has cost more than merging the histories of
// the span's keys would, and then merges. The cost is thus independent of how
// often other keys have changed.
func (s *State) changesOf(span Span, from uint64) iter.Seq[*Pair] {
	return func(yield func(*Pair) bool) {
		var found, skipped, inRevision int
		revision, nextCheck := from, minSkipped
		for p := range s.changes(from, span) {
			if p.ModRevision > revision {
				revision, inRevision = p.ModRevision, 0
			}
			if span.Contains(p.Key) {
				if found, inRevision = found+1, inRevision+1; !yield(p) {
					return
				}
			} else if skipped++; skipped == nextCheck {
				if keys, few := s.changedKeys(span, revision, skipped/lookupCost-found); few {
					s.merge(span, keys, revision, inRevision, yield)
					return
				}
				nextCheck *= 2
			}
		}
	}
}

// changedKeys returns the keys of a span that have changed in revision from or
// later, unless there are more than limit.
func (s *State) changedKeys(span Span, from uint64, limit int) (keys []string, few bool) {
	x, is := s.storage.(indexed)
	if !is {
		return nil, false
	}
	for key := range x.ChangedKeys(span, from) {
		if keys = append(keys, key); len(keys) > limit {
			return nil, false
		}
	}
	return keys, true
}

// merge yields the changes to the result of changedKeys, except the first skip.
func (s *State) merge(span Span, keys []string, from uint64, skip int, yield func(*Pair) bool) {
	var next nextChanges
	for {
		for _, key := range keys {
			if revision := s.storage.(indexed).NextChange(key, from); revision != 0 {
				heap.Push(&next, nextChange{revision, key})
			}
		}
		if len(next) == 0 {
			return
		}
		revision := next[0].revision
		for keys = keys[:0]; len(next) > 0 && next[0].revision == revision; {
			keys = append(keys, heap.Pop(&next).(nextChange).key)
		}
		for _, key := range s.inChangeOrder(span, keys, revision) {
			if skip--; skip >= 0 {
				continue
			}
			if p := s.storage.Find(key, revision, true); s.Err() != nil || !yield(p) {
				return
			}
		}
		from = revision + 1
	}
}

// inChangeOrder returns the sorted keys that a revision has changed in a span, in
// the order of the changes.
func (s *State) inChangeOrder(span Span, keys []string, revision uint64) (ordered []string) {
	if len(keys) == 1 || s.changedInKeyOrder(keys, revision) {
		return keys
	}
	for p := range s.changes(revision, Span{}) {
		if span.Contains(p.Key) {
			if ordered = append(ordered, p.Key); len(ordered) == len(keys) {
				break
			}
		}
	}
	return ordered
}

// changedInKeyOrder reports whether a binary search finds the keys next to each
// other among the changes of a revision. It does for a delete or a revocation,
// which can change any number of other keys.
func (s *State) changedInKeyOrder(keys []string, revision uint64) bool {
	x := s.storage.(indexed)
	at, end := x.Position(revision), x.Position(revision+1)
	at += uint64(sort.Search(int(end-at), func(i int) bool { return x.KeyAt(revision, at+uint64(i)) >= keys[0] }))
	for _, key := range keys {
		if at == end || x.KeyAt(revision, at) != key {
			return false
		}
		at++
	}
	return true
}

type nextChange struct {
	revision uint64
	key      string
}

// nextChanges is a heap, ordered by revision and key.
type nextChanges []nextChange

func (h *nextChanges) Len() int      { return len(*h) }
func (h *nextChanges) Swap(i, j int) { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *nextChanges) Push(c any)    { *h = append(*h, c.(nextChange)) }

func (h *nextChanges) Less(i, j int) bool {
	a, b := (*h)[i], (*h)[j]
	return a.revision < b.revision || a.revision == b.revision && a.key < b.key
}

func (h *nextChanges) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

package client

import (
	"cmp"
	"hash/maphash"
	"slices"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/kv"
)

// intervals is an interval tree of ranges, balanced as a treap. nil is empty.
type intervals struct {
	span        kv.Span
	priority    uint64
	left, right *intervals
	// reach is the span from the empty key to the greatest End in the tree.
	reach kv.Span
}

// prioritySeed affects only the shape of a tree.
var prioritySeed = maphash.MakeSeed()

func compareSpans(a, b kv.Span) int {
	return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.End, b.End))
}

// with adds a range, and returns the new root.
func (t *intervals) with(span kv.Span) *intervals {
	less, greater := t.split(span)
	added := &intervals{span: span, priority: maphash.Comparable(prioritySeed, span)}
	return less.join(added.link(nil, nil)).join(greater)
}

// without removes a range, and returns the new root.
func (t *intervals) without(span kv.Span) *intervals {
	less, greater := t.split(span)
	return less.join(greater)
}

// split divides the tree at span, which is in neither part.
func (t *intervals) split(span kv.Span) (less, greater *intervals) {
	switch {
	case t == nil:
		return nil, nil
	case span == t.span:
		return t.left, t.right
	case compareSpans(span, t.span) < 0:
		less, greater = t.left.split(span)
		return less, t.link(greater, t.right)
	}
	less, greater = t.right.split(span)
	return t.link(t.left, less), greater
}

func (t *intervals) join(greater *intervals) *intervals {
	switch {
	case t == nil || greater == nil:
		return cmp.Or(t, greater)
	case t.priority > greater.priority:
		return t.link(t.left, t.right.join(greater))
	}
	return greater.link(t.join(greater.left), greater.right)
}

// link sets the children of t, and returns t.
func (t *intervals) link(left, right *intervals) *intervals {
	t.left, t.right, t.reach.End = left, right, t.span.End
	for _, child := range [...]*intervals{left, right} {
		if child != nil && (child.reach.End == kv.Last || !t.reach.Contains(child.reach.End)) {
			t.reach = child.reach
		}
	}
	return t
}

// containing appends the ranges that contain one of the sorted keys.
func (t *intervals) containing(keys []string, found []kv.Span) []kv.Span {
	if t == nil || len(keys) == 0 || !t.reach.Contains(keys[0]) {
		return found
	}
	kvindex.Spend(1)
	found = t.left.containing(keys, found)
	i, _ := slices.BinarySearch(keys, t.span.Key)
	if i < len(keys) && t.span.Contains(keys[i]) {
		found = append(found, t.span)
	}
	return t.right.containing(keys[i:], found)
}

// Package kvindex is the index of the key-value store's keys and leases: a
// copy-on-write B+ tree with a [Summary] of each subtree. A search skips the
// subtrees whose summary rules them out, such as those that hold only deleted
// keys, so its cost follows what it finds.
package kvindex

import (
	"math"
	"slices"
	"sort"
	"sync/atomic"
)

// Key orders items by Lease, and then by Text.
type Key struct {
	Lease uint64
	Text  string
}

func (k Key) less(o Key) bool { return k.Lease < o.Lease || k.Lease == o.Lease && k.Text < o.Text }

// Summary describes an item, or all items of a subtree.
type Summary struct {
	// Live is the number of keys that are not deleted.
	Live uint64
	// First and Last bound the revisions of their versions.
	First, Last uint64
	// Due is the earliest revision or tick after which an item can be removed.
	Due uint64
}

// Never is the Summary.Due of an item that stays.
const Never = math.MaxUint64

func (s Summary) plus(o Summary) Summary {
	return Summary{s.Live + o.Live, min(s.First, o.First), max(s.Last, o.Last), min(s.Due, o.Due)}
}

// nothing is the summary of no items.
var nothing = Summary{First: Never, Due: Never}

// Item is an element of a Tree.
type Item interface {
	Key() Key
	Summary() Summary
}

// Tree is a sorted set of items. The zero value is empty. Set and Delete must not
// run concurrently with other methods.
type Tree[T Item] struct {
	root    subtree[T]
	length  int
	edition *edition
}

// edition identifies the nodes that a tree may modify in place, until it is frozen.
type edition struct{ frozen atomic.Bool }

// subtree is a node as its parent sees it.
type subtree[T Item] struct {
	// from separates it from its left sibling, if it has one.
	from    Key
	summary Summary
	*node[T]
}

// node has up to degree items if it is a leaf, or else children. It is not empty.
type node[T Item] struct {
	edition  *edition
	items    []T
	children []subtree[T]
}

const degree = 32

func (n *node[T]) leaf() bool { return n.children == nil }
func (n *node[T]) size() int  { return len(n.items) + len(n.children) }

// child returns the index of the child to which k belongs.
func (n *node[T]) child(k Key) int {
	Spend(1)
	return sort.Search(len(n.children)-1, func(i int) bool { return k.less(n.children[i+1].from) })
}

// position returns where k is in a leaf, or would be.
func (n *node[T]) position(k Key) (at int, found bool) {
	Spend(1)
	at = sort.Search(len(n.items), func(i int) bool { return !n.items[i].Key().less(k) })
	return at, at < len(n.items) && n.items[at].Key() == k
}

// Len returns the number of items.
func (t *Tree[T]) Len() int { return t.length }

// Get returns the item with a key, or the zero value.
func (t *Tree[T]) Get(k Key) (item T, found bool) {
	n := t.root.node
	if n == nil {
		return item, false
	}
	for !n.leaf() {
		n = n.children[n.child(k)].node
	}
	if at, found := n.position(k); found {
		return n.items[at], true
	}
	return item, false
}

// Freeze returns an independent copy, in constant time.
func (t *Tree[T]) Freeze() Tree[T] {
	if t.edition != nil {
		t.edition.frozen.Store(true)
	}
	return *t
}

// thaw returns the edition for a modification.
func (t *Tree[T]) thaw() *edition {
	if t.edition == nil || t.edition.frozen.Load() {
		t.edition = new(edition)
	}
	return t.edition
}

// own copies the node unless it belongs to e.
func (s *subtree[T]) own(e *edition) {
	if s.edition != e {
		s.node = &node[T]{e, slices.Clone(s.items), slices.Clone(s.children)}
	}
}

// Set adds an item, or replaces the one with its key.
func (t *Tree[T]) Set(item T) {
	e := t.thaw()
	if t.root.node == nil {
		t.root = subtree[T]{summary: nothing, node: &node[T]{edition: e}}
	}
	added, right := t.root.set(e, item.Key(), item)
	if added {
		t.length++
	}
	if right != nil {
		t.root = subtree[T]{node: &node[T]{edition: e, children: []subtree[T]{t.root, *right}}}
		t.root.summarize()
	}
}

// set returns the node's new sibling if the node has split.
func (s *subtree[T]) set(e *edition, k Key, item T) (added bool, right *subtree[T]) {
	s.own(e)
	if s.leaf() {
		at, found := s.position(k)
		before := nothing
		if found {
			before, s.items[at] = s.items[at].Summary(), item
		} else {
			s.items = insert(s.items, at, item)
		}
		s.update(before, item.Summary())
		return !found, s.split()
	}
	at := s.child(k)
	before := s.children[at].summary
	if added, right = s.children[at].set(e, k, item); right == nil {
		s.update(before, s.children[at].summary)
		return added, nil
	}
	s.children = insert(s.children, at+1, *right)
	s.summarize()
	return added, s.split()
}

// insert is slices.Insert with less spare capacity.
func insert[E any](list []E, at int, e E) []E {
	if n := len(list); n == cap(list) {
		list = append(make([]E, 0, n+1+n/3), list...)
	}
	return slices.Insert(list, at, e)
}

// split moves half of an overfull node to a sibling. Otherwise it returns nil.
func (s *subtree[T]) split() *subtree[T] {
	if s.size() <= degree {
		return nil
	}
	right := &subtree[T]{node: &node[T]{edition: s.edition}}
	if s.leaf() {
		s.items, right.items = slices.Clone(s.items[:degree/2]), slices.Clone(s.items[degree/2:])
		right.from = right.items[0].Key()
	} else {
		s.children, right.children = slices.Clone(s.children[:degree/2]), slices.Clone(s.children[degree/2:])
		right.from = right.children[0].from
	}
	s.summarize()
	right.summarize()
	return right
}

// update adjusts the summary after that of one item or child has changed.
func (s *subtree[T]) update(before, after Summary) {
	if after.First > before.First || after.Last < before.Last || after.Due > before.Due {
		s.summarize() // a bound may have become tighter
		return
	}
	s.summary = s.summary.plus(after)
	s.summary.Live -= before.Live
}

func (s *subtree[T]) summarize() {
	sum := nothing
	for i := range s.items {
		sum = sum.plus(s.items[i].Summary())
	}
	for i := range s.children {
		sum = sum.plus(s.children[i].summary)
	}
	s.summary = sum
}

// Delete removes the item with a key, if there is one.
func (t *Tree[T]) Delete(k Key) {
	if t.length == 0 || !t.root.delete(t.thaw(), k) {
		return
	}
	for len(t.root.children) == 1 {
		t.root = t.root.children[0]
	}
	if t.length--; t.length == 0 {
		t.root = subtree[T]{}
	}
}

func (s *subtree[T]) delete(e *edition, k Key) (found bool) {
	s.own(e)
	defer s.summarize()
	if s.leaf() {
		at, found := s.position(k)
		if found {
			s.items = slices.Delete(s.items, at, at+1)
		}
		return found
	}
	at := s.child(k)
	if found = s.children[at].delete(e, k); s.children[at].size() == 0 {
		s.children = slices.Delete(s.children, at, at+1)
	} else {
		s.merge(at + 1)
	}
	s.merge(at)
	return found
}

// merge joins a child with its left sibling, if both exist and are small.
func (n *node[T]) merge(at int) {
	if at == 0 || at >= len(n.children) || n.children[at-1].size()+n.children[at].size() > degree*3/4 {
		return
	}
	left, right := &n.children[at-1], n.children[at]
	joined := &node[T]{edition: n.edition}
	if left.leaf() {
		joined.items = slices.Concat(left.items, right.items)
	} else {
		joined.children = slices.Concat(left.children, right.children)
		joined.children[len(left.children)].from = right.from
	}
	left.node, left.summary = joined, left.summary.plus(right.summary)
	n.children = slices.Delete(n.children, at, at+1)
}

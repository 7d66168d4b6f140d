package eventual

import (
	"cmp"
	"slices"
	"sort"
)

// tree holds the entries of a partition, and is their Merkle tree: a trie over
// the positions of the keys, in which each node has the sum of all below it. The
// sum of a range does not depend on the shape, so nodes whose trees have grown
// differently can compare them. The zero tree is empty.
type tree struct {
	weight
	children *[Fanout]tree // nil in a leaf
	items    []item        // of a leaf, in order
}

// leafItems is how many entries a leaf has before it is divided.
const leafItems = 32

type item struct {
	at uint64
	Entry
}

func (it item) compare(o item) int {
	if it.at != o.at {
		return cmp.Compare(it.at, o.at)
	}
	return cmp.Compare(it.Key, o.Key)
}

// weight is what some entries add up to.
type weight struct {
	sum         Sum
	keys, bytes int
}

func (it item) weight() weight {
	if it.void() {
		return weight{}
	}
	return weight{sumOf(it.at, it.Entry), 1, it.size()}
}

func (w weight) plus(o weight) weight {
	return weight{w.sum.plus(o.sum), w.keys + o.keys, w.bytes + o.bytes}
}

func (w weight) minus(o weight) weight {
	return weight{w.sum.minus(o.sum), w.keys - o.keys, w.bytes - o.bytes}
}

// digit returns the child that leads to a position from a depth.
func digit(at uint64, depth uint8) uint64 { return at >> (64 - levelBits*(depth+1)) % Fanout }

// get returns the entry of a key, which is void if there is none.
func (t *tree) get(key string) Entry {
	at := position(key)
	for depth := uint8(0); t.children != nil; depth++ {
		t = &t.children[digit(at, depth)]
	}
	if i, found := t.search(at, key); found {
		return t.items[i].Entry
	}
	return Entry{Key: key}
}

// search returns where a key is in a leaf, or would be.
func (t *tree) search(at uint64, key string) (i int, found bool) {
	i = sort.Search(len(t.items), func(i int) bool { return t.items[i].at > at || t.items[i].at == at && t.items[i].Key >= key })
	return i, i < len(t.items) && t.items[i].at == at && t.items[i].Key == key
}

// set replaces the entry of a key. A void entry removes it.
func (t *tree) set(e Entry) { t.put(item{position(e.Key), e}, 0) }

func (t *tree) put(it item, depth uint8) (change weight) {
	if t.children != nil {
		change = t.children[digit(it.at, depth)].put(it, depth+1)
	} else {
		change = it.weight()
		switch i, found := t.search(it.at, it.Key); {
		case found && it.void():
			change = change.minus(t.items[i].weight())
			t.items = slices.Delete(t.items, i, i+1)
		case found:
			change = change.minus(t.items[i].weight())
			t.items[i] = it
		case !it.void():
			t.items = slices.Insert(t.items, i, it)
		}
	}
	t.weight = t.plus(change)
	t.shape(depth)
	return change
}

// shape divides a leaf that is too large, and frees a tree that is empty.
func (t *tree) shape(depth uint8) {
	if t.keys == 0 {
		*t = tree{}
	}
	if len(t.items) <= leafItems || depth == maxDepth {
		return
	}
	t.children = new([Fanout]tree)
	for _, it := range t.items {
		t.children[digit(it.at, depth)].put(it, depth+1)
	}
	t.items = nil
}

// strip removes writes from what entries have seen, and tombstones that say no
// more. It visits only leaves in which an entry has seen something.
func (t *tree) strip(covered Dots, depth uint8) {
	if t.sum.Seen == (Hash{}) {
		return
	}
	if t.children != nil {
		t.weight = weight{}
		for i := range t.children {
			t.children[i].strip(covered, depth+1)
			t.weight = t.plus(t.children[i].weight)
		}
	}
	for i := range t.items {
		it := &t.items[i]
		if it.Seen.Empty() {
			continue
		}
		if left := it.Seen.Without(covered); !left.Equal(it.Seen) {
			before := it.weight()
			it.Seen = left
			t.weight = t.minus(before).plus(it.weight())
		}
	}
	if t.keys < len(t.items) {
		t.items = slices.DeleteFunc(t.items, item.void)
	}
	t.shape(depth)
}

// seen returns the writes that any entry has seen. It visits the same leaves as strip.
func (t *tree) seen() (all Dots) {
	if t.sum.Seen == (Hash{}) {
		return all
	}
	if t.children != nil {
		for i := range t.children {
			all = all.Union(t.children[i].seen())
		}
	}
	for _, it := range t.items {
		all = all.Union(it.Seen)
	}
	return all
}

// find returns the subtree of a range, or else the leaf that has the range and
// more.
func (t *tree) find(r Range) (found *tree, exactly bool) {
	depth := uint8(0)
	for ; depth < r.Depth && t.children != nil; depth++ {
		t = &t.children[r.Prefix>>(levelBits*(r.Depth-depth-1))%Fanout]
	}
	return t, depth == r.Depth
}

// weigh returns what the entries of a range add up to.
func (t *tree) weigh(r Range) (w weight) {
	t, exactly := t.find(r)
	if exactly {
		return t.weight
	}
	for _, it := range t.items {
		if r.has(it.at) {
			w = w.plus(it.weight())
		}
	}
	return w
}

// entries returns the entries of a range, in the order of their positions.
func (t *tree) entries(r Range) (all []Entry) {
	t, exactly := t.find(r)
	if exactly {
		all = slices.Grow(all, t.keys)
	}
	t.walk(0, 0, func(it *item) bool {
		if r.has(it.at) {
			all = append(all, it.Entry)
		}
		return true
	})
	return all
}

// walk visits the entries from a position on, until visit returns false.
func (t *tree) walk(from uint64, depth uint8, visit func(*item) bool) bool {
	if t.children != nil {
		for i := digit(from, depth); i < Fanout; i, from = i+1, 0 {
			if !t.children[i].walk(from, depth+1, visit) {
				return false
			}
		}
	}
	for i := range t.items {
		if t.items[i].at >= from && !visit(&t.items[i]) {
			return false
		}
	}
	return true
}

func (t *tree) clone() tree {
	c := tree{weight: t.weight, items: slices.Clone(t.items)}
	if t.children != nil {
		c.children = new([Fanout]tree)
		for i := range t.children {
			c.children[i] = t.children[i].clone()
		}
	}
	return c
}

package named

import (
	"container/heap"
	"hash/maphash"
	"math/bits"
	"slices"
	"sort"
)

// table holds counters in the order of their last change, so that one sequence
// number tells what a peer or the disk lacks. Its index takes a quarter of the
// memory of a Go map.
type table struct {
	rows []row
	live int    // rows that are no holes
	head uint64 // the last sequence number
	// index is a hash table with linear probing.
	index    []bucket
	expiries expiries
}

// row is a counter, or a hole if entry is empty.
type row struct {
	entry packed
	seq   uint64
}

// bucket has the hash of a key, and 1 plus its position in rows. A free one is zero.
type bucket struct{ hash, row uint32 }

// seed keeps clients from choosing names that collide. No result depends on it.
var seed = maphash.MakeSeed()

func hash(k Key) uint32 { return uint32(maphash.Comparable(seed, k)) }

func (t *table) wrap(slot int) int   { return slot & (len(t.index) - 1) }
func (t *table) rowAt(slot int) *row { return &t.rows[t.index[slot].row-1] }

// find returns the slot of a key, or the free one where it belongs.
func (t *table) find(k Key) int {
	h := hash(k)
	slot := t.wrap(int(h))
	for t.index[slot].row != 0 && (t.index[slot].hash != h || t.rowAt(slot).entry.key() != k) {
		slot = t.wrap(slot + 1)
	}
	return slot
}

// get returns a counter, or "".
func (t *table) get(k Key) packed {
	if t.live == 0 {
		return ""
	}
	if slot := t.find(k); t.index[slot].row != 0 {
		return t.rowAt(slot).entry
	}
	return ""
}

func (t *table) put(p packed) {
	t.tidy()
	k := p.key()
	slot := t.find(k)
	if t.index[slot].row != 0 {
		t.rowAt(slot).entry = ""
	} else {
		t.live++
		if k.Expires != 0 {
			heap.Push(&t.expiries, expiry{k.Expires, hash(k)})
		}
	}
	t.head++
	t.rows = append(t.rows, row{p, t.head})
	t.index[slot] = bucket{hash(k), uint32(len(t.rows))}
}

// after returns about so many bytes of the counters that have changed after seq,
// and the sequence number from which to continue.
func (t *table) after(seq uint64, bytes int) (entries []packed, next uint64) {
	first := sort.Search(len(t.rows), func(i int) bool { return t.rows[i].seq > seq })
	for _, r := range t.rows[first:] {
		if r.entry == "" {
			continue
		}
		entries = append(entries, r.entry)
		if bytes -= len(r.entry); bytes <= 0 {
			return entries, r.seq
		}
	}
	return entries, t.head
}

// expire deletes the expired counters, and returns the last of their expiries, or 0.
func (t *table) expire(now int64) (last int64) {
	for len(t.expiries) > 0 && t.expiries[0].at <= now {
		last = t.expiries[0].at
		for slot := t.wrap(int(heap.Pop(&t.expiries).(expiry).hash)); t.index[slot].row != 0; {
			if t.rowAt(slot).entry.key().expiredAt(now) {
				t.delete(slot)
			} else {
				slot = t.wrap(slot + 1)
			}
		}
	}
	t.tidy()
	return last
}

// delete frees a slot, and moves back the keys whose probes have passed it.
func (t *table) delete(free int) {
	t.rowAt(free).entry = ""
	t.live--
	for slot := t.wrap(free + 1); t.index[slot].row != 0; slot = t.wrap(slot + 1) {
		if home := int(t.index[slot].hash); t.wrap(slot-home) >= t.wrap(slot-free) {
			t.index[free], free = t.index[slot], slot
		}
	}
	t.index[free] = bucket{}
}

// tidy keeps the memory in proportion to the live rows, with room for one more.
func (t *table) tidy() {
	if holes := len(t.rows) - t.live; holes > t.live/4+2 {
		t.closeHoles()
	}
	size := 2 << bits.Len(uint(t.live))
	if len(t.index) == size || len(t.index) == 2*size {
		return
	}
	old := t.index
	t.index, t.rows, t.expiries = make([]bucket, size), slices.Clone(t.rows), slices.Clone(t.expiries)
	for _, b := range old {
		if b.row == 0 {
			continue
		}
		slot := t.wrap(int(b.hash))
		for t.index[slot].row != 0 {
			slot = t.wrap(slot + 1)
		}
		t.index[slot] = b
	}
}

func (t *table) closeHoles() {
	moved, kept := make([]uint32, len(t.rows)+1), t.rows[:0]
	for i, r := range t.rows {
		if r.entry != "" {
			kept = append(kept, r)
			moved[i+1] = uint32(len(kept))
		}
	}
	clear(t.rows[len(kept):])
	t.rows = kept
	for slot, old := range t.index {
		t.index[slot].row = moved[old.row]
	}
}

func (t *table) clone() table {
	return table{slices.Clone(t.rows), t.live, t.head, slices.Clone(t.index), slices.Clone(t.expiries)}
}

// expiry locates a counter by its hash: a key would keep an old entry in memory.
type expiry struct {
	at   int64
	hash uint32
}

// expiries is a heap.Interface with the earliest on top.
type expiries []expiry

func (h *expiries) Len() int           { return len(*h) }
func (h *expiries) Less(i, j int) bool { return (*h)[i].at < (*h)[j].at }
func (h *expiries) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *expiries) Push(e any)         { *h = append(*h, e.(expiry)) }

func (h *expiries) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

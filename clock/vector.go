package clock

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"
)

// Dot identifies an event by its node and its sequence number on that node,
// counted from 1.
type Dot struct{ Node, Count uint64 }

func (d Dot) String() string { return fmt.Sprintf("%d:%d", d.Node, d.Count) }

// Compare orders dots by node and count.
func (d Dot) Compare(o Dot) int {
	return cmp.Or(cmp.Compare(d.Node, o.Node), cmp.Compare(d.Count, o.Count))
}

// AppendTo appends the canonical encoding to b.
func (d Dot) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, d.Node), d.Count)
}

// Order is the causal order of two versions.
type Order uint8

// The orders.
const (
	// Equal means that both versions contain the same events.
	Equal Order = iota
	// Before means that the second version contains all events of the first, and
	// more.
	Before
	// After means that the first version contains all events of the second, and
	// more.
	After
	// Concurrent means that each version contains an event that the other lacks.
	Concurrent
)

func (o Order) String() string { return [...]string{"equal", "before", "after", "concurrent"}[o] }

// Vector is a version vector: it counts the known events of each node (Parker
// et al., "Detection of Mutual Inconsistency in Distributed Systems", 1983).
// The zero Vector is empty. Assignment shares memory; use [Vector.Clone] to
// copy.
type Vector struct{ last []Dot } // the last known event of each node, in the order of the nodes

// MaxCount is the largest count that the decoders accept. No node reaches it in
// practice. If a corrupt or forged vector raises a node's own count to
// MaxCount, Next still returns a later dot, but decoders reject that dot. A
// node should therefore load its own count from its storage, never from its
// peers.
const MaxCount = 1<<63 - 1

func (v Vector) find(node uint64) (at int, found bool) {
	low, high := 0, len(v.last)
	for low < high {
		middle := int(uint(low+high) / 2)
		if v.last[middle].Node < node {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, low < len(v.last) && v.last[low].Node == node
}

// Count returns the number of known events of a node.
func (v Vector) Count(node uint64) uint64 {
	if at, found := v.find(node); found {
		return v.last[at].Count
	}
	return 0
}

// Has reports whether v contains the event.
func (v Vector) Has(d Dot) bool { return d.Count <= v.Count(d.Node) }

// Len returns the number of nodes with known events.
func (v Vector) Len() int { return len(v.last) }

// All yields each node and its count, in node order.
func (v Vector) All() iter.Seq2[uint64, uint64] {
	return func(yield func(node, count uint64) bool) {
		for _, d := range v.last {
			if !yield(d.Node, d.Count) {
				return
			}
		}
	}
}

// Next records a new event of a node and returns its dot. Only that node may
// call Next with its ID.
func (v *Vector) Next(node uint64) Dot {
	d := Dot{node, v.Count(node) + 1}
	v.Learn(d)
	return d
}

// Learn adds an event to v, along with all earlier events of the same node.
func (v *Vector) Learn(d Dot) {
	at, found := v.find(d.Node)
	switch {
	case found:
		v.last[at].Count = max(v.last[at].Count, d.Count)
	case d.Count > 0:
		v.last = slices.Insert(v.last, at, d)
	}
}

// Merge adds all events of o to v.
func (v *Vector) Merge(o Vector) {
	missing, i := 0, 0
	for _, d := range o.last {
		for i < len(v.last) && v.last[i].Node < d.Node {
			i++
		}
		if i < len(v.last) && v.last[i].Node == d.Node {
			v.last[i].Count = max(v.last[i].Count, d.Count)
		} else {
			missing++
		}
	}
	if missing == 0 {
		return
	}
	// Both are merged from their ends, so that no element is moved twice.
	i = len(v.last) - 1
	v.last = slices.Grow(v.last, missing)[:len(v.last)+missing]
	to := len(v.last) - 1
	for j := len(o.last) - 1; j >= 0; to-- {
		switch {
		case i >= 0 && v.last[i].Node >= o.last[j].Node:
			if v.last[i].Node == o.last[j].Node {
				j--
			}
			v.last[to] = v.last[i]
			i--
		default:
			v.last[to] = o.last[j]
			j--
		}
	}
}

// Compare returns the causal order of v relative to o.
func (v Vector) Compare(o Vector) Order {
	less, more := false, false
	i, j := 0, 0
	for i < len(v.last) && j < len(o.last) && !(less && more) {
		a, b := v.last[i], o.last[j]
		switch {
		case a.Node < b.Node:
			more = true
			i++
		case a.Node > b.Node:
			less = true
			j++
		default:
			less = less || a.Count < b.Count
			more = more || a.Count > b.Count
			i++
			j++
		}
	}
	less = less || j < len(o.last)
	more = more || i < len(v.last)
	switch {
	case less && more:
		return Concurrent
	case less:
		return Before
	case more:
		return After
	}
	return Equal
}

// Clone returns an independent copy.
func (v Vector) Clone() Vector { return Vector{slices.Clone(v.last)} }

// String returns the last known event of each node, as in {1:3 2:5}.
func (v Vector) String() string {
	words := make([]string, len(v.last))
	for i, d := range v.last {
		words[i] = d.String()
	}
	return "{" + strings.Join(words, " ") + "}"
}

// AppendTo appends the canonical encoding to b.
func (v Vector) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(v.last)))
	for _, d := range v.last {
		b = d.AppendTo(b)
	}
	return b
}

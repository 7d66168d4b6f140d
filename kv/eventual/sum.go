package eventual

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

// Hash is a 128-bit hash. The hash of a set is the sum of its elements' hashes,
// so an update costs one subtraction and one addition. It guards against
// accidental collisions, not malicious nodes.
type Hash [2]uint64

// with returns the hash of a sequence, from that of all but its last numbers.
func (h Hash) with(numbers ...uint64) Hash {
	for _, n := range numbers {
		h = Hash{mix(h[0] + n + 0x9e3779b97f4a7c15), mix(h[1] ^ mix(n+0xd1b54a32d192ed03))}
	}
	return h
}

func (h Hash) withDots(d Dots) Hash {
	for _, s := range d.spans {
		h = h.with(s.node, s.first, s.last)
	}
	return h
}

// mix is the finalizer of SplitMix64 (Steele, Lea and Flood, 2014).
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func (h Hash) plus(o Hash) Hash  { return Hash{h[0] + o[0], h[1] + o[1]} }
func (h Hash) minus(o Hash) Hash { return Hash{h[0] - o[0], h[1] - o[1]} }

func (h Hash) String() string { return fmt.Sprintf("%x.%x", h[0], h[1]) }

// Sum is the hash of a set of entries in a partition.
type Sum struct {
	// Live is the hash of the dots of their siblings.
	Live Hash
	// Seen is the hash of their seen writes that the partition does not cover.
	Seen Hash
}

// SumOf returns the sum of entries in their stored form.
func SumOf(entries ...Entry) (sum Sum) {
	for _, e := range entries {
		sum = sum.plus(sumOf(position(e.Key), e))
	}
	return sum
}

func sumOf(at uint64, e Entry) (sum Sum) {
	for _, s := range e.Siblings {
		sum.Live = sum.Live.plus(Hash{}.with(s.Dot.Node, s.Dot.Count))
	}
	if !e.Seen.Empty() {
		sum.Seen = Hash{}.with(at).withDots(e.Seen)
	}
	return sum
}

func (s Sum) plus(o Sum) Sum  { return Sum{s.Live.plus(o.Live), s.Seen.plus(o.Seen)} }
func (s Sum) minus(o Sum) Sum { return Sum{s.Live.minus(o.Live), s.Seen.minus(o.Seen)} }

func (s Sum) String() string {
	if s == (Sum{}) {
		return "-"
	}
	return fmt.Sprintf("%v/%v", s.Live, s.Seen)
}

// position returns where a key is in the tree of its partition. The hash is
// one for which clients cannot choose many keys of one position.
func position(key string) uint64 {
	var short [64]byte
	h := sha256.Sum256(append(short[:0], key...))
	return binary.BigEndian.Uint64(h[:])
}

// The shape of the trees.
const (
	levelBits = 4
	// Fanout is the number of children of a range.
	Fanout   = 1 << levelBits
	maxDepth = 64 / levelBits
)

// Range is a part of a partition: the keys whose positions begin with the same
// hexadecimal digits. The zero Range is the whole partition.
type Range struct {
	// Depth is the number of digits, and Prefix their value.
	Depth  uint8
	Prefix uint64
}

// Has reports whether a key is in the range.
func (r Range) Has(key string) bool { return r.has(position(key)) }

func (r Range) has(at uint64) bool { return at>>(64-levelBits*r.Depth) == r.Prefix }

// Child returns the i-th child of the range, counted from 0.
func (r Range) Child(i int) Range { return Range{r.Depth + 1, r.Prefix<<levelBits | uint64(i)} }

// next returns the smallest range around r that has more after r, and which of
// its children comes first then. It returns false at the end of the partition.
func (r Range) next() (around Range, first int, more bool) {
	for r.Depth > 0 {
		r, first = Range{r.Depth - 1, r.Prefix >> levelBits}, int(r.Prefix%Fanout)+1
		if first < Fanout {
			return r, first, true
		}
	}
	return Range{}, 0, false
}

// String returns the digits, as in 3f*.
func (r Range) String() string {
	if r.Depth == 0 {
		return "*"
	}
	return fmt.Sprintf("%0*x*", int(r.Depth), r.Prefix)
}

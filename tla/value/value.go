// Package value represents TLA+ values, for protocol authors who map the state of
// a Go program to the state of its specification.
//
// A [Value] is its own canonical encoding. So values can be compared with ==,
// used as keys of maps, and sorted. Two values are equal in TLA+ if and only if
// they are == in Go. This includes tuples, which are functions over 1..n, and
// records, which are functions over strings.
package value

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"unsafe"
)

// Value is a value of TLA+. The zero Value is not a value of TLA+.
type Value struct{ code string }

// The kinds of values. The kind is the first byte of an encoding, so values
// sort by kind in this order.
const (
	kindBool     = 'b'
	kindFunction = 'f'
	kindInt      = 'i'
	kindModel    = 'm'
	kindSet      = 's'
	kindString   = 't'
)

// Bool returns TRUE or FALSE.
func Bool(b bool) Value {
	if b {
		return Value{"b1"}
	}
	return Value{"b0"}
}

// Int returns an integer.
func Int(n int64) Value {
	if 0 <= n && n < int64(len(small)) {
		return small[n]
	}
	return newInt(n)
}

// small holds the integers that occur most often.
var small = func() (ints [256]Value) {
	for n := range ints {
		ints[n] = newInt(int64(n))
	}
	return ints
}()

func newInt(n int64) Value {
	b := [9]byte{kindInt}
	binary.BigEndian.PutUint64(b[1:], uint64(n)^1<<63) // so that encodings sort in the order of the numbers
	return Value{string(b[:])}
}

// String returns a string.
func String(s string) Value { return Value{string(kindString) + s} }

// Model returns the model value with this name. A model value is equal only to
// itself.
func Model(name string) Value { return Value{string(kindModel) + name} }

// usualParts is enough for the parts of most values. A temporary slice whose
// capacity is a constant stays on the stack.
const usualParts = 24

// Set returns the set of elems. They may be in any order, and repetitions are
// dropped.
func Set(elems ...Value) Value {
	for i := 1; i < len(elems); i++ {
		if Compare(elems[i-1], elems[i]) >= 0 {
			sorted := append(make([]Value, 0, usualParts), elems...)
			slices.SortFunc(sorted, Compare)
			return compound(kindSet, slices.Compact(sorted))
		}
	}
	return compound(kindSet, elems)
}

// Tuple returns the sequence of elems, which is a function over 1..n.
func Tuple(elems ...Value) Value {
	n := 1
	for i, e := range elems {
		n += sizeOf(Int(int64(i+1))) + sizeOf(e)
	}
	b := append(make([]byte, 0, n), kindFunction)
	for i, x := range elems {
		b = appendPart(appendPart(b, Int(int64(i+1))), x)
	}
	return taken(b)
}

// Pair is one argument of a function and the function's value there.
type Pair struct{ Key, Value Value }

// Function returns the function with these pairs. It panics if a key occurs twice.
func Function(pairs ...Pair) Value {
	sorted := append(make([]Pair, 0, usualParts), pairs...)
	slices.SortFunc(sorted, func(a, b Pair) int { return Compare(a.Key, b.Key) })
	flat := slices.Grow(make([]Value, 0, 2*usualParts), 2*len(sorted))
	for i, p := range sorted {
		if i > 0 && sorted[i-1].Key == p.Key {
			panic(fmt.Sprintf("value: two values of a function at %v", p.Key))
		}
		flat = append(flat, p.Key, p.Value)
	}
	return compound(kindFunction, flat)
}

// Compare orders values totally: integers as numbers, others by their encodings.
func Compare(a, b Value) int { return strings.Compare(a.code, b.code) }

// IsZero reports whether v is the zero Value.
func (v Value) IsZero() bool { return v.code == "" }

// AppendTo appends the canonical encoding to b.
func (v Value) AppendTo(b []byte) []byte { return append(b, v.code...) }

// compound encodes the parts of a set or function, each with its length.
func compound(kind byte, parts []Value) Value {
	n := 1
	for _, p := range parts {
		n += sizeOf(p)
	}
	b := append(make([]byte, 0, n), kind)
	for _, p := range parts {
		b = appendPart(b, p)
	}
	return taken(b)
}

// taken returns the value with this encoding, without a copy. The caller must
// not use b afterwards.
func taken(b []byte) Value { return Value{unsafe.String(unsafe.SliceData(b), len(b))} }

// appendPart appends a part of a compound value.
func appendPart(b []byte, p Value) []byte { return append(appendSize(b, len(p.code)), p.code...) }

func appendSize(b []byte, size int) []byte {
	n := uint(size)
	for ; n >= 0x80; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return append(b, byte(n))
}

// sizeOf returns how many bytes a part takes, including its length.
func sizeOf(p Value) int { return sizeOfLength(len(p.code)) }

func sizeOfLength(length int) int {
	size := length + 1
	for n := length; n >= 0x80; n >>= 7 {
		size++
	}
	return size
}

// parts decodes the parts that compound has encoded.
func (v Value) parts() []Value {
	all := make([]Value, 0, v.count())
	for rest := v.code[1:]; len(rest) > 0; {
		n, used := uvarint(rest)
		all = append(all, Value{rest[used : used+n]})
		rest = rest[used+n:]
	}
	return all
}

// count returns the number of parts.
func (v Value) count() (count int) {
	for rest := v.code[1:]; len(rest) > 0; count++ {
		n, used := uvarint(rest)
		rest = rest[used+n:]
	}
	return count
}

// uvarint is like binary.Uvarint, but for a string.
func uvarint(s string) (n, used int) {
	for shift := 0; ; shift += 7 {
		b := s[used]
		used++
		n |= int(b&0x7f) << shift
		if b < 0x80 {
			return n, used
		}
	}
}

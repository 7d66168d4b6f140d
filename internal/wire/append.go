package wire

import (
	"encoding/binary"
	"slices"
)

// Integer is a type that is encoded as a uvarint. A negative value is encoded
// as its conversion to uint64.
type Integer interface {
	~int | ~int64 | ~uint32 | ~uint64
}

// AppendUint appends n as a uvarint.
func AppendUint[N Integer](b []byte, n N) []byte { return binary.AppendUvarint(b, uint64(n)) }

// AppendUints appends each number as a uvarint, without a count.
func AppendUints[N Integer](b []byte, numbers ...N) []byte {
	for _, n := range numbers {
		b = binary.AppendUvarint(b, uint64(n))
	}
	return b
}

// AppendUintList appends the length of list, then each number.
func AppendUintList[N Integer](b []byte, list []N) []byte {
	return AppendUints(AppendUint(b, len(list)), list...)
}

// Bit returns 1 for true and 0 for false.
func Bit(v bool) byte {
	if v {
		return 1
	}
	return 0
}

// AppendBool appends v as one byte, 0 or 1.
func AppendBool(b []byte, v bool) []byte { return append(b, Bit(v)) }

// AppendString appends the length of s, then its bytes.
func AppendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// PrefixLength inserts the length of b[at:] before it, which gives the result of
// AppendString without a second buffer.
func PrefixLength(b []byte, at int) []byte {
	var length [maxUvarint]byte
	return slices.Insert(b, at, binary.AppendUvarint(length[:0], uint64(len(b)-at))...)
}

// AppendStrings appends the length of list, then each string.
func AppendStrings(b []byte, list []string) []byte {
	b = AppendUint(b, len(list))
	for _, s := range list {
		b = AppendString(b, s)
	}
	return b
}

// AppendList appends the length of list, then the encoding of each element.
func AppendList[T interface{ AppendTo([]byte) []byte }](b []byte, list []T) []byte {
	b = AppendUint(b, len(list))
	for i := range list {
		b = list[i].AppendTo(b)
	}
	return b
}

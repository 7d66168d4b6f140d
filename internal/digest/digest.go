// Package digest summarizes a range of log entries for Tenet's own replicated
// logs, so that two nodes can compare their logs without sending them.
package digest

import (
	"encoding/binary"
	"math/bits"
)

// The limits bound the size of a digest, and the time that it takes on the
// consensus loop.
const (
	maxEntries = 1024
	maxData    = 128
	sumBytes   = 4
)

// Log is the range of a log that a node can compare.
type Log struct {
	// Base is the index before the first entry, and Last that of the last one.
	Base, Last uint64
	// Sum returns the checksum of an entry, or 0 if the node lacks its data.
	Sum func(index uint64) uint32
}

// Sum returns a checksum, never 0, of the two numbers that label an entry, the
// length of its data, and the beginning of the data.
func Sum(a, b uint64, data string) uint32 {
	var h uint64
	add := func(v uint64) { h = bits.RotateLeft64((h^v)*0x9e3779b97f4a7c15, 32) }
	add(a)
	add(b)
	add(uint64(len(data)))
	for i := range min(len(data), maxData) {
		add(uint64(data[i]))
	}
	return max(uint32(h), 1)
}

// Tail returns the checksums of the last entries, from index first on. sums is
// empty if the range is.
func (l Log) Tail() (first uint64, sums string) {
	first = max(l.Base, l.Last-min(l.Last, maxEntries)) + 1
	var b []byte
	for i := first; i <= l.Last; i++ {
		b = binary.LittleEndian.AppendUint32(b, l.Sum(i))
	}
	return first, string(b)
}

// Mismatch returns the first index at which the log differs from another log's
// Tail, or 0. It skips entries that either of them lacks.
func (l Log) Mismatch(first uint64, sums string) uint64 {
	for i := first; i <= l.Last && len(sums) >= sumBytes; i, sums = i+1, sums[sumBytes:] {
		if i <= l.Base {
			continue
		}
		if own, other := l.Sum(i), binary.LittleEndian.Uint32([]byte(sums[:sumBytes])); own != other && own != 0 && other != 0 {
			return i
		}
	}
	return 0
}

// Len returns the number of entries in sums.
func Len(sums string) int { return len(sums) / sumBytes }

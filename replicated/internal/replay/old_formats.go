package replay

import (
	"encoding/binary"
	"hash/crc32"
	"math"
	"slices"

	"github.com/tenet-go/tenet/replicated/internal/resulthash"
)

// A hash does not show which release has recorded it: a result such as a number has only
// an exact hash in every release. So the first write to a file adds a stamp. That is a frame
// with the index stampIndex, and with file.exactUntil in place of a hash. Release 7 takes
// that for the hash of index 0, and ignores it.
const stampIndex = math.MaxUint64

// stamp returns that frame.
func (f *file) stamp() []byte { return f.stampOf(f.exactUntil) }

// stampOf returns a frame with the index stampIndex, and one number.
func (f *file) stampOf(number uint64) []byte {
	b := binary.BigEndian.AppendUint64(nil, stampIndex)
	b = binary.BigEndian.AppendUint32(b, 1)
	b = binary.BigEndian.AppendUint64(b, number)
	return binary.BigEndian.AppendUint32(b, crc32.Update(f.seed, castagnoli, b))
}

// isStamp reports whether a valid frame is one of stampOf.
func isStamp(frame []byte) bool {
	// A remark has other numbers in place of the index, and no hash.
	return len(frame) != remarkSize && binary.BigEndian.Uint64(frame) == stampIndex
}

// loadStamp reads a valid frame if it is the stamp, and reports whether it is.
func (f *file) loadStamp(frame []byte) bool {
	if !isStamp(frame) {
		return false
	}
	f.exactUntil = binary.BigEndian.Uint64(frame[headerSize:])
	f.stamped = true
	return true
}

// mayBeOfRelease6 reports whether release 6 may have recorded the hash of an index.
func (j *Journal) mayBeOfRelease6(index uint64) bool { return index <= j.file.exactUntil }

// exactUntil is for a record without a stamp. It returns the index that precedes the first
// loose hash, or else the last one. Release 6 has no loose hashes, so it has recorded none of
// the later results.
func (r *record) exactUntil() uint64 {
	position := slices.IndexFunc(r.hashes, resulthash.IsLoose)
	if position < 0 {
		return r.last()
	}
	return r.base + uint64(position)
}

// mayBeRespelled reports whether a recorded hash may be the exact one of this result, as
// Go 1.26 has spelled it. See resulthash.HasTwoSpellings.
func (r result) mayBeRespelled(hash uint64) bool {
	isTyped := r.Exact != r.Loose
	if !isTyped || r.run != nil || !resulthash.HasTwoSpellings(r.text) {
		return false
	}
	// That a command was skipped is known in any spelling.
	if isSkip(r.index, hash) {
		return false
	}
	own := resulthash.Pair{Exact: r.Loose, Loose: r.Loose}
	return own.Incomparable(resulthash.Pair{Exact: hash, Loose: hash})
}

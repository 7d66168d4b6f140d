package replicated

import (
	"hash/crc32"

	"github.com/tenet-go/tenet/rsm"
)

// resultHashes has the hashes of the results in the index range (base, last], as
// prefix sums, so the digest of any range is one subtraction.
type resultHashes struct {
	base, last uint64
	// sums is a ring that grows to limit+1 elements. Its first element was the
	// sum at origin. Before the first result it is empty.
	sums          []uint64
	origin, limit uint64
}

// clear forgets all results. The next index may be any.
func (h *resultHashes) clear() { *h = resultHashes{limit: h.limit, sums: h.sums[:0]} }

// add records the hash of a result. The indexes between last and index have none.
func (h *resultHashes) add(index, hash uint64) {
	if len(h.sums) == 0 {
		h.origin, h.base, h.last, h.sums = index-1, index-1, index-1, append(h.sums, 0)
	}
	for sum := *h.at(h.last); h.last < index; {
		if h.last++; h.last == index {
			sum += hash
		}
		if uint64(len(h.sums)) <= h.limit {
			h.sums = append(h.sums, sum)
		} else {
			*h.at(h.last) = sum
			h.base++
		}
	}
}

func (h *resultHashes) at(index uint64) *uint64 { return &h.sums[(index-h.origin)%(h.limit+1)] }

// has reports whether (from, to] is a known range that is not empty.
func (h *resultHashes) has(from, to uint64) bool { return h.base <= from && from < to && to <= h.last }

// digest returns the digest of (from, to], which must be known.
func (h *resultHashes) digest(from, to uint64) uint64 { return *h.at(to) - *h.at(from) }

// resultHasher is a buffer that saves hash an allocation for each result.
type resultHasher [256]byte

// hash returns the hash of an outcome. It is 0 unless the application has just
// applied a command: a retry only repeats a result.
func (buffer *resultHasher) hash(index uint64, o rsm.Outcome) uint64 {
	if o.Kind != rsm.Applied || o.Cached {
		return 0
	}
	crc := uint32(0)
	for rest := o.Result; rest != ""; {
		n := copy(buffer[:], rest)
		crc, rest = crc32.Update(crc, castagnoli, buffer[:n]), rest[n:]
	}
	return mix(mix(index)^uint64(len(o.Result))<<32^uint64(crc))&^commandBits | (mix(mix(o.Session)^o.Seq)|1)&commandBits
}

// commandBits are the bits of a hash that identify the command. If they differ,
// the logs do.
const commandBits = 1<<16 - 1

// mix is the output function of SplitMix64, a bijection. It keeps two wrong
// results from canceling each other in a sum.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

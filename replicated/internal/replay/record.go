package replay

import (
	"slices"

	"github.com/tenet-go/tenet/replicated/internal/resulthash"
)

// maxGap is how many indexes in a row may lack a hash before the earlier hashes are
// dropped. Only a snapshot that the node has received makes such a gap, and then they
// are useless.
const maxGap = 1 << 16

// record has the hashes of the first results that this node has computed for the indexes
// after base. A hash is 0 if there is no such result. A hash without a result only shows
// that another node has executed the command. The hashes are the loose ones, except those
// that an earlier release has recorded.
type record struct {
	base   uint64
	hashes []uint64
	// contradicted is the index at which a majority has stopped the node, or 0. Its hash is
	// the majority's.
	contradicted uint64
}

func (r *record) last() uint64 { return r.base + uint64(len(r.hashes)) }

// get returns the hash of an index, or 0.
func (r *record) get(index uint64) uint64 {
	if index <= r.base || index > r.last() {
		return 0
	}
	return r.hashes[index-r.base-1]
}

// add stores a hash, unless the index has one with a result. It reports whether the record has changed.
func (r *record) add(index, hash uint64) bool {
	if index <= r.base {
		return false
	}
	if index <= r.last() {
		old := r.get(index)
		if hash == 0 || hash == old || !resulthash.IsOnlySkips(old) {
			return false
		}
		r.hashes[index-r.base-1] = hash
		return true
	}
	if len(r.hashes) == 0 || index-r.last() > maxGap {
		r.dropThrough(index - 1)
	}
	for r.last() < index-1 {
		r.hashes = append(r.hashes, 0)
	}
	r.hashes = append(r.hashes, hash)
	return true
}

// dropThrough forgets the hashes up to an index.
func (r *record) dropThrough(index uint64) {
	if index <= r.base {
		return
	}
	dropped := min(index-r.base, uint64(len(r.hashes)))
	if len(r.hashes) >= cap(r.hashes)/2 {
		// The record has needed this memory, and will soon be as long again.
		r.hashes = slices.Delete(r.hashes, 0, int(dropped))
	} else {
		// A copy frees the memory that a longer record has left behind.
		r.hashes = append([]uint64(nil), r.hashes[dropped:]...)
	}
	r.base = index
}

// dropAfter forgets the hashes that follow an index.
func (r *record) dropAfter(index uint64) {
	dropped := len(r.after(max(index, r.base)))
	r.hashes = r.hashes[:len(r.hashes)-dropped]
}

// after returns the hashes that follow an index, which must not be below base. The
// result shares memory with the record.
func (r *record) after(index uint64) []uint64 { return r.hashes[min(index, r.last())-r.base:] }

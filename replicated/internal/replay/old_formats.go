package replay

import (
	"slices"

	"github.com/tenet-go/tenet/replicated/internal/resulthash"
)

// exactUntil returns the index that precedes the first loose hash, or else the last one.
// Release 6 has no loose hashes, so it has recorded none of the later results.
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

package replay

import "github.com/tenet-go/tenet/replicated/internal/resulthash"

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

package compare

import "github.com/tenet-go/tenet/replicated/internal/resulthash"

// mayBeRespelled reports whether this node's hashes of the result at an index may differ
// from a peer's only because release 6 has stored one of them under Go 1.26. response is the
// message that has the peer's hashes.
func (c *comparer) mayBeRespelled(index uint64, own, theirs resulthash.Pair, response message) bool {
	if !own.Incomparable(theirs) {
		return false
	}
	// A hash that a node has computed since its start is not one of release 6.
	if resulthash.IsLoose(own.Loose) {
		return response.hasLoaded(index)
	}
	return index <= c.loaded
}

// Package compare detects replicas whose results or state differ from those of a
// majority. The replicas exchange hashes outside the log, so the comparison needs
// no quorum.
//
// The protocol is in the deterministic type comparer. A [Monitor] runs it for a
// node. Every message also announces its sender's version and the digest of its
// state, which packages appversion and verify read from a [Survey].
package compare

import "errors"

// ErrDiverged is replicated.ErrDiverged.
var ErrDiverged = errors.New("the replicas of the application differ")

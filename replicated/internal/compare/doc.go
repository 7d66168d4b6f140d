// Package compare detects replicas whose results or state differ from those of a
// majority. The replicas exchange hashes outside the log, so the comparison needs
// no quorum.
//
// The protocol is in the deterministic type comparer. A [Monitor] runs it for a
// node. Every message also announces its sender's version and the digest of its
// state, which packages appversion and verify read from a [Survey].
//
// Each node keeps a hash of each result in the last 262,144 log entries, about
// 2 MiB. Once per election timeout, it compares the new ones with those of the
// other voters and learners. In a group with many learners, a learner compares
// only with the leader. On a mismatch, a node finds the first index that
// differs, and asks the other members for their hash at that index. The
// comparison pauses while a quiet group is idle.
//
// A result of Typed also has a loose hash, which ignores the order of JSON fields and
// the message of a rejection. That doubles the memory, and halves the most hashes
// beside a snapshot. Two results agree if either hash does, because the hashes that
// releases up to 6 have stored are only exact ones. Those are not compared with a
// result of Typed that Go 1.26 spells differently: see resulthash.HasTwoSpellings.
//
// A node with state on disk stores the hashes with each transaction, so they
// survive a restart. Other nodes store those that a peer has not confirmed
// beside each snapshot: the latest 65,536, or as few as 1,024 if SnapshotBytes
// is below 1 MiB.
//
// Two nodes compare only the results that both have. That excludes those that
// are older than the window, covered by a snapshot that a node has received, or
// not stored with the snapshot from which it has restarted. So the index in an
// error is the first one that was compared.
package compare

import "errors"

// ErrDiverged is replicated.ErrDiverged.
var ErrDiverged = errors.New("the replicas of the application differ")

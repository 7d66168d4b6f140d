package replicated

import (
	"errors"
	"io/fs"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/replicated/internal/applier"
)

// A node without a database restarts from its snapshot, and does not compute the
// results up to there again. So it stores their hashes in the snapshot's note. They
// cannot be in the snapshot, because another node would take them for its own.

// A note has room for the hashes of Config.SnapshotBytes of log, within these
// bounds. So a peer that is down adds little to the cost of frequent snapshots.
const minNoted, maxNoted = 1 << 10, 1 << 16

// noteOfHashes encodes the hashes up to index that a neighbor has not confirmed.
// It returns nil if there are none.
func (n *Node) noteOfHashes(index uint64) []byte {
	room := uint64(min(max(n.config.SnapshotBytes/applier.EntryOverhead, minNoted), maxNoted))
	var p hashPage
	n.withComparer(func(c *comparing) {
		to := min(index, c.hashes.last)
		p = c.hashes.page(max(c.confirmed(), to-min(to, room)), to, index)
	})
	if len(p.hashes) == 0 {
		return nil
	}
	return []byte(p.encode())
}

// notedHashes returns the hashes that this node has stored with its snapshot of
// index. The snapshot is usable without them.
func (n *Node) notedHashes(snapshot *blob.Reader, index uint64) hashPage {
	note, err := snapshot.Note()
	if p, ok := decodePage(string(note)); ok && p.stamp == index {
		return p
	}
	if !errors.Is(err, fs.ErrNotExist) {
		n.config.Logger.Warn("the snapshot's hashes are unreadable or corrupt, so earlier results are not compared", "group", n.number, "index", index)
	}
	return hashPage{}
}
